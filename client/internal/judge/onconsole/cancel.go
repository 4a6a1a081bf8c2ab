package onconsole

import (
	"cmp"
	"maps"
	"slices"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/witness"
	"paxbank/client/outcome"
)

// A console is a student's own program, which runs a test set by itself and prints balances. A witness is one correct
// execution of the set that explains all that was printed.
//
// The transfers (1, 2, 5) and (2, 1, 5) cancel each other: they leave the balances of the items (accounts) as they
// were. A witness may commit them, but a bank that executes nothing shows the same. This file finds such transfers, so
// that a pass does not claim that they ran. It also weighs the other evidence of whether they did.
//
// ev.Best has the witness, whose steps say what became of each transfer. A transfer's ID is the position of its
// command.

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
		if step := &best.Steps[i]; step.Fate == witness.Committed && step.Required != witness.Commit {
			unanswered = append(unanswered, step.Transfer)
		}
	}
	cancelling := withZeroSum(withoutDeadEnds(unanswered))
	if len(cancelling) == 0 {
		return nil
	}

	// They did run if the output needs them: a read or a stopped node may have seen them halfway, or another transfer
	// may have used their money.
	committed := best.committed()
	isCancelling := func(transfer witness.Transfer) bool { return cancelling[transfer.ID] }
	stepsLeft := RefutationSteps
	for _, group := range ev.Problem(best.Hypothesis).Groups() {
		if !slices.ContainsFunc(group.Transfers, isCancelling) {
			continue
		}

		// Search for a witness with exactly the other commits, in which no omission needs a reason.
		withoutThem := withTransfersChanged(group, func(transfer *witness.Transfer) {
			transfer.NeedsNoReason = true
			transfer.Required = witness.LeaveOut
			if committed[transfer.ID] && !cancelling[transfer.ID] {
				transfer.Required = witness.Commit
			}
		})
		if isRefutedByProbe(withoutThem, &stepsLeft) {
			for _, transfer := range group.Transfers {
				delete(cancelling, transfer.ID)
			}
		}
	}
	return cancelling
}

// changesAnyBalance reports whether the execution that was found for a console's output leaves some item with another
// balance than it began with.
func changesAnyBalance(ev *Evidence) bool {
	for item, balance := range ev.Best.final {
		if balance != ev.StartBalance(item) {
			return true
		}
	}
	return false
}

// withoutDeadEnds drops transfers that cannot be cancelled, because their sender receives nothing or their receiver
// pays nothing. It modifies its argument.
func withoutDeadEnds(transfers []witness.Transfer) []witness.Transfer {
	const maxRounds = 8 // a long chain loses only its two ends in each round, and what is left does no harm
	for range maxRounds {
		pays, receives := map[int64]bool{}, map[int64]bool{}
		for i := range transfers {
			pays[transfers[i].From] = true
			receives[transfers[i].To] = true
		}

		before := len(transfers)
		transfers = slices.DeleteFunc(transfers, func(t witness.Transfer) bool {
			return !receives[t.From] || !pays[t.To]
		})
		if len(transfers) == before {
			break
		}
	}
	return transfers
}

// withZeroSum returns the IDs of transfers that together change no balance. It finds whole groups of connected
// transfers, and circles of equal amounts. To find the largest such subset would take a search for subset sums.
func withZeroSum(transfers []witness.Transfer) map[int]bool {
	ids := map[int]bool{}
	for _, group := range (&witness.Problem{Transfers: transfers}).Groups() {
		cancelling := group.Transfers
		if !changeNothing(cancelling) {
			cancelling = inCircles(cancelling)
		}
		for i := range cancelling {
			ids[cancelling[i].ID] = true
		}
	}
	return ids
}

// changeNothing reports whether some transfers together leave every balance as it was.
func changeNothing(transfers []witness.Transfer) bool {
	change := map[int64]int64{}
	for i := range transfers {
		change[transfers[i].From] -= transfers[i].Amount
		change[transfers[i].To] += transfers[i].Amount
	}
	return lists.All(slices.Collect(maps.Values(change)), func(amount int64) bool { return amount == 0 })
}

// inCircles returns transfers that pass the same amount around a circle of items, such as (1, 2, 5), (2, 3, 5) and
// (3, 1, 5). It follows each amount from item to item, and uses every transfer at most once.
func inCircles(transfers []witness.Transfer) (found []witness.Transfer) {
	type holder struct{ item, amount int64 }
	unused := map[holder][]witness.Transfer{} // by sender and amount
	for _, transfer := range transfers {
		sender := holder{transfer.From, transfer.Amount}
		unused[sender] = append(unused[sender], transfer)
	}

	var path []witness.Transfer
	for _, first := range transfers {
		here := holder{first.From, first.Amount}
		for len(unused[here]) > 0 || len(path) > 0 {
			if isDeadEnd := len(unused[here]) == 0; isDeadEnd {
				here.item = path[len(path)-1].From // go back one step
				path = path[:len(path)-1]
				continue
			}

			next := unused[here][0]
			unused[here] = unused[here][1:]
			path = append(path, next)
			here.item = next.To

			leftHere := func(transfer witness.Transfer) bool { return transfer.From == here.item }
			if circleStart := slices.IndexFunc(path, leftHere); circleStart >= 0 {
				found = append(found, path[circleStart:]...)
				path = path[:circleStart]
			}
		}
	}
	return found
}

// doubtCancellingTransfers returns an unknown finding if transfers that together change no balance had to run, and seem
// not to have: the program executed nothing else here or in the set before, or its lines about most of them are unlike
// its lines about commits. Otherwise it returns nil.
func doubtCancellingTransfers(ev *Evidence) *finding.Finding {
	cancelling := ev.Best.cancelling
	if len(cancelling) == 0 {
		return nil
	}

	f := finding.Unknown(kindWitness).Want("transfers that are seen to run").Got("none")
	f.Explain("%d transfers cancel each other, so the balances cannot show that they ran, and ", len(cancelling))

	nothingElseCommitted := len(ev.Best.committed()) == len(cancelling)
	switch unusual := linesUnlikeCommits(ev); {
	case nothingElseCommitted && conductBefore(ev).Idle:
		f.Add("the program executed nothing in the set before")
	case 2*len(unusual) > len(cancelling):
		f.Add("the last line about %d of them is unlike the program's lines about commits", len(unusual))
		f.Quote = finding.Quoted(cmp.Or(unusual...))
	default:
		return nil
	}

	withoutThem := *ev
	withoutThem.notCommitted = cancelling
	if solve(&withoutThem, RefutationSteps).explainsAll() {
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
