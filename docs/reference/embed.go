// Package reference embeds the pages that package docs offers.
package reference

import (
	"embed"

	"paxbank/docs/internal/shipped"
)

//go:embed protocol*.md midflight.md traffic.md explore.md testsets.md
var pages embed.FS

func init() { shipped.Pages = pages }
