package report

import (
	"strings"
	"testing"
	"time"

	"paxbank/client/internal/judge/speed"
)

func TestOnlyAFairFigureIsQuoted(t *testing.T) {
	for want, measured := range map[string]speed.Speed{
		"To quote (row all): 2,000 commands/s": {All: speed.Tally{Committed: 2000}, Busy: time.Second},
		"No throughput to quote":               {All: speed.Tally{Committed: 2000}, Busy: time.Second, Overlapped: true},
	} {
		if got := quoteNote(speedRow{"all", &measured}); !strings.HasPrefix(got, want) {
			t.Errorf("%q, want %q", got, want)
		}
	}

	for _, measured := range []speed.Speed{
		{All: speed.Tally{Committed: 10}, Busy: time.Second},
		{All: speed.Tally{Committed: 2000}, Busy: time.Second, Waiting: time.Second},
	} {
		if got := quoteNote(speedRow{"all", &measured}); got != "" {
			t.Errorf("%+v gives %q", measured, got)
		}
	}
}

func TestTheScreenHasThreeNotesOnPerformance(t *testing.T) {
	var out strings.Builder
	(&printer{w: &out}).performanceNotes([]string{"", "a", "b", "", "c", "d"})
	if out.String() != "a.\nb.\nc.\n" {
		t.Errorf("%q", &out)
	}
}
