package score

import "paxbank/client/support/textfmt"

// The stages of grading end a submission with one of these errors if it cannot run.

// HeldError reports that a submission cannot run, and that the cause may not be the student's. It gets no score.
type HeldError struct {
	Reason Reason
	Detail string
}

func (e *HeldError) Error() string { return e.Reason.Cause() + ": " + textfmt.OneLine(e.Detail) }

// Hold leaves a section without runs and without a score. The next grading tries it again.
func (r *SectionResult) Hold(e *HeldError) {
	r.Status, r.Note, r.Review, r.Runs = Open, e.Error(), new(e.Reason.Review()), nil
}

// RejectedError reports that a submission cannot run, for a reason of its own. It gets 0, unless Decide finds that a
// disruption may explain it.
type RejectedError struct {
	Why string
	// Certain: no disruption could explain it.
	Certain bool
	// Ended: its build has failed by itself, and not at a limit.
	Ended bool
}

func (e *RejectedError) Error() string { return e.Why }
