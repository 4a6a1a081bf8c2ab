package operator

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"paxbank/client/console/transcript"
	"paxbank/client/support/escape"
)

// maxPaused is the number of failed trial runs that are repeated with a pause after the start. Each costs MaxWarmUp.
const maxPaused = 3

// Confirm gives learned descriptions trial runs on the calibration. It returns the first that works, with what a probe
// adds to it, or else the first one with its defect.
//
// An audience watches the trial runs of the first proposal, helps where they are stuck, and chooses what comes next.
// The error is then ErrSkipped or that of the audience. Without one, Confirm goes through the proposals by itself.
func Confirm(
	ctx context.Context, o Options, c *transcript.Calibration, proposals []*transcript.Proposal, a *Audience,
) (*transcript.Proposal, *transcript.Defect, error) {
	r := &confirmation{options: o, calibration: c, audience: a}
	var confirmed *transcript.Proposal
	if a == nil {
		r.pauses = new(maxPaused)
		confirmed = r.search(ctx, proposals)
	} else {
		r.pauses = &a.Pauses
		confirmed = r.confirm(ctx, proposals[0], "a few simple transfers")
	}

	if confirmed != nil && r.err == nil {
		confirmed = r.probe(ctx, confirmed)
	}

	switch {
	case r.err != nil:
		return proposals[0], nil, r.err
	case confirmed == nil:
		return proposals[0], r.defect, nil
	}
	if stable := r.options.Ports.Stable(); stable != nil {
		confirmed = cmp.Or(confirmed.WithListening(stable, "these listened in every start that worked"), confirmed)
	}
	return confirmed, nil, nil
}

// confirmation has the trial runs of one recording. After an error it runs no more.
type confirmation struct {
	options     Options
	calibration *transcript.Calibration
	audience    *Audience // or nil
	pauses      *int      // how many trial runs with a pause are left
	runs        int
	last        *Trial             // of the latest trial run, or nil
	defect      *transcript.Defect // of the first trial run that failed
	err         error
}

// confirm returns the proposal as a trial run confirms it, or nil. what tells the user about that run.
//
// No person types as early after the start as paxbank does. So a run that looks too early is repeated with a pause
// before the first set, which stays in the proposal only if it helps.
func (r *confirmation) confirm(ctx context.Context, p *transcript.Proposal, what string) *transcript.Proposal {
	if defect := r.obstacleTo(p.Console); defect != nil {
		r.defect = cmp.Or(r.defect, defect)
		return nil
	}

	mayPause := p.Paused(MaxWarmUp) != nil && *r.pauses > 0
	help := helpIfWrong
	if mayPause { // wrong balances are tried with the pause before a person is troubled
		help = helpIfStuck
	}
	if !r.run(ctx, p, p.Console, r.calibration, what, help) {
		return nil
	}
	p = r.helped(p)
	confirmed := r.conclude(p)

	paused := p.Paused(MaxWarmUp)
	lackedOnlyPatterns := confirmed != nil && r.last.Defect != nil
	if !mayPause || paused == nil || lackedOnlyPatterns || !r.last.TooEarly() {
		return confirmed
	}

	*r.pauses--
	what += fmt.Sprintf(", after a pause of %s", min(paused.Console.Ready, p.Console.Deadline))
	ran := r.run(ctx, paused, paused.Console, r.calibration, what, helpIfWrong)
	if !ran {
		return confirmed
	}
	if confirmed != nil && !r.last.Flawless() {
		r.tell("some balances are wrong after the pause too, so the description gets no pause")
		return confirmed
	}
	p = r.helped(p)
	return r.conclude(cmp.Or(p.Paused(MaxWarmUp), p))
}

// obstacleTo says why a description needs no trial run to fail, or returns nil.
func (r *confirmation) obstacleTo(d *transcript.Console) *transcript.Defect {
	if defect := Uncalibrated(d); defect != nil {
		return defect
	}
	if limit := CannotKeep(d); limit != nil && r.calibration.Needed(d) > 1 {
		return &transcript.Defect{Field: "ask", Reason: limit.Error()}
	}
	return nil
}

// helped returns a proposal with what the audience has added during its trial run. The answers of that run belong to
// its commands of `ask`, so other ones need a new start.
func (r *confirmation) helped(p *transcript.Proposal) *transcript.Proposal {
	if r.audience == nil {
		return p
	}
	now := r.audience.Proposal()
	if !slices.EqualFunc(now.Console.Ask, p.Console.Ask, slices.Equal) {
		r.err = ErrChanged
		return p
	}
	return now
}

// conclude returns the proposal as the last trial run confirms it. Otherwise it says why, and returns nil.
func (r *confirmation) conclude(p *transcript.Proposal) *transcript.Proposal {
	if confirmed := p.Confirmed(r.calibration, r.last.Seen.Parts); confirmed != nil {
		return confirmed
	}
	defect := cmp.Or(r.last.Defect, &transcript.Defect{Reason: "no pattern reads the balances"})
	r.defect = cmp.Or(r.defect, defect)
	reason, _, _ := strings.Cut(defect.Reason, "\n")
	r.tell(fmt.Sprintf("trial run %d has failed: %s", r.runs, escape.Text(reason)))
	return nil
}

// probe gives a confirmed proposal one more run, to learn how the program prints reads, refusals and a node that is
// down. A faulty bank may fail in that run, and a person may skip it. Both leave the description confirmed.
func (r *confirmation) probe(ctx context.Context, p *transcript.Proposal) *transcript.Proposal {
	probe := r.calibration.Probe(p.Console)
	r.tell("the description works")
	r.run(ctx, p, p.ForProbe(), probe, "reads, a refused transfer and a node that is down", noHelp)
	if !errors.Is(r.err, ErrChanged) {
		r.err = nil
	}
	if r.last == nil {
		return p
	}
	return p.Probed(probe, r.last.Seen.Parts)
}

// run makes a trial run of d, which is the description of p or a variant of it, and leaves the result in r.last. It
// reports whether the run took place. Only a probe gets no help.
func (r *confirmation) run(
	ctx context.Context, p *transcript.Proposal, d *transcript.Console, c *transcript.Calibration, what string, help help,
) bool {
	if r.err != nil {
		return false
	}

	r.runs++
	step := fmt.Sprintf("trial run %d: %s", r.runs, what)
	r.tell(step)

	sets, deadline := c.Needed(d), d.Deadline
	if help == noHelp {
		sets = len(c.Sets)
	}
	if r.audience == nil {
		deadline = p.ReplayDeadline(ReplayDeadline)
	} else if help == noHelp {
		deadline = min(deadline, CommitTimeout+r.audience.Slowest)
	}

	o := r.options
	o.Console, o.Note, o.Progress = WithDeadline(d, deadline), "paxbank: "+step, nil
	r.last, r.err = r.audience.watch(ctx, o, c, sets, help)
	if r.err == nil && r.last.Right > 0 {
		r.options.Ports = r.options.Ports.Worked(r.last.Listened)
	}
	return r.err == nil
}

func (r *confirmation) tell(text string) {
	if r.options.Progress != nil {
		r.options.Progress(text)
	}
}
