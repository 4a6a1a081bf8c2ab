// Package register decides which submission of a class a file is.
package grade
