package cause

import (
	"paxbank/client/check"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// Judge returns the verdict of a set with its causes. Every source of records goes through it:
// nodes, adapters, consoles, transcripts, stored runs and the browser.
func Judge(set *record.Set, expected []testset.Expectation) check.SetVerdict {
	v := check.Set(set, expected)
	Find(set, expected, &v)
	return v
}

// JudgeRun judges the sets of a run that has ended.
func JudgeRun(sets []record.Set, expected []testset.Expectation) []check.SetVerdict {
	var verdicts []check.SetVerdict
	for i := range sets {
		verdicts = append(verdicts, Judge(&sets[i], expected))
		Weigh(sets[:i+1], expected, verdicts)
	}
	return verdicts
}
