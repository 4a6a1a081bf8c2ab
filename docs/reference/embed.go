// Package reference has the pages that everybody needs who writes a bank. The client puts them into new projects.
package reference

import "embed"

// Pages has the pages by name.
//
//go:embed protocol.md midflight.md traffic.md testsets.md
var Pages embed.FS
