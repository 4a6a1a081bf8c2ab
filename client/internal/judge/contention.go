package judge

import (
	"paxbank/client/internal/judge/witness"
	"paxbank/client/outcome"
	"paxbank/client/testset"
)

// Locks can excuse nearly every transfer of a contended set. A pass then says how few committed, and a course
// may require a share.

// minContended is the number of transfers from which a set says that locks excuse most of them.
const minContended = 4

// contention has the transfers that had money and a majority.
type contention struct {
	committed, locked int
	// certain are the locked ones that no witness commits.
	certain int
}

// judgeContention adds what follows from the share of committed transfers to a set that passes otherwise.
func (j *judgement) judgeContention(c contention) {
	all, percent := c.committed+c.locked, j.set.Rules.MinCommitted
	if all >= minContended && c.locked > c.committed {
		j.gaps = append(j.gaps, omission{gapLocked, c.locked, all})
	}
	if c.committed*100 >= percent*all {
		return
	}
	f := found(kindFewCommitted, Fail, words("at least %d %% committed", percent), words("%d of %d", c.committed, all),
		"only %d of the %d transfers with money and a majority committed, and the course requires %d %%", c.committed, all, percent)
	if (all-c.certain)*100 >= percent*all {
		f.verdict = Unknown
		f.add("; but transfers that cancel out may have committed too")
	}
	j.findings = append(j.findings, f)
}

// contention counts by the answers of nodes.
func (f *facts) contention() (c contention) {
	for i, call := range f.call {
		switch {
		case call == nil || call.Command.Kind != testset.Transfer || f.predicted == nil || f.strict.LacksQuorum(i):
		case call.Outcome == outcome.Committed:
			c.committed++
		case f.strict.MayBeLocked(i) && call.Outcome.GivenUp():
			// Such an answer may also stand for a lack of money.
			if c.locked++; !f.strict.Commands[i].Allows(outcome.InsufficientFunds, 0) {
				c.certain++
			}
		}
	}
	return c
}

// contention counts by the witness of a console's set.
func (p *printed) contention() (c contention) {
	locked := map[int]bool{}
	for _, step := range p.best.steps {
		switch step.Fate {
		case witness.Committed:
			c.committed++
		case witness.Locked:
			c.locked, locked[step.ID] = c.locked+1, true
		}
	}
	if c.committed*100 >= p.set.Rules.MinCommitted*(c.committed+c.locked) {
		return c
	}
	budget := refuteSteps
	for _, g := range p.problem(p.best.hypothesis).Groups() {
		for i, t := range g.Transfers {
			if !locked[t.ID] || budget <= 0 {
				continue
			}
			forced := g.Clone()
			forced.Transfers[i].Known = witness.Commit
			budget -= 10 * len(g.Transfers)
			if verdict, _ := witness.Solve(forced, &budget); verdict == witness.Refuted || t.Known == witness.Omit {
				c.certain++
			}
		}
	}
	return c
}

// lockedCrossShard returns how many cross-shard transfers only a lock excuses, or 0 if one has committed.
func (p *printed) lockedCrossShard() (locked int) {
	for _, step := range p.best.steps {
		switch {
		case !step.Cross:
		case step.Fate == witness.Committed && !p.best.cancelled[step.ID]:
			return 0
		case step.Fate == witness.Locked, step.Fate == witness.Excused && !p.retried(p.best.hypothesis, step.ID):
			locked++
		}
	}
	return locked
}
