package onconsole

import (
	"paxbank/client/internal/judge/onboth"
	"paxbank/client/internal/judge/witness"
)

// Under the lenient rules, a bank may abort a transfer that finds one of its items (accounts) locked. A bank that
// aborts nearly everything would then pass, so a course can demand that Rules.MinCommitted percent of the transfers
// commit. This file does the counting for a student's own console program, which may print only final balances.
//
// The counts come from ev.Best, one execution that explains the output. Another such execution may commit other
// transfers. So a transfer is certainly locked out only if it commits in none.

// countContention counts the transfers that commit, and those that are aborted at a lock, in the execution that
// explains a console's output.
func countContention(ev *Evidence) (counts onboth.Contention) {
	locked := map[int]bool{} // by command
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
	if tooFew := counts.Committed*100 < ev.Set.Rules.MinCommitted*(counts.Committed+counts.Locked); tooFew {
		counts.CertainlyLocked = countNeverCommitted(ev, locked)
	}
	return counts
}

// countNeverCommitted returns how many of the transfers at some positions commit in none of the executions that explain
// the output. It stops counting when its steps run out.
func countNeverCommitted(ev *Evidence, commands map[int]bool) (count int) {
	stepsLeft := RefutationSteps
	for _, group := range ev.Problem(ev.Best.Hypothesis).Groups() {
		for _, transfer := range group.Transfers {
			if !commands[transfer.ID] || stepsLeft <= 0 {
				continue
			}

			stepsLeft -= 10 * len(group.Transfers) // for setting up the search
			verdict, _ := witness.Solve(WithOutcome(group, transfer.ID, true), &stepsLeft)
			if verdict == witness.Refuted || transfer.Required == witness.LeaveOut {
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
