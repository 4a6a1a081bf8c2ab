// Package peerpb has the messages between nodes of the reference server. They are no part of the
// contract, and have a package of their own so that the client contains nothing of the solution.
package peerpb
