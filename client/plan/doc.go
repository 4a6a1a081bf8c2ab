// Package plan reads the input of a run and checks all of it before a process is
// started: a test set, the topology of each of its sets, and its expected file.
//
//	p, err := options.Read("course.csv")   // options is filled in from the command line
//	for _, s := range p.Sets {
//		// s.Set are the commands, s.Topology is the bank that they run on
//	}
//
// An error lists everything that is wrong, each item with its file and line.
//
// # Files
//
//	plan.go      Plan, and Options: the flags that choose the bank and the sets
//	choices.go   the bank of every set, and who chose it
//	misfit.go    what to say about a test set for another bank
//	bank.go      Bank: the flags of commands that need a topology and no test set
//	recorded.go  the inputs that a run directory has kept
//	files.go     reading a file up to a limit
package plan
