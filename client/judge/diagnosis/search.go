package diagnosis

import (
	"cmp"
	"maps"
	"slices"

	"paxbank/client/judge/examine"
	"paxbank/client/judge/onconsole"
	"paxbank/client/judge/result"
	"paxbank/client/judge/statement"
	"paxbank/client/judge/witness"
	"paxbank/client/support/lists"
)

// This file has the entry point of the package: the search for the transfers behind the wrong balances of a set. It is
// the only such search. Statements mark the transfers that it blames, and causes name the mistake in them.

// Search has the explanations of a set's wrong balances.
type Search struct {
	failure failure
	// ofBalances is for a set that ran on nodes, and guessOfItem for one that ran on a submission's own console.
	ofBalances  *theory
	guessOfItem map[int64]*guess
}

// NewSearch searches a judged set for the mistakes behind its wrong balances. It names no mistake that other sets of
// the run have refuted.
func NewSearch(j *examine.Judgement, refuted Refuted) *Search {
	s := &Search{failure: failure{judgement: j, refuted: refuted}}
	for i := range j.Findings {
		if j.Findings[i].Verdict != result.Pass {
			s.failure.open = append(s.failure.open, i)
		}
	}

	switch {
	case s.failure.open == nil:
	case j.Set.Console != nil:
		s.guessOfItem = guessMistakes(j.Console)
	default:
		s.ofBalances = explainBalances(gatherEvidence(s.failure))
	}
	return s
}

// Blame returns the transfers that the search blames, and the outcomes that it has assumed for that.
func (s *Search) Blame() statement.Blame {
	switch {
	case s.guessOfItem != nil:
		return blameOnConsole(s.failure.judgement.Console, s.guessOfItem)
	case s.ofBalances != nil && s.ofBalances.evidence.replayable:
		return blameOnNodes(s.ofBalances)
	}
	return statement.Blame{}
}

// blameOnNodes returns the fits of a theory. It has an outcome for each unanswered transfer whose items the theory
// explains.
func blameOnNodes(known *theory) statement.Blame {
	e := known.evidence
	blame := statement.Blame{Committed: map[int]bool{}}
	for _, expl := range known.explanations {
		for _, f := range expl.fits {
			positions := lists.Map(f.calls, func(call int) int { return e.index.CommandOfCall[call] })
			blame.Fits = append(blame.Fits, f.pattern.misapplying(positions))
		}
	}

	diff := clusterDiscrepancy(e, known)
	isExplained := func(item int64) bool { return diff.off[item] == 0 }
	for call, position := range e.index.CommandOfCall {
		items := e.call(call).Command.Items()
		if !e.call(call).Outcome.Definite() && slices.ContainsFunc(items, diff.isKnown) && lists.All(items, isExplained) {
			blame.Committed[position] = known.assumedCommitted[call]
		}
	}
	return blame
}

// blameOnConsole returns the fits behind some guesses. The outcomes come from the witness for the right items, and for
// each group of wrong items from the execution that its first fit departs from.
func blameOnConsole(console *onconsole.Evidence, guessOfItem map[int64]*guess) statement.Blame {
	blame := statement.Blame{Committed: map[int]bool{}}
	steps := slices.Clone(console.Best.Steps)
	isListed := map[*guess]bool{}
	for _, item := range slices.Sorted(maps.Keys(guessOfItem)) {
		g := guessOfItem[item]
		if isListed[g] || g.parts == nil {
			continue
		}
		isListed[g] = true

		steps = append(steps, g.parts[0].execution...)
		for _, part := range g.parts {
			blame.Fits = append(blame.Fits, cmp.Or(part.pattern, lacking).misapplying(part.transfers))
		}
	}

	for _, step := range steps {
		blame.Committed[step.ID] = step.Fate == witness.Committed
	}
	return blame
}
