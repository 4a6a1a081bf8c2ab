// Package oracle predicts the results of a test set: which outcomes each command may
// have, and which balances each node may have at the end. The prediction is derived from
// the test set and the topology alone, by the rules of the protocol. The package shares no
// code with any server, does no I/O and is deterministic.
//
//	e, err := oracle.Expect(&set, topology, oracle.Options{})
//	e.Commands[i].Outcomes   // the possible outcomes of command i
//	e.Why(i)                 // the reason: "c2 has no quorum: n4 failed at line 5"
//	e.Balance("n3", 1002)    // the possible balances of item 1002 on n3 at the end
//	e.CSV(false)             // the prediction as an expected file
//
// # Rules
//
// A fault command is a barrier: all commands before it have ended, and every live replica
// of a cluster with a quorum has applied them. Hence the set of live nodes, and whether a
// cluster has a quorum, is constant within a batch. A transfer of the batch is
//
//   - invalid if its items or amount are invalid,
//   - unavailable if the sender's cluster has no quorum,
//   - insufficient_funds if the sender's balance is too low at that point,
//   - aborted if the receiver's cluster has no quorum,
//   - committed otherwise.
//
// Items are in the cluster that the moves before have brought them to. A move has the outcomes of
// a transfer of money between the two clusters.
//
// A read is answered if its cluster has a quorum; levels.go has the rules of session and
// eventual reads. With Conflict and Serial order, commands take effect in the order of the
// file, since only commands that share an item can observe each other's order. With Free
// order, they may take effect in any order.
//
// A failed node keeps its state. A node that recovers into a cluster with a quorum catches
// up completely. In a cluster without a quorum it may have applied any prefix of the log
// between its own state and that of the other live nodes.
//
// # Uncertainty
//
// The test set does not determine everything: which node leads after the first leader has
// failed, and hence which nodes LF fails; the order of conflicting commands with Free
// order; how a cluster without a quorum answers an invalid transfer; what Lenient semantics
// leaves to the implementation; and which items PrintReshard moves. A record of a run adds
// information: Options.FailedNodes are the nodes that LF failed, Options.Owners has the items
// that have moved, and Options.Open are the commands that reached their deadline, which may take
// effect at any later time or never.
//
// The prediction is sound: every possible result is allowed. It is also exact while the
// uncertainty is small. Up to the bounds in options.go, the package enumerates the joint
// balances of dependent items, the orders of conflicting commands and the nodes that LF
// may have failed. Beyond them it keeps an interval for each item, without the dependencies
// between items, and treats the quorum of a cluster as unknown. After a move of unknown outcome it
// does not relate where the item may be to what later commands came to.
package oracle
