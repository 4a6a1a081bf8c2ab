package report

import (
	"strings"
	"testing"
	"time"

	"paxbank/client/record"
	"paxbank/client/record/speed"
)

func TestOnlyAFairFigureIsQuoted(t *testing.T) {
	for want, measured := range map[string]speed.Speed{
		"To quote (row all) if the machine was idle: 2,000/s": {All: speed.Tally{Committed: 2000}, Busy: time.Second},
		"No throughput to quote":                              {All: speed.Tally{Committed: 2000}, Busy: time.Second, Overlapped: true},
	} {
		if got := quoteNote(speedRow{"all", &measured}, false); !strings.HasPrefix(got, want) {
			t.Errorf("%q, want %q", got, want)
		}
	}

	for _, measured := range []speed.Speed{
		{All: speed.Tally{Committed: 10}, Busy: time.Second},
		{All: speed.Tally{Committed: 2000}, Busy: time.Second, Waiting: time.Second},
	} {
		if got := quoteNote(speedRow{"all", &measured}, false); got != "" {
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

func TestNoFigureIsQuotedFromABusyMachine(t *testing.T) {
	total := speedRow{"all", &speed.Speed{All: speed.Tally{Committed: 2000}, Busy: time.Second}}
	for want, try := range map[string]record.Try{
		"No throughput to quote: the machine was busy": {Contention: 4},
		"To quote": {Reason: "before its console was calibrated"},
	} {
		if got := quoteNote(total, metBusyMachine(record.Set{Earlier: []record.Try{try}})); !strings.HasPrefix(got, want) {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
