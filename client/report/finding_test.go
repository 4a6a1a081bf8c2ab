package report

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"paxbank/client/judge/result"
)

// One reason is listed once, however many sets it cost, and not below a note that says the same.
func TestMistakesAreDistinct(t *testing.T) {
	g := &Grade{Sections: []Section{
		{Name: "Basics", Verdict: result.Fail, Max: 1, Note: "node n1 ended"},
		{Name: "Failures", Verdict: result.Fail, Max: 1, Note: "too slow"},
		{Name: "Speed", Verdict: result.Fail, Max: 1, Note: "node n1 ended"},
	}}
	got, more := g.mistakes()
	want := []mistake{{0, "Basics, and 1 other place", "node n1 ended"}, {1, "Failures", "too slow"}}
	if diff := cmp.Diff(want, got); diff != "" || more != 0 {
		t.Errorf("%d more, -want +got:\n%s", more, diff)
	}
	g.Note = "node n1 ended"
	if got, _ := g.mistakes(); len(got) != 1 || got[0].Text != "too slow" {
		t.Errorf("below a note with the same text: %v", got)
	}
}
