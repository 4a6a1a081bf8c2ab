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
	// maxReplays is the number of proposals that are tried, and replayDeadline limits their waits.
	maxReplays     = 6
	replayDeadline = 30 * time.Second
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
	// WarmUp is the pause after the start without which the calibration failed, or 0.
	WarmUp time.Duration `json:"warm_up_ns,omitzero"`

	parts [][]transcript.Part // by set
}

// WarmUpNote explains WarmUp.
func (t *Trial) WarmUpNote() string {
	return fmt.Sprintf("the bank works only if its first set comes some time after the start, so a run waits %s; `ready` in the description can say how long", t.WarmUp)
}

// tooEarly reports whether the servers may not have been ready for the first set.
func (t *Trial) tooEarly() bool {
	if t.Fault == nil {
		return t.Right < t.Read
	}
	return slices.Contains([]string{"servers", "type", "next", "testset", "first_set", "ask"}, t.Fault.Field)
}

// Calibrate runs the calibration in a copy of the project. The error says why it could not be tried.
func Calibrate(ctx context.Context, o Options, c *transcript.Calibration) (*Trial, error) {
	trial, err := calibrate(ctx, o, c, c.Needed(o.Console))
	if err != nil || !trial.tooEarly() {
		return trial, err
	}
	warm, err := calibrate(ctx, warmedUp(o), c, c.Needed(o.Console))
	if err != nil || warm.Fault == nil && warm.Right == warm.Read {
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

func calibrate(ctx context.Context, o Options, c *transcript.Calibration, sets int) (*Trial, error) {
	if o.Console.RunsWholeFile() {
		sets = c.Needed(o.Console)
	}
	o.TestSet, o.Topology, o.inCopy = c.File(o.Console), c.Topology, true
	trial := &Trial{WarmUp: o.WarmUp}
	s, err := Start(ctx, o)
	if s == nil {
		return nil, err
	}
	for i := 0; i < sets && err == nil; i++ {
		var result transcript.Comparison
		result, err = s.calibrateSet(ctx, c, i, trial)
		trial.Read, trial.Right, trial.Fault = trial.Read+result.Read, trial.Right+result.Right, cmp.Or(trial.Fault, result.Fault)
		if f := result.Fault; f != nil && f.Field != "balance" && f.Field != "replicas" { // no other reading can repair it
			break
		}
	}
	if err != nil && trial.Fault == nil {
		trial.Fault = faultOf(err)
	}
	if trial.Fault != nil && s.policy.Alone() && o.Console.HasProcesses() {
		trial.Fault.Reason += "\nThis sandbox has no network of its own: `open_ports` must list every port that the processes connect to."
	}
	return trial, errors.Join(s.Close(), ctx.Err())
}

func faultOf(err error) *transcript.Fault {
	f := &transcript.Fault{Field: "start", Reason: err.Error()}
	if in, has := errors.AsType[*fieldError](err); has {
		f.Field = in.field
	}
	if _, ended := errors.AsType[*EndedError](err); ended && f.Field == "prompt" {
		f.Field = "start"
	}
	return f
}

// calibrateSet runs a set, and asks until its balances are right or more time cannot help.
func (s *Session) calibrateSet(ctx context.Context, c *transcript.Calibration, i int, trial *Trial) (transcript.Comparison, error) {
	ran, err := s.RunSet(ctx, &c.Sets[i], i == 0, i == len(c.Sets)-1 || s.Console.RunsWholeFile())
	for began, asked := time.Now(), 1; err == nil; asked++ {
		var answers []transcript.Part
		if answers, err = s.Ask(ctx, c.Topology, transcript.Items(&c.Sets[i], c.Topology)); err != nil {
			break
		}
		parts := slices.Concat(ran, answers)
		result := c.Compare(s.Console, i, parts)
		misread := result.Fault != nil && (result.Fault.Field == "balance" || result.Fault.Field == "replicas")
		if result.Fault == nil && result.Right == result.Read || asked > 2 && (misread || result.Fault == nil) || time.Since(began) > min(commitTimeout, s.Console.Deadline) {
			trial.parts = append(trial.parts, parts)
			return result, nil
		}
		err = Sleep(ctx, cmp.Or(s.Console.Settle, transcript.DefaultSettle))
	}
	return transcript.Comparison{}, err
}

// Confirm replays proposals on the calibration and returns the first that works. If none does, it
// returns the first one with its fault.
func Confirm(ctx context.Context, o Options, c *transcript.Calibration, proposals []*transcript.Proposal) (*transcript.Proposal, *transcript.Fault, error) {
	var first *transcript.Fault
	tried := proposals
	if best := proposals[0].Console; best.Start != "" && !best.TakesTestSet() {
		first, tried = Uncalibrated(best), withTestSets(proposals, copiesOf(o))
	}
	var early []*transcript.Proposal
	for i, p := range tried[:min(len(tried), maxReplays)] {
		if fault := Uncalibrated(p.Console); fault != nil {
			first = cmp.Or(first, fault)
			continue
		}
		if o.Progress != nil {
			o.Progress(fmt.Sprintf("replaying proposal %d", i+1))
		}
		trial, err := calibrate(ctx, replaying(o, p), c, len(c.Sets))
		if err != nil {
			return proposals[0], nil, err
		}
		if confirmed := p.Confirmed(c, trial.parts); confirmed != nil {
			return confirmed, nil, nil
		}
		first = cmp.Or(first, trial.Fault, &transcript.Fault{Field: "balance", Reason: "no pattern reads the balances"})
		if trial.tooEarly() {
			early = append(early, p)
		}
	}
	for _, p := range early[:min(len(early), 2)] {
		trial, err := calibrate(ctx, warmedUp(replaying(o, p)), c, len(c.Sets))
		if err != nil {
			return proposals[0], nil, err
		}
		if confirmed := p.Confirmed(c, trial.parts); confirmed != nil {
			return confirmed, nil, nil
		}
	}
	return proposals[0], first, nil
}

// replaying returns the options for the replay of a proposal.
func replaying(o Options, p *transcript.Proposal) Options {
	description := *p.Console
	if o.Console = &description; description.Deadline == transcript.DefaultDeadline {
		description.Deadline = replayDeadline
	}
	return o
}

// withTestSets returns the best proposals with each path from which the program may read its test set.
func withTestSets(proposals []*transcript.Proposal, paths []string) (all []*transcript.Proposal) {
	for _, p := range proposals[:min(len(proposals), 2)] {
		for _, path := range paths {
			if next := p.WithTestSet(path); next != nil {
				all = append(all, next)
			}
		}
	}
	return all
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
