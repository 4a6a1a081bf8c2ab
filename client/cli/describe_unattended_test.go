package cli

import (
	"testing"

	"paxbank/client/support/sandbox"
)

func TestABuildAheadServesOnlyWhatItPrepared(t *testing.T) {
	w := &workshop{command: "make", policy: &sandbox.Policy{Work: t.TempDir()}}
	for description, want := range map[string]bool{"start: ./bank\n": true, "start: go run .\n": false} {
		if got := w.serves("make", description); got != want {
			t.Errorf("%q: %t, want %t", description, got, want)
		}
	}
}
