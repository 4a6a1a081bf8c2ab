// Package running is the one handle for a bank of nodes that runs. The commands run, bench and doctor all start, kill,
// restart, explain and close their nodes through it, so a mend here reaches each of them. Package readiness has the calls
// with which they reset and connect nodes.
//
//	bank, err := running.Start(ctx, running.Spec{Config: config}, running.Local{}, sink)
//	defer bank.Close()
//
// The nodes run on a [Host]: this machine, or memory in tests (package runningtest).
package running
