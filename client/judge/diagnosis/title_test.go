package diagnosis

import "testing"

func TestALockThatWaitsForALostClusterIsNotCalledLeaked(t *testing.T) {
	d := &describer{evidence: &evidence{}}
	title := d.preciseTitle(&explanation{mistake: lockNotReleased, leftoversOn: []string{"n4"}}, noCall)
	if title != "an item is still locked at the end" {
		t.Errorf("without a failed check: %s", title)
	}
}
