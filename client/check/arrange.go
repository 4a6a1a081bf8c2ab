package check

import (
	"cmp"
	"slices"
)

// causes are the invariants whose failure explains other failures, most fundamental
// first. If a process exited or violated the protocol, later checks fail as a consequence;
// so do later outcomes if money appeared from nowhere.
var causes = []string{"process", "contract", "replication", "overdraft", "clean end", "moves", "agreement", "balance", "money", "claims"}

// arrange sorts the checks for reading: failed ones first, causes before consequences,
// then unknown ones, then the rest. Checks of equal rank keep the order of the test set.
func arrange(checks []Check) {
	slices.SortStableFunc(checks, func(a, b Check) int {
		return cmp.Or(cmp.Compare(severity(a.Verdict), severity(b.Verdict)), cmp.Compare(rank(&a), rank(&b)))
	})
}

func severity(v Verdict) int {
	switch v {
	case Fail:
		return 0
	case Unknown:
		return 1
	}
	return 2
}

// rank returns the position of a check that did not pass. Checks that passed keep their
// order.
func rank(c *Check) int {
	at := slices.Index(causes, c.Check)
	switch {
	case c.Verdict == Pass:
		return 0
	case c.Check == CheckWitness: // a single wrong balance is easier to follow
		return len(causes) + 3
	case c.Source == SourceInvariant && at >= 0:
		return at
	case c.Source == SourceInvariant:
		return len(causes) + 1 // a history without a serial order is always a consequence
	case c.Source == SourceOracle:
		return len(causes) + 2
	}
	return len(causes) + 4
}
