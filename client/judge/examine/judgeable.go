package examine

import (
	"paxbank/client/input/faults"
	"paxbank/client/judge/finding"
	"paxbank/client/judge/indexed"
	"paxbank/client/judge/result"
	"paxbank/client/record"
)

// The reasons why a set has no results that can be judged.
var (
	// KindUnfinished: the set did not run to its end.
	KindUnfinished = &finding.Kind{Source: result.SourceInvariant, Name: "finished"}
	// KindUnusable: no set can pass on these nodes, for example because they do not implement transfers.
	KindUnusable = &finding.Kind{Source: result.SourceInvariant, Name: "usable", UnderAnyRules: true}
	// kindDescription: the description of the console does not fit what the console has printed.
	kindDescription = &finding.Kind{Source: result.SourceInvariant, Name: "description"}
)

// whyNotJudgeable returns the findings of a set whose results cannot be checked at all, for example because it was
// skipped or interrupted. It returns nil if the results can be checked.
func whyNotJudgeable(set *record.Set) []finding.Finding {
	testSet := &set.Set                                    // the commands, as the CSV file has them
	unknownCommand := faults.CheckEffectsAreKnown(testSet) // a record of a later release may have new ones
	stuckBeforeFirstCall := len(set.Calls) == 0 && indexed.FoundStuck(set)

	var f finding.Finding
	switch {
	case set.Skipped:
		f = finding.Unknown(finding.KindNotRun).Want("run").Got("skipped")
		f.Explain("the set was skipped, so there is nothing to check")

	case unknownCommand != nil:
		f = unfinished(set, unknownCommand.Error())

	case set.Unfinished != "" && stuckBeforeFirstCall:
		return finding.CheckProblems(set) // the bank has elected no leader, which is a failure

	case set.Unfinished != "":
		f = unfinished(set, set.Unfinished)

	case set.Obstacle != "":
		f = finding.Fail(KindUnusable).Want("nodes that execute transfers").Got("none").Titled("set %d", set.Set.Number)
		f.Explain("%s", set.Obstacle)

	case set.Console != nil && set.Set.Midflight():
		f = finding.Unknown(finding.KindNotRun).Want("run as written").Got("not run")
		f.Explain("mid-flight commands need nodes that serve the contract, or an adapter: " +
			"a console runs a set by itself, so paxbank cannot stop a transfer halfway")

	case set.Console != nil && set.Console.Doubt != "":
		f = finding.Unknown(kindDescription).Want("balances that can be judged").Got("none").
			Titled("set %d", set.Set.Number)
		f.Explain("%s", set.Console.Doubt)

	default:
		return nil
	}
	return []finding.Finding{f}
}

// unfinished returns the finding of a set that did not run to its end. It is unknown and not a failure, because the
// missing part may be the reason for any difference.
func unfinished(set *record.Set, reason string) finding.Finding {
	f := finding.Unknown(KindUnfinished).Want("complete").Got("incomplete").Titled("set %d", set.Set.Number)
	f.Explain("%s", reason)
	return f
}
