package statement

// Blame is what the search for a whole set has found behind its wrong balances. Causes name the mistake in it, and
// statements mark its transfers. Transfers are given by their positions in the commands of the set.
type Blame struct {
	// Committed has the outcomes that the balances suggest, for transfers whose answers do not settle them.
	Committed map[int]bool
	// Fits are the ways to explain wrong balances. Several that have the same item are rivals.
	Fits []Fit
}

// Fit says that some transfers were all misapplied in the same way.
type Fit struct {
	// Transfers are ascending. One that went wrong twice is there twice.
	Transfers []int
	// ExtraDebits and ExtraCredits say how much too often each side was applied. A lost transfer has -1 and -1.
	ExtraDebits, ExtraCredits int64
}
