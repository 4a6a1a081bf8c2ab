package onconsole

import (
	"paxbank/client/judge/finding"
	"paxbank/client/judge/indexed"
	"paxbank/client/judge/witness"
)

// This file counts the transfers that a student's own console program has aborted because an item was locked. The
// lenient rules allow such aborts, so a bank that aborts nearly everything would pass. Against that, a course can
// demand that Rules.MinCommitted percent of the transfers commit.
//
// The program may print only final balances, so the counts come from ev.Best, one execution that explains the output.
// Another such execution may commit other transfers. So a transfer is certainly locked out only if it commits in none.

// countContention counts the transfers that commit, and those that are aborted at a lock, in the execution that
// explains a console's output.
func countContention(ev *Evidence) (counts finding.Contention) {
	locked := map[int]bool{} // by the position of the command
	for _, step := range ev.Best.Steps {
		switch step.Fate {
		case witness.Committed:
			counts.Committed++
		case witness.Locked:
			locked[step.ID] = true
		}
	}
	counts.Locked = len(locked)

	// The next count takes a search for each transfer, and matters only if too few have committed.
	total := counts.Committed + counts.Locked
	if isBelowPercentage := 100*counts.Committed < ev.Set.Rules.MinCommitted*total; isBelowPercentage {
		counts.CertainlyLocked = countNeverCommitted(ev, locked)
	}
	return counts
}

// countNeverCommitted returns how many of the transfers at some positions commit in none of the executions that explain
// the output. It stops counting when its steps run out.
func countNeverCommitted(ev *Evidence, positions map[int]bool) (count int) {
	const setUpSteps = 10 // for each search and each transfer of its group
	const mustCommit = true

	stepsLeft := indexed.Steps(ev.Set, RefutationSteps)
	for _, group := range ev.Problem(ev.Best.Hypothesis).Groups() {
		for _, transfer := range group.Transfers {
			if !positions[transfer.ID] || stepsLeft <= 0 {
				continue
			}

			stepsLeft -= setUpSteps * len(group.Transfers)
			verdict, _ := witness.Solve(WithOutcome(group, transfer.ID, mustCommit), &stepsLeft)
			isRuledOutAnyway := transfer.Required == witness.LeaveOut // as by its answer, which WithOutcome overrides
			if verdict == witness.Refuted || isRuledOutAnyway {
				count++
			}
		}
	}
	return count
}

// countLockedCrossShard returns how many cross-shard transfers are aborted at a lock in the execution that explains the
// output. It returns 0 if any cross-shard transfer is seen to commit, because the bank then has a working two-phase
// commit.
func countLockedCrossShard(ev *Evidence) (locked int) {
	for i := range ev.Best.Steps {
		step := &ev.Best.Steps[i]
		if !step.CrossShard {
			continue
		}

		switch labelOf(ev, step) {
		case labelCommitted:
			return 0
		case labelLocked:
			locked++
		}
	}
	return locked
}
