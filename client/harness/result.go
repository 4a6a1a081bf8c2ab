package harness

import (
	"cmp"

	"paxbank/client/judge"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/report"
)

// Result is the outcome of a run.
type Result struct {
	// Run has the records of the sets, and Verdicts has their verdicts in the same order.
	Run      record.Run
	Verdicts []result.SetVerdict
	// Dir is the run directory.
	Dir string
	// Quit says that a hook ended the run.
	Quit bool
	// Stopped says that the run ended early, because no set can pass on these nodes.
	Stopped bool
	// Notes are shown with the sets in the reports, by the number of the set.
	Notes map[int]string

	// planned has the maximum score of every set in the plan, also of sets that were not run.
	planned []report.Planned
}

// Grade returns the score of the run, with a section for each planned set.
func (r *Result) Grade() *report.Grade {
	g := report.FromRun(&r.Run, r.Verdicts, r.planned...)
	for i := range r.Run.Sets {
		g.Sections[i].Note = cmp.Or(r.Notes[r.Run.Sets[i].Set.Number], g.Sections[i].Note)
	}
	return g
}

// Store writes the summary and the reports to the run directory. Run does that by itself.
func (r *Result) Store() error { return report.Store(r.Dir, &r.Run, r.Verdicts, r.Grade()) }

// Verdict returns the verdict of the whole run.
func (r *Result) Verdict() result.RunVerdict { return judge.Total(&r.Run, r.Verdicts) }

// ExitCode returns the exit code of the process for this run.
func (r *Result) ExitCode() int { return result.ExitCode(&r.Run, r.Verdict()) }

// NodesError reports that nodes could not be started or reached.
type NodesError struct{ err error }

// Error returns the message of the cause.
func (e *NodesError) Error() string { return e.err.Error() }

// Unwrap returns the cause.
func (e *NodesError) Unwrap() error { return e.err }
