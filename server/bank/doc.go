// Package bank implements the replicated state machine: the balances of one
// cluster's items, the undo records and prepared transactions of two-phase commit,
// the decisions that are still to be delivered, and the client sessions, which ensure
// that every request is executed at most once.
//
// It is deterministic: State.Apply applies an entry and returns its effect, and the
// same entries produce the same state on every replica. Package paxos orders the
// entries, package twopc contains the volatile state of two-phase commit, and package
// replica connects the three.
//
// Three rules are essential for correctness:
//
//   - An undo record is written when P is applied, not when it is proposed. Entries
//     between the two can change the balance.
//   - An entry first proposed at a ballot below the highest VIEW applied is void (the
//     fence). So nothing that an earlier leader had in flight takes effect later.
//   - A C or A is void unless its (seq, txn) is prepared, and a first entry is void if
//     its request has an outcome.
//
// Files: state.go the state and Apply; sessions.go and filter.go what is remembered of clients;
// moves.go items that change clusters; entry.go the entries, effects and outcomes; checkpoint.go
// the encoding of the complete state.
package bank
