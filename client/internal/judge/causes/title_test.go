package causes

import (
	"testing"
)

func TestALockThatWaitsForALostClusterIsNotCalledLeaked(t *testing.T) {
	s := &causeSearch{}
	if title, _ := s.titleOf(&diagnosis{mistake: locked, left: []string{"n4"}}, -1); title != "an item is still locked at the end" {
		t.Errorf("without a failed check: %s", title)
	}
}
