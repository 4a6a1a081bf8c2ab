package finding

import "paxbank/client/judge/result"

// Kind says which check has made a finding. The package of a check declares its kind once, as a variable. Kinds are
// compared by address, because several kinds can have the same name.
type Kind struct {
	// Source says where the demand comes from: an invariant, the oracle's prediction or the expected file.
	Source string
	// Name is the name of the check in reports, such as "overdraft".
	Name string
	// Rule is the rule of the protocol that every failure of this kind breaks, or "".
	Rule string
	// Reason says why no execution explains a group of items, such as "money made or lost". Other kinds have "".
	Reason string
	// SameAs is the kind that the same check has if the bank answers differently, or nil. For example, the check of a
	// read is about a value if the read was answered, and about an outcome if it was refused.
	SameAs *Kind
	// NamesNodes is true if reports name the finding by its item and its nodes, as in "3@n1,n2".
	NamesNodes bool
	// UnderAnyRules is true if a failure counts even in a course whose servers execute transfers without consensus.
	UnderAnyRules bool
	// Delay says whether a right bank can fail this check if it is slowed down.
	Delay Delay
	// WhyUnknown is the reason of an unknown finding of this kind, unless the finding has its own.
	WhyUnknown result.Reason
}

// AboutWitness reports whether findings of this kind come from the search for a witness.
func (k *Kind) AboutWitness() bool { return k.Name == result.CheckWitness }

// Invariant reports whether every correct bank passes this check, however slow it is. A failed invariant costs all
// points of the set.
func (k *Kind) Invariant() bool { return k.Source == result.SourceInvariant }
