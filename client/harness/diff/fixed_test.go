package diff

import (
	"testing"

	"paxbank/client/judge/result"
)

func TestABugIsFixedOnlyIfTheNewRunShowsThat(t *testing.T) {
	side := func(v result.Verdict) Side { return Side{Verdict: &result.SetVerdict{Verdict: v}} }
	for _, c := range []struct {
		name    string
		was     Difference
		earlier result.Verdict
		now     result.Verdict
		want    Class
	}{
		{"passes now", Difference{Class: Bug, Bug: "A"}, result.Fail, result.Pass, Fixed},
		{"right now, beside another bug", Difference{Class: Bug, Bug: "A", rightInB: true}, result.Fail, result.Fail, Fixed},
		{"not checked now", Difference{Class: Bug, Bug: "A"}, result.Fail, result.Unknown, Undecidable},
		{"still there", Difference{Class: Bug, Bug: "A and B"}, result.Fail, result.Fail, Bug},
		{"new", Difference{Class: Bug, Bug: "B"}, result.Fail, result.Fail, Bug},
		{"one of too many failures", Difference{Class: Undecidable}, result.Fail, result.Pass, Fixed},
		{"its row was removed", Difference{Class: Undecidable, B: noSuchRow}, result.Fail, result.Pass, Undecidable},
		{"it was no bug", Difference{Class: Undecidable}, result.Unknown, result.Pass, Undecidable},
	} {
		list := []Difference{c.was}
		if markFixed(list, side(c.earlier), side(c.now)); list[0].Class != c.want {
			t.Errorf("%s: got %s, want %s", c.name, list[0].Class, c.want)
		}
	}
}
