// Package console is the folder that runs a set through a student's own client, and reads what that client prints.
//
// Begin with operator, which starts the programs, gives them a set and asks for the balances. screen turns their
// output into text, and transcript reads that text into a record. describe learns from a person how to operate them.
package console
