// Package replica implements the deterministic core of a node. It connects the
// replicated log (package paxos), the state machine (package bank) and two-phase
// commit (package twopc). Events go in, effects come out; disks, networks, clocks and
// goroutines belong to the caller, which is package service in production and package
// sim in simulations.
//
//	for {
//		r.Step(now, events)
//		e := r.Effects()
//		// Write e.Records as one batch numbered e.Write. Send the messages that wait
//		// for no write, and answer clients. Once a write is on disk, send the messages
//		// that waited for it and pass EventDurable to Step. Call Step again at e.Wake
//		// at the latest.
//	}
//
// A request is checked for a duplicate three times: when it is admitted, when it has waited for
// a lock, and when its entry is applied. The last check needs only replicated state, so it also
// holds across leaders.
//
// # Files
//
//	api.go          events, effects and the other types of the interface
//	replica.go      Step: processing events, applying entries
//	checkpoint.go   when checkpoints are taken
//	client.go       client requests: admission, deadlines, answers, resolving
//	read.go         linearisable reads
//	localread.go    session and eventual reads
//	moves.go        requests whose items move between clusters
//	coordinator.go  the coordinator's side of a cross-shard transfer
//	participant.go  the participant's side
//	locks.go        releasing locks and granting them to waiting requests
//	retransmit.go   repeating messages to other clusters until they are acknowledged
//	redirect.go     the answer of a node that is not the leader
//	refusal.go      the reasons why a transfer was refused, as text
//	leader.go       becoming ready after an election, and stepping down
//	timer.go        timers
//	txntable.go     finding the record of a transfer in progress
//	observer.go     reporting what happens inside a Step
//	message.go      the names of messages
//	timeouts.go     the election timeout and all others, with their reasons
//	sessions.go     when the log bounds what is remembered of clients
//	limits.go       all bounds, with their reasons
//	inspect.go, timeline.go, histogram.go   status, lock timelines and counters
package replica
