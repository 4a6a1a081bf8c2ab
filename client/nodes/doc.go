// Package nodes is the folder that runs a set on a bank's gRPC nodes, and records what it observes.
//
// Begin with RunSet in runner. launch starts and kills the nodes, session sends a request to the leader, readiness
// resets the bank and waits for leaders, and progress decides when a wait ends. Nothing here gives a verdict.
package nodes
