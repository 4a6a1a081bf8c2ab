package causes

import (
	"slices"

	"paxbank/client/internal/judge/examine"
	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/onboth"
	"paxbank/client/internal/judge/onconsole"
	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/judge/sentence"
	"paxbank/client/record"
)

// This file has the entry point of the package. A mistake is a known bug of banks, such as "a transfer is applied
// twice". A cause is the report of one mistake in one set: its title, a sentence of evidence, and the checks that have
// failed because of it. A finding is the result of one check, and checks are given by the positions of their findings.
//
// The search starts from the set's statements. A statement is the report on one wrong item, and its marks point at the
// commands that it blames.

// MaxCauses is the number of causes that a set has at most. More would hide the one to begin with.
const MaxCauses = 3

// failure is a set that has not passed, with all that is known about it before any mistake is named.
type failure struct {
	judgement *examine.Judgement
	// open has the positions of the findings that have not passed, and that no cause explains yet.
	open       []int
	statements statements
	refuted    Refuted
}

// Of returns up to MaxCauses causes of the findings that did not pass, the most important first, or nil if the set has
// passed or could not be judged. shown are the statements of the set's wrong items, the clearest first. No cause names
// a mistake that other sets have refuted.
func Of(j *examine.Judgement, shown []result.Statement, refuted Refuted) []result.Cause {
	f := failure{judgement: j, statements: shown, refuted: refuted}
	for i := range j.Findings {
		if j.Findings[i].Verdict != result.Pass {
			f.open = append(f.open, i)
		}
	}
	if !f.hasCauses() {
		return nil
	}

	// If too few transfers have committed, that is the whole story: the other checks have passed only because locks
	// excuse the refusals.
	if first := &j.Findings[f.open[0]]; first.Kind == onboth.KindFewCommitted && finding.Fails(*first) {
		return []result.Cause{fewCommitted.cause(first.ShortText(), f.open)}
	}

	// A balance that went wrong at the start of the set or in a move comes first, and leaves the rest to explain.
	var causes []result.Cause
	if marked, found := causeOfMark(f); found {
		causes = []result.Cause{marked}
		f.open = without(f.open, marked.Checks)
		f.statements = lists.Filtered(shown, func(s result.Statement) bool { return !s.BlamesNoTransfer() })
	}
	switch {
	case len(f.open) == 0: // nothing is left to explain
	case j.Set.Console != nil:
		causes = append(causes, causesOnConsole(f)...)
	default:
		causes = append(causes, causesOnNodes(f)...)
	}
	return atMost(causes, MaxCauses)
}

// hasCauses reports whether there is anything to explain. There is not if the set has passed, was skipped or cut short,
// or if its first open finding says that the servers may have executed transfers without consensus. A set with faults
// during requests must also have failed, or have a crashed node.
func (f failure) hasCauses() bool {
	j := f.judgement
	if len(f.open) == 0 || j.Set.Skipped || j.Set.CutShort() {
		return false
	}
	undecidedMidflight := j.Set.Set.Midflight() && j.Verdict != result.Fail && len(j.Set.Crashed) == 0
	return !undecidedMidflight && j.Findings[f.open[0]].Kind != onconsole.KindLocalExecution
}

// causesOnNodes returns the causes of a set that ran on nodes, not on a submission's console: the known mistakes that
// explain its findings, and one more cause for the rest. If the commands may take effect in any order, it first accepts
// every answer that some order explains, and takes the order of the file if that finds no cause.
func causesOnNodes(f failure) []result.Cause {
	set := f.judgement.Set
	anyOrder := set.Order == record.OrderFree && set.Midflight == nil
	describer, causes, unexplained := explainOnNodes(f, anyOrder)
	if anyOrder && len(causes) == 0 {
		describer, causes, unexplained = explainOnNodes(f, false)
	}

	causes = withUnexplained(describer, causes, unexplained)
	nameByMarks(causes, f.statements)
	return withoutGuesses(causes, f.judgement.Findings)
}

// explainOnNodes searches the record of a set for known mistakes. It returns their causes, and the positions of the
// findings that none explains. anyOrder accepts every answer that some order of the commands explains. If the set
// cannot be replayed, the only possible cause is that a node's process has ended.
func explainOnNodes(f failure, anyOrder bool) (d *describer, causes []result.Cause, unexplained []int) {
	e := gatherEvidence(f, anyOrder)
	if e.replayable {
		d = newDescriber(e, applyRules(e))
		causes, unexplained = attribute(d)
		return d, causes, unexplained
	}

	// Of a record that cannot be replayed, only the end of a process can be told.
	d = &describer{evidence: e, theory: &theory{}}
	if exits := findExitedNodes(e, d.theory); exits != nil {
		return d, []result.Cause{d.describe(&exits[0], f.open)}, nil
	}
	return d, nil, f.open
}

// withoutGuesses drops the causes whose findings are all unknown rather than failed, since a slow machine explains
// these too. It keeps the causes that only report an observation, such as a missing answer. If it drops all, it returns
// one cause that says that the bank did not settle.
func withoutGuesses(causes []result.Cause, findings []finding.Finding) (kept []result.Cause) {
	observations := slices.Concat(unresponsive,
		[]*mistake{lateLeader, nothingExecuted, readsUnanswered, noShards, notStarted, stateNotReported})

	var withdrawn []int
	for _, c := range causes {
		explainsFailure := slices.ContainsFunc(c.Checks, func(i int) bool { return finding.Fails(findings[i]) })
		if explainsFailure || isOneOf(&c, observations...) {
			kept = append(kept, c)
		} else {
			withdrawn = append(withdrawn, c.Checks...)
		}
	}
	if len(kept) > 0 || len(withdrawn) == 0 {
		return kept
	}

	first := &findings[withdrawn[0]]
	return []result.Cause{notSettled.cause(sentence.Clip(first.Message.String()+first.Quote.String()), withdrawn)}
}

// atMost returns up to limit causes. If there are more, the last one stands for all the rest.
func atMost(causes []result.Cause, limit int) []result.Cause {
	if len(causes) <= limit {
		return causes
	}

	rest := &causes[limit-1]
	for _, c := range causes[limit:] {
		rest.Checks = append(rest.Checks, c.Checks...)
	}
	rest.Name = otherChecks.name
	rest.Title = "other checks do not pass either"
	rest.Rule = ""
	rest.Consequences = 0
	return causes[:limit]
}

// cause returns a cause that names the mistake, with its evidence and the positions of the checks that it explains.
func (m *mistake) cause(evidence string, checks []int) result.Cause {
	return result.Cause{Name: m.name, Title: m.title, Rule: m.requirement, Evidence: evidence, Checks: checks}
}

// isOneOf reports whether a cause has the name of one of some mistakes.
func isOneOf(c *result.Cause, mistakes ...*mistake) bool {
	return slices.ContainsFunc(mistakes, func(m *mistake) bool { return m.name == c.Name })
}

// without returns the elements of a list that are not among the excluded ones.
func without[T comparable](list, excluded []T) []T {
	return lists.Filtered(list, func(x T) bool { return !slices.Contains(excluded, x) })
}
