package onconsole

import (
	"paxbank/client/internal/judge/onboth"
	"paxbank/client/internal/judge/witness"
)

// contention counts by the witness of a console's set.
func (p *Evidence) contention() (c onboth.Contention) {
	locked := map[int]bool{}
	for _, step := range p.Best.Steps {
		switch step.Fate {
		case witness.Committed:
			c.Committed++
		case witness.Locked:
			c.Locked, locked[step.ID] = c.Locked+1, true
		}
	}
	if c.Committed*100 >= p.Set.Rules.MinCommitted*(c.Committed+c.Locked) {
		return c
	}
	budget := RefutationSteps
	for _, g := range p.Problem(p.Best.Hypothesis).Groups() {
		for i, t := range g.Transfers {
			if !locked[t.ID] || budget <= 0 {
				continue
			}
			forced := g.Clone()
			forced.Transfers[i].Known = witness.Commit
			budget -= 10 * len(g.Transfers)
			if verdict, _ := witness.Solve(forced, &budget); verdict == witness.Refuted || t.Known == witness.Omit {
				c.Certain++
			}
		}
	}
	return c
}

// lockedCrossShard returns how many cross-shard transfers only a lock excuses, or 0 if one has committed.
func (p *Evidence) lockedCrossShard() (locked int) {
	for _, step := range p.Best.Steps {
		switch {
		case !step.Cross:
		case step.Fate == witness.Committed && !p.Best.cancelled[step.ID]:
			return 0
		case step.Fate == witness.Locked, step.Fate == witness.Excused && !p.retried(p.Best.Hypothesis, step.ID):
			locked++
		}
	}
	return locked
}
