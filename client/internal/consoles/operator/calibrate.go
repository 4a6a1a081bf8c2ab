package operator

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"paxbank/client/internal/consoles/operator/rest"
	"paxbank/client/transcript"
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

// Trial is a run of the calibration.
type Trial struct {
	// Read and Right count the balances.
	Read  int `json:"read"`
	Right int `json:"right"`
	// Fault is nil if the description works.
	Fault *transcript.Fault `json:"fault,omitzero"`
	// Mistake is what the bank does wrong with every transfer, if one known mistake explains its balances.
	Mistake string `json:"mistake,omitzero"`
	// WarmUp is the pause after the start without which the calibration failed, or 0.
	WarmUp time.Duration `json:"warm_up_ns,omitzero"`
	// BeforeClient: that pause is needed before the client is started.
	BeforeClient bool `json:"before_client,omitzero"`

	// Derived has the patterns without which the balances were not understood, or is nil.
	Derived *transcript.Change `json:"-"`
	// Forms are those that it has proven, and Listened the ports before the steps of its start.
	Forms    transcript.Forms     `json:"-"`
	Listened transcript.Listening `json:"-"`
	Seen     transcript.Observed  `json:"-"`

	crashed     bool     // a process has ended after all were started
	misread     bool     // Fault is about balances, and not about a step that has failed
	unexplained bool     // as in transcript.Comparison
	opened      []string // files of the project
}

// WarmUpNote explains WarmUp.
func (t *Trial) WarmUpNote() string {
	if t.BeforeClient {
		return fmt.Sprintf("the bank works only if its client starts some time after the other processes, so a run waits %s; `ready` under `servers` or `processes` can say how long", t.WarmUp)
	}
	return fmt.Sprintf("the bank works only if its first set comes some time after the start, so a run waits %s; `ready` in the description can say how long", t.WarmUp)
}

// Notes explains what the calibration has added to the description.
func (t *Trial) Notes() (notes []string) {
	if t.WarmUp > 0 {
		notes = append(notes, t.WarmUpNote())
	}
	if t.Derived != nil {
		notes = append(notes, fmt.Sprintf("the calibration has shown how to read the balances: `%s`", t.Derived.Text))
	}
	return notes
}

// TooEarly reports whether the servers may not have been ready for the client or the first set.
func (t *Trial) TooEarly() bool {
	if t.Fault == nil {
		return t.Right < t.Read && t.Mistake == ""
	}
	return t.Fault.Field == "" && (t.crashed || slices.Contains([]string{"servers", "type", "next", "ask"}, t.Seen.Suspect))
}

// Flawless reports whether every balance was read, and is right.
func (t *Trial) Flawless() bool { return t.Fault == nil && t.Right == t.Read }

// Calibrate runs the calibration in a copy of the project. The error says why it could not be tried. A fault names
// a field only on evidence.
func Calibrate(ctx context.Context, o Options, c *transcript.Calibration) (*Trial, error) {
	trial, err := replay(ctx, o, c, c.Needed(o.Console), true)
	if err != nil {
		return nil, err
	}
	trial.reread(o.Console, c)
	if trial.Mistake != "" && !o.Console.RunsFirst && o.Console.Type == nil {
		// A program that runs its set unasked, and again for `next`, is not at fault.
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
	if !t.misread || t.Fault.Field != "" {
		return
	}
	derived := c.Derived(d, t.Seen.Parts)
	if derived == nil || len(t.Seen.Parts) < c.Needed(d) {
		t.blame(c.Rereading(d, t.Seen.Parts))
		return
	}
	t.Derived, t.Fault, t.Read, t.Right = derived, nil, 0, 0
	t.misread, t.unexplained = false, false
	for i, parts := range t.Seen.Parts {
		t.add(derived.Console, c, i, parts)
	}
}

// add counts the balances of a set.
func (t *Trial) add(d *transcript.Console, c *transcript.Calibration, i int, parts []transcript.Part) transcript.Comparison {
	result := c.Compare(d, i, parts)
	t.Read += result.Read
	t.Right += result.Right
	t.Mistake = cmp.Or(t.Mistake, result.Mistake)
	t.unexplained = t.unexplained || result.Unexplained
	t.Forms = t.Forms.With(c.Proves(d, i, parts))
	return result
}

// Try runs the calibration with a change, and blames its field if that is flawless.
func (t *Trial) Try(ctx context.Context, o Options, c *transcript.Calibration, change transcript.Change) (*Trial, error) {
	change.Console.Deadline = min(change.Console.Deadline, ReplayDeadline)
	o.Console, o.Note, o.Progress = change.Console, "paxbank: trying "+change.Text, nil
	changed, err := Replay(ctx, o, c, c.Needed(o.Console))
	if err != nil || !changed.Flawless() {
		return changed, err
	}
	if t.Fault == nil {
		t.Fault, t.Mistake = &transcript.Fault{Reason: "the program " + t.Mistake}, ""
	}
	t.blame(&change)
	return changed, nil
}

func (t *Trial) blame(change *transcript.Change) {
	if change != nil {
		t.Fault.Field, t.Fault.Works = change.Field, change.Text
	}
}

// WarmedUp adds a pause after the start.
func WarmedUp(o Options) Options {
	o.WarmUp = min(MaxWarmUp, o.Console.Deadline/3)
	return o
}

// Calibrating returns the options of a session that runs a calibration.
func Calibrating(o Options, c *transcript.Calibration) Options {
	o.TestSet, o.Topology, o.InCopy, o.Grace = c.File(o.Console), c.Topology, true, 0
	return o
}

// Replay runs some sets of a calibration once.
func Replay(ctx context.Context, o Options, c *transcript.Calibration, sets int) (*Trial, error) {
	return replay(ctx, o, c, sets, false)
}

// replay can examine a fault, to find out whether the program knows what was typed.
func replay(ctx context.Context, o Options, c *transcript.Calibration, sets int, examine bool) (*Trial, error) {
	if o.Console.RunsWholeFile() {
		sets = c.Needed(o.Console)
	}
	trial := &Trial{WarmUp: o.WarmUp, BeforeClient: o.BeforeClient}
	s, err := Start(ctx, Calibrating(o, c))
	if s == nil {
		return nil, err
	}
	greeting := s.client.tail(window)
	var fault *transcript.Fault
	for i := 0; i < sets && err == nil; i++ {
		var parts []transcript.Part
		if parts, err = s.calibrateSet(ctx, c, i); err != nil {
			break
		}
		trial.Seen.Parts = append(trial.Seen.Parts, parts)
		result := trial.add(o.Console, c, i, parts)
		fault = cmp.Or(fault, result.Fault)
		if result.Fault != nil && !c.Shows(o.Console, i, parts) { // no other reading can repair it
			break
		}
	}
	trial.Listened = s.listened
	if fault != nil || err != nil {
		trial.noteFault(s, fault, err)
	}
	if examine && trial.Right < trial.Read || examine && fault != nil {
		trial.opened = slices.Concat(s.openedFiles())
	}
	if examine && fault != nil && err == nil && c.Derived(o.Console, trial.Seen.Parts) == nil {
		s.examine(ctx, c, trial, greeting)
	}
	return trial, errors.Join(s.Close(), ctx.Err())
}

// noteFault records what went wrong, and what the processes showed then. The field of the step that failed is only
// a suspect, unless its own command has failed.
func (t *Trial) noteFault(s *Session, fault *transcript.Fault, err error) {
	t.Seen.Screen = s.client.tail(window)
	if fault != nil {
		t.Fault, t.Seen.Suspect = &transcript.Fault{Reason: fault.Reason}, fault.Field
		t.misread = true
	} else {
		t.Fault, t.Seen.Suspect = &transcript.Fault{Reason: err.Error()}, "start"
		if in, has := errors.AsType[*fieldError](err); has {
			t.Seen.Suspect = in.field
		}
		_, late := errors.AsType[*TimeoutError](err)
		t.crashed = s.client.pid != 0 && Exited(err)
		if s.client.pid == 0 && !late {
			t.Fault.Field = t.Seen.Suspect
		}
	}
	if difference := OtherForm(s.Options); difference != "" {
		t.Fault.Reason = difference + "; " + t.Fault.Reason
	}
	for _, other := range s.waiting() {
		t.Seen.Waiting = append(t.Seen.Waiting, other.tail(window))
		if len(t.Seen.Waiting) == 1 {
			t.Fault.Reason += fmt.Sprintf("\n%s has stood at %q since its start, and nothing was typed there.", other.name, unfinished(other.end()))
		}
	}
	if s.policy.Alone() && s.Console.HasProcesses() {
		t.Fault.Reason += "\nThis sandbox has no network of its own: `open_ports` must list every port that the processes connect to."
	}
}

// calibrateSet runs a set, and asks until its balances are right or more time cannot help.
func (s *Session) calibrateSet(ctx context.Context, c *transcript.Calibration, i int) ([]transcript.Part, error) {
	d, set := s.Console, &c.Sets[i]
	at := Position{First: i == 0, Last: i == len(c.Sets)-1 || d.RunsWholeFile()}
	for _, given := range c.Sets[:c.Needed(d)] {
		at.Among = append(at.Among, given.Number)
	}
	run, err := s.Give(ctx, set, c.Topology, at)
	if err != nil {
		return nil, err
	}
	var typed []string // by a person who helps
	for began, helped := time.Now(), false; ; helped = true {
		if err := run.restInCalibration(ctx, c, i); err != nil || s.watcher == nil {
			return run.AskedOnce(), err
		}
		parts := run.AskedOnce()
		fault := c.Compare(d, i, parts).Fault
		if moved := fault == nil || c.Shows(d, i, parts); moved && helped {
			return parts, s.watcher.mended(s, typed, time.Since(began))
		} else if moved {
			return parts, nil
		}
		more, again := s.watcher.mend(ctx, s, fault)
		if !again {
			return parts, nil
		}
		typed = append(typed, more...)
	}
}

func (r *Run) restInCalibration(ctx context.Context, c *transcript.Calibration, i int) error {
	d, set, readings := r.Console, &c.Sets[i], 0
	items := c.Asked(i)
	// With kept balances, only an item of the next set gives away a program that has run its whole file.
	if mayRunOn := c.Keep && d.RunsFirst && !d.SkipNext; mayRunOn && i+1 < len(c.Sets) {
		items = append(items, c.Sets[i+1].Commands[0].From)
	}
	_, err := r.Rest(ctx, r.watcher.shortened(CommitLimit(d)), func(time.Duration) (rest.Reading, error) {
		readings++
		err := r.Ask(ctx, items)
		parts := r.AskedOnce()
		result := c.Compare(d, i, parts)
		right := result.Fault == nil && result.Right == result.Read
		return rest.Reading{Balances: Balances(d.Read(parts, c.Topology).Balances), Expected: right, Outlook: func() rest.Outlook {
			// With a node down, one cluster may have to elect a leader first.
			ran := result.Fault == nil && set.Live == nil || result.Fault != nil && c.Shows(d, i, parts)
			gone := r.Ended() && !d.HasProcesses() || r.BeganNextSet()
			if right || gone || ran && readings > 2 {
				return rest.Final
			}
			return rest.Pending
		}}, err
	})
	return err
}

// Uncalibrated says why a description cannot run the calibration, or returns nil.
func Uncalibrated(c *transcript.Console) *transcript.Fault {
	switch {
	case c.Start == "":
		return &transcript.Fault{Field: "start", Reason: "there is no command that starts the program"}
	case c.Ask == nil:
		return &transcript.Fault{Field: "ask", Reason: "there is no command that prints balances"}
	case !c.TakesTestSet():
		return &transcript.Fault{Field: "testset", Reason: "the program is not given a test set: name the file that it reads, or use {testset} in `start` or `load`"}
	}
	return nil
}
