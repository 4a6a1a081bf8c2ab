package causes

import (
	"cmp"
	"math"
	"slices"

	"paxbank/client/internal/judge/examine"
	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/onboth"
	"paxbank/client/internal/judge/onnodes"
	"paxbank/client/internal/judge/result"
	"paxbank/client/testset"
)

// This file finds out which failed checks follow from which mistake of the bank. It takes a mistake out of the record,
// and judges the record again. Say a transfer was applied twice, and the checks of items 1 and 2 and of a later read
// have failed. If all three pass with the transfer applied once, they become one cause, which is what the report shows.
//
// The mistakes come from a theory, which has one explanation for each: the mistake, and the parts of the record that it
// accounts for. A check is given by the position of its finding, and is open if it has not passed and has no cause yet.

// maxTested is how many mistakes are taken out one by one to rank them.
const maxTested = 12

// attribute takes the mistakes that were found out of the record, one after the other, and returns a cause for each
// whose removal lets more checks pass. The one that explains most checks comes first; with faults during requests, the
// most harmful one does. It also returns the positions of the checks that still do not pass.
func attribute(d *describer) (causes []result.Cause, unexplained []int) {
	e := d.evidence
	ranked := byChecksExplained(d)

	var removed []*mistake
	unexplained = e.open
	for _, x := range ranked {
		if len(unexplained) == 0 {
			break
		}
		removed = append(removed, x.mistake)
		left := stillFailing(d, unexplained, removed)
		if explained := without(unexplained, left); explained != nil {
			cause := d.describe(x, explained)
			cause.Consequences = len(explained)
			causes = append(causes, cause)
		}
		unexplained = left
	}

	if e.midflight() {
		slices.SortStableFunc(causes, func(a, b result.Cause) int { return cmp.Compare(harmOf(e, &b), harmOf(e, &a)) })
	}

	// An answer may fit the prediction, and yet fit no serial order of this run. Then only the check for a serial order
	// fails, which stillFailing never clears. It goes to the first mistake that shows on one of the lines that it
	// names.
	if len(causes) == 0 && len(unexplained) == 1 && e.findings[unexplained[0]].Kind == onnodes.KindSerialisable {
		isNamed := func(call int) bool {
			return slices.Contains(e.findings[unexplained[0]].Lines, e.call(call).Command.Line)
		}
		for _, x := range ranked {
			if slices.ContainsFunc(x.calls, isNamed) {
				return []result.Cause{d.describe(x, unexplained)}, nil
			}
		}
	}
	return causes, unexplained
}

// byChecksExplained returns the explanations of a describer's theory, ordered by how many checks each explains alone,
// and then by the line on which it shows first.
func byChecksExplained(d *describer) []*explanation {
	e := d.evidence
	ranked := slices.Clone(d.theory.explanations)
	if len(ranked) == 1 {
		return ranked
	}

	explained := map[*explanation]int{}
	firstLine := map[*explanation]int{}
	for _, x := range ranked {
		if e.isHuge() || len(ranked) > maxTested {
			explained[x] = len(x.calls) + len(x.items) // an estimate
		} else {
			explained[x] = len(e.open) - len(stillFailing(d, e.open, []*mistake{x.mistake}))
		}

		firstLine[x] = math.MaxInt
		if len(x.calls) > 0 {
			firstLine[x] = e.call(x.calls[0]).Command.Line
		}
	}

	slices.SortStableFunc(ranked, func(a, b *explanation) int {
		return cmp.Or(cmp.Compare(explained[b], explained[a]), cmp.Compare(firstLine[a], firstLine[b]))
	})
	return ranked
}

// stillFailing judges a copy of the record from which the effects of some mistakes are removed, and returns which of
// some checks still do not pass. A check that the explanation of one of these mistakes lists in its field checks counts
// as passed. Any other check for a serial order counts as failing.
func stillFailing(d *describer, checks []int, removed []*mistake) []int {
	e := d.evidence
	failing := map[finding.Subject]bool{}
	for _, f := range examine.Set(repairedSet(e, d.theory, d.model, removed), e.rows, 0).Findings {
		if f.Verdict != result.Pass {
			failing[f.Subject()] = true
		}
	}

	var listed []int
	for _, m := range removed {
		listed = append(listed, d.theory.explanationOf(m).checks...)
	}
	return lists.Filtered(without(checks, listed), func(i int) bool {
		// The search for a serial order takes too long to repeat it.
		return failing[e.findings[i].Subject()] || e.findings[i].Kind == onnodes.KindSerialisable
	})
}

// harms are the kinds of finding in a set with faults during requests, the worst last. Unfinished work fails most
// checks, but often only follows from the damage.
var harms = []*finding.Kind{
	onnodes.KindProgress, onnodes.KindCleanEnd, onboth.KindStuck,
	onnodes.KindSerialisable, onnodes.KindCommittedBalance, onnodes.KindAgreement,
}

// harmOf returns the highest rank, from 1, that the kind of any check of a cause has in the list harms. The higher, the
// worse. It returns 0 if none of the kinds is listed.
func harmOf(e *evidence, c *result.Cause) (worst int) {
	for _, i := range c.Checks {
		worst = max(worst, 1+slices.Index(harms, e.findings[i].Kind))
	}
	return worst
}

// withUnexplained adds to the causes the checks that no mistake explains. The first cause takes the ones that are side
// effects of it. The others go to a cause that only says what the first of them has seen, but only if one of them has
// failed or there is no cause yet.
func withUnexplained(d *describer, causes []result.Cause, unexplained []int) []result.Cause {
	e := d.evidence
	if len(causes) > 0 {
		consequences := lists.Filtered(unexplained, func(i int) bool {
			return followsAnyway(e, &e.findings[i], &causes[0])
		})
		causes[0].Checks = append(causes[0].Checks, consequences...)
		unexplained = without(unexplained, consequences)
	}

	someFailed := slices.ContainsFunc(unexplained, func(i int) bool { return finding.Fails(e.findings[i]) })
	needsCause := someFailed || len(causes) == 0
	if len(unexplained) == 0 || !needsCause {
		return causes
	}

	rest := d.describeUnexplained(unexplained)
	if same := slices.IndexFunc(causes, func(c result.Cause) bool { return c.Name == rest.Name }); same >= 0 {
		causes[same].Checks = append(causes[same].Checks, unexplained...)
		return causes
	}
	return append(causes, rest)
}

// followsAnyway reports whether a check counts as a side effect of a cause, although it still does not pass without the
// mistake. That holds for a check for a serial order, for the disagreement of a replica that may lag, and for an
// expected number of views if the cause is a mistake that starts or prevents elections.
func followsAnyway(e *evidence, check *finding.Finding, cause *result.Cause) bool {
	switch {
	case check.Row != nil && check.Row.Check == testset.CheckViews: // these mistakes cause or prevent elections
		return isOneOf(cause, unresponsive...) || isOneOf(cause, failureIgnored, commitWithoutMajority)
	case check.Kind == onnodes.KindAgreement:
		return e.mayLag[check.Node]
	}
	return check.Kind == onnodes.KindSerialisable
}
