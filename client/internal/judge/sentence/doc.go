// Package sentence has the rules of the protocol and the parts of sentences that checks and causes share.
package sentence
