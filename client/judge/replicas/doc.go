// Package replicas works out how far each node must have come at the end of a set, and how far it can have come. It
// states that in the terms of package states, which then decides whether the node's balances are possible.
//
// [Follow] goes through the commands of a set, and [Progression.ChangesOf] describes one node.
// [Progression.FindLostCommit] looks for a commit that no node has any more. If balances are kept from set to set,
// [History] works out what each set starts from.
//
// A barrier is a point at which the runner has waited until the bank was idle: before an ordinary fault command, and at
// the end of the set.
package replicas
