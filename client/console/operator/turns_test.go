package operator

import (
	"testing"
	"testing/synctest"
	"time"

	"paxbank/client/console/settle"
	"paxbank/client/console/transcript"
	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/internal/topology"
)

func TestWhenATypedTransferHasEnded(t *testing.T) {
	const settleTime, refusalTime, deadline = time.Second, 4 * time.Second, time.Minute
	three := map[settle.Balance]bool{{Item: 1}: true, {Item: 2}: true, {Item: 2, Node: "n2"}: true}
	for name, c := range map[string]struct {
		seen     sight
		cross    bool
		from, to time.Duration
	}{
		"moved on every node":          {sight{moved: 3}, false, 0, 0},
		"one node lags":                {sight{moved: 2}, false, settleTime, settleTime},
		"prepared, and still locked":   {sight{moved: 3}, true, refusalTime, 2 * refusalTime},
		"committed across clusters":    {sight{moved: 3, outcome: outcome.Committed}, true, settleTime, settleTime},
		"refused":                      {sight{outcome: outcome.Failed}, false, 0, 0},
		"without money, and silent":    {sight{mayStay: true}, true, refusalTime, 2 * refusalTime},
		"it timed out, and may commit": {sight{outcome: outcome.Unknown}, true, deadline, 2 * deadline},
	} {
		c.seen.balances = three
		wait, now := settle.Wait{Settle: settleTime, Limit: deadline}, time.Duration(0)
		for step := (settle.Step{}); step.End == settle.NotYet; now += step.Pause {
			step = wait.See(now, c.seen.reading(c.cross, now >= refusalTime))
		}
		if now < c.from || now > c.to {
			t.Errorf("%s: ended after %s, want %s to %s", name, now, c.from, c.to)
		}
	}
}

func TestLaterTransfersBeginWithWhatHasCommitted(t *testing.T) {
	const moved, unmoved = "n1: {21: 7, 22: 13}\n", "n1: {21: 10, 22: 10}\n"
	console := described(t, `{start: bank, outcome: '(?P<from>\d+) to (?P<to>\d+) (?P<outcome>committed|aborted)'}`)
	transfer := typedTransfer{command: testset.Command{Kind: testset.Transfer, From: 21, To: 22, Amount: 3}, hasMajority: true}
	for printed, want := range map[string][2]int64{
		moved:                            {7, 13},
		moved + "21 to 22 aborted\n":     {10, 10}, // it will be undone
		unmoved:                          {10, 10},
		unmoved + "21 to 22 committed\n": {7, 13}, // the node lags
	} {
		synctest.Test(t, func(t *testing.T) {
			s := newSession(Options{Console: console, Progress: func(string) {}})
			s.processes.host = &stage{}
			run := &Run{Session: s, bank: topology.Default(), Log: []transcript.Part{{Text: printed}}}
			typed := newTurns(run, nil)
			err := typed.awaitTransfer(t.Context(), &transfer)
			if got := [2]int64{typed.balance(21), typed.balance(22)}; err != nil || got != want {
				t.Errorf("after %q: balances %v (%v), want %v", printed, got, err, want)
			}
		})
	}
}
