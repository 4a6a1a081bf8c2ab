// Package doctor is a check suite for implementations of the protocol. It starts the nodes
// of an implementation, or attaches to running ones, and calls every method in realistic
// scenarios. The report lists which calls are missing and which do not behave as
// docs/reference/protocol.md specifies, with the consequence for a graded run.
//
//	report, err := doctor.Examine(ctx, doctor.Options{Command: command, Topology: topology, Dir: dir})
//	err = report.Print(os.Stdout) // Options.Found gets every result before, as soon as it is final
//	if !report.Sound() { ... }
//
// There are three levels:
//
//   - L0: a healthy bank executes transfers and reads, and can be reset.
//   - L1: the bank can be configured, nodes fail and recover, and their balances can be read.
//   - L2: optional calls that explain more. They are not graded, so a missing one is no
//     failure.
//
// Every probe has a timeout. A probe that could not run because of an earlier failure is
// reported as not tried: it neither passes nor fails.
package doctor
