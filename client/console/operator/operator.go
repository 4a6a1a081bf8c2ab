package operator

import (
	"context"
	"errors"
	"time"

	"paxbank/client/console/transcript"
	"paxbank/client/console/trust"
)

// Setting is what an operator needs to know of its run. The functions are optional.
type Setting struct {
	// Calibration returns the test set that tests the description.
	Calibration func() (*transcript.Calibration, error)
	// Kept: the bank keeps its balances over several sets, so the program cannot be stopped between them.
	Kept   bool
	Copies trust.Copies
	// CrossShard: the sets have such transfers, so the bank must be ready for them.
	CrossShard bool
	// OnlyOnDemand: the description is not calibrated before a set has given a reason to.
	OnlyOnDemand bool
	// Memory is shared with other runs. It may be nil.
	Memory *Memory

	// Stop ends the caller's session, whose ports a calibration needs.
	Stop func()
	// Step is told what begins, and Notice what the user should know.
	Step, Notice func(string)
	// HeldUp reports whether other sets or submissions have held up the program since a moment.
	HeldUp func(since time.Time) bool
	// Alone waits until nothing else runs, and keeps it so until done is called.
	Alone func(ctx context.Context) (done func())
}

// fillDefaults replaces the missing functions that are called without a check.
func (s *Setting) fillDefaults() {
	if s.Stop == nil {
		s.Stop = func() {}
	}
	if s.Step == nil {
		s.Step = func(string) {}
	}
	if s.Notice == nil {
		s.Notice = func(string) {}
	}
	if s.HeldUp == nil {
		s.HeldUp = func(time.Time) bool { return false }
	}
	if s.Alone == nil {
		s.Alone = func(context.Context) func() { return func() {} }
	}
}

// Operator starts one program again and again, and keeps what it finds out about its description.
type Operator struct {
	// Options are those of every session. Console gains the patterns and line patterns that are found.
	Options
	setting Setting

	known  trust.Machine
	next   trust.Action    // what Prepare has found that the next Start must do
	trial  *Trial          // of the last calibration, or nil
	tested map[string]bool // the line patterns that TestLinePatterns has tried
	ports  *sharedPorts
}

// New returns an operator that knows nothing yet.
func New(o Options, s Setting) *Operator {
	s.fillDefaults()
	if difference := OtherForm(o); difference != "" {
		s.Notice(difference)
	}

	c := o.Console
	// A program that reads another file than `testset` can look like one that is only wrong.
	first := (s.Kept || c.TestSet != "" || c.Unconfirmed) && !s.OnlyOnDemand
	description := trust.Description{CanCalibrate: c.TakesTestSet() && s.Calibration != nil, CalibrateFirst: first, HasProcesses: c.HasProcesses()}
	known := trust.Machine{Description: description, Copies: s.Copies}
	return &Operator{Options: o, setting: s, known: known, tested: map[string]bool{}, ports: &sharedPorts{}}
}

// Known returns what is known of the description.
func (op *Operator) Known() *trust.Machine { return new(op.known) }

// Defect says why the calibration has failed, or is nil.
func (op *Operator) Defect() *transcript.Defect {
	if op.trial == nil {
		return nil
	}
	return op.trial.Defect
}

// CopyForAnotherSet returns an operator for a set that runs beside others. It may only be used for StartOnce.
func (op *Operator) CopyForAnotherSet() *Operator {
	return &Operator{Options: op.Options, known: op.known, trial: op.trial, ports: op.ports}
}

// options returns those of the next session.
func (op *Operator) options() Options {
	o := op.Options
	o.WarmUp, o.BeforeClient, o.Ports = op.known.Pause.For, op.known.Pause.BeforeClient, op.ports.get()
	o.Separate = op.known.Copies == trust.TryingSeparate || op.known.Copies == trust.Separate
	return o
}

// Prepare is called before Start. It calibrates the description if that cannot wait.
func (op *Operator) Prepare(ctx context.Context) {
	if op.setting.Memory.of(op.options()).Load() != nil { // it costs nothing, and the first set may need what it has found
		op.known.CalibrateFirst = true
	}
	op.next = op.calibrateWhileAsked(ctx, op.known.Open(), nil)
}

// Adjust makes the options of a session those for its sets.
type Adjust func(*Options) error

// StartOnce starts the program with all that is known. The session is as from the function Start.
func (op *Operator) StartOnce(ctx context.Context, adjust Adjust) (*Session, error) {
	o := op.options()
	if err := adjust(&o); err != nil {
		return nil, err
	}
	return Start(ctx, o)
}

// Start starts the program, and again as long as a failure may not be the program's own. After an error, nothing runs.
func (op *Operator) Start(ctx context.Context, adjust Adjust) (*Session, error) {
	for action := op.next; ; {
		began, done := time.Now(), op.aloneIf(ctx, action == trust.StartAlone)
		s, err := op.StartOnce(ctx, adjust)
		seen := trust.Started{Failed: err != nil, Exited: Exited(err), HeldUp: err != nil && op.setting.HeldUp(began)}
		done()
		if err != nil && s != nil {
			err = errors.Join(withLoggedError(err, s), s.Close())
		}
		action = op.calibrateWhileAsked(ctx, op.known.Started(seen), nil)
		switch {
		case err == nil:
			return s, nil
		case action == trust.GiveUp || ctx.Err() != nil:
			return nil, err
		}
	}
}

func (op *Operator) aloneIf(ctx context.Context, alone bool) (done func()) {
	if !alone || ctx.Err() != nil {
		return func() {}
	}
	return op.setting.Alone(ctx)
}

// Weigh says whether a set counts: trust.Accept, Withhold or RunAgain. s is its session, which may have been closed.
func (op *Operator) Weigh(ctx context.Context, s *Session, set trust.Set) trust.Action {
	if set.Passed && set.First && set.ShowsItRan {
		op.ports.worked(s.Listened())
	}
	set.Early = s.sets.last.sinceStart < MaxWarmUp
	set.Unready = s.ports.lacked(op.ports.get())
	return op.calibrateWhileAsked(ctx, op.known.SetEnded(set), s)
}
