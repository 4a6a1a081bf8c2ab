// Package shell splits the command lines that users write into words, and finds the program or the shell that runs them.
package shell
