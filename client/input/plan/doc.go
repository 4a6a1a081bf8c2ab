// Package plan reads the input of a run and checks all of it before a process is
// started: a test set, the topology of each of its sets, and its expected file.
//
//	p, err := options.Read("course.csv")   // options is filled in from the command line
//	for _, s := range p.Sets {
//		// s.Set are the commands, s.Topology is the bank that they run on
//	}
//
// An error lists everything that is wrong, each item with its file and line.
package plan
