package load

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

func TestWhoWaitsForWhom(t *testing.T) {
	const short = 10 * time.Millisecond
	type turn = func(context.Context) func()
	for name, c := range map[string]struct {
		first, second turn
		sameParty     bool
		lasts, want   time.Duration
	}{
		"commands of one bank":  {BeginTimedCommand, BeginTimedCommand, true, short, 0},
		"commands of two banks": {BeginTimedCommand, BeginTimedCommand, false, short, short + holdAfterCommand},
		"work after a command":  {BeginTimedCommand, BeginHeavyWork, false, short, short + holdAfterCommand},
		"a command after work":  {BeginHeavyWork, BeginTimedCommand, false, time.Minute, time.Minute},
		"work beside work":      {BeginHeavyWork, BeginHeavyWork, false, short, 0},
		"a command that hangs":  {BeginTimedCommand, BeginTimedCommand, false, time.Minute, maxTimedTurn},
		"an interrupt":          {BeginHeavyWork, BeginTimedCommand, false, 2 * time.Hour, time.Hour},
	} {
		synctest.Test(t, func(t *testing.T) {
			var m Machine
			ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
			defer cancel()
			one, other := m.Join(ctx), m.Join(ctx)
			if c.sameParty {
				other = one
			}
			began := time.Now()
			time.AfterFunc(c.lasts, c.first(one))
			c.second(other)()
			if waited := time.Since(began); waited != c.want {
				t.Errorf("%s: waited %s, want %s", name, waited, c.want)
			}
			time.Sleep(3 * time.Hour)
			if entered, _ := m.enterIfPossible(new(bankCopy)); !entered {
				t.Errorf("%s: the machine is not free at the end", name)
			}
		})
	}
}
