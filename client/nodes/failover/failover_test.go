package failover

import (
	"slices"
	"testing"
	"time"
)

var (
	all       = []string{"n1", "n2", "n3"}
	followers = all[1:]
)

// led returns the log of a cluster that has elected n1.
func led() *Log {
	l := new(Log)
	l.Change(0, State{PossibleLeaders: all}, 0, 0)
	l.NoteStatus(0, "n1", true, 4, 5)
	return l
}

func TestWhatIsAFailover(t *testing.T) {
	for name, c := range map[string]struct {
		story func(*Log)
		want  []Span
	}{
		"the first election": {func(*Log) {}, nil},
		"a follower fails":   {func(l *Log) { l.Change(0, State{PossibleLeaders: all[:2]}, 10, 1); l.NoteStatus(0, "n1", true, 11, 12) }, nil},
		"the leader fails": {func(l *Log) {
			l.Change(0, State{PossibleLeaders: followers}, 10, 1)
			l.NoteStatus(0, "n2", true, 9, 11)  // asked too early
			l.NoteStatus(0, "n1", true, 12, 13) // deposed
			l.NoteStatus(0, "n3", true, 29, 30)
			l.NoteStatus(0, "n3", true, 39, 40)
		}, []Span{{Cause: 1, OldLeader: "n1", Start: 10, End: 30}}},
		"the time without a majority does not count": {func(l *Log) {
			l.Change(0, State{PossibleLeaders: followers}, 10, 1)
			l.Change(0, State{PossibleLeaders: nil}, 11, 2)
			l.Change(0, State{PossibleLeaders: followers}, 50, 3)
			l.Change(0, State{PossibleLeaders: all}, 60, 4)
			l.NoteStatus(0, "n1", true, 69, 70)
		}, []Span{{Cause: 1, OldLeader: "n1", Start: 10, End: 10, Unfinished: true}, {Cause: 3, Start: 50, End: 70}}},
		"no leader": {func(l *Log) {
			l.Change(0, State{PossibleLeaders: followers}, 10, 1)
			l.NoteStatus(0, "n2", false, 90, 91)
		}, []Span{{Cause: 1, OldLeader: "n1", Start: 10, End: 90, Unfinished: true}}},
	} {
		l := led()
		c.story(l)
		if got := l.TakeService(nil).Failovers; !slices.Equal(got, c.want) || l.TakeService(nil).Failovers != nil {
			t.Errorf("%s: got %+v, want once %+v", name, got, c.want)
		}
	}
}

func TestOnlyTheFailoverHoldsACommand(t *testing.T) {
	l := led()
	l.Change(0, State{PossibleLeaders: followers}, 10, 1)
	l.NoteStatus(0, "n2", true, 29, 30)
	for _, c := range []struct{ due, sent, want time.Duration }{{8, 99, 20}, {8, 11, 1}, {25, 99, 5}, {31, 99, 0}} {
		if held, _ := l.TimeHeldByFailover(0, c.due, c.sent); held != c.want {
			t.Errorf("%+v: held for %d", c, held)
		}
	}
}

func TestABankThatNamesNoLeaderIsNotTimed(t *testing.T) {
	l := new(Log)
	l.Change(0, State{PossibleLeaders: all}, 0, 0)
	l.Change(0, State{PossibleLeaders: followers}, 10, 1)
	l.NoteStatus(0, "n2", false, 90, 91)
	if held, _ := l.TimeHeldByFailover(0, 10, 99); held != 0 || l.TakeService(nil).Failovers != nil {
		t.Errorf("held for %d, or a failover", held)
	}
}
