package failover

import (
	"testing"
	"time"
)

func TestNoCommandIsHeldBetweenAnExecutionAndTheNextPoll(t *testing.T) {
	for answer, want := range map[Request]time.Duration{
		{Sent: 110, End: 500, Node: "n2", Executed: true}: 0,
		{Sent: 110, End: 500, Node: "n2"}:                 10,
		{Sent: 110, End: 500, Node: "n1", Executed: true}: 10, // by the lost leader
	} {
		var l Log
		l.Change(0, State{PossibleLeaders: []string{"n1", "n2", "n3"}}, 0, 0)
		l.NoteStatus(0, "n1", true, 1, 2)
		l.Change(0, State{PossibleLeaders: []string{"n2", "n3"}}, 100, 1)
		l.NoteStatus(0, "n2", true, 530, 540)
		l.NoteAnswer(answer)
		if held, _ := l.TimeHeldByFailover(0, 500, 510); held != want {
			t.Errorf("after %+v: held for %d, want %d", answer, held, want)
		}
	}
}
