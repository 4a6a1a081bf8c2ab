package operator

import (
	"context"
	"time"

	"paxbank/client/console/transcript"
)

const (
	// CommitTimeout is how long the transfers of a calibration may take after the prompt. It covers
	// a first election and a client's retry.
	CommitTimeout = 15 * time.Second
	// MaxWarmUp covers a first election with the timeouts that are usual in demonstrations.
	MaxWarmUp = 10 * time.Second
	// ReplayDeadline limits the waits of a description that is only a guess.
	ReplayDeadline = 30 * time.Second
)

// CommitLimit returns how long the transfers of a calibration are awaited. A raised deadline says that a bank is slow.
func CommitLimit(c *transcript.Console) time.Duration {
	if c.Deadline > transcript.DefaultDeadline {
		return c.Deadline / 2
	}
	return min(CommitTimeout, c.Deadline)
}

// Calibrate runs the calibration in a copy of the project. The error says why it could not be tried. A defect names
// a field only on evidence.
func Calibrate(ctx context.Context, o Options, c *transcript.Calibration) (*Trial, error) {
	trial, err := replay(ctx, o, c, c.Needed(o.Console), true)
	if err != nil {
		return nil, err
	}
	trial.reread(o.Console, c)

	if trial.Mistake != "" && !o.Console.RunsFirst && o.Console.Type == nil {
		// Every transfer seems to run twice if the program runs its first set unasked, and again for `next`.
		unasked := *o.Console
		unasked.RunsFirst = true
		_, err := trial.Try(ctx, o, c, transcript.Change{Field: "first_set", Text: "first_set: runs", Console: &unasked})
		return trial, err
	}
	if err := trial.blameSavedState(ctx, o, c); err != nil {
		return nil, err
	}
	if !trial.TooEarly() {
		return trial, nil
	}

	// The servers may only have needed more time.
	o = WarmedUp(o)
	o.BeforeClient = trial.crashed && o.Console.HasProcesses()
	warm, err := Replay(ctx, o, c, c.Needed(o.Console))
	if err != nil {
		return nil, err
	}
	warm.reread(o.Console, c)
	if warm.Flawless() {
		return warm, nil
	}
	return trial, nil
}

// reread looks for a way to read the same output that passes. It adopts patterns for a description that has none,
// and otherwise names the field.
func (t *Trial) reread(d *transcript.Console, c *transcript.Calibration) {
	if !t.misread || t.Defect.Field != "" {
		return
	}
	derived := c.Derived(d, t.Seen.Parts)
	if derived == nil || len(t.Seen.Parts) < c.Needed(d) {
		t.blame(c.Rereading(d, t.Seen.Parts))
		return
	}

	t.Derived, t.Defect, t.Read, t.Right = derived, nil, 0, 0
	t.misread, t.unexplained = false, false
	for i, parts := range t.Seen.Parts {
		t.add(derived.Console, c, i, parts)
	}
}

// Try runs the calibration with a change, and blames its field if that is flawless.
func (t *Trial) Try(ctx context.Context, o Options, c *transcript.Calibration, change transcript.Change) (*Trial, error) {
	change.Console.Deadline = min(change.Console.Deadline, ReplayDeadline)
	o.Console, o.Note, o.Progress = change.Console, "paxbank: trying "+change.Text, nil
	changed, err := Replay(ctx, o, c, c.Needed(o.Console))
	if err != nil || !changed.Flawless() {
		return changed, err
	}
	if t.Defect == nil {
		t.Defect, t.Mistake = &transcript.Defect{Reason: "the program " + t.Mistake}, ""
	}
	t.blame(&change)
	return changed, nil
}

// WarmedUp adds a pause after the start.
func WarmedUp(o Options) Options {
	o.WarmUp = min(MaxWarmUp, o.Console.Deadline/3)
	return o
}

// Calibrating returns the options of a session that runs a calibration.
func Calibrating(o Options, c *transcript.Calibration) Options {
	o.TestSet, o.Topology, o.InCopy = c.File(o.Console), c.Topology, true
	return o
}

// Uncalibrated says why a description cannot run the calibration, or returns nil.
func Uncalibrated(c *transcript.Console) *transcript.Defect {
	switch {
	case c.Start == "":
		return &transcript.Defect{Field: "start", Reason: "there is no command that starts the program"}
	case c.Ask == nil:
		return &transcript.Defect{Field: "ask", Reason: "there is no command that prints balances"}
	case !c.TakesTestSet():
		return &transcript.Defect{Field: "testset", Reason: "the program is not given a test set: name the file that it reads, or use {testset} in `start` or `load`"}
	}
	return nil
}
