package judge

import (
	"slices"

	"paxbank/client/judge/finding"
	"paxbank/client/judge/indexed"
	"paxbank/client/judge/onconsole"
	"paxbank/client/judge/onnodes"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// An attempt is one execution of a set. A correct bank can miss its deadlines on a busy machine, so an attempt that does not
// pass may be void: it does not count, and the set runs again. This file has the one rule for that. An attempt is void only
// if something has slowed it down, and slowness can explain all that went wrong. The findings say whether it can, and
// never the diagnosis, which is a guess.
//
// A right bank can also pause by itself, as for a garbage collection, and then refuse a command. Nothing that paxbank
// sees tells that from a mistake, but a mistake comes again. So an attempt that has failed only by refusals is void once.

// MaxAttempts is how often a set is run at most on a busy machine. A machine that is busy three times in a row stays busy.
const MaxAttempts = 3

// Hindrance says what has slowed an attempt down.
type Hindrance int

const (
	// Unhindered means that nothing has slowed the attempt down.
	Unhindered Hindrance = iota
	// BusyMachine means programs that paxbank does not control. They may go on, so the number of attempts is limited.
	BusyMachine
	// OwnLoad means other sets, other submissions, or the faults of a generated test. Such an attempt does not count towards
	// MaxAttempts, so the caller must end with an attempt that runs alone.
	OwnLoad
)

// ShouldRepeatAttempt reports whether an attempt should be discarded and repeated: it did not pass, it was slowed down or has
// failed only by refusals, and a correct but slow bank could give the same result. Of the attempts that ran alone, the
// third or the second failure is never discarded. set.Earlier must have the attempts that were discarded before.
//
// An attempt that has passed is discarded if load has kept a stall from being judged. Load can free a bank that is stuck, as
// by an election that drops a leaked lock.
func ShouldRepeatAttempt(set *record.Set, verdict *result.SetVerdict, hindrance Hindrance) bool {
	mayBeChance := hindrance != Unhindered || verdict.OnlyRefused
	if !mayBeChance || hindrance != OwnLoad && isLastAttempt(verdict, set.Earlier) {
		return false
	}
	if verdict.Verdict == result.Pass {
		return set.SlowStall
	}
	return delayExplains(set, verdict)
}

// isLastAttempt reports whether an attempt that ran alone has to count: it is the third attempt, or the second
// one that has failed, not counting tries that ran beside other sets. Further tries would hide mistakes that show
// only in some runs.
func isLastAttempt(verdict *result.SetVerdict, earlier []record.Attempt) bool {
	ranAlone := lists.Filtered(earlier, func(attempt record.Attempt) bool { return !attempt.Overlapped })
	failedBefore := slices.ContainsFunc(ranAlone, func(attempt record.Attempt) bool { return attempt.Verdict == string(result.Fail) })
	failedTwice := failedBefore && verdict.Verdict == result.Fail
	return len(ranAlone)+1 >= MaxAttempts || failedTwice
}

// AfterReruns returns the final verdict of a generated test that has failed and was run again. The test's own faults
// slow the bank down, so it passes after all if slowness explains the failure and all reruns have passed.
func AfterReruns(set *record.Set, failed *result.SetVerdict, reruns []result.Verdict) result.Verdict {
	switch {
	case !ShouldRepeatAttempt(set, failed, OwnLoad) || slices.Contains(reruns, result.Fail):
		return result.Fail
	case len(reruns) == 0 || slices.Contains(reruns, result.Unknown) || StayedWrong(failed):
		return result.Unknown
	}
	return result.Pass
}

// delayExplains reports whether a correct bank can produce a set's record if something slows it down.
func delayExplains(set *record.Set, verdict *result.SetVerdict) bool {
	switch {
	case isUnknownOnAnyMachine(verdict):
		return false
	case set.Console == nil: // slowness is no excuse for a bank that has stayed stuck for 30 s
		return verdict.DelayExplains && !indexed.WatchedLong(set)
	case set.Console.Exit != "": // slowness does not make a program exit
		return false
	}
	return verdict.Verdict == result.Unknown || onconsole.MayStillPass(set)
}

// isUnknownOnAnyMachine reports whether a set is unknown only for reasons that do not depend on the load. One of them
// is a search that has given up, because its limit is in steps and not in time.
func isUnknownOnAnyMachine(verdict *result.SetVerdict) bool {
	someSearchGaveUp := slices.ContainsFunc(verdict.Checks, isAbandonedSearch)
	isPermanent := func(check result.Check) bool {
		mayDependOnSearch := someSearchGaveUp && check.Source == result.SourceExpected // a row of the expected file
		return check.Permanent || isAbandonedSearch(check) || mayDependOnSearch
	}

	notPassed := lists.Filtered(verdict.Checks, func(check result.Check) bool { return check.Verdict != result.Pass })
	return verdict.Verdict == result.Unknown && len(notPassed) > 0 && lists.All(notPassed, isPermanent)
}

// isAbandonedSearch reports whether a check is unknown because its search has run out of steps.
func isAbandonedSearch(check result.Check) bool {
	searchesForOrder := check.Check == onnodes.KindSerialisable.Name || check.Check == onnodes.KindLevels.Name
	isSearch := searchesForOrder || check.Actual == finding.Unsettled
	return isSearch && check.Verdict == result.Unknown
}

// StayedWrong reports whether an attempt has failed for more than commands that were given up. Of a console, such an attempt may
// still be repeated: a replica that differs, or half of a transfer, looks like work under way. But paxbank has waited
// for that work until the deadline, so the set must not pass through a later attempt.
func StayedWrong(verdict *result.SetVerdict) bool {
	return verdict.Verdict == result.Fail && !verdict.DelayExplains
}
