package score

import (
	"slices"

	"paxbank/client/support/textfmt"
)

// Fault is something that went wrong on the side of others: staff, the machine, a registry or paxbank. Every stage
// reports its faults, also if it has succeeded. Only Decide says what they are worth.
type Fault struct {
	Kind FaultKind `json:"kind"`
	Review
	Detail string `json:"detail"`
}

// FaultKind says what a fault can explain, and whether it can go away by itself.
type FaultKind string

// The kinds of faults, the gravest first.
const (
	// Breakdown: the stage has not tried the submission, or not to the end. A sandbox failed, or a run was cut short.
	Breakdown FaultKind = "breakdown"
	// Shortage: the machine ran out of something, and the submission had not used it up.
	Shortage FaultKind = "shortage"
	// Temporary: a later grading may get what this one has missed, such as a download.
	Temporary FaultKind = "temporary"
	// Obstacle: the submission has failed at something that only staff can mend, such as a missing compiler.
	Obstacle FaultKind = "obstacle"
	// Mismatch: the machine, a limit or the test set differs from what students were promised. The run still shows
	// which points are certain.
	Mismatch FaultKind = "mismatch"
	// Doubt: something was not supplied, and nothing shows that it was needed, such as a refused URL.
	Doubt FaultKind = "doubt"
	// Remark: staff should know of it, but it excuses nothing.
	Remark FaultKind = "remark"
)

var gravestFirst = []FaultKind{Breakdown, Shortage, Temporary, Obstacle, Mismatch, Doubt, Remark}

// NewFault returns a fault. detail may be the text of a submission.
func NewFault(kind FaultKind, reason Reason, detail string) Fault {
	return Fault{kind, reason.Review(), textfmt.OneLine(detail)}
}

func (f Fault) String() string { return f.Cause + ": " + f.Detail }

// MayGoAway reports whether any of the faults can be gone at the next grading.
func MayGoAway(faults []Fault) bool {
	return slices.ContainsFunc(faults, func(f Fault) bool {
		return f.Kind == Breakdown || f.Kind == Shortage || f.Kind == Temporary
	})
}

// Outcome is what is known of a build, a run or a section.
type Outcome struct {
	FullPoints bool
	// Ran: its programs have started.
	Ran bool
	// OwnFault: it fails whatever others supply, as with a syntax error.
	OwnFault bool
	Faults   []Fault
}

// Ruling says whether points count.
type Ruling int

// The rulings.
const (
	Stands         Ruling = iota // the points are final
	StandsWithNote               // they are final, and the class page names the fault
	Retry                        // no score; the next grading tries again
	NeedsLook                    // no score until staff have acted
	Void                         // no result at all; it is repeated
)

// IsFinal reports whether the points count as they are.
func (r Ruling) IsFinal() bool { return r == Stands || r == StandsWithNote }

// Decide is the rule that lost points are final only if all that others supplied has worked. It returns the fault
// on which the ruling rests, unless that is Stands. No ruling gives a point, so it does not pay to cause a fault.
func Decide(o Outcome) (Ruling, Fault) {
	if o.FullPoints || o.OwnFault || len(o.Faults) == 0 {
		return Stands, Fault{}
	}
	gravest := slices.MinFunc(o.Faults, func(a, b Fault) int {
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

// rulingsOnLostPoints says what each kind of fault means for a submission that has lost points.
var rulingsOnLostPoints = map[FaultKind]struct{ ifRan, ifNotStarted Ruling }{
	Breakdown: {Void, Void},
	Shortage:  {Retry, Void},
	Temporary: {Retry, Retry},
	Obstacle:  {NeedsLook, NeedsLook},
	Mismatch:  {NeedsLook, NeedsLook},
	Doubt:     {StandsWithNote, NeedsLook},
	Remark:    {StandsWithNote, StandsWithNote},
}

// RulingOn returns the ruling on a section that has been scored.
func RulingOn(r *SectionResult) (Ruling, Fault) {
	full := r.Score != nil && *r.Score >= r.Max
	return Decide(Outcome{FullPoints: full, Ran: true, OwnFault: r.Status == Failed, Faults: r.Faults})
}

// AwaitsRetry reports whether a section has no score because of a fault that may pass.
func AwaitsRetry(r *SectionResult) bool { return r.Score == nil && MayGoAway(r.Faults) }
