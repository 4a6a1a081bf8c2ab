// Package nodes is the folder that runs a set on a bank's gRPC nodes, and records what it observes.
//
// Begin with RunSet in runner. running starts, kills and explains the nodes, session sends a request to the leader,
// and readiness resets the bank and waits for leaders. progress decides when a wait ends, and stall when the bank has
// stalled. Nothing here gives a verdict.
package nodes
