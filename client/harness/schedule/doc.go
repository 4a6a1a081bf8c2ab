// Package schedule decides which sets run when, and on which copy of the bank. It serves nodes and consoles, and is pure.
//
// Most sets mostly wait, for an election or a timeout. While the run waits for set 3, sets 4 and 5 can run ahead on further
// copies. The loop, which reports the sets in their order, takes each result when that set's turn has come. Running
// ahead is only a shortcut: a set without such a result is run by the loop itself, on the first copy.
//
// Events go into [State.Step], and actions come out. budget.go says when there is room for a further copy.
// The scenarios in testdata show all of it as text.
//
// Sets are named by their position in the plan, from 0. Copies have numbers, and the first one has the number 0.
package schedule
