// Package disk has the file operations that all stages of grading share.
package disk
