// Package cause explains why a set failed: it groups the checks that did not pass by the
// mistakes that they follow from, and names the mistakes.
//
//	v := cause.Judge(&set, expectations)
//	v.Causes[0].Title    // "after an abort the sender does not get its money back"
//	v.Causes[0].Evidence // "aborted, but item 1001 is 6 on n1 n2 n3, want 10"
//	v.Causes[0].Checks   // the checks that follow from it
//
// The same record always has the same causes. Package client/internal/judge finds them.
package cause

import (
	"paxbank/client/check"
	"paxbank/client/internal/judge"
	"paxbank/client/internal/judge/causes"
	"paxbank/client/internal/judge/indexed"
	"paxbank/client/record"
	"paxbank/client/testset"
)

const (
	// MaxCauses is the number of causes that a set has at most.
	MaxCauses = causes.MaxCauses
	// MaxTries is how often a set is executed at most.
	MaxTries = judge.MaxTries
	// NotReset is the name of the cause that needs the sets before: alone such a set passes.
	NotReset = causes.NotReset
)

// RunCause is a mistake that shows in one or several sets of a run.
type RunCause = judge.RunCause

// Judge returns the verdict of a set with its causes.
func Judge(set *record.Set, expected []testset.Expectation) check.SetVerdict {
	return judge.Judge(set, expected)
}

// JudgeRun judges the sets of a run that has ended.
func JudgeRun(sets []record.Set, expected []testset.Expectation) []check.SetVerdict {
	return judge.Run(sets, expected)
}

// Find sets v.Causes. set and expected are those that v was made from.
//
// Deprecated: use [Judge].
func Find(set *record.Set, expected []testset.Expectation, v *check.SetVerdict) {
	v.Causes = judge.FindingsOf(set, expected, v).Causes()
}

// Weigh revises the causes of a run after its last set was judged: a diagnosis that any set refutes is
// replaced by the next best one. Verdicts and points do not change.
//
// Deprecated: use [JudgeRun].
func Weigh(sets []record.Set, expected []testset.Expectation, verdicts []check.SetVerdict) {
	findings := make([]judge.Findings, len(sets))
	for i := range sets {
		findings[i] = judge.FindingsOf(&sets[i], expected, &verdicts[i])
	}
	judge.ReviseExplanations(sets, findings, verdicts)
}

// OfRun combines the causes of the sets of a run. The one that shows in most sets comes first.
//
// Deprecated: use the Causes of report.Summarize.
func OfRun(verdicts []check.SetVerdict) []RunCause { return judge.CausesOfRun(verdicts) }

// NeedsSetsBefore reports whether a set failed because of the sets before it.
//
// Deprecated: look for a cause with the name [NotReset].
func NeedsSetsBefore(v *check.SetVerdict) bool { return judge.NeedsSetsBefore(v) }

// Counts reports whether a try of a set counts, however busy the machine was.
//
// Deprecated: use harness.Run, which decides what to repeat.
func Counts(v *check.SetVerdict, earlier []record.Try) bool { return judge.IsFinalTry(v, earlier) }

// Known reports whether a set shows only mistakes that earlier sets have shown.
//
// Deprecated: use harness.Run, which decides what to repeat.
func Known(v *check.SetVerdict, earlier []check.SetVerdict) bool {
	return judge.MistakesSeenBefore(v, earlier)
}

// Slowness reports whether a right bank could have this verdict if it got too little of the processors.
//
// Deprecated: use harness.Run, which decides what to repeat.
func Slowness(v *check.SetVerdict) bool { return v.DelayExplains }

// TryOf returns a try that does not count, for the record of the next one.
//
// Deprecated: use harness.Run, which decides what to repeat.
func TryOf(set *record.Set, v *check.SetVerdict, contention float64) record.Try {
	return judge.TryOf(set, v, contention)
}

// EndedRestless reports whether the nodes were not idle at the end of a set.
//
// Deprecated: use harness.Run, which decides what to repeat.
func EndedRestless(set *record.Set) bool { return indexed.NotIdleAtEnd(set) }

// StayedStuck reports whether a set shows that waiting does not help this bank.
//
// Deprecated: use harness.Run, which decides what to repeat.
func StayedStuck(set *record.Set, v *check.SetVerdict) bool { return judge.StayedStuck(set, v) }
