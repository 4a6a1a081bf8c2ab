// Package onnodes checks a set that ran on nodes, which have answered each command and reported their final state.
//
// [Gather] derives the [Evidence] from the record. Each check is a function that reads the evidence, changes nothing,
// and returns its findings. [Check] runs them all, and is the place to begin reading. Package judge defines the terms.
package onnodes
