// Package onnodes checks a set that ran on nodes which serve the contract: the invariants, which invariants.go lists, and the
// outcomes and balances that package oracle predicts. Check is the entry point.
package onnodes
