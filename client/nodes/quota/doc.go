// Package quota limits how much memory the answers of a node can take in this program.
// A node may be a faulty or hostile program, and a protobuf message can need a hundred
// times its wire size once it is decoded.
//
//	q := quota.New(extra)
//	conn, err := grpc.NewClient(address, q.DialOptions()...)
//	q.Grant(bytes)            // allowance for the calls from now on
//	...
//	q.Passed()                // "Log: answered with more than the limit of 16 MiB for one node"
//
// The limits are enforced by a codec and by interceptors, so callers use the generated
// clients as usual. A call whose answer exceeds a limit fails with the status
// RESOURCE_EXHAUSTED.
//
// There are two kinds of limits:
//
//   - Each message has a maximum size, by its method.
//   - Answers that the caller retains, such as logs and databases, also draw on an
//     allowance for each node: the amount of the last Grant, and then an extra amount
//     that is never renewed. Callers derive the allowance from the work that they gave
//     the node, so a large test set may have large answers.
package quota
