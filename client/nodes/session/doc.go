// Package session is a client of the bank. A Session finds the leader of each cluster,
// repeats requests until their deadline, and reports the outcome of each of them.
//
//	nodes, err := session.Connect(topology, access)
//	s, err := session.New(nodes)
//	s.SetEpoch(epoch, hash)                // after each reset of the nodes
//	r := s.Transfer(ctx, from, to, amount, deadline)
//	if r.Outcome == outcome.Unknown {
//		r = s.Resolve(ctx, session.Request{…}, deadline)
//	}
//
// # Outcomes
//
// A reported outcome must be certain, because checks depend on it. The package therefore
// distinguishes three results of sending a request to a node:
//
//   - a final answer: committed, insufficient_funds or invalid;
//   - certainly no effect: the node answered so (aborted, unavailable, not the leader), or
//     rejected the request before processing it, or the request never left this process;
//   - possibly an effect: no answer, a broken connection, or the answer "unknown".
//
// All attempts for a transfer have the same client id and timestamp, so that the bank
// executes it at most once. The outcome is Aborted or Unavailable only if every attempt
// certainly had no effect. Otherwise it is Unknown, and Resolve determines it later.
//
// Answers that violate the protocol are recorded as well (Nodes.Violations). Otherwise a
// successful retry would hide them.
//
// # Files
//
//	session.go   Session: transfers and reads, and the identity of requests
//	aimed.go     requests that go to one chosen node, and resends under the same name
//	levels.go    session and eventual reads
//	backlog.go   how many requests the bank may still have in a queue
//	moves.go     moving items, and following them
//	resolve.go   resolving unknown outcomes
//	retry*.go    finding the node that answers a request, and repeating it
//	answer.go    interpreting answers
//	nodes.go     the connections to all nodes
//	conn.go      the connection to one node, and unary calls
//	stream.go    the streams that send many transfers or reads in a message
//	support.go   which calls the nodes reject
//	validate.go  checking answers against the protocol
package session
