package console_test

import (
	"strings"
	"testing"
	"time"
	"unicode"

	"paxbank/client/console/settle"
)

// Each word is a reading, and the last one stays. Its letters are its items, whose balance is another in upper case.
func TestWait(t *testing.T) {
	for _, c := range []struct {
		name, readings string
		outlook        settle.Outlook
		end            settle.End
		after          time.Duration
	}{
		{"two readings agree", "a", settle.Final, settle.Settled, time.Second},
		{"they must agree", "a b c", settle.Final, settle.Settled, 3 * time.Second},
		{"a left-out transfer is watched", "a", settle.Provisional, settle.Settled, 8 * time.Second},
		{"anew after a change", "a a a b", settle.Provisional, settle.Settled, 11 * time.Second},
		{"a reading that only lacks balances costs nothing", "ab ab a", settle.Provisional, settle.UsedEarlierReading, 2 * time.Second},
		{"a missing answer is not awaited for long", "a", settle.Incomplete, settle.Settled, 9 * time.Second},
		{"a pending transfer is", "a", settle.Pending, settle.Settled, 64 * time.Second},
		{"unless the set runs again anyway", "a", settle.PendingBriefly, settle.Abandoned, 9 * time.Second},
		{"balances that never rest", strings.Repeat("a A ", 50), settle.Final, settle.StillChanging, 71 * time.Second},
		{"readings that lack different balances", strings.Repeat("ab bc ", 50), settle.Final, settle.Varying, 71 * time.Second},
	} {
		w, now, readings := settle.Wait{Settle: time.Second, Limit: time.Minute}, time.Duration(0), strings.Fields(c.readings)
		var step settle.Step
		for i := 0; step.End == settle.NotYet; i++ {
			now += step.Pause
			balances := map[settle.Balance]bool{}
			for _, letter := range readings[min(i, len(readings)-1)] {
				balances[settle.Balance{Item: int64(unicode.ToLower(letter)), Balance: int64(letter)}] = true
			}
			step = w.See(now, settle.Reading{Balances: balances, Outlook: func() settle.Outlook { return c.outlook }})
		}
		if step.End != c.end || now != c.after {
			t.Errorf("%s: end %d after %s, want %d after %s", c.name, step.End, now, c.end, c.after)
		}
	}
}

func TestKnownBalancesNeedNoPause(t *testing.T) {
	w := settle.Wait{Settle: time.Second}
	if step := w.See(0, settle.Reading{Expected: true}); step.End != settle.NotYet || step.Pause != 0 {
		t.Errorf("expected balances: %+v", step)
	}
	if step := w.See(0, settle.Reading{Conclusive: true}); step.End != settle.Settled {
		t.Errorf("a conclusive reading: %+v", step)
	}
}
