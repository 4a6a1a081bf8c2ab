package judge

import (
	"math"
	"slices"

	"paxbank/client/internal/judge/causes"
	"paxbank/client/internal/judge/examine"
	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/onconsole"
	"paxbank/client/internal/judge/onnodes"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// This file has the one rule for tries: a try is void only if it was held up, and a delay could explain
// all that went wrong. docs/reference/judging.md explains it to users.

// MaxTries is how often a set is executed at most on a busy machine. A machine that is busy three times
// in a row stays busy.
const MaxTries = 3

// Hindrance is what has held up a try.
type Hindrance int

// The hindrances.
const (
	Unhindered Hindrance = iota
	// BusyMachine: programs that paxbank does not control. They may stay, so the tries are limited.
	BusyMachine
	// OwnLoad: other sets, other submissions, or the faults of a generated test. Such a try uses up none
	// of MaxTries, so the caller must end with a try that runs alone.
	OwnLoad
)

// Void reports whether a try does not count. set.Earlier are the void tries before it.
func Void(set *record.Set, v *SetVerdict, by Hindrance) bool {
	if v.Verdict == Pass || by == Unhindered {
		return false
	}
	if by == BusyMachine && isLastTry(v, set.Earlier) {
		return false
	}
	return delayExplains(set, v)
}

// isLastTry reports whether a try on a busy machine is the last one, or the second one that failed.
// Further tries would hide mistakes that show only in some runs.
func isLastTry(v *SetVerdict, earlier []record.Try) bool {
	tries, failedBefore := 1, false
	for _, t := range earlier {
		if !t.Overlapped {
			tries++
			failedBefore = failedBefore || t.Verdict == string(Fail)
		}
	}
	return tries >= MaxTries || failedBefore && v.Verdict == Fail
}

// Counts reports whether a try on nodes counts, however busy the machine was.
func Counts(v *SetVerdict, earlier []record.Try) bool {
	return !Void(&record.Set{Earlier: earlier}, v, BusyMachine)
}

// AfterReruns returns the verdict of a generated test that has failed and was run again. Its own faults
// hold up the bank, so the failure is void if a delay explains it and all reruns pass.
func AfterReruns(set *record.Set, failed *SetVerdict, reruns []Verdict) Verdict {
	switch {
	case !Void(set, failed, OwnLoad) || slices.Contains(reruns, Fail):
		return Fail
	case len(reruns) == 0 || slices.Contains(reruns, Unknown):
		return Unknown
	}
	return Pass
}

// delayExplains reports whether a right bank can give this record if it is held up.
func delayExplains(set *record.Set, v *SetVerdict) bool {
	if unknownOnAnyMachine(v) {
		return false
	}
	if set.Console == nil {
		return Slowness(v) && !indexed.WatchedLong(set)
	}
	if set.Console.Exit != "" {
		return false
	}
	return v.Verdict == Unknown || onconsole.DelayExplainsReading(set)
}

// unknownOnAnyMachine reports whether a set is unknown only for reasons that no load changes. One of them is a search
// that has reached its limit, because that limit counts steps.
func unknownOnAnyMachine(v *SetVerdict) bool {
	gaveUp := func(c Check) bool {
		searches := c.Check == onnodes.KindSerialisable.Name || c.Check == onnodes.KindLevels.Name || c.Actual == Unsettled
		return c.Verdict == Unknown && searches
	}
	searchGaveUp := slices.ContainsFunc(v.Checks, gaveUp)

	open := lists.Filtered(v.Checks, func(c Check) bool { return c.Verdict != Pass })
	permanent := func(c Check) bool {
		restsOnSearch := searchGaveUp && c.Source == SourceExpected
		return c.Permanent || gaveUp(c) || restsOnSearch
	}
	return v.Verdict == Unknown && len(open) > 0 && lists.All(open, permanent)
}

// Known reports whether a set shows only mistakes that the bank has shown in earlier sets that count,
// with a verdict that was no better. The sets that ran beside it are not needed to explain it then.
// Answers that were merely late once are no such mistake.
func Known(v *SetVerdict, earlier []SetVerdict) bool {
	shown := map[string]bool{}
	for i := range earlier {
		if e := &earlier[i]; e.Verdict == Fail || e.Verdict == v.Verdict {
			for _, c := range e.Causes {
				shown[c.Name] = shown[c.Name] || e.Verdict == Fail || !causes.MerelyLate(&c)
			}
		}
	}
	return len(v.Causes) > 0 && !slices.ContainsFunc(v.Causes, func(c Cause) bool { return !shown[c.Name] })
}

// Slowness reports whether right nodes could have the same verdict if they got too little of the
// processors. Their transfers may then be aborted, refused or late, and commands may have no answer,
// which is unknown and not a failure. But nothing commits without a majority, and no invariant ever
// fails: money is not created, replicas are equal, and one serial order explains the answers.
func Slowness(v *SetVerdict) bool {
	explained := map[int]bool{}
	for i := range v.Causes {
		if causes.LacksCall(&v.Causes[i]) { // no other try finds it
			return false
		}
		if causes.FromTimeouts(&v.Causes[i]) {
			for _, at := range v.Causes[i].Checks {
				explained[at] = true
			}
		}
	}
	for i := range v.Checks {
		c := &v.Checks[i]
		timedOut := c.Check == CheckProgress || explained[i] && c.Source != SourceInvariant
		if c.Check == CheckRules || c.Verdict == Fail && !timedOut {
			return false
		}
	}
	return true
}

// TryOf returns a try that does not count, for the record of the next one. contention is how many
// times longer than alone a computation took after it.
func TryOf(set *record.Set, v *SetVerdict, contention float64) record.Try {
	t := record.Try{Contention: math.Round(contention*10) / 10, Verdict: string(v.Verdict), Set: set}
	for i := range v.Causes {
		c := &v.Causes[i]
		t.Found = append(t.Found, record.Found{Title: c.Title, Line: c.Line, Command: c.Command, Evidence: c.Evidence})
	}
	return t
}

// StayedStuck reports whether a set shows that waiting does not help this bank: it did not come to
// rest, and it failed as a right bank does not, however slow it is.
func StayedStuck(set *record.Set, v *SetVerdict) bool {
	return EndedRestless(set) && v.Verdict == Fail && !Slowness(v)
}

// Reading says whether more time can change the verdict of what a console has shown so far.
type Reading struct {
	Verdict Verdict
	// Mendable: it does not pass, and transfers or messages that are under way could still make it right.
	Mendable bool
	// Void: it does not pass, and the try would not count if other sets have held it up.
	Void bool
	// LeftOut are the transfers that a pass takes as not committed. It rests on their never taking effect.
	LeftOut []int
}

// Read judges a reading of a console's set, for the loop that waits until it is settled.
func Read(set *record.Set, expected []testset.Expectation) Reading {
	j := examine.Set(set, expected, examine.HistorySteps)
	if j.Verdict != Pass {
		void := Void(set, &SetVerdict{Verdict: j.Verdict}, OwnLoad)
		return Reading{Verdict: j.Verdict, Mendable: MayStillPass(set), Void: void}
	}
	return Reading{Verdict: Pass, LeftOut: j.Console.LeftOut()}
}
