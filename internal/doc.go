// Package internal is the folder of what two programs share, and of the tools of development. It has no code. Its
// tests are those of its small packages, which share one test program.
package internal
