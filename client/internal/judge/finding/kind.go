package finding

import (
	"paxbank/client/internal/judge/result"
)

// Kind says what a finding has checked. The package that makes a check declares its kind once, and exports it only if
// points or causes depend on it. Kinds are compared by address, since several share a name.
type Kind struct {
	// Source and Name are those of result.Check.
	Source, Name string
	// Rule is the one that all failures of this kind break, or "".
	Rule string
	// Reason is one of package refutation, or "".
	Reason string
	// SameAs is the kind that the same check has with another answer, or nil.
	SameAs *Kind
	// NamesNodes: the target is an item with the nodes that show it.
	NamesNodes bool
	// UnderAnyRules: a failure counts even in a course whose servers execute transfers alone.
	UnderAnyRules bool
}

// AboutWitness reports whether the search for a witness makes such findings.
func (k *Kind) AboutWitness() bool { return k.Name == result.CheckWitness }

// Invariant reports whether no right bank fails such a check, however slow it is or far it lags.
// A failure costs all points of the set.
func (k *Kind) Invariant() bool { return k.Source == result.SourceInvariant }
