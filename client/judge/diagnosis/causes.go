package diagnosis

import (
	"slices"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/judge/examine"
	"paxbank/client/judge/finding"
	"paxbank/client/judge/onconsole"
	"paxbank/client/judge/result"
	"paxbank/client/support/lists"
	"paxbank/client/support/textfmt"
)

// This file turns the failed checks of a set into a few causes. Say three
// checks have failed: the balances of items 1 and 2, and a later read. The result may be a single cause, which names
// the mistake "a transfer is applied twice", has a sentence of evidence, and lists the three checks.
//
// The result of a check is called a finding. Checks are given by their positions in the findings of the set.

// MaxCauses is the number of causes that a set has at most. More would hide the one to begin with.
const MaxCauses = 3

// failure is a set that has not passed, with all that is known about it before any mistake is named.
type failure struct {
	judgement *examine.Judgement
	// open has the positions of the findings that have not passed, and that no cause explains yet.
	open       []int
	statements statements // the reports on the wrong items
	refuted    Refuted    // the mistakes that other sets have ruled out
}

// Causes returns up to MaxCauses causes of the findings that did not pass, the most important first, or nil if the set
// has passed or could not be judged. wrongItems has a report on each wrong item of the set, the clearest first.
func (s *Search) Causes(wrongItems []result.Statement) []result.Cause {
	f := s.failure
	f.statements = wrongItems
	if !f.needsCauses() {
		return nil
	}

	// If too few transfers have committed, that is the whole story: the other checks have passed only because locks
	// excuse the refusals.
	if first := &f.judgement.Findings[f.open[0]]; first.Kind == finding.KindFewCommitted && finding.Fails(*first) {
		return []result.Cause{fewCommitted.cause(first.ShortText(), f.open)}
	}

	if cause, found := causeInOwnTransfers(f); found {
		return []result.Cause{cause}
	}

	// A balance that went wrong at the start of the set or in a move comes first, and leaves the rest to explain.
	var causes []result.Cause
	if cause, found := causeOutsideTransfers(f); found {
		causes = []result.Cause{cause}
		f.open = without(f.open, cause.Checks)
		f.statements = lists.Filtered(wrongItems, func(s result.Statement) bool { return !s.BlamesNoTransfer() })
	}
	switch {
	case len(f.open) == 0: // nothing is left to explain
	case f.judgement.Set.Console != nil:
		causes = append(causes, causesOnConsole(f, s.guessOfItem)...)
	default:
		causes = append(causes, causesOnNodes(f, s.ofBalances)...)
	}
	return atMost(causes, MaxCauses)
}

// needsCauses reports whether the set has run, and has findings for which a mistake should be named.
func (f failure) needsCauses() bool {
	j := f.judgement
	if len(f.open) == 0 || j.Set.Skipped || j.Set.CutShort() {
		return false
	}

	// Faults during requests can leave the verdict on a right bank unknown.
	undecidedMidflight := j.Set.Set.Midflight() && j.Verdict != result.Fail && len(j.Set.Crashed) == 0
	// That a console's servers may have executed transfers without consensus is an explanation already.
	explainsItself := j.Findings[f.open[0]].Kind == onconsole.KindLocalExecution
	return !undecidedMidflight && !explainsItself
}

// causesOnNodes returns the causes of a set that ran on nodes, not on a submission's console: the known mistakes that
// explain its findings, and one more cause for the rest. ofBalances has the mistakes behind its wrong balances.
func causesOnNodes(f failure, ofBalances *theory) []result.Cause {
	e := *ofBalances.evidence
	e.open = f.open
	e.statements = f.statements

	// If the commands may take effect in any order, every answer is accepted that some order explains. Each answer may
	// then look right although no single order explains all. In that case, try again with the order of the file.
	describer, causes, unexplained := explainOnNodes(&e, ofBalances)
	if e.anyOrder && len(causes) == 0 {
		e.anyOrder = false
		describer, causes, unexplained = explainOnNodes(&e, ofBalances)
	}

	causes = withUnexplained(describer, causes, unexplained)
	nameVagueCause(causes, f.statements)
	return withoutUnproven(causes, f.judgement.Findings)
}

// explainOnNodes adds the mistakes in answers and waits to those behind the balances. It returns the causes of all, the
// checks that no mistake explains, and a describer that can put these checks into words.
func explainOnNodes(e *evidence, ofBalances *theory) (d *describer, causes []result.Cause, unexplained []int) {
	if e.replayable {
		d = newDescriber(e, explainTheRest(e, ofBalances))
		causes, unexplained = attribute(d)
		return d, causes, unexplained
	}

	// Of a record that cannot be replayed, only the end of a process can be told.
	d = &describer{evidence: e, theory: ofBalances}
	if exits := findExitedNodes(e, d.theory); exits != nil {
		return d, []result.Cause{d.describe(&exits[0], e.open)}, nil
	}
	return d, nil, e.open
}

// withoutUnproven drops the causes that blame the bank although none of their checks has failed. Such checks are only
// unknown, and a slow machine explains them too. If no cause is left, it returns one that says that there is no
// verdict.
func withoutUnproven(causes []result.Cause, findings []finding.Finding) (kept []result.Cause) {
	// These mistakes only say what was observed, such as a missing answer, so they are true on a slow machine too.
	observations := slices.Concat(mistakesThatBlockReads,
		[]*mistake{lateLeader, readsUnanswered, noShards, notStarted, stateNotReported})

	var checksOfDropped []int
	for _, c := range causes {
		explainsFailure := slices.ContainsFunc(c.Checks, func(i int) bool { return finding.Fails(findings[i]) })
		if explainsFailure || isOneOf(&c, observations...) {
			kept = append(kept, c)
		} else {
			checksOfDropped = append(checksOfDropped, c.Checks...)
		}
	}
	if len(kept) > 0 || len(checksOfDropped) == 0 {
		return kept
	}

	first := &findings[checksOfDropped[0]]
	seen := textfmt.Excerpt(first.Message.String() + first.Quote.String())
	cause := notSettled.cause(seen, checksOfDropped)
	if first.Row != nil {
		pointAtRow(&cause, first, findings)
	}
	return []result.Cause{cause}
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
	return result.Cause{Name: m.name, Title: m.title, Rule: m.requirement, Evidence: onOneLine(evidence), Checks: checks}
}

// lineBreak matches the end of a line, with the indentation of the next one.
var lineBreak = regexp.MustCompile(`\n\s*`)

// onOneLine joins the lines of a text, such as an error that quotes a node's exception.
func onOneLine(text string) string { return lineBreak.ReplaceAllString(text, " ") }

// isOneOf reports whether a cause has the name of one of some mistakes.
func isOneOf(c *result.Cause, mistakes ...*mistake) bool {
	return slices.ContainsFunc(mistakes, func(m *mistake) bool { return m.name == c.Name })
}

// without returns the elements of a list that are not among the excluded ones.
func without[T comparable](list, excluded []T) []T {
	return lists.Filtered(list, func(x T) bool { return !slices.Contains(excluded, x) })
}
