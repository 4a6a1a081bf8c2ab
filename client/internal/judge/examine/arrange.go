package examine

import (
	"cmp"
	"slices"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/onboth"
	"paxbank/client/internal/judge/onnodes"
	"paxbank/client/internal/judge/result"
)

// fundamental are the invariants whose failure explains other failures, most fundamental
// first. If a process exited or violated the protocol, later checks fail as a consequence;
// so do later outcomes if money appeared from nowhere.
var fundamental = []*finding.Kind{
	onboth.KindProcess, onnodes.KindContract, onnodes.KindReplication, onboth.KindOverdraft, onnodes.KindCleanEnd,
	onnodes.KindOneOwner, onnodes.KindAgreement, onnodes.KindCommittedBalance, onboth.KindTotal, onnodes.KindAuditRead,
}

// arrange sorts findings for reading: failed ones first, causes before consequences,
// then unknown ones, then the rest. Those of equal rank keep the order of the test set.
func arrange(list []finding.Finding) {
	slices.SortStableFunc(list, func(a, b finding.Finding) int {
		return cmp.Or(result.Compare(a.Verdict, b.Verdict), cmp.Compare(rank(&a), rank(&b)))
	})
}

func rank(f *finding.Finding) int {
	k := f.Kind
	switch {
	case f.Verdict == result.Pass:
		return 0
	case k.Name == onnodes.KindOneOwner.Name: // any check of moves
		k = onnodes.KindOneOwner
	case k == onnodes.KindAuditUnanswered:
		k = onnodes.KindAuditRead
	}
	switch at := slices.Index(fundamental, k); {
	case at >= 0:
		return at
	case k.AboutWitness(): // a single wrong balance is easier to follow
		return len(fundamental) + 2
	case k.Invariant(): // a history without a serial order is always a consequence
		return len(fundamental)
	case k.Source == result.SourceExpected:
		return len(fundamental) + 3
	}
	return len(fundamental) + 1
}
