package operator

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"paxbank/client/console/transcript"
)

// This file chooses among proposals when no person watches. A recording has more than a description needs: a person
// looks at a help text, or prints a log. So each proposal is first tried lean, with only the commands that run a set and
// print balances, and the others come back only if that fails.

// Each trial run takes a start of the program, so these limits keep the search to a few minutes.
const (
	maxProposals = 6
	// maxOneByOne is the number of commands that are left out one at a time, if they cannot all be.
	maxOneByOne = 4
	// maxSearch is the time after which no further proposal is tried.
	maxSearch = 3 * time.Minute
	// maxWithTestSets is the number of proposals that are tried with each possible path of the test set.
	maxWithTestSets = 2
)

// search returns the first of the proposals that can be confirmed, or nil.
func (r *confirmation) search(ctx context.Context, proposals []*transcript.Proposal) *transcript.Proposal {
	if listened := proposals[0].Listened(); len(listened) > 0 {
		r.options.Ports = r.options.Ports.Worked(listened)
	}
	if best := proposals[0].Console; best.Start != "" && !best.TakesTestSet() {
		r.defect, proposals = Uncalibrated(best), withTestSets(proposals, CopiesOfTestSet(r.options))
	}

	began := time.Now()
	for _, p := range proposals[:min(len(proposals), maxProposals)] {
		if confirmed := r.shortest(ctx, p); confirmed != nil {
			return confirmed
		}
		notStarted := r.last != nil && r.last.Defect != nil && r.last.Defect.Field != "" // all proposals start alike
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

	// One of the commands that were left out may be needed for a set, or reset the bank between two.
	if lean != whole && (best == nil || !best.Resets()) {
		full := r.confirm(ctx, whole, "all that was typed")
		if isBetter := full != nil && (best == nil || full.Resets()); isBetter {
			best = r.reduce(ctx, whole, full)
		}
	}

	if best != nil && !best.Resets() {
		return best.Restarted() // a new start for each set takes the place of a reset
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

		shorter := r.confirm(ctx, less, fmt.Sprintf("without %q", command[0]))
		if isAsGood := shorter != nil && (shorter.Resets() || !confirmed.Resets()); isAsGood {
			p, confirmed = less, shorter
		}
	}
	return confirmed
}

// withTestSets returns the best proposals with each path from which the program may read its test set.
func withTestSets(proposals []*transcript.Proposal, paths []string) (all []*transcript.Proposal) {
	for _, p := range proposals[:min(len(proposals), maxWithTestSets)] {
		for _, path := range paths {
			all = append(all, p.WithTestSet(path))
		}
	}
	return slices.DeleteFunc(all, func(p *transcript.Proposal) bool { return p == nil })
}
