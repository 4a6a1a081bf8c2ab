package operator

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"paxbank/client/escape"
	"paxbank/client/transcript"
)

const (
	// maxProposals is the number of proposals that are tried.
	maxProposals = 6
	// maxPaused is the number of failed trial runs that are repeated with a pause after the start.
	maxPaused = 3
	// maxOneByOne is the number of commands that are left out one at a time, if they cannot all be.
	maxOneByOne = 4
	// maxSearch is the time after which no further proposal is tried.
	maxSearch = 3 * time.Minute
)

// Confirm gives learned descriptions trial runs on the calibration. It returns the first that works, with what a probe
// adds to it, or else the first one with its fault.
//
// An audience watches the trial runs of the first proposal, helps where they are stuck, and chooses what comes next.
// The error is then ErrSkipped or that of the audience. Without one, Confirm goes through the proposals by itself.
func Confirm(
	ctx context.Context, o Options, c *transcript.Calibration, proposals []*transcript.Proposal, a *Audience,
) (*transcript.Proposal, *transcript.Fault, error) {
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
		return proposals[0], r.fault, nil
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
	last        *Trial
	fault       *transcript.Fault // of the first trial run that failed
	err         error
}

// confirm returns the proposal as a trial run confirms it, if need be with a pause before the first set, or nil. No
// person types as early as paxbank does. The pause stays only if it helps.
func (r *confirmation) confirm(ctx context.Context, p *transcript.Proposal, what string) *transcript.Proposal {
	if fault := Uncalibrated(p.Console); fault != nil {
		r.fault = cmp.Or(r.fault, fault)
		return nil
	}
	if limit := CannotKeep(p.Console); limit != nil && r.calibration.Needed(p.Console) > 1 {
		r.fault = cmp.Or(r.fault, &transcript.Fault{Field: "ask", Reason: limit.Error()})
		return nil
	}
	mayPause := p.Paused(MaxWarmUp) != nil && *r.pauses > 0
	help := helpIfWrong
	if mayPause {
		help = helpIfStuck
	}
	if !r.run(ctx, p, p.Console, r.calibration, what, help) {
		return nil
	}
	p = r.helped(p)
	confirmed, paused := r.conclude(p), p.Paused(MaxWarmUp)
	unread := confirmed != nil && r.last.Fault != nil // the trial run has found its patterns
	if !mayPause || paused == nil || unread || !r.last.TooEarly() {
		return confirmed
	}
	*r.pauses--
	what += fmt.Sprintf(", after a pause of %s", min(paused.Console.Ready, p.Console.Deadline))
	if !r.run(ctx, paused, paused.Console, r.calibration, what, helpIfWrong) || confirmed != nil && !r.last.Flawless() {
		return confirmed
	}
	p = r.helped(p)
	return r.conclude(cmp.Or(p.Paused(MaxWarmUp), p))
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
	fault := cmp.Or(r.last.Fault, &transcript.Fault{Reason: "no pattern reads the balances"})
	r.fault = cmp.Or(r.fault, fault)
	reason, _, _ := strings.Cut(fault.Reason, "\n")
	r.tell(fmt.Sprintf("trial run %d has failed: %s", r.runs, escape.Text(reason)))
	return nil
}

// probe adds what a console shows only of reads, refusals and a node that is down. A faulty bank may fail in these,
// and a person may skip them. Both leave the description confirmed.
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

// run reports whether the trial run took place. Only a probe gets no help.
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

// search returns the first of the proposals that can be confirmed, or nil.
func (r *confirmation) search(ctx context.Context, proposals []*transcript.Proposal) *transcript.Proposal {
	if listened := proposals[0].Listened(); len(listened) > 0 {
		r.options.Ports = r.options.Ports.Worked(listened)
	}
	if best := proposals[0].Console; best.Start != "" && !best.TakesTestSet() {
		r.fault, proposals = Uncalibrated(best), withTestSets(proposals, CopiesOfTestSet(r.options))
	}
	began := time.Now()
	for _, p := range proposals[:min(len(proposals), maxProposals)] {
		if confirmed := r.shortest(ctx, p); confirmed != nil {
			return confirmed
		}
		notStarted := r.last != nil && r.last.Fault != nil && r.last.Fault.Field != "" // all proposals start alike
		if notStarted || time.Since(began) > maxSearch {
			break
		}
	}
	return nil
}

// shortest confirms a proposal with as few of the recording's commands as trial runs allow, or returns nil.
func (r *confirmation) shortest(ctx context.Context, whole *transcript.Proposal) *transcript.Proposal {
	lean := cmp.Or(whole.Lean(), whole)
	best := r.confirm(ctx, lean, "what was typed to run sets and print them")
	stuckInAsk := best == nil && r.last != nil && r.last.Seen.Suspect == "ask" && r.last.Seen.Parts == nil
	if bare := lean.Bare(); stuckInAsk && bare != nil {
		best = r.confirm(ctx, bare, "only one command for balances")
	}
	if lean != whole && (best == nil || !best.Resets()) {
		if full := r.confirm(ctx, whole, "all that was typed"); full != nil && (best == nil || full.Resets()) {
			best = r.reduce(ctx, whole, full)
		}
	}
	if best != nil && !best.Resets() {
		return best.Restarted()
	}
	return best
}

// reduce leaves out the commands of a proposal one at a time. confirmed is what its own trial run has given.
func (r *confirmation) reduce(ctx context.Context, p, confirmed *transcript.Proposal) *transcript.Proposal {
	commands := p.Unexplained()
	for _, command := range commands[:min(len(commands), maxOneByOne)] {
		less := p.Without(command)
		if less == nil || less.Unexplained() == nil { // that was tried first
			continue
		}
		if same := r.confirm(ctx, less, fmt.Sprintf("without %q", command[0])); same != nil && (same.Resets() || !confirmed.Resets()) {
			p, confirmed = less, same
		}
	}
	return confirmed
}

// withTestSets returns the best proposals with each path from which the program may read its test set.
func withTestSets(proposals []*transcript.Proposal, paths []string) (all []*transcript.Proposal) {
	for _, p := range proposals[:min(len(proposals), 2)] {
		for _, path := range paths {
			all = append(all, p.WithTestSet(path))
		}
	}
	return slices.DeleteFunc(all, func(p *transcript.Proposal) bool { return p == nil })
}
