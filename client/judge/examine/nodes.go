package examine

import (
	"paxbank/client/input/testset"
	"paxbank/client/judge/expect"
	"paxbank/client/judge/finding"
	"paxbank/client/judge/gap"
	"paxbank/client/judge/indexed"
	"paxbank/client/judge/onnodes"
	"paxbank/client/judge/result"
	"paxbank/client/record"
)

// examineNodes checks a set that ran on nodes, which have answered each command and reported their final state. rows
// are the set's rows of the expected file, and historySteps bounds the search for a serial order.
func examineNodes(set *record.Set, rows []testset.Expectation, historySteps int) (*onnodes.Evidence, finding.Results) {
	evidence, results := onnodes.Check(set, historySteps)

	// The lenient rules let a bank refuse many transfers. If nothing else is wrong, see whether it has refused too
	// many.
	if results.Verdict() == result.Pass {
		results.Merge(checkReasonsOfRefusals(evidence))
	}
	if results.Verdict() == result.Pass && indexed.AllowsLockAborts(set) {
		results.Merge(evidence.Contention().Check(set.Rules.MinCommitted))
	}

	results.Add(expect.OnNodes(evidence, rows)...)

	results.Merge(gapsOnNodes(set, results.Findings))
	// Two-phase commit may block, which excuses undecided transfers and the commands that wait for their locks. A set
	// that passes counts these as not judged.
	if results.Verdict() == result.Pass {
		results.Merge(evidence.ExcusedByBlocking())
	}
	return evidence, results
}

// gapsOnNodes returns what the findings of a set on nodes do not cover: checks that could not be made, and faults that
// did not happen.
func gapsOnNodes(set *record.Set, findings []finding.Finding) (gaps finding.Results) {
	// A remark is a check that has passed with a message. For these two kinds, it says that nothing was tested.
	uncountedViews := 0
	for i := range findings {
		switch f := &findings[i]; {
		case f.Kind == onnodes.KindSituation && f.Remark: // the set never reached the situation that it is written for
			gaps.NotJudged(gap.Situation, 1)
		case f.Kind == onnodes.KindReplication && f.Remark: // whether a majority can know of answered transfers
			gaps.NotJudged(gap.Replication, 1)
		case f.Row != nil && f.Row.Check == testset.CheckViews && set.NoViews: // no node reports its views
			uncountedViews++
		}
	}
	gaps.NotJudged(gap.Views, uncountedViews)

	_, whyFaultMissed := set.MissedFault()
	missedSituation := set.Midflight != nil && set.Midflight.Missed != "" // counted above
	switch {
	case set.RefusedTraffic() != "":
		gaps.NotJudged(gap.Refused, 1)
	case whyFaultMissed != "" && !missedSituation:
		gaps.NotJudged(gap.NoEffect, 1)
	}
	return gaps
}
