package failover

import (
	"slices"
	"testing"
)

func TestALeaderThatCannotBeCalled(t *testing.T) {
	all := []string{"n1", "n2", "n3"}
	resign := func(l *Log) { l.NoteStatus(0, "n1", false, 30, 31) }
	replace := func(l *Log) { l.NoteStatus(0, "n2", true, 40, 41) }
	heal := func(l *Log) { l.Change(0, State{PossibleLeaders: all, BehindOneWayCut: nil}, 25, 8) }
	otherFault := func(l *Log) { l.Change(0, State{PossibleLeaders: all, BehindOneWayCut: all[:1]}, 25, 8) }
	sinceTheCut := []Span{{Cause: 7, OldLeader: "n1", Start: 10, End: 41}}
	for name, c := range map[string]struct {
		events []func(*Log)
		want   []Span
	}{
		"stays":                        {},
		"resigns":                      {[]func(*Log){resign, replace}, sinceTheCut},
		"is replaced without noticing": {[]func(*Log){replace}, sinceTheCut},
		"resigns after another fault":  {[]func(*Log){otherFault, resign, replace}, sinceTheCut},
		"has no successor":             {[]func(*Log){resign}, []Span{{Cause: 7, OldLeader: "n1", Start: 10, End: 30, Unfinished: true}}},
		"outlasts the cut":             {[]func(*Log){heal, resign, replace}, nil},
	} {
		l := new(Log)
		l.Change(0, State{PossibleLeaders: all}, 0, 0)
		l.NoteStatus(0, "n1", true, 1, 2)
		l.Change(0, State{PossibleLeaders: all, BehindOneWayCut: all[:1]}, 10, 7)
		l.NoteStatus(0, "n1", true, 20, 21)
		l.NoteStatus(0, "n2", false, 20, 21)
		for _, event := range c.events {
			event(l)
		}
		if got := l.TakeService(nil).Failovers; !slices.Equal(got, c.want) {
			t.Errorf("it %s: %+v, want %+v", name, got, c.want)
		}
		if watched, _ := l.NodesToPoll(0); watched != nil {
			t.Errorf("it %s, and is still watched in the next set", name)
		}
	}
}
