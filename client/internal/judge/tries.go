package judge

import (
	"math"
	"slices"

	"paxbank/client/record"
)

// MaxTries is how often a set is executed at most. A machine that is busy three times in a row
// stays busy.
const MaxTries = 3

// Counts reports whether a try of a set counts, however busy the machine was. earlier are the
// tries before. A try does not count if it did not pass and Slowness explains that, except for the
// second one that failed, and the last one. A try beside other sets uses up none of these.
func Counts(v *SetVerdict, earlier []record.Try) bool {
	earlier = slices.DeleteFunc(slices.Clone(earlier), func(t record.Try) bool { return t.Overlapped })
	failed := func(t record.Try) bool { return t.Verdict == string(Fail) }
	return v.Verdict == Pass || !Slowness(v) || len(earlier)+1 >= MaxTries ||
		v.Verdict == Fail && slices.ContainsFunc(earlier, failed)
}

// Known reports whether a set shows only mistakes that the bank has shown in earlier sets that count,
// with a verdict that was no better. The sets that ran beside it are not needed to explain it then.
// Answers that were merely late once are no such mistake.
func Known(v *SetVerdict, earlier []SetVerdict) bool {
	shown := map[string]bool{}
	for i := range earlier {
		if e := &earlier[i]; e.Verdict == Fail || e.Verdict == v.Verdict {
			for _, c := range e.Causes {
				shown[c.Name] = shown[c.Name] || e.Verdict == Fail || c.Name != silent.name && c.Name != notSettled.name
			}
		}
	}
	return len(v.Causes) > 0 && !slices.ContainsFunc(v.Causes, func(c Cause) bool { return !shown[c.Name] })
}

// slowness are the mistakes that a right bank seems to make when it gets too little of the
// processors: its timeouts expire.
var slowness = []*mistake{noReason, dropped, unavailable, readRefused, fewCommitted, nothing, tooSlow}

// Slowness reports whether a right bank could have the same verdict if it got too little of the
// processors. Its transfers may then be aborted, refused or late, and commands may have no answer,
// which is unknown and not a failure. But nothing commits without a majority, and no invariant ever
// fails: money is not created, replicas are equal, and one serial order explains the answers.
func Slowness(v *SetVerdict) bool {
	explained := map[int]bool{}
	for i := range v.Causes {
		if v.Causes[i].Name == noCall.name { // no other try finds it
			return false
		}
		if slices.ContainsFunc(slowness, func(m *mistake) bool { return m.name == v.Causes[i].Name }) {
			for _, at := range v.Causes[i].Checks {
				explained[at] = true
			}
		}
	}
	for i := range v.Checks {
		if c := &v.Checks[i]; c.Check == CheckRules || c.Verdict == Fail && (c.Source == SourceInvariant || !explained[i]) {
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
