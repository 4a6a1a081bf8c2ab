// Package console is the folder that runs a set through a student's own client, and reads what that client prints.
//
// Begin with package operator, which starts the programs, gives them a set and asks for the balances. Package emulator
// turns their output into text, and package transcript reads that text into a record. Package describe learns from a
// person how to operate them.
package console
