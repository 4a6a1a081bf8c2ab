package onconsole

import (
	"maps"
	"slices"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/gap"
	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/judge/witness"
	"paxbank/client/outcome"
)

// Transfers that cancel each other leave the balances as they were. A witness may commit them, but a bank that
// executed none would show the same. So a pass claims no commit for them, and other evidence is weighed.

// maxSearched is the number of transfers up to which a set is searched for some that cancel. In a larger one
// that would take as long as the witness, so it is only tested whether all do.
const maxSearched = 500

// cancelling returns the transfers that a witness commits although nothing shows that they ran.
func (v *Evidence) cancelling(s *Solution) map[int]bool {
	if len(s.Steps) > maxSearched && v.changesBalance(s) {
		return nil
	}
	unanswered := make([]witness.Transfer, 0, len(s.Steps))
	for i := range s.Steps {
		if step := &s.Steps[i]; step.Fate == witness.Committed && step.Known != witness.Commit {
			unanswered = append(unanswered, step.Transfer)
		}
	}
	ids := zeroSum(onCycles(unanswered))
	if len(ids) == 0 {
		return nil
	}
	// A read or a stopped node may have seen them halfway, and another transfer may have needed their money.
	committed, budget := s.committed(), RefutationSteps
	for _, group := range v.Problem(s.Hypothesis).Groups() {
		if !slices.ContainsFunc(group.Transfers, func(t witness.Transfer) bool { return ids[t.ID] }) {
			continue
		}
		without := relaxed(group, func(t *witness.Transfer) {
			t.Known, t.Excused = witness.Omit, true
			if committed[t.ID] && !ids[t.ID] {
				t.Known = witness.Commit
			}
		})
		steps := min(probeSteps, budget)
		budget -= steps
		verdict, _ := witness.Solve(without, &steps)
		if verdict == witness.Refuted {
			for _, t := range group.Transfers {
				delete(ids, t.ID)
			}
		}
		budget += steps
	}
	return ids
}

// changesBalance reports whether an item ends with another balance than it began with.
func (v *Evidence) changesBalance(s *Solution) bool {
	for item, balance := range s.result {
		if balance != v.StartBalance(item) {
			return true
		}
	}
	return false
}

// committed returns the transfers that the witness commits.
func (s *Solution) committed() map[int]bool {
	ids := map[int]bool{}
	for i := range s.Steps {
		if s.Steps[i].Fate == witness.Committed {
			ids[s.Steps[i].ID] = true
		}
	}
	return ids
}

// onCycles drops transfers that cannot cancel, because their sender gets nothing or their receiver pays nothing.
func onCycles(list []witness.Transfer) []witness.Transfer {
	const rounds = 8 // a long chain loses only its ends in each, and zeroSum copes with what is left
	for range rounds {
		pays, gets := map[int64]bool{}, map[int64]bool{}
		for i := range list {
			pays[list[i].From], gets[list[i].To] = true, true
		}
		before := len(list)
		list = slices.DeleteFunc(list, func(t witness.Transfer) bool { return !gets[t.From] || !pays[t.To] })
		if len(list) == before {
			break
		}
	}
	return list
}

// zeroSum returns transfers that together change no balance: whole groups of connected ones, and rings of equal
// amounts. The largest such subset would need a search for subset sums.
func zeroSum(list []witness.Transfer) map[int]bool {
	ids := map[int]bool{}
	for _, group := range (&witness.Problem{Transfers: list}).Groups() {
		cancel := group.Transfers
		if !cancelOut(cancel) {
			cancel = rings(cancel)
		}
		for i := range cancel {
			ids[cancel[i].ID] = true
		}
	}
	return ids
}

func cancelOut(list []witness.Transfer) bool {
	change := map[int64]int64{}
	for i := range list {
		change[list[i].From] -= list[i].Amount
		change[list[i].To] += list[i].Amount
	}
	return !slices.ContainsFunc(slices.Collect(maps.Values(change)), func(by int64) bool { return by != 0 })
}

// rings returns transfers that pass an amount around a circle. It follows each amount from item to item, and
// takes every transfer once.
func rings(list []witness.Transfer) (found []witness.Transfer) {
	type stop struct{ item, amount int64 }
	leaving := map[stop][]witness.Transfer{}
	for _, t := range list {
		leaving[stop{t.From, t.Amount}] = append(leaving[stop{t.From, t.Amount}], t)
	}
	var path []witness.Transfer
	for _, first := range list {
		at := stop{first.From, first.Amount}
		for len(leaving[at]) > 0 || len(path) > 0 {
			if len(leaving[at]) == 0 { // a dead end
				at.item, path = path[len(path)-1].From, path[:len(path)-1]
				continue
			}
			path, leaving[at] = append(path, leaving[at][0]), leaving[at][1:]
			at.item = path[len(path)-1].To
			if k := slices.IndexFunc(path, func(t witness.Transfer) bool { return t.From == at.item }); k >= 0 {
				found, path = append(found, path[k:]...), path[:k]
			}
		}
	}
	return found
}

// judgeCancelling says that transfers of a set that passes were not seen to run, and withdraws the pass if
// something speaks against them.
func (j *Inspection) judgeCancelling() {
	p := j.Console
	cancelled := p.Best.cancelled
	j.Skip(gap.Cancelling, len(cancelled))
	if len(cancelled) == 0 {
		return
	}
	doubt := func(format string, args ...any) finding.Finding {
		f := finding.New(kindWitness, result.Unknown, finding.Words("transfers that are seen to run"), finding.Words("none"),
			"%d transfers cancel each other, so the balances cannot show that they ran, and ", len(cancelled))
		f.Add(format, args...)
		return f
	}
	var against finding.Finding
	unlike, example := p.unlikeCommits()
	switch {
	case p.before().Idle && len(p.Best.committed()) == len(cancelled):
		against = doubt("the program executed nothing in the set before")
	case 2*unlike > len(cancelled):
		against = doubt("the last line about %d of them is unlike the program's lines about commits", unlike)
		against.Quote = finding.Quoted(example)
	default:
		return
	}
	if !p.passesWithout(cancelled) {
		j.withdraw(against)
	}
}

// unlikeCommits counts the cancelling transfers whose last line does not look like that of a commit, and returns
// the first of these lines.
func (p *Evidence) unlikeCommits() (n int, example string) {
	known, lines := p.commitLines(), p.lastLines()
	for _, id := range slices.Sorted(maps.Keys(p.Best.cancelled)) {
		c, answer := &p.Commands[id], p.AnswerTo[id]
		text, said := lines[transferOf(c)]
		switch {
		case answer.Outcome == outcome.Unknown: // the description's pattern has found a timeout
			text = answer.Text
		case !said || !p.unlike(known, c, text):
			continue
		}
		if n++; example == "" {
			example = text
		}
	}
	return n, example
}

// passesWithout reports whether a right bank may leave out all of some transfers.
func (p *Evidence) passesWithout(ids map[int]bool) bool {
	without := *p
	without.withheld = ids
	return without.solve(RefutationSteps).distance == 0
}
