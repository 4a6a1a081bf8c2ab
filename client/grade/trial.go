package grade

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"paxbank/client/console/operator"
	"paxbank/client/console/transcript"
	"paxbank/client/grade/fingerprint"
	"paxbank/client/grade/score"
	"paxbank/client/grade/suite"
	"paxbank/client/grade/worker"
	"paxbank/client/judge/result"
	"paxbank/client/support/textfmt"
)

// trialLimit bounds the runs of a trial, since a person waits for them.
const trialLimit = 50 * time.Second

const wouldWait = "Grading would give it no score: "

// fieldNotLearned keeps staff from describing a wrong program again and again.
const fieldNotLearned = "A field is learned only from right answers. If the program prints wrong ones, " +
	"write the field yourself (docs/reference/console-output.md)."

// trial is a grading of a few sets, whose results are thrown away.
type trial struct {
	part      suite.Trial
	runWorker func(context.Context, []string, *worker.Job, time.Duration, func(*worker.Event)) (*worker.End, error)

	deadline time.Time
	// Of the last run: what it was doing, how long it took, and how much of that its sets took.
	doing        string
	took, inSets time.Duration
}

// Try grades the first sets of the submission by the file Description, in the way of Run. It stores nothing, and uses
// no hidden set. lines say what came of it. fits is false if a grading would give no score, and the description or
// the suite may be why.
func (o *Opened) Try(ctx context.Context) (lines []string, fits bool, err error) {
	opener := o.class
	g := newGrader(opener.Options)
	g.scratch, g.hidden, g.withheld = opener.scratch, opener.hidden, opener.withheld
	g.compilers = opener.compilers
	g.contention = func() float64 { return 1 } // the end of trialLimit is no fault of the machine
	t := &trial{runWorker: g.runWorker}
	g.runWorker = t.run
	if g.Suite, t.part, err = suite.ForTrial(opener.Suite); err != nil {
		return nil, false, err
	}
	g.Suite.Consoles = filepath.Dir(o.Description) // it may be new
	if g.rules, err = fingerprint.Read(g.Suite); err != nil {
		return nil, false, err
	}
	defer g.Progress("")
	defer g.pulse.Start()()
	file, err := g.load(o.Name)
	if err != nil {
		return nil, false, err
	}
	s := &submission{class: g, entry: o.Name, file: file}
	h, err := s.grade(ctx)
	if err := cmp.Or(err, ctx.Err()); err != nil {
		return nil, false, err
	}
	r := &score.Clone(h.grade).Sections[0]
	g.Suite.Sections[0].Score(r) // a few sets say nothing of the whole submission's conduct
	lines, obstacle := t.verdicts(r)
	if obstacle != "" {
		lines = append(lines, wouldWait+obstacle)
		if r.Reason() == score.FieldMissing {
			lines = append(lines, fieldNotLearned)
		}
		return lines, onlyNeedsPerson(r), nil
	}
	description, err := transcript.ParseConsole(o.Description, []byte(r.Console))
	if err != nil {
		return nil, false, err
	}
	if err := laterObstacle(opener.Suite, description); err != nil {
		return append(lines, wouldWait+textfmt.OneLine(err.Error())), false, nil
	}
	return append(lines, t.forecast(opener.Suite, description, r)), true, nil
}

// run gives a worker the trial's part of a job, and what is left of its time.
func (t *trial) run(ctx context.Context, command []string, j *worker.Job, limit time.Duration, each func(*worker.Event)) (*worker.End, error) {
	if j.Majority { // it says nothing about the description
		return &worker.End{}, nil
	}
	began := time.Now()
	t.deadline = cmp.Or(t.deadline, began.Add(trialLimit))
	ctx, cancel := context.WithDeadline(ctx, t.deadline)
	defer cancel()
	j.Trial = &t.part
	end, err := t.runWorker(ctx, command, j, limit, func(e *worker.Event) {
		if ctx.Err() == nil {
			t.doing = cmp.Or(e.Progress, t.doing)
			each(e)
		}
	})
	t.took, t.inSets = time.Since(began), cmp.Or(end, &worker.End{}).InSets
	return end, err
}

// cutShort reports whether the trial has reached trialLimit.
func (t *trial) cutShort(r *score.SectionResult) bool {
	return r.Runs[0].OutOfTime && !time.Now().Before(t.deadline)
}

// verdicts returns a line for each set, and why the section has no score or "".
func (t *trial) verdicts(r *score.SectionResult) (lines []string, obstacle string) {
	if r.Status != score.Graded {
		return nil, r.Note
	}
	name, run := textfmt.OneLine(r.Name), &r.Runs[0]
	if t.part.Hidden {
		name = "Simple transfers"
	}
	waits := r.Score == nil && !t.cutShort(r)
	for _, set := range r.Sets {
		if run.Set(set.Set) == nil && t.cutShort(r) {
			const format = "%s, set %d: no verdict within %s; grading waits longer (%s)"
			lines = append(lines, fmt.Sprintf(format, name, set.Set, textfmt.Duration(trialLimit), textfmt.OneLine(t.doing)))
			break
		}
		waits = waits || set.Verdict == result.Unknown
		lines = append(lines, textfmt.Remarks(fmt.Sprintf("%s, set %d: %s", name, set.Set, set.Verdict), set.Note))
	}
	for _, other := range run.FurtherAttempts() {
		lines = append(lines, other.String())
	}
	if !waits {
		return lines, ""
	}
	if ruling, disruption := score.RulingOn(r); !ruling.IsFinal() {
		return lines, disruption.String()
	}
	return lines, r.Review.Cause
}

// onlyNeedsPerson reports whether a section without a score was run and read, so that no description would do better.
func onlyNeedsPerson(r *score.SectionResult) bool {
	ruling, _ := score.RulingOn(r)
	mayBeMended := func(set score.SetScore) bool {
		return set.Party == score.OfDescription || set.Reason.NeedsDescription()
	}
	return r.Status == score.Graded && ruling.IsFinal() && !slices.ContainsFunc(r.Sets, mayBeMended)
}

// laterObstacle returns why a description cannot run a set that the trial has left out, or nil.
func laterObstacle(s *suite.Suite, description *transcript.Console) error {
	for i := range s.Sections {
		sec := &s.Sections[i]
		if limit := operator.CannotKeep(description); limit != nil && sec.Plan.KeepState && len(sec.Plan.Sets) > 1 {
			return limit
		}
		// A missing field of `type` would tell which commands a hidden set has.
		if description.Type == nil || !suite.Public(sec) || !suite.FitsConsole(sec) {
			continue
		}
		if err := operator.CannotType(description, sec.Plan); err != nil {
			return fmt.Errorf("%s, %w", sec.Name, err)
		}
	}
	return nil
}

// forecast says how long the whole suite takes if its sets are like those of the trial.
func (t *trial) forecast(s *suite.Suite, description *transcript.Console, r *score.SectionResult) string {
	inSets, about := t.inSets, "about"
	if t.cutShort(r) {
		inSets, about = trialLimit, "roughly"
	}
	perSet, perStart := inSets/time.Duration(len(r.Sets)), max(t.took-inSets, 0)
	var total time.Duration
	for _, sec := range s.Sections {
		sets, starts := len(sec.Plan.Sets), 1
		if description.RestartEachSet && !sec.Plan.KeepState {
			starts = sets
		}
		total += time.Duration(sec.Repeats) * (time.Duration(starts)*perStart + time.Duration(sets)*perSet)
	}
	const format = "At this pace the whole suite takes %s %s, one set after the other. Faults, failed sets and measuring speed add to that."
	return fmt.Sprintf(format, about, textfmt.Duration(max(total, time.Second)))
}
