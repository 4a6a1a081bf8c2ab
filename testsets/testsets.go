// Package testsets embeds the shipped test sets, for clients that are installed without the repository.
package testsets

import "embed"

// Files has the test sets with their expected results and topologies.
//
//go:embed *.csv *.yaml steps
var Files embed.FS
