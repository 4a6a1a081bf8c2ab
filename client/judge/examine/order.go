package examine

import (
	"cmp"
	"slices"

	"paxbank/client/judge/finding"
	"paxbank/client/judge/onnodes"
	"paxbank/client/judge/result"
)

// fundamental lists the invariants whose failure makes other checks fail, the most fundamental first. For example, if
// a process has exited, wrong balances are only a consequence.
var fundamental = []*finding.Kind{
	finding.KindProcess,
	onnodes.KindContract,
	onnodes.KindReplication,
	finding.KindOverdraft,
	onnodes.KindCleanEnd,
	onnodes.KindOneOwner,
	onnodes.KindAgreement,
	onnodes.KindCommittedBalance,
	finding.KindTotal,
	onnodes.KindFinalRead,
}

// The ranks of the findings that are not fundamental. They follow after all fundamental ones.
const (
	// rankOtherInvariant is for the other checks that every correct bank passes. 100 exceeds every position in
	// fundamental.
	rankOtherInvariant = 100 + iota
	// rankPrediction is for a result that differs from what the test set predicts, such as a single wrong balance.
	rankPrediction
	// rankWitness is for a group of items without a witness: no single execution gives all their balances. That is
	// harder to follow than a single wrong balance.
	rankWitness
	// rankExpectedRow is for a row of the expected file that the bank has missed.
	rankExpectedRow
)

// sortByImportance sorts findings for the reader: first the failed ones, then the unknown ones, then the passed ones.
// Causes come before their consequences. Findings of equal rank keep their order.
func sortByImportance(findings []finding.Finding) {
	slices.SortStableFunc(findings, func(a, b finding.Finding) int {
		return cmp.Or(result.Compare(a.Verdict, b.Verdict), cmp.Compare(rank(&a), rank(&b)))
	})
}

// rank returns the sort key of a finding among those with the same verdict; lower comes first. Basic failures, such as
// a crash, a protocol violation or an overdraft, come before their likely consequences, such as a missed row of the
// expected file. All passed findings get 0.
func rank(f *finding.Finding) int {
	if f.Verdict == result.Pass {
		return 0
	}

	kind := f.Kind
	switch {
	case kind.Name == onnodes.KindOneOwner.Name: // all checks of moves have this name
		kind = onnodes.KindOneOwner
	case kind == onnodes.KindFinalReadUnanswered:
		kind = onnodes.KindFinalRead
	}

	switch position := slices.Index(fundamental, kind); {
	case position >= 0:
		return position
	case kind.AboutWitness():
		return rankWitness
	case kind.Invariant():
		return rankOtherInvariant
	case kind.Source == result.SourceExpected:
		return rankExpectedRow
	}
	return rankPrediction
}
