package examine

import (
	"slices"
	"strconv"

	"paxbank/client/input/testset"
	"paxbank/client/judge/expect"
	"paxbank/client/judge/finding"
	"paxbank/client/judge/gap"
	"paxbank/client/judge/onconsole"
	"paxbank/client/judge/result"
	"paxbank/client/record"
)

// examineConsole checks a set that ran on a submission's own console, of which only the printed output is known. rows
// are the rows of expected that a console can show. The evidence is nil if the output could not be judged.
func examineConsole(set *record.Set, rows, expected []testset.Expectation) (*onconsole.Evidence, finding.Results) {
	evidence, results := onconsole.Check(set)
	results.Merge(rowsNotShown(set, expected))
	if evidence == nil {
		return nil, results
	}

	results.Add(expect.OnConsole(evidence, rows)...)

	if results.Verdict() == result.Fail && set.Console.Unheard() {
		// No balance has ever changed. Perhaps paxbank has typed the wrong command, so the bank is not to blame.
		results.Findings = []finding.Finding{perhapsNotRun(set)}
		return nil, results
	}
	if results.Verdict() == result.Pass {
		results = onconsole.QualifyPass(results, evidence)
	} else if mayEarnPoints := len(rows) > 0; mayEarnPoints {
		results.Merge(onconsole.LeaderStopsNotShown(evidence))
	}
	return evidence, results
}

// rowsNotShown counts, as not judged, the set's rows of the expected file that a console's output cannot show. Rows
// about views, which are reports of elections, are counted apart. If the set stops a leader and no views are reported,
// that count is at least 1.
func rowsNotShown(set *record.Set, expected []testset.Expectation) (gaps finding.Results) {
	views, others := 0, 0
	for i := range expected {
		row := &expected[i]
		if !row.Applies(set.Set.Number) || expect.CanBeChecked(set, row) {
			continue
		}

		if row.Check == testset.CheckViews {
			views++
		} else {
			others++
		}
	}

	// Views would show that the command LF, which stops a leader, has led to an election. So their absence counts even
	// if no row asks for them.
	failsLeader := func(c testset.Command) bool { return c.Kind == testset.LeaderFail }
	if set.NoViews && slices.ContainsFunc(set.Set.Commands, failsLeader) {
		views = max(views, 1)
	}

	gaps.NotJudged(gap.Views, views)
	gaps.NotJudged(gap.Rows, others)
	return gaps
}

// perhapsNotRun returns the unknown finding of a set in which nothing shows that the console has run the set.
func perhapsNotRun(set *record.Set) finding.Finding {
	f := finding.Unknown(finding.KindNotRun).Want("balances that change").Got("none").Titled("set %d", set.Set.Number)

	noEffect := set.Console.NoEffect
	if noEffect.Since != set.Set.Number {
		f.Explain("still no balance has changed, as in set %d", noEffect.Since)
		return f
	}

	typed := "Enter"
	if noEffect.Typed != "" {
		typed = strconv.Quote(noEffect.Typed)
	}
	reaction := "showed its prompt again"
	if noEffect.Answer != "" {
		reaction = "answered " + strconv.Quote(noEffect.Answer)
	}
	f.Explain("`next` in the description of the console may be wrong: to %s the program %s, and no balance has changed",
		typed, reaction)
	return f
}
