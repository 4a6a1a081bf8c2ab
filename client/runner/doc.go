// Package runner executes the sets of a test set on a bank and records what happened. It
// does not evaluate the results; package internal/judge does.
//
//	r, err := runner.New(runner.Options{Nodes: nodes, …})
//	result, err := r.RunSet(ctx, set) // result is a record.Set; err: the nodes cannot be used
//
// RunSet resets the nodes, connects the live ones and waits until each cluster has a
// leader. Then it runs the commands in batches, which are separated by the fault commands
// and PrintReshard. At the end it collects the state of all nodes.
//
// # Fault commands
//
// A fault command is a barrier. Before it is executed, all earlier commands have ended,
// unknown outcomes are resolved where there is a quorum, and all live replicas have applied
// the same entries. The balances that a failed node has stored are therefore predictable.
//
// # Waiting
//
// The package does not sleep for fixed times. It polls the status of the nodes until a
// condition is true, or package progress gives the wait up. That is recorded as a problem of
// the set, with the clusters and nodes that it concerns.
//
// Some banks do things only with the next request: a recovered node catches up, or a cluster
// elects a leader. With Options.Nudge the runner reads items while it waits for these.
//
// # Files
//
//	runner.go     RunSet, from the reset to the final state
//	ports.go      running a set again if the proxy lacked a port of the nodes
//	links.go      whether the nodes talk through the proxy
//	reset.go      configuring and resetting nodes
//	start.go      connecting the nodes that are live
//	restart.go    restarting nodes
//	leaders.go    waiting for leaders, and for their end without a majority
//	continue.go   running further commands after a set
//	schedule.go   which commands of a batch wait for earlier ones
//	batch.go      running the commands of a batch concurrently
//	clock.go      for how long failovers hold each command back
//	health.go     failovers, and the commands that they hinder
//	resolve.go    resolving unknown outcomes
//	fault.go      F, R and LF
//	enforce.go    cutting a failed node off
//	partition.go  P and H, and which nodes reach each other
//	roster.go     telling adapters which nodes are live
//	midflight*.go sets with commands such as Hold and Kill
//	tables.go     the tables that rows of a test set ask for
//	moves.go      M and PrintReshard, and which cluster has an item now
//	wait.go       waiting until nodes are idle or have recovered
//	timeouts.go   the events from which package timeouts derives the limits of all waits
//	stuck.go      not waiting again on a bank that stays stuck
//	progress.go   watching whether a bank is stuck: on a command (insist.go), a follower (lag.go),
//	              open transactions (unfinished.go) or an outcome (unsettled.go)
//	decisions.go  waiting for a coordinator to abort
//	stalled.go    shortening the waits for a cluster that elects no leader
//	longwait.go   telling the user what a long wait is missing
//	nudge.go      reads during a wait
//	meanwhile.go  reads that make a bank elect a leader while the set sends nothing
//	collect*.go   collecting balances, logs, views and counters
//	lockholds.go  how long the nodes held their locks
//	obstacle.go   finding out that no set can pass, and not waiting for what cannot succeed
//	trace.go      collecting the events that nodes record, for the report
//	audit.go      reading the balances back through the bank
//	contract.go   checking how nodes behave against the protocol
//	carried.go    continuing with the state of the previous set
//	allowance.go  limits for the size of the nodes' answers
package runner
