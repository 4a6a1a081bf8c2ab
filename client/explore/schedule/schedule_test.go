package schedule

import (
	"slices"
	"strings"
	"testing"

	"paxbank/client/input/testset"
	"paxbank/internal/testenv"
	"paxbank/internal/topology"
	"paxbank/internal/trace"
)

// pointsOf returns the points of the cross-shard transfer, for passes such as "14": n1 to n4.
func pointsOf(passes string) []Point {
	var list []trace.Pass
	for p := range strings.FieldsSeq(passes) {
		list = append(list, trace.Pass{From: "n" + p[:1], To: "n" + p[1:]})
	}
	top := topology.Default()
	return Points(Transfers(top)[1], top, []string{"n1", "n4", "n7"}, list)
}

func TestPointsFollowTheMessages(t *testing.T) {
	points := pointsOf("12 78 14 15 45 41") // a heartbeat of c3 and a repeated prepare add nothing
	var got []string
	for _, p := range points {
		got = append(got, p.link)
	}
	if want := []string{"c1.leader > c1.followers", "c1 > c2", "c2.leader > c2.followers", "c2 > c1"}; !slices.Equal(got, want) {
		t.Fatalf("points at %q, want %q", got, want)
	}
	want := []string{"Hold(c1 > c2)", "start", "Wait(held c1 > c2)", "Hold(c2 > c1)", "Release(c1 > c2)", "Wait(held c2 > c1)"}
	if got := points[3].reach("start"); !slices.Equal(got, want) {
		t.Errorf("the vote is reached by %q", got)
	}
}

func TestSchedulesAreValidSeededAndComplete(t *testing.T) {
	testenv.Long(t)
	points := pointsOf("12 14 21 45 54 41 12 21 14 45 54 41")
	g, same, other := NewGenerator(points, 1, true), NewGenerator(points, 1, true), NewGenerator(points, 2, true)
	seen, differ := map[string]bool{}, false
	for i := range g.Situations(1) + 2*g.Situations(2) {
		s := g.Next()
		seen[s.Situation], differ = true, differ || other.Next().Situation != s.Situation
		if !slices.Equal(s.Commands, same.Next().Commands) || i < g.Situations(1) && s.Faults != 1 {
			t.Fatalf("schedule %d is not repeated, or has %d faults too early", i, s.Faults)
		}
		f, err := testset.Parse("f", []byte(`1,"`+strings.Join(s.Commands, ";")+`"`))
		if err != nil {
			t.Fatal(err)
		}
		if errs := f.Check(&f.Sets[0], topology.Default()); len(errs) > 0 {
			t.Fatal(s.Commands, errs)
		}
	}
	if want := g.Situations(1) + g.Situations(2); len(seen) != want || !differ {
		t.Errorf("%d of %d situations; another seed differs: %t", len(seen), want, differ)
	}
}

func TestEveryKindComesBeforeAnyRepeats(t *testing.T) {
	g, seen := NewGenerator(pointsOf("12 14 21 45 54 41 12 21 14 45 54 41"), 1, true), map[string]bool{}
	for range g.Kinds() {
		seen[g.Next().Kind] = true
	}
	for _, kind := range []string{"amounts that together overdraw", "equal transfers as separate requests", "several coordinators at one participant",
		"logs of different length and age", "a restart", "a very late prepare",
		"two leaders", "two candidates", "an entry only on disk", "a stopped election"} {
		if !seen[kind] {
			t.Errorf("the first %d schedules lack %s: %v", len(g.Kinds()), kind, seen)
		}
	}
}
