package repeat

import "paxbank/client/judge/result"

// Class of something that was repeated.
type Class string

// The classes.
const (
	AlwaysPasses Class = "always passes"
	AlwaysFails  Class = "always fails"
	Flaky        Class = "flaky"     // passes and fails
	Undecided    Class = "undecided" // neither passed nor failed even once
)

// Tally counts how repetitions ended.
type Tally struct {
	Pass    int `json:"pass"`
	Fail    int `json:"fail"`
	Unknown int `json:"unknown"`
}

// Add counts one repetition.
func (t *Tally) Add(v result.Verdict) {
	switch v {
	case result.Pass:
		t.Pass++
	case result.Fail:
		t.Fail++
	default:
		t.Unknown++
	}
}

// Runs is the number of repetitions.
func (t Tally) Runs() int { return t.Pass + t.Fail + t.Unknown }

// Definite is the number of repetitions that passed or failed.
func (t Tally) Definite() int { return t.Pass + t.Fail }

// Rate returns the share of the definite repetitions that passed; false if there are
// none.
func (t Tally) Rate() (float64, bool) {
	if t.Definite() == 0 {
		return 0, false
	}
	return float64(t.Pass) / float64(t.Definite()), true
}

// Interval returns the 95 % Wilson interval of Rate.
func (t Tally) Interval() Interval { return Wilson(t.Pass, t.Definite()) }

// Class classifies the repetitions by their definite results.
func (t Tally) Class() Class {
	switch {
	case t.Definite() == 0:
		return Undecided
	case t.Fail == 0:
		return AlwaysPasses
	case t.Pass == 0:
		return AlwaysFails
	}
	return Flaky
}

// Verdict returns the verdict of all repetitions together. They fail if more of them
// failed than the budget tolerates, or if all definite ones failed: that is a bug, not
// flakiness. They pass if the budget would not be exceeded even if every unknown one had
// failed. Otherwise the verdict is unknown.
func (t Tally) Verdict(b Budget) result.Verdict {
	tolerated := b.Of(t.Runs())
	switch {
	case t.Fail > tolerated, t.Class() == AlwaysFails:
		return result.Fail
	case t.Class() == Undecided, t.Fail+t.Unknown > tolerated:
		return result.Unknown
	}
	return result.Pass
}
