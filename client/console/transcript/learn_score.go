package transcript

import (
	"cmp"
	"fmt"
	"slices"

	"paxbank/client/judge"
	"paxbank/client/judge/onconsole"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/internal/topology"
)

// This file chooses how a proposal reads balances, by judging the recording as it would judge a run.

// bestReading returns the proposal with the patterns that explain most of the answers, which are given by set.
func bestReading(p *Proposal, run *Run, parts [][]Part) *Proposal {
	best := bestReadingFrom(p, run, parts, 0)

	// If nothing has moved, the first set may not have ended when the person asked.
	askedTwice := len(parts) > 1 && parts[0] != nil && parts[1] != nil
	if askedTwice && len(best.moved) == 0 {
		if second := bestReadingFrom(p, run, parts, 1); second.compare(best) < 0 {
			return second
		}
	}
	return best
}

const (
	// maxScored is the number of bytes that are read to choose among patterns, while a person waits.
	maxScored = 2 << 20
	// alwaysScored is the number of readings that are tried however long the answers are. The likeliest come first.
	alwaysScored = 3
)

// bestReadingFrom derives the patterns from the answers after the set at one position.
func bestReadingFrom(p *Proposal, run *Run, parts [][]Part, example int) (best *Proposal) {
	size := 0
	for _, part := range slices.Concat(parts...) {
		size += len(part.Text)
	}

	for i, reading := range p.readings(run.On[0], parts[example], run.wantedAfter(example)) {
		if reading.Console.balance != nil && i >= alwaysScored && i*size > maxScored {
			continue
		}
		reading.score(run, parts)
		if best == nil || reading.compare(best) < 0 {
			best = reading
		}
		if right, _, _ := best.agreed(); right > 0 && best.Console.balance == nil { // no pattern is needed
			break
		}
	}
	return best
}

// score counts the right and the wrong balances that the proposal reads in the answers of each set.
func (p *Proposal) score(run *Run, parts [][]Part) {
	sets := len(parts)
	p.Read, p.Right, p.Wrong = make([]int, sets), make([]int, sets), make([]int, sets)
	p.Verdicts = make([]result.SetVerdict, sets)
	p.moved, p.local, p.anyOpen = map[int64]bool{}, run.Rules.LocalExecution, false

	bank := Bank{Order: run.Order, Semantics: run.Semantics, Keep: run.Keep, Rules: run.Rules}
	for i, set := range run.Sets {
		p.Verdicts[i] = result.SetVerdict{Set: set.Number, Verdict: result.Unknown}
		hasRun := len(slices.Concat(parts[i:]...)) > 0 || p.end != nil && i <= p.end.set
		if !hasRun {
			continue
		}

		reading := bank.Read(p.Console, set, run.On[i], parts[i])
		if p.end != nil && i == p.end.set {
			end := *p.end // other proposals share it
			end.predicted = reading.predicted
			p.end = &end
		}
		r := reading.Record
		p.Right[i], p.Wrong[i] = onconsole.CountPrintedBalances(&r)
		p.Read[i], p.Verdicts[i] = r.Console.Read, judge.Set(&r, nil)
		p.noteMoved(&r, &recordingEnd{run: run, set: i, predicted: reading.predicted})

		// The next set does not begin with what was read too early.
		if askedTooEarly := len(p.moved) == 0 && p.Wrong[i] > 0; askedTooEarly && run.Keep {
			r = bank.Record(p.Console, set, run.On[i], nil)
		}
		bank.Ended(&r)
	}
}

// noteMoved notes the right balances of a set that are not the initial ones, and whether any balance is left open.
func (p *Proposal) noteMoved(r *record.Set, after *recordingEnd) {
	for _, b := range r.Console.Balances {
		want, known := after.wanted(b)
		p.anyOpen = p.anyOpen || !known || want.Lo != want.Hi
		if known && want.Contains(b.Balance) && b.Balance != r.Topology.Balance(b.Item) {
			p.moved[b.Balance] = true
		}
	}
}

// readings returns the proposal with each way to read answers that have the wanted balances. Those
// that check all replicas come first.
func (p *Proposal) readings(t *topology.Topology, parts []Part, want map[int64]int64) []*Proposal {
	plain := p.without("balance", "node", "item", "replicas", "tables")
	all := []*Proposal{plain.with()}
	if p.given("balance") {
		want = nil
	}
	for _, found := range derivePatterns(p.Console, t, parts, want) {
		if next := plain.with(found.fields("the right balances appeared in such lines")...); next != nil {
			all = append(all, next)
		}
	}
	// With local execution no receiver may be credited yet, so only the recording's own pattern can read the answers.
	if p.Console.balance != nil && want != nil {
		all = append(all, p.without("replicas", "tables").with())
	}
	for _, each := range all {
		all = append(all, each.with(guess("replicas", "one", "the program does not show each node by its name")))
	}
	return all
}

// agreed returns how many balances are, and are not, what the test set gives, and in how many sets all are.
func (p *Proposal) agreed() (right, wrong, sets int) {
	for i := range p.Read {
		right, wrong = right+p.Right[i], wrong+p.Wrong[i]
		if p.Right[i] > 0 && p.Wrong[i] == 0 {
			sets++
		}
	}
	return right, wrong, sets
}

// fitsByChance reports whether the pattern for balances was made to fit one expected number, and has found no other.
func (p *Proposal) fitsByChance() bool {
	derived := slices.ContainsFunc(p.Fields, func(f Field) bool { return f.Key() == "balance" && !f.Sure })
	return derived && len(p.moved) < 2
}

// compare orders proposals, the best first. Few recordings print all balances of a set, which a set needs
// to pass, so single balances count.
func (p *Proposal) compare(o *Proposal) int {
	right, wrong, _ := p.agreed()
	otherRight, otherWrong, _ := o.agreed()
	return cmp.Or(o.explained()-p.explained(), o.plausible-p.plausible, otherRight-otherWrong-(right-wrong))
}

// explained counts the right balances beyond the wrong ones. A set that is mostly wrong does not count against the
// others: the person may have asked before it had ended.
func (p *Proposal) explained() (n int) {
	for i := range p.Read {
		n += max(0, p.Right[i]-p.Wrong[i])
	}
	return n
}

// Agreement says how many of the balances that were read are what the test set gives.
func (p *Proposal) Agreement() string {
	switch right, wrong, _ := p.agreed(); {
	case p.fitsByChance():
		return "but too few to be sure that these numbers are balances"
	case wrong == 0 && p.moved != nil && len(p.moved) == 0:
		return "but none has changed, so they confirm nothing"
	case wrong == 0 && p.anyOpen:
		return "but several values can be right, so only a run can judge the bank"
	case wrong == 0:
		return "all of them right"
	case p.local:
		return fmt.Sprintf("%d of them uncertain, since a server may credit a transfer late", wrong)
	case right == 0:
		return "none of them right"
	default:
		return fmt.Sprintf("%d of them wrong", wrong)
	}
}
