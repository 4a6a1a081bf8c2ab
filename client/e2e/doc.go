// Package e2e is the folder of tests that run whole programs. Most of them need -tags long.
//
// Begin with interop, which runs right and wrong banks of other kinds. consoles operates students' own clients, chaos
// kills real nodes, and compat opens what earlier releases have stored.
package e2e
