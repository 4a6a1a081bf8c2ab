package examine

import (
	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/result"
)

// The checks of a set as a whole.
var (
	KindUnfinished  = &finding.Kind{Source: result.SourceInvariant, Name: "finished"}
	KindUnusable    = &finding.Kind{Source: result.SourceInvariant, Name: "usable", UnderAnyRules: true}
	kindDescription = &finding.Kind{Source: result.SourceInvariant, Name: "description"}
)
