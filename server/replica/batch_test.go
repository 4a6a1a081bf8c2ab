package replica

import (
	"testing"

	"paxbank/server/bank"
	"paxbank/server/paxos"
)

func TestProposalsShareTheNextRound(t *testing.T) {
	for name, answered := range map[string]bool{"when the last is chosen": true, "after BatchDelay": false} {
		t.Run(name, func(t *testing.T) {
			w := threeByThree(t)
			rounds := 0
			w.drop = func(p packet) bool {
				if is[*paxos.Accept](p) && p.to == 2 {
					rounds++
				}
				return !answered && is[*paxos.Accepted](p)
			}
			w.submit(1, 1, 1, 2, 1)
			w.submit(1, 2, 3, 4, 1)
			last := w.submit(1, 3, 5, 6, 1)
			w.deliverAll()
			if answered {
				w.expect(last, bank.OutcomeCommitted)
			} else if rounds != 1 {
				t.Fatalf("%d rounds before the delay, want the first only", rounds)
			}
			if w.run(w.lim.BatchDelay); rounds != 2 {
				t.Errorf("%d rounds for three transfers, want 2", rounds)
			}
		})
	}
}
