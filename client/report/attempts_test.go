package report

import (
	"testing"

	"paxbank/client/record"
)

func TestASetThatWasNotRunIsNotCalledRepeated(t *testing.T) {
	repeated := GradedSet{Set: 1, Earlier: []record.Attempt{{}}}
	notRun := GradedSet{Set: 1, Earlier: []record.Attempt{{}}, Skipped: true}
	once := GradedSet{Set: 1, Skipped: true}

	if section := (Section{Sets: []GradedSet{repeated}}); section.runAgain() == "" {
		t.Error("a repeated set is not named")
	}
	if section := (Section{Sets: []GradedSet{notRun}}); section.runAgain() != "" {
		t.Errorf("the section says %q", section.runAgain())
	}
	if got, want := notRun.headline(), once.headline(); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
