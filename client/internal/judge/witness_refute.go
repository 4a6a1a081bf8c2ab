package judge

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"paxbank/client/internal/judge/witness"
	"paxbank/client/outcome"
	"paxbank/client/testset"
)

// Why a group of items has no witness: the field Actual of a failed CheckWitness.
const (
	ReplicasDiffer  = "replicas that differ"
	WrongTotal      = "money made or lost"
	WrongBalances   = "impossible balances"
	WrongLag        = "a state that a node never had"
	WrongAnswer     = "an answer against the balances"
	WithoutMajority = "a commit without a majority"
	WithoutReason   = "transfers left out without a reason"
)

const (
	// probeSteps limits each search that only serves to word a failure, and refuteSteps all those of a set.
	probeSteps  = 300_000
	refuteSteps = 10_000_000
	maxNamed    = 6 // items or transfers in a sentence
)

// refutation finds out why a group has no witness, by solving it again with weaker rules.
type refutation struct {
	*evidence
	*hypothesis
	group  *witness.Problem
	final  map[int64]int64 // as the current nodes show it
	budget *int
	// gaveUp: a search for explanations has reached its limit.
	gaveUp bool
	// crossedRightly: in another group, all nodes have applied a transfer between clusters.
	crossedRightly bool
}

// refutations returns a check for each of the smallest groups without a witness.
func (v *evidence) refutations(s *solution) (list []finding) {
	budget := refuteSteps
	s.reasons = map[*witness.Problem]*finding{}
	for _, g := range s.refuted {
		r := &refutation{evidence: v, hypothesis: s.hypothesis, group: g, final: map[int64]int64{}, budget: &budget}
		reason := r.check()
		list, s.reasons[g] = append(list, reason), &reason
	}
	return list
}

func (r *refutation) probe(p *witness.Problem) (witness.Verdict, []witness.Step) {
	steps := min(probeSteps, max(*r.budget, 0))
	*r.budget -= steps + 100*len(p.Transfers)
	defer func() { *r.budget += steps }()
	return witness.Solve(p, &steps)
}

func (r *refutation) solvable(p *witness.Problem) bool {
	verdict, _ := r.probe(p)
	return verdict == witness.Found
}

// fail returns the finding for a reason.
func (r *refutation) fail(reason kind, items []int64, format string, args ...any) finding {
	c := found(reason, Fail, words(oneExecution), words("%s", refutationNames[reason]), format, args...).titled("%s", r.names(items))
	c.items = items[:min(len(items), maxListed)]
	for _, t := range r.group.Transfers {
		if len(c.lines) < maxListed && (slices.Contains(c.items, t.From) || slices.Contains(c.items, t.To)) {
			c.lines = append(c.lines, r.commands[t.ID].Line)
		}
	}
	return c
}

func (r *refutation) names(items []int64) string {
	return firstFew(items, maxNamed, r.set.Topology.ItemName)
}

func (r *refutation) state(balances []witness.Balance) string {
	return firstFew(balances, maxNamed, func(b witness.Balance) string {
		return fmt.Sprintf("item %s at %d", r.set.Topology.ItemName(b.Item), b.Value)
	})
}

func (r *refutation) check() finding {
	core, others := r.group.Clone(), []witness.Observation{}
	for _, o := range r.group.Observations {
		if o.ID >= 0 || o.InDoubt {
			others = append(others, o)
			continue
		}
		for _, b := range o.Balances {
			if first, seen := r.final[b.Item]; seen && first != b.Value {
				return r.disagreement(b.Item)
			}
			r.final[b.Item] = b.Value
		}
	}
	items, end := r.group.Items(), witness.Observation{After: r.lastPhase(), Until: r.lastPhase()}
	var have, had int64
	for _, item := range items {
		if value, shown := r.final[item]; shown {
			have, had, end.Balances = have+value, had+r.start(item), append(end.Balances, witness.Balance{Item: item, Value: value})
		}
	}
	if len(r.final) == len(items) && have != had {
		return r.fail(kindWrongTotal, items, "the total is %d, not %d, with %s", have, had, r.state(end.Balances))
	}
	core.Observations = []witness.Observation{end}
	if !r.solvable(core) {
		return r.wrongResult(core)
	}
	for _, o := range others {
		if core.Observations = append(core.Observations, o); !r.solvable(core) {
			break
		}
	}
	return r.wrongObservation(core)
}

// disagreement describes an item on which current nodes differ. The nodes of the check are the minority.
func (r *refutation) disagreement(item int64) finding {
	var values []int64
	nodes := map[int64][]string{}
	for _, id := range append(r.required(r.hypothesis, item), "") {
		if b := r.by[item][id]; b != nil {
			values = including(values, b.Balance)
			nodes[b.Balance] = append(nodes[b.Balance], cmp.Or(id, "an unnamed node"))
		}
	}
	slices.SortStableFunc(values, func(a, b int64) int { return len(nodes[b]) - len(nodes[a]) })
	c := r.fail(kindReplicasDiffer, []int64{item}, "live replicas differ: item %s is %s", r.set.Topology.ItemName(item),
		firstFew(values, maxNamed, func(v int64) string { return fmt.Sprintf("%d on %s", v, strings.Join(nodes[v], " ")) }))
	for k := 1; k < len(values); k++ {
		c.nodes = append(c.nodes, nodes[values[k]]...)
	}
	return c
}

// relaxed returns a problem with every transfer changed.
func relaxed(p *witness.Problem, change func(*witness.Transfer)) *witness.Problem {
	p = p.Clone()
	for i := range p.Transfers {
		change(&p.Transfers[i])
	}
	return p
}

// deciding returns a problem in which it is known whether a transfer commits.
func deciding(p *witness.Problem, id int, commits bool) *witness.Problem {
	return relaxed(p, func(t *witness.Transfer) {
		if t.ID == id && commits {
			t.Known = witness.Commit
		} else if t.ID == id {
			t.Known = witness.Omit
		}
	})
}

// blame returns a check about the transfers of a witness for which wrong is true, if there is a witness.
func (r *refutation) blame(p *witness.Problem, reason kind, format string, wrong func(*witness.Step) bool) (finding, bool) {
	_, steps := r.probe(p)
	if steps = slices.DeleteFunc(steps, func(s witness.Step) bool { return !wrong(&s) }); len(steps) == 0 {
		return finding{}, false
	}
	blamed, lines, certain := witness.Problem{}, []int{}, []int{}
	for _, s := range steps[:min(len(steps), maxListed)] {
		blamed.Transfers, lines = append(blamed.Transfers, s.Transfer), append(lines, r.commands[s.ID].Line)
		if s.Known != witness.Undecided || !r.solvable(deciding(p, s.ID, s.Fate != witness.Committed)) {
			certain = append(certain, s.ID)
		}
	}
	if len(certain) < len(lines) {
		format += ", unless that holds for other transfers of these items instead"
	}
	c := r.fail(reason, blamed.Items(), format, firstFew(steps, maxNamed, func(s witness.Step) string { return r.commands[s.ID].Text }))
	c.lines, c.transfers = lines, certain
	return c, true
}

// withoutMajority tests whether commits without a majority explain a problem.
func (r *refutation) withoutMajority(p *witness.Problem) (finding, bool) {
	p = relaxed(p, func(t *witness.Transfer) {
		if r.retried(r.hypothesis, t.ID) {
			t.Known, t.First = witness.Undecided, t.Phase
		}
	})
	return r.blame(p, kindWithoutMajority, "%s took effect without a majority", func(s *witness.Step) bool {
		return s.Fate == witness.Committed && r.retried(r.hypothesis, s.ID)
	})
}

// wrongResult describes final balances, the only observation of p, that no execution gives.
func (r *refutation) wrongResult(p *witness.Problem) finding {
	// Where one transfer alone lacks a reason, only that one is named.
	var alone []finding
	for i := 0; i < len(p.Transfers) && len(alone) < 2 && *r.budget > refuteSteps/2; i++ {
		one := p.Clone()
		one.Transfers[i].Excused, one.Transfers[i].Known = true, cmp.Or(one.Transfers[i].Known, witness.Omit)
		if c, ok := r.blame(one, kindWithoutReason, "%s had money and a majority, and nothing else explains why it was left out",
			func(s *witness.Step) bool { return s.ID == p.Transfers[i].ID && s.Fate != witness.Committed }); ok {
			alone = append(alone, c)
		}
	}
	if len(alone) == 1 {
		return alone[0]
	}
	if c, ok := r.blame(relaxed(p, func(t *witness.Transfer) { t.Excused = true }), kindWithoutReason, "%s left out: in no order does each have a reason that the course allows",
		func(s *witness.Step) bool { return s.Fate != witness.Committed && !r.retried(r.hypothesis, s.ID) }); ok {
		return c
	}
	if c, ok := r.withoutMajority(p); ok {
		return c
	}
	if c, ok := r.blame(relaxed(p, func(t *witness.Transfer) { t.Known, t.Excused = witness.Undecided, true }), kindWrongAnswer, "the balances contradict the answer to %s",
		func(s *witness.Step) bool {
			answer := r.answers[s.ID].Outcome
			return answer.Definite() && (answer == outcome.Committed) != (s.Fate == witness.Committed)
		}); ok {
		return c
	}
	balances, items := r.smallest(p)
	if len(balances) == 0 {
		return r.fail(kindWrongAnswer, r.group.Items(), "no execution gives the answers to the transfers of item %s", r.names(r.group.Items()))
	}
	return r.fail(kindWrongBalances, items, "no execution leaves %s", r.state(balances))
}

// wrongObservation describes the last observation of p, which contradicts the others.
func (r *refutation) wrongObservation(p *witness.Problem) finding {
	last := len(p.Observations) - 1
	o := &p.Observations[last]
	balances, items := r.smallest(p)
	if o.ID >= 0 {
		a, command := r.answers[o.ID], &r.commands[o.ID]
		c := r.fail(kindWrongAnswer, items, "%s returned %d, which no execution with these balances gives", command.Text, a.Value)
		if command.Kind == testset.Transfer {
			c = r.fail(kindWithoutMajority, items, "%s is reported as committed, but had no majority", command.Text)
		}
		if c = c.onCommand(command); a.Text != "" {
			c.quote = quoted(a.Text)
		}
		return c
	}
	node := r.replica(o)
	c := r.fail(kindWrongLag, items, "%s shows %s, a state that it cannot have had", cmp.Or(node.ID, "a node"), r.state(balances))
	earlier := p.Clone()
	earlier.Observations[last].After = 0
	if c.behind = o.After > 0 && r.solvable(earlier); c.behind {
		c.message = say("%s shows %s: it has not executed all transfers before the failure",
			cmp.Or(node.ID, "a node"), r.state(balances))
	} else if node.Live {
		alone := &witness.Problem{Start: p.Start, Transfers: p.Transfers, Observations: []witness.Observation{{Balances: o.Balances, After: r.lastPhase(), Until: r.lastPhase()}}}
		if executed, ok := r.withoutMajority(alone); ok && node.Until < r.e.Batches() {
			executed.add(": %s", c.message)
			c = executed
		}
	}
	if node.ID != "" {
		c.nodes, c.detail = []string{node.ID}, say("\n%s", r.e.WhyBalance(node.ID))
	}
	return c
}

// smallest returns a part of the last observation of a refuted problem that still refutes it.
func (r *refutation) smallest(p *witness.Problem) (balances []witness.Balance, items []int64) {
	p = p.Clone()
	o := &p.Observations[len(p.Observations)-1]
	balances = o.Balances
	for size := len(balances) / 2; size > 0; size /= 2 {
		for at := 0; at < len(balances) && *r.budget > 0; {
			o.Balances = slices.Concat(balances[:at], balances[min(at+size, len(balances)):])
			if verdict, _ := r.probe(p); verdict == witness.Refuted {
				balances = o.Balances
			} else {
				at += size
			}
		}
	}
	for _, b := range balances {
		items = append(items, b.Item)
	}
	return balances, items
}
