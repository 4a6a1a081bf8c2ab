package judge

import (
	"testing"

	"paxbank/client/record"
)

func TestASearchThatWasGivenUpVoidsNoAttempt(t *testing.T) {
	search := Check{Source: SourceInvariant, Check: "serialisable", Verdict: Unknown}
	timeout := Check{Source: SourceInvariant, Check: "resolved", Verdict: Unknown}
	for _, by := range []Hindrance{BusyMachine, OwnLoad} {
		if Void(&record.Set{}, &SetVerdict{Verdict: Unknown, Checks: []Check{search}}, by) {
			t.Error("the search alone voids it")
		}
		if !Void(&record.Set{}, &SetVerdict{Verdict: Unknown, Checks: []Check{search, timeout}}, by) {
			t.Error("a timeout beside it does not")
		}
	}
}
