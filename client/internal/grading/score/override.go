package score

import (
	"fmt"

	"paxbank/client/internal/grading/wording"
)

// Override is a total score that staff have set.
type Override struct {
	Score  float64 `json:"score"`
	Reason string  `json:"reason"`
}

// String returns the override as a note.
func (o Override) String() string {
	return fmt.Sprintf("score set to %s by staff: %s", Format(o.Score), wording.OneLine(o.Reason))
}
