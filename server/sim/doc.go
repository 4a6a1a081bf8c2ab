// Package sim tests the core by deterministic simulation. It runs a complete bank in
// one goroutine: many replicas of package replica, with a simulated network, disks,
// clocks and clients. The core is the same code that the server runs; only its
// environment is replaced.
//
// A seed determines everything: the topology, the limits, the faults and when they
// occur. A run has two phases. In the safety phase faults are injected while clients
// work, and the invariants of the protocol are checked after every step. In the liveness
// phase the faults stop and all nodes come back. Within a bounded virtual time every
// request has to end, and all replicas have to be idle and equal.
//
// The checks do not trust the core. They only use which entry was applied with which
// effect. A reference model computes balances, locks and outcomes independently, and as
// simply as possible.
//
// # Files
//
// A run:
//
//	run.go       Run: simulates one seed
//	plan.go      the decisions of a seed
//	world.go     the event loop and virtual time
//	liveness.go  the liveness phase, and the checks at the end of a run
//	slow.go      progress with slow disks and narrow links
//	shrink.go    reducing a failing run
//	trace.go     the trace and its hash
//
// The simulated environment:
//
//	node.go      a process: its queue, clock, steps and effects
//	disk.go      writes; crash.go what a crash leaves of them
//	network.go   delay, loss, duplication, partitions, connection resets
//	lostdisk.go  disks that are lost or go back in time
//	nemesis.go   fault injection
//	client.go    clients: retries, duplicates, resolving unknown outcomes
//	request.go   requests and their sends; call.go the server side of a call
//
// The checks:
//
//	model.go     the reference model of every cluster's log
//	checks.go    checks of a node after every step
//	quorum.go    checks of what requires a majority
//	history.go   an independent check of what clients observed
//
// Coverage, which shows that a campaign has reached all interesting situations:
//
//	coverage.go           counting; coverage_expected.go what has to be reached
//	coverage_locks.go     wait-die and refusals
//	coverage_log.go       the limits of the log
//	coverage_failures.go  nodes lost in the middle of a transfer
//
// Measurements for cmd/scale: scale.go what a transfer costs, and traffic.go the
// messages, bytes, entries and writes.
package sim
