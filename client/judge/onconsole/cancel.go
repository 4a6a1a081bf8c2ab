package onconsole

import (
	"cmp"
	"maps"
	"slices"

	"paxbank/client/input/outcome"
	"paxbank/client/judge/finding"
	"paxbank/client/judge/indexed"
	"paxbank/client/judge/witness"
)

// This file deals with transfers that cancel each other, such as (1, 2, 5) and (2, 1, 5). They leave the balances of
// the items as they were, so a student's program that executes nothing prints the same as a correct one. A pass must
// not claim that they ran.
//
// This file finds the cancelling transfers among the commits of the witness, ev.Best, and weighs the other evidence of
// whether they ran.

// maxSearchedForCancelling is the number of transfers up to which a set is searched for some that cancel each other. In
// a larger set that would take as long as the witness, so it is searched only if no balance has changed at all.
const maxSearchedForCancelling = 500

// findCancelling returns the positions of the transfers that are taken as committed, although nothing shows that they
// ran: they have no answer, together they change no balance, and no other output needs them. It returns nil if the
// output is not fully explained, or the set is too large to search.
func findCancelling(ev *Evidence) map[int]bool {
	best := ev.Best
	tooLarge := len(best.Steps) > maxSearchedForCancelling && changesAnyBalance(ev)
	if !best.explainsAll() || tooLarge {
		return nil
	}

	var unanswered []witness.Transfer
	for i := range best.Steps {
		step := &best.Steps[i]
		answeredAsCommitted := step.Required == witness.Commit
		if step.Fate == witness.Committed && !answeredAsCommitted {
			unanswered = append(unanswered, step.Transfer)
		}
	}
	cancelling := findZeroSumTransfers(unanswered)
	if len(cancelling) == 0 {
		return nil
	}

	dropThoseSeenToRun(ev, cancelling)
	return cancelling
}

// dropThoseSeenToRun deletes from cancelling the transfers of each group of connected items whose output cannot be
// explained without them. A read or a stopped node may have seen them halfway, or another transfer may have used their
// money.
func dropThoseSeenToRun(ev *Evidence, cancelling map[int]bool) {
	committed := ev.Best.committed()
	isCancelling := func(transfer witness.Transfer) bool { return cancelling[transfer.ID] }
	stepsLeft := indexed.Steps(ev.Set, RefutationSteps)

	for _, group := range ev.Problem(ev.Best.Hypothesis).Groups() {
		if !slices.ContainsFunc(group.Transfers, isCancelling) {
			continue
		}

		onlyOtherCommits := withTransfersChanged(group, func(transfer *witness.Transfer) {
			transfer.NeedsNoReason = true
			if committed[transfer.ID] && !cancelling[transfer.ID] {
				transfer.Required = witness.Commit
			} else {
				transfer.Required = witness.LeaveOut
			}
		})
		if isRefutedByProbe(onlyOtherCommits, &stepsLeft) {
			for _, transfer := range group.Transfers {
				delete(cancelling, transfer.ID)
			}
		}
	}
}

// changesAnyBalance reports whether the execution that was found for a console's output leaves some item with another
// balance than it began with.
func changesAnyBalance(ev *Evidence) bool {
	for item, balance := range ev.Best.finalBalances {
		if balance != ev.StartBalance(item) {
			return true
		}
	}
	return false
}

// doubtCancellingTransfers returns an unknown finding if the cancelling transfers had to run, and seem not to have.
// Otherwise it returns nil. There are two signs that they did not run:
//   - The program has executed nothing else, neither in this set nor in the set before.
//   - Its lines about most of them are unlike its lines about commits.
func doubtCancellingTransfers(ev *Evidence) *finding.Finding {
	cancelling := ev.Best.cancelling
	if len(cancelling) == 0 {
		return nil
	}

	f := finding.Unknown(kindWitness).Want("transfers that are seen to run").Got("none")
	f.Explain("%d transfers cancel each other, so the balances cannot show that they ran, and ", len(cancelling))

	nothingElseCommitted := len(ev.Best.committed()) == len(cancelling)
	unusual := linesUnlikeCommits(ev)
	mostAreUnusual := 2*len(unusual) > len(cancelling)
	switch {
	case nothingElseCommitted && conductBefore(ev).Idle:
		f.Add("the program executed nothing in the set before")
	case mostAreUnusual:
		f.Add("the last line about %d of them is unlike the program's lines about commits", len(unusual))
		f.Quote = finding.Quoted(cmp.Or(unusual...)) // the first line that is not empty
	default:
		return nil
	}

	withoutThem := *ev
	withoutThem.assumedNotCommitted = cancelling
	if solve(&withoutThem, indexed.Steps(ev.Set, RefutationSteps)).explainsAll() {
		return nil // a correct bank may leave them all out
	}
	return &f
}

// linesUnlikeCommits returns the program's last line about each cancelling transfer, if that line reports a timeout or
// does not look like the program's lines about commits.
func linesUnlikeCommits(ev *Evidence) (lines []string) {
	known, lastLines := wordingsOfCommits(ev), lastLineByTransfer(ev)
	for _, position := range slices.Sorted(maps.Keys(ev.Best.cancelling)) {
		command, answer := &ev.Commands[position], ev.AnswerTo[position]

		switch line, printed := lastLines[keyOf(command)]; {
		case answer.Outcome == outcome.Unknown:
			lines = append(lines, answer.Text)
		case printed && isUnusualWording(wordingOf(ev.Set.Topology, command, line), known):
			lines = append(lines, line)
		}
	}
	return lines
}
