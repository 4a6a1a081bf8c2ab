package score

import (
	"slices"

	"paxbank/client/support/lists"
)

// HoldForConduct holds the sections with points if what the submission has shown as a whole speaks against them. Call
// it after the sections are scored, and before the overrides are looked up.
func (g *Grade) HoldForConduct() {
	conduct := g.conduct()
	for i := range g.Sections {
		r := &g.Sections[i]
		reasons := r.heldAgainst(conduct)

		// A later section may have refuted the reason.
		if reason := r.Reason(); reason == NoMajority || reason == NoTransfer {
			r.Score, r.Certain, r.Review, r.Note = Points(r.Certain), 0, nil, ""
		}

		hasPoints := r.Score != nil && *r.Score > 0
		if reasons != nil && hasPoints {
			earned := *r.Score
			r.hold(reasons[0].Review(), earned, reasons[0].Cause()+"; its runs gave "+Format(earned)+" of "+Format(r.Max)+" points")
		}
	}
}

// conduct returns what the program has been seen to do, in any section, that speaks against all its points.
func (g *Grade) conduct() (reasons []Reason) {
	var noMajority, idle, executed, pending bool
	for i := range g.Sections {
		r := &g.Sections[i]
		noMajority = noMajority || r.NoMajority
		pending = pending || r.isPending()
		for _, run := range r.Runs {
			idle = idle || slices.ContainsFunc(run.Sets, func(set SetRun) bool { return set.Idle })
			executed = executed || slices.ContainsFunc(run.Sets, func(set SetRun) bool { return set.Executed })
		}
	}

	if noMajority {
		reasons = append(reasons, NoMajority)
	}
	if idle && !executed && !pending {
		reasons = append(reasons, NoTransfer)
	}
	return reasons
}

// isPending reports whether a section has yet to run.
func (r *SectionResult) isPending() bool { return !r.Status.Final() && r.Review == nil }

// Reason returns why the section waits for staff, or "".
func (r *SectionResult) Reason() Reason {
	if r.Review == nil {
		return ""
	}
	return r.Review.Reason
}

// Total adds up the sections, and sets the status of the grade. There is a total only if every section has a score,
// or if staff have set one.
func (g *Grade) Total() {
	total, maximum := 0.0, 0.0
	for i := range g.Sections {
		r := &g.Sections[i]
		maximum += r.Max
		if r.Score != nil {
			total += *r.Score
		}
	}
	g.Score, g.Max, g.Status = nil, Tidy(maximum), g.statusOfSections()

	if g.Override != nil {
		total, g.Status = g.Override.Score, Graded
	}
	if !g.Status.Final() {
		return
	}
	for _, adjustment := range g.Adjustments {
		total += adjustment.Points
	}
	g.Score = new(Round(Tidy(max(total, 0))))
}

func (g *Grade) statusOfSections() Status {
	switch {
	case slices.ContainsFunc(g.Sections, func(r SectionResult) bool { return r.Status == Broken }):
		return Broken
	case slices.ContainsFunc(g.Sections, func(r SectionResult) bool { return r.Score == nil }):
		return Open
	case len(g.Sections) > 0 && lists.All(g.Sections, func(r SectionResult) bool { return r.Status == Failed }):
		return Failed
	}
	return Graded
}

// Review returns the first section that waits for staff, or nil.
func (g *Grade) Review() *SectionResult {
	for i := range g.Sections {
		if g.Sections[i].Review != nil && g.Override == nil {
			return &g.Sections[i]
		}
	}
	return nil
}

// WaitsFor returns all reasons for which the sections have no score, whatever staff have decided.
func (g *Grade) WaitsFor() (reasons []Reason) {
	for i := range g.Sections {
		r := &g.Sections[i]
		if r.Review == nil {
			continue
		}

		if r.Certain > 0 {
			reasons = append(reasons, r.heldAgainst(g.conduct())...)
		}
		reasons = append(reasons, r.Reason())
		for _, set := range r.Sets {
			if r.isHeldBy(set.Reason) {
				reasons = append(reasons, set.Reason)
			}
		}
	}
	slices.Sort(reasons)
	return slices.Compact(reasons)
}

// NeedsOwnLine reports whether the grade waits for a reason that the override `all-waiting` does not decide.
func (g *Grade) NeedsOwnLine() bool {
	return slices.ContainsFunc(g.WaitsFor(), func(reason Reason) bool { return reason.Meaning().OwnLine })
}
