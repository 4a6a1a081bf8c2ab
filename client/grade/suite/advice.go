package suite

import (
	"fmt"
	"time"

	"paxbank/client/judge/onconsole"
	"paxbank/client/record"
	"paxbank/client/support/textfmt"
)

const (
	tooShort = "warning: %s is %s, but a right bank with slow elections needs about %s. " +
		"Raise it, or leave it out: then each set has its own limit"
	byLuck = "advice: luck decides in how many sets of the section %s a race shows. " +
		"With `one_test: true`, the same bug costs every submission the same"
	noChange = "warning: no set has to change a balance, so a console that executes nothing looks like a right one. " +
		"Such consoles get no score. Add a transfer between items that no other command names"
)

// Advice says where time or luck may decide the scores of a suite.
func Advice(s *Suite) (advice []string) {
	var total time.Duration
	for i := range s.Sections {
		sec := &s.Sections[i]
		needed := slowTempo.ofRun(sec)
		total += time.Duration(sec.Repeats) * needed
		if sec.TimeFor(false) < needed {
			advice = append(advice, fmt.Sprintf(tooShort, "the `limit` of the section "+sec.Name, sec.Limit, textfmt.Duration(needed)))
		}
		if sets := sec.Plan.Sets; sets[0].Traffic && len(sets) > 1 && !sec.OneTest {
			advice = append(advice, fmt.Sprintf(byLuck, sec.Name))
		}
	}
	if s.TakesConsoles() && hidesAllTransfers(s) {
		advice = append(advice, noChange)
	}
	if SubmissionTime(s, false) < total {
		advice = append(advice, fmt.Sprintf(tooShort, "`limits.submission`", s.Limits.Submission, textfmt.Duration(total)))
	}
	return advice
}

// hidesAllTransfers reports whether a right console executes transfers, and yet ends every set as it began.
func hidesAllTransfers(s *Suite) (hides bool) {
	for i := range s.Sections {
		sec := &s.Sections[i]
		if !FitsConsole(sec) {
			continue
		}
		for _, set := range sec.Plan.Sets {
			blank := record.Set{Set: set.Set, Topology: set.Topology, Rules: sec.Plan.Rules, Order: sec.OrderFor(true), Semantics: sec.Semantics}
			executed, idle := onconsole.ActivityOfRightBank(&blank)
			if executed {
				return false
			}
			hides = hides || idle
		}
	}
	return hides
}
