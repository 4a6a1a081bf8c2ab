// Package mistake lists the known mistakes of banks, each with its name, its sentence for students and its rule.
package mistake
