// Package suite reads the file that says how a class is graded. docs/reference/suites.md describes its fields.
package suite
