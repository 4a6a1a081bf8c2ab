// Package twopc implements the volatile part of two-phase commit, which only leaders
// have. It decides which request gets a lock, which one waits and which one is
// aborted; when an attempt can be committed or has to be aborted; and which node of
// another cluster to ask. It neither writes to the log nor sends messages: package
// replica turns its decisions into log entries and messages.
//
//	locks.go      the lock table and its waiters. Locks are released by package
//	              replica, in locks.go there
//	grant.go      who is next when a lock is released
//	attempt.go    the coordinator's and the participant's state machines
//	directory.go  the leaders of the other clusters
//	messages.go   the messages between leaders
//
// Waiting follows wait-die (Rosenkrantz, Stearns, Lewis, System Level Concurrency
// Control for Distributed Database Systems, 1978): a TwoPCPrepare is aborted if its item
// has an older holder that waits for a lock itself. So transactions never stay in a cycle.
// Most holders wait for no lock, and waiting for them is cheaper than an abort. A request
// that holds no lock yet can always wait.
package twopc
