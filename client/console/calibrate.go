package console

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"paxbank/client/transcript"
)

const (
	// commitTimeout is how long the transfers of a calibration may take after the prompt. It covers
	// a first election and a client's retry.
	commitTimeout = 15 * time.Second
	// maxWarmUp covers a first election with the timeouts that are usual in demonstrations.
	maxWarmUp = 10 * time.Second
)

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

	seen    transcript.Observed
	crashed bool // a process has ended after all were started
}

// WarmUpNote explains WarmUp.
func (t *Trial) WarmUpNote() string {
	if t.BeforeClient {
		return fmt.Sprintf("the bank works only if its client starts some time after the other processes, so a run waits %s; `ready` under `servers` or `processes` can say how long", t.WarmUp)
	}
	return fmt.Sprintf("the bank works only if its first set comes some time after the start, so a run waits %s; `ready` in the description can say how long", t.WarmUp)
}

// tooEarly reports whether the servers may not have been ready for the client or the first set.
func (t *Trial) tooEarly() bool {
	if t.Fault == nil {
		return t.Right < t.Read && t.Mistake == ""
	}
	return t.Fault.Field == "" && (t.crashed || slices.Contains([]string{"servers", "type", "next", "ask"}, t.seen.Suspect))
}

// flawless reports whether every balance was read, and is right.
func (t *Trial) flawless() bool { return t.Fault == nil && t.Right == t.Read }

// Calibrate runs the calibration in a copy of the project. The error says why it could not be tried. A fault names
// a field only on evidence; Diagnose looks further.
func Calibrate(ctx context.Context, o Options, c *transcript.Calibration) (*Trial, error) {
	trial, err := calibrate(ctx, o, c, c.Needed(o.Console), true)
	if err != nil {
		return nil, err
	}
	if trial.Fault != nil && trial.Fault.Field == "" {
		trial.blame(c.Rereading(o.Console, trial.seen.Parts))
	}
	if trial.Mistake != "" && !o.Console.RunsFirst && o.Console.Type == nil {
		// A program that runs its set unasked, and again for `next`, is not at fault.
		unasked := *o.Console
		unasked.RunsFirst = true
		_, err := trial.try(ctx, o, c, transcript.Change{Field: "first_set", Text: "first_set: runs", Console: &unasked})
		return trial, err
	}
	if !trial.tooEarly() {
		return trial, nil
	}
	o = warmedUp(o)
	o.BeforeClient = trial.crashed && o.Console.HasProcesses()
	warm, err := calibrate(ctx, o, c, c.Needed(o.Console), false)
	if err != nil || warm.flawless() {
		return warm, err
	}
	return trial, nil
}

// warmedUp adds a pause after the start. Staff never type as early as this package can, so many banks
// refuse or lose what comes before their first election.
func warmedUp(o Options) Options {
	o.WarmUp = min(maxWarmUp, o.Console.Deadline/3)
	return o
}

// calibrate runs some sets of a calibration. examine: after a fault, find out whether the program knows what was typed.
func calibrate(ctx context.Context, o Options, c *transcript.Calibration, sets int, examine bool) (*Trial, error) {
	if o.Console.RunsWholeFile() {
		sets = c.Needed(o.Console)
	}
	o.TestSet, o.Topology, o.inCopy = c.File(o.Console), c.Topology, true
	trial := &Trial{WarmUp: o.WarmUp, BeforeClient: o.BeforeClient}
	s, err := Start(ctx, o)
	if s == nil {
		return nil, err
	}
	greeting := s.client.tail(window)
	var fault *transcript.Fault
	for i := 0; i < sets && err == nil; i++ {
		var result transcript.Comparison
		result, err = s.calibrateSet(ctx, c, i, trial)
		trial.Read, trial.Right, trial.Mistake = trial.Read+result.Read, trial.Right+result.Right, cmp.Or(trial.Mistake, result.Mistake)
		if fault = cmp.Or(fault, result.Fault); result.Fault != nil && !c.Shows(o.Console, i, trial.seen.Parts[i]) { // no other reading can repair it
			break
		}
	}
	if fault != nil || err != nil {
		trial.noteFault(s, fault, err)
	}
	if examine && fault != nil && err == nil {
		s.examine(ctx, c, trial, greeting)
	}
	return trial, errors.Join(s.Close(), ctx.Err())
}

// noteFault records what went wrong, and what the processes showed then. The field of the step that failed is only
// a suspect, unless its own command has failed.
func (t *Trial) noteFault(s *Session, fault *transcript.Fault, err error) {
	t.seen.Screen = s.client.tail(window)
	if fault != nil {
		t.Fault, t.seen.Suspect = &transcript.Fault{Reason: fault.Reason}, fault.Field
	} else {
		t.Fault, t.seen.Suspect = &transcript.Fault{Reason: err.Error()}, "start"
		if in, has := errors.AsType[*fieldError](err); has {
			t.seen.Suspect = in.field
		}
		_, late := errors.AsType[*TimeoutError](err)
		_, crashed := errors.AsType[*CrashError](err)
		_, ended := errors.AsType[*EndedError](err)
		if t.crashed = s.client.pid != 0 && (crashed || ended); s.client.pid == 0 && !late {
			t.Fault.Field = t.seen.Suspect
		}
	}
	for _, other := range s.waiting() {
		line := other.tail(window)
		t.seen.Waiting = append(t.seen.Waiting, line)
		if len(t.seen.Waiting) == 1 {
			t.Fault.Reason += fmt.Sprintf("\n%s has stood at %q since its start, and nothing was typed there.", other.name, unfinished(transcript.Plain(line)))
		}
	}
	if s.policy.Alone() && s.Console.HasProcesses() {
		t.Fault.Reason += "\nThis sandbox has no network of its own: `open_ports` must list every port that the processes connect to."
	}
}

// calibrateSet runs a set, and asks until its balances are right or more time cannot help.
func (s *Session) calibrateSet(ctx context.Context, c *transcript.Calibration, i int, trial *Trial) (transcript.Comparison, error) {
	printed, err := s.RunSet(ctx, &c.Sets[i], i == 0, i == len(c.Sets)-1 || s.Console.RunsWholeFile())
	for began, asked := time.Now(), 1; err == nil; asked++ {
		var answers []transcript.Part
		if answers, err = s.Ask(ctx, c.Topology, c.Asked(i)); err != nil {
			break
		}
		parts := slices.Concat(printed, answers)
		result := c.Compare(s.Console, i, parts)
		late := time.Since(began) > min(commitTimeout, s.Console.Deadline)
		// With a node down, one cluster may have to elect a leader first.
		shown := result.Fault == nil && c.Sets[i].Live == nil || result.Fault != nil && c.Shows(s.Console, i, parts)
		right := result.Fault == nil && result.Right == result.Read
		if right && asked > 1 || asked > 2 && shown || late { // twice, since asking must change nothing
			trial.seen.Parts = append(trial.seen.Parts, parts)
			return result, nil
		}
		printed = append(printed, slices.DeleteFunc(answers, func(p transcript.Part) bool { return p.Asked })...)
		if !right {
			err = Sleep(ctx, cmp.Or(s.Console.Settle, transcript.DefaultSettle))
		}
	}
	return transcript.Comparison{}, err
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
