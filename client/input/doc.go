// Package input is the folder that reads and checks the user's files, before anything starts.
//
// Begin with plan, which reads all files of a run. table splits a CSV file into cells, and testset parses its rows
// into commands and expected results. setting chooses the bank and the rules among flags and files.
package input
