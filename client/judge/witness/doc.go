// Package witness searches for a witness: one execution of some transfers that explains everything that was observed. A
// witness says which transfers commit and in which order, and has a reason for each transfer that does not.
//
// Time is a sequence of phases, from 1; phase 0 is the start. The transfers of one phase may take effect in any order.
// The caller translates batches, majorities and the rules of a course into phases and flags.
//
// The problem includes subset sum, so a search has a budget of steps, and may end without an answer. It is pure: the
// same problem and budget give the same result on every machine.
//
// [Solve] is the place to begin reading. The rules of an execution are in execution.go, and all strategies go through
// them.
package witness
