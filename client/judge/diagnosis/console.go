package diagnosis

import (
	"cmp"
	"slices"

	"paxbank/client/input/outcome"
	"paxbank/client/judge/finding"
	"paxbank/client/judge/indexed"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// This file makes the causes of a set that ran on a submission's own console, which shows little more than final
// balances. A cause reports one mistake, with the failed checks (findings) that follow from it.
//
// Some findings name their mistake by themselves, such as a crash. For a wrong balance, console_guess.go supplies a
// guess: a mistake that would give exactly the printed balances, such as "the transfer on line 3 was applied twice".

// causesOnConsole returns the causes of a set that ran on a submission's own console. Findings with the same mistake
// share a cause. A finding that is only unknown has none.
func causesOnConsole(f failure, guessOfItem map[int64]*guess) (causes []result.Cause) {
	j := f.judgement
	failed := lists.Filtered(f.open, func(i int) bool { return finding.Fails(j.Findings[i]) })
	slices.SortStableFunc(failed, func(a, b int) int {
		return slices.Compare(clarityRank(&j.Findings[a], f.statements), clarityRank(&j.Findings[b], f.statements))
	})

	for _, i := range failed {
		check := &j.Findings[i]
		g := guessOfFinding(j.Set.Console, check, guessOfItem)

		// A finding without a mistake of its own is a row of the expected file, or the rest of a long list. It follows
		// from the first cause, if there is one.
		if g == nil && len(causes) > 0 {
			causes[0].Checks = append(causes[0].Checks, i)
			continue
		}
		g = cmp.Or(g, vagueGuess(check))

		at := slices.IndexFunc(causes, func(c result.Cause) bool { return c.Name == g.mistake.name })
		if at < 0 {
			at = len(causes)
			causes = append(causes, describeGuess(f, g, check))
		}
		causes[at].Checks = append(causes[at].Checks, i)
		causes[at].Items = withItemsFirst(causes[at].Items, itemsOf(check))
	}
	return causes
}

// guessOfFinding returns the mistake that a finding names by itself, or else the guess for the finding's first item. It
// returns nil if there is neither.
func guessOfFinding(console *record.Console, check *finding.Finding, guessOfItem map[int64]*guess) *guess {
	if m := mistakeOfConsoleFinding(console, check); m != nil {
		return &guess{mistake: m}
	}
	if items := itemsOf(check); items != nil {
		return guessOfItem[items[0]]
	}
	return nil
}

// vagueGuess returns the guess that only restates a finding: a row of the expected file or a balance is wrong.
func vagueGuess(check *finding.Finding) *guess {
	if check.Row != nil {
		return &guess{mistake: expectedFile}
	}
	return &guess{mistake: unpredictedBalance}
}

// itemsOf returns the items that a finding is about: a group, a single item, or none.
func itemsOf(f *finding.Finding) []int64 {
	if len(f.Items) == 0 && f.Item != 0 {
		return []int64{f.Item}
	}
	return f.Items
}

// clarityRank returns a sort key that puts the findings first that are easiest to understand. Findings of the same sort
// keep the order of the reports on their items, which are the clearest first.
func clarityRank(f *finding.Finding, reports statements) []int {
	const (
		programEnded = iota
		negativeBalance
		singleWrongBalance
		anythingElse
	)

	switch {
	case f.Kind == finding.KindProcess:
		return []int{programEnded}
	case slices.ContainsFunc(f.Balances, func(b result.NodeBalance) bool { return b.Got < 0 }):
		return []int{negativeBalance, reports.rank(f.Item)}
	case f.Kind == finding.KindPredictedBalance && f.Omitted == 0:
		return []int{singleWrongBalance, reports.rank(f.Item)}
	}
	return []int{anythingElse, reports.rank(itemsOf(f)...)}
}

// mistakeOfConsoleFinding returns the mistake that follows from the kind of a finding alone, such as a crash or an
// overdrawn item. It returns nil for the kinds that need a guess.
func mistakeOfConsoleFinding(console *record.Console, f *finding.Finding) *mistake {
	switch {
	case f.Kind == finding.KindProcess && indexed.KilledAtLimit(console.Exit):
		return overLimit
	case f.Kind == finding.KindProcess && console.Crashed != "":
		return nodeExits
	case f.Kind == finding.KindProcess:
		return programEnds
	case f.Kind == finding.KindOverdraft:
		return overdraft
	case f.Kind == finding.KindTotal:
		return moneyCreated
	case f.Kind == finding.KindOutcome && f.Wanted.Outcome == outcome.Invalid:
		return invalidExecuted
	case f.Kind == finding.KindOutcome:
		return readRefused
	}
	return nil
}
