// Package expect checks the rows of an expected file. Prospect says which rows a right bank can meet; only those are excused.
package expect
