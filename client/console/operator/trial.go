package operator

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"paxbank/client/console/transcript"
)

// Trial is a run of the calibration.
type Trial struct {
	// Read and Right count the balances.
	Read  int `json:"read"`
	Right int `json:"right"`
	// Defect is nil if the description works.
	Defect *transcript.Defect `json:"fault,omitzero"`
	// Mistake is what the bank does wrong with every transfer, if one known mistake explains its balances.
	Mistake string `json:"mistake,omitzero"`
	// WarmUp is the pause after the start without which the calibration failed, or 0.
	WarmUp time.Duration `json:"warm_up_ns,omitzero"`
	// BeforeClient: that pause is needed before the client is started.
	BeforeClient bool `json:"before_client,omitzero"`

	// Derived has the patterns without which the balances were not understood, or is nil.
	Derived *transcript.Change `json:"-"`
	// LinePatterns are those that it has proven, and Listened the ports before the steps of its start.
	LinePatterns transcript.LinePatterns `json:"-"`
	Listened     transcript.Listening    `json:"-"`
	Seen         transcript.Observed     `json:"-"`

	crashed     bool     // a process has ended after all were started
	misread     bool     // Defect is about balances, and not about a step that has failed
	unexplained bool     // as in transcript.Comparison
	opened      []string // files of the project
}

// WarmUpNote explains WarmUp.
func (t *Trial) WarmUpNote() string {
	if t.BeforeClient {
		return fmt.Sprintf("the bank works only if its client starts some time after the other processes, so a run waits %s; `ready` under `servers` or `processes` can say how long", t.WarmUp)
	}
	return fmt.Sprintf("the bank works only if its first set comes some time after the start, so a run waits %s; `ready` in the description can say how long", t.WarmUp)
}

// Notes explains what the calibration has added to the description.
func (t *Trial) Notes() (notes []string) {
	if t.WarmUp > 0 {
		notes = append(notes, t.WarmUpNote())
	}
	if t.Derived != nil {
		notes = append(notes, fmt.Sprintf("the calibration has shown how to read the balances: `%s`", t.Derived.Text))
	}
	return notes
}

// TooEarly reports whether the servers may not have been ready for the client or the first set.
func (t *Trial) TooEarly() bool {
	if t.Defect == nil {
		return t.Right < t.Read && t.Mistake == ""
	}
	return t.Defect.Field == "" && (t.crashed || slices.Contains([]string{"servers", "type", "next", "ask"}, t.Seen.Suspect))
}

// Flawless reports whether every balance was read, and is right.
func (t *Trial) Flawless() bool { return t.Defect == nil && t.Right == t.Read }

// add counts the balances of a set.
func (t *Trial) add(d *transcript.Console, c *transcript.Calibration, i int, parts []transcript.Part) transcript.Comparison {
	result := c.Compare(d, i, parts)
	t.Read += result.Read
	t.Right += result.Right
	t.Mistake = cmp.Or(t.Mistake, result.Mistake)
	t.unexplained = t.unexplained || result.Unexplained
	t.LinePatterns = t.LinePatterns.With(c.Proves(d, i, parts))
	return result
}

// blame names the field of a change with which the description works. change may be nil.
func (t *Trial) blame(change *transcript.Change) {
	if change != nil {
		t.Defect.Field, t.Defect.Works = change.Field, change.Text
	}
}
