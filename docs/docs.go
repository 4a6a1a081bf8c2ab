// Package docs has the pages that everybody needs who writes a bank. The client puts them into
// new projects.
package docs

import "embed"

// Pages has the pages by name.
//
//go:embed protocol*.md midflight.md explore.md testsets.md
var Pages embed.FS
