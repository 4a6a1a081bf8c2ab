package judge

import (
	"slices"

	"paxbank/client/input/testset"
	"paxbank/client/judge/diagnosis"
	"paxbank/client/judge/examine"
	"paxbank/client/judge/gap"
	"paxbank/client/judge/onconsole"
	"paxbank/client/judge/result"
	"paxbank/client/record"
)

// Every record is judged by examine.Set, whether it comes from nodes, an adapter, a console, a saved output or a stored
// run. The functions of this file differ in how much they do with it:
//
//	Set       verdict and points
//	Judge     verdict, points and the explanation of a failure
//	Examine   the same, and what ReviseExplanations needs to revise the explanation when later sets are known
//	Run       Examine and ReviseExplanations, for all sets of a run
//	Diagnose  only the explanation

// Examine returns the verdict of a set, with its points and the explanation of a failure. It does not modify the set.
// expected has the rows of the expected file for all sets, and may be empty.
//
// The findings are for ReviseExplanations, which may revise the explanation once later sets are known.
func Examine(set *record.Set, expected []testset.Expectation) (result.SetVerdict, Findings) {
	judgement := examine.Set(set, expected, examine.HistorySteps)
	verdict := judgement.Report()
	diagnosis.Of(judgement, nil).Store(&verdict)

	if verdict.Causes == nil {
		return verdict, Findings{} // there is nothing to revise, and a large set need not stay in memory
	}
	return verdict, Findings{judgement: func() *examine.Judgement { return judgement }}
}

// Findings hold the evidence and the findings of a set, so that its explanation can be revised later.
type Findings struct{ judgement func() *examine.Judgement }

// Judge returns the verdict of a single set, with its points and the explanation of a failure.
func Judge(set *record.Set, expected []testset.Expectation) result.SetVerdict {
	verdict, _ := Examine(set, expected)
	return verdict
}

// Set returns the verdict and the points of a set, without explaining a failure.
func Set(set *record.Set, expected []testset.Expectation) result.SetVerdict {
	return examine.Set(set, expected, examine.HistorySteps).Report()
}

// noSerialSearch is a limit of steps that leaves out the search for a serial order of the calls.
const noSerialSearch = 0

// Run returns the verdicts of all sets of a run that has ended. Each explanation takes the other sets into account.
func Run(sets []record.Set, expected []testset.Expectation) []result.SetVerdict {
	var verdicts []result.SetVerdict
	var allFindings []Findings
	for i := range sets {
		set := onconsole.WithEarlierOutput(verdicts, &sets[i]) // with what a console has shown in the earlier sets
		verdict, findings := Examine(set, expected)

		verdicts = append(verdicts, verdict)
		allFindings = append(allFindings, findings)
		ReviseExplanations(sets[:i+1], allFindings, verdicts)
	}
	return verdicts
}

// ReviseExplanations revises the causes, statements and doubts in the verdicts of a run, by what all its sets so far show
// together. Call it after each set is judged. The three lists are by set. Verdicts and points do not change.
func ReviseExplanations(sets []record.Set, findings []Findings, verdicts []result.SetVerdict) {
	diagnosis.Revise(sets, func(set int) *examine.Judgement { return findings[set].judgement() }, verdicts)
	doubtReplayed(sets[len(sets)-1].FailedInReplay, verdicts)
}

// doubtReplayed adds a doubt to the passes of the sets with some numbers, which have failed when they ran again.
func doubtReplayed(numbers []int, verdicts []result.SetVerdict) {
	doubt := gap.Replay.Count(1)
	for i := range verdicts {
		v := &verdicts[i]
		if v.Verdict == result.Pass && slices.Contains(numbers, v.Set) && !slices.ContainsFunc(v.NotJudged, gap.Gap.IsReplay) {
			v.NotJudged = append(slices.Clip(v.NotJudged), doubt)
		}
	}
}

// Diagnose explains a stored set again. The result has only causes and statements, and no checks. earlier are the sets
// of the same run before this one.
func Diagnose(set *record.Set, expected []testset.Expectation, earlier []record.Set) (explanation result.SetVerdict) {
	diagnosis.Of(examine.Set(set, expected, examine.HistorySteps), earlier).Store(&explanation)
	return explanation
}

// Weaknesses tests whether a set is too easy for a console, which shows only final balances. It returns the kinds of
// wrong bank that pass the set, and the balances that a correct bank has after it. blank is the set's record without
// results.
func Weaknesses(blank *record.Set) (found []onconsole.Weakness, after map[int64]int64) {
	return onconsole.Weaknesses(blank, func(set *record.Set) result.Verdict {
		return examine.Set(set, nil, noSerialSearch).Verdict
	})
}
