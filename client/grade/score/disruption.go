package score

import (
	"slices"

	"paxbank/client/support/textfmt"
)

// Disruption is something that went wrong on the side of others: staff, the machine, a registry or paxbank. Every stage
// reports its disruptions, also if it has succeeded. Only Decide says what they are worth.
type Disruption struct {
	Kind DisruptionKind `json:"kind"`
	Review
	Detail string `json:"detail"`
}

// DisruptionKind says what a disruption can explain, and whether it can go away by itself.
type DisruptionKind string

// The kinds of disruptions, the gravest first.
const (
	// Breakdown: the stage has not tried the submission, or not to the end. A sandbox failed, or a run was cut short.
	Breakdown DisruptionKind = "breakdown"
	// Shortage: the machine ran out of something, and the submission had not used it up.
	Shortage DisruptionKind = "shortage"
	// Temporary: a later grading may get what this one has missed, such as a download.
	Temporary DisruptionKind = "temporary"
	// Obstacle: the submission has failed at something that only staff can mend, such as a missing compiler.
	Obstacle DisruptionKind = "obstacle"
	// Mismatch: the machine, a limit or the test set differs from what students were promised. The run still shows
	// which points are certain.
	Mismatch DisruptionKind = "mismatch"
	// Doubt: something was not supplied, and nothing shows that it was needed, such as a refused URL.
	Doubt DisruptionKind = "doubt"
	// Remark: staff should know of it, but it excuses nothing.
	Remark DisruptionKind = "remark"
)

var gravestFirst = []DisruptionKind{Breakdown, Shortage, Temporary, Obstacle, Mismatch, Doubt, Remark}

// NewDisruption returns a disruption. detail may be the text of a submission.
func NewDisruption(kind DisruptionKind, reason Reason, detail string) Disruption {
	return Disruption{kind, reason.Review(), textfmt.OneLine(detail)}
}

func (f Disruption) String() string { return f.Cause + ": " + f.Detail }

// MayGoAway reports whether any of the disruptions can be gone at the next grading.
func MayGoAway(disruptions []Disruption) bool {
	return slices.ContainsFunc(disruptions, func(f Disruption) bool {
		return f.Kind == Breakdown || f.Kind == Shortage || f.Kind == Temporary
	})
}

// Outcome is what is known of a build, a run or a section.
type Outcome struct {
	FullPoints bool
	// Ran: its programs have started.
	Ran bool
	// FailsByItself: it fails whatever others supply, as with a syntax error.
	FailsByItself bool
	Disruptions   []Disruption
}

// Ruling says whether points count.
type Ruling int

// The rulings.
const (
	Stands         Ruling = iota // the points are final
	StandsWithNote               // they are final, and the class page names the disruption
	Retry                        // no score; the next grading tries again
	NeedsLook                    // no score until staff have acted
	Void                         // no result at all; it is repeated
)

// IsFinal reports whether the points count as they are.
func (r Ruling) IsFinal() bool { return r == Stands || r == StandsWithNote }

// Decide is the rule that lost points are final only if all that others supplied has worked. It returns the disruption
// on which the ruling rests, unless that is Stands. No ruling gives a point, so it does not pay to cause a disruption.
func Decide(o Outcome) (Ruling, Disruption) {
	if o.FullPoints || o.FailsByItself || len(o.Disruptions) == 0 {
		return Stands, Disruption{}
	}
	gravest := slices.MinFunc(o.Disruptions, func(a, b Disruption) int {
		return slices.Index(gravestFirst, a.Kind) - slices.Index(gravestFirst, b.Kind)
	})
	rulings, known := rulingsOnLostPoints[gravest.Kind]
	switch {
	case !known: // of a later release
		return NeedsLook, gravest
	case o.Ran:
		return rulings.ifRan, gravest
	}
	return rulings.ifNotStarted, gravest
}

// rulingsOnLostPoints says what each kind of disruption means for a submission that has lost points.
var rulingsOnLostPoints = map[DisruptionKind]struct{ ifRan, ifNotStarted Ruling }{
	Breakdown: {Void, Void},
	Shortage:  {Retry, Void},
	Temporary: {Retry, Retry},
	Obstacle:  {NeedsLook, NeedsLook},
	Mismatch:  {NeedsLook, NeedsLook},
	Doubt:     {StandsWithNote, NeedsLook},
	Remark:    {StandsWithNote, StandsWithNote},
}

// RulingOn returns the ruling on a section that has been scored.
func RulingOn(r *SectionResult) (Ruling, Disruption) {
	full := r.Score != nil && *r.Score >= r.Max
	return Decide(Outcome{FullPoints: full, Ran: true, FailsByItself: r.Status == Failed, Disruptions: r.Disruptions})
}

// AwaitsRetry reports whether a section has no score because of a disruption that may pass.
func AwaitsRetry(r *SectionResult) bool { return r.Score == nil && MayGoAway(r.Disruptions) }
