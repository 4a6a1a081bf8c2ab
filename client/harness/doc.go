// Package harness runs the sets of a plan on a bank, judges each set as soon as it has ended, and updates the run
// directory after every set.
//
//	res, err := harness.Run(ctx, plan, harness.Options{
//		Implementation: harness.Implementation{Command: command},
//		Dir:            dir,
//	})
//	code := res.ExitCode()
//
// [Run] always stops the nodes that it started and writes the results so far, also after an error, an interrupt or a
// panic. If the reset after a set fails, their processes are replaced, so that the next set is not affected.
//
// # Where to begin
//
// Read run.go, which puts the parts together, and then loop.go. The loop takes each set through these steps:
//
//	execute   a source runs the set and makes its record     source.go
//	judge     the record gets a verdict                      set_judge.go
//	repeat    if load or chance may be the cause             repeater.go, replay.go
//	report    the caller sees the set, and it is written     result_store.go
//
// There are two kinds of source. The files nodes_*.go run sets on nodes that serve paxbank's gRPC contract, through
// package runner. The files console_*.go run sets through a submission's own client program, its console. Both run
// later sets on further copies of the bank while an earlier set waits: package schedule decides, pool.go carries it out, and
// turn.go holds back the events of such a set. All of it happens on a [Host].
//
// The scenarios in testdata/scenarios show whole runs as text.
//
// # Terms
//
//   - The position of a set is its index in the plan, from 0. Its number is what the test set calls it.
//   - An attempt is one execution of a set, with its verdict. One attempt of each set counts. The others are
//     discarded: they are stored and shown, but give no points. Stored files call them tries.
//   - With kept balances, a set continues with the balances of the set before. Otherwise the bank is reset.
//   - A set runs ahead if it is executed before the earlier sets were reported.
//   - A console is held up if its processes had to wait for a processor because other sets or runs used them all.
//   - The description of a console tells paxbank how to operate it. A calibration is a small test set that shows
//     whether the description works.
package harness
