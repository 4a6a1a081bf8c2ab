package updating

import (
	"paxbank/client/input/course"
	"paxbank/client/input/plan"
	"paxbank/client/input/setting"
)

// An expected file without a comment does not name its bank. This file has the signs that a flag was forgotten.

// Nearby is a bank that differs from the assumed one by one flag.
type Nearby struct {
	Options plan.Options
	Flags   []string
}

// NearbyBanks returns the usual banks that one more flag would choose. What the user has given is not varied.
func NearbyBanks(given plan.Options, assumed setting.Stamp) (banks []Nearby) {
	if given.KeepState == nil {
		options := given
		options.KeepState = new(!assumed.Kept())
		banks = append(banks, Nearby{options, setting.Setting{KeepState: options.KeepState}.Args()})
	}

	add := func(change course.Bank) {
		options := given
		if options.Bank = given.Bank.Over(change); len(options.Bank.Args()) > len(given.Bank.Args()) {
			banks = append(banks, Nearby{options, change.Args()})
		}
	}
	for _, clusters := range []int{1, 2, 3, 4, 5, 6} {
		add(course.Bank{Clusters: &clusters})
	}
	for _, nodes := range []int{3, 5, 7} {
		add(course.Bank{NodesPerCluster: &nodes})
	}
	for _, balance := range []int64{10, 100, 1000} {
		add(course.Bank{InitialBalance: &balance})
	}
	return banks
}

// fewRows is how many results the edit of a single transfer commonly changes.
const fewRows = 5

// CorrectsMostRows reports whether an update changes more results than an edit of the test set is likely to.
func (r *Result) CorrectsMostRows() bool { return r.Corrected > fewRows && 2*r.Corrected > r.Checked }
