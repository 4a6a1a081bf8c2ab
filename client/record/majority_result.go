package record

// The results of TryMajority.
const (
	// MajorityShown: a transfer that commits with all processes had no effect without a majority.
	MajorityShown = "shown"
	// MajorityNotShown: there is no evidence either way.
	MajorityNotShown = "not shown"
	// MajorityNotNeeded: a transfer was shown as committed without a majority.
	MajorityNotNeeded = "committed"
)

// Majority says whether a bank needs a majority of a cluster's processes.
type Majority struct {
	Result string `json:"result"`
	Reason string `json:"reason"`
	// Evidence has the printed lines that the result rests on.
	Evidence []string `json:"evidence,omitempty"`
}

// NotShown returns the result of an attempt that gave no evidence, or was not made.
func NotShown(reason string) *Majority { return &Majority{Result: MajorityNotShown, Reason: reason} }
