package runner

import (
	"context"
	"slices"
	"strings"
	"testing"

	"paxbank/client/input/testset"
	"paxbank/client/record"
)

func TestAnInterruptedWaitDoesNotSayThatTheNodeCaughtUp(t *testing.T) {
	for _, interrupted := range []bool{false, true} {
		_, r := bank(t, Options{})
		set := run(t, r, testset.Set{Number: 1})

		ctx, interrupt := context.WithCancel(t.Context())
		if interrupted {
			interrupt()
		}
		r.newParts(&set).catchUp.waitForCatchUp(ctx, "n3")
		interrupt()

		saysCaughtUp := func(e record.Event) bool { return strings.Contains(e.Text, "n3 caught up") }
		if got := slices.ContainsFunc(set.Events, saysCaughtUp); got == interrupted {
			t.Errorf("interrupted: %t, but the events are %v", interrupted, set.Events)
		}
	}
}
