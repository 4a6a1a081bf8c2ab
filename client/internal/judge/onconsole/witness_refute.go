package onconsole

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/onboth"
	"paxbank/client/internal/judge/sentence"
	"paxbank/client/internal/judge/witness"
	"paxbank/client/outcome"
	"paxbank/client/testset"
)

const (
	// probeSteps limits each search that only serves to word a failure, and RefuteSteps all those of a set.
	probeSteps      = 300_000
	RefutationSteps = 10_000_000
)

// Refutation finds out why a group has no witness, by solving it again with weaker rules.
type Refutation struct {
	Evidence   *Evidence
	Hypothesis *Hypothesis
	Group      *witness.Problem
	final      map[int64]int64 // as the current nodes show it
	Budget     *int
	// GaveUp: a search for explanations has reached its limit.
	GaveUp bool
}

// refutations returns a check for each of the smallest groups without a witness.
func (v *Evidence) refutations(s *Solution) (list []finding.Finding) {
	budget := RefutationSteps
	s.Reasons = map[*witness.Problem]*finding.Finding{}
	for _, g := range s.Refuted {
		r := &Refutation{Evidence: v, Hypothesis: s.Hypothesis, Group: g, final: map[int64]int64{}, Budget: &budget}
		reason := r.check()
		list, s.Reasons[g] = append(list, reason), &reason
	}
	return list
}

// Probe solves a changed problem with a small part of the budget.
func (r *Refutation) Probe(p *witness.Problem) (witness.Verdict, []witness.Step) {
	steps := min(probeSteps, max(*r.Budget, 0))
	*r.Budget -= steps + 100*len(p.Transfers)
	defer func() { *r.Budget += steps }()
	return witness.Solve(p, &steps)
}

func (r *Refutation) solvable(p *witness.Problem) bool {
	verdict, _ := r.Probe(p)
	return verdict == witness.Found
}

// fail returns the finding for a reason.
func (r *Refutation) fail(reason string, items []int64, format string, args ...any) finding.Finding {
	c := onboth.NoWitness(reason, format, args...).Titled("%s", r.names(items))
	c.Items = items[:min(len(items), finding.MaxListed)]
	for _, t := range r.Group.Transfers {
		if len(c.Lines) < finding.MaxListed && (slices.Contains(c.Items, t.From) || slices.Contains(c.Items, t.To)) {
			c.Lines = append(c.Lines, r.Evidence.Commands[t.ID].Line)
		}
	}
	return c
}

func (r *Refutation) names(items []int64) string {
	return sentence.FirstFew(items, sentence.MaxNamed, r.Evidence.Set.Topology.ItemName)
}

func (r *Refutation) state(balances []witness.Balance) string {
	return sentence.FirstFew(balances, sentence.MaxNamed, func(b witness.Balance) string {
		return fmt.Sprintf("item %s at %d", r.Evidence.Set.Topology.ItemName(b.Item), b.Value)
	})
}

func (r *Refutation) check() finding.Finding {
	core, others := r.Group.Clone(), []witness.Observation{}
	for _, o := range r.Group.Observations {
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
	items, end := r.Group.Items(), witness.Observation{After: r.Evidence.LastPhase(), Until: r.Evidence.LastPhase()}
	var have, had int64
	for _, item := range items {
		if value, shown := r.final[item]; shown {
			have, had, end.Balances = have+value, had+r.Evidence.StartBalance(item), append(end.Balances, witness.Balance{Item: item, Value: value})
		}
	}
	if len(r.final) == len(items) && have != had {
		return r.fail(onboth.WrongTotal, items, "the total is %d, not %d, with %s", have, had, r.state(end.Balances))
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
func (r *Refutation) disagreement(item int64) finding.Finding {
	var values []int64
	nodes := map[int64][]string{}
	for _, id := range append(r.Evidence.required(r.Hypothesis, item), "") {
		if b := r.Evidence.Printed[item][id]; b != nil {
			values = lists.Including(values, b.Balance)
			nodes[b.Balance] = append(nodes[b.Balance], cmp.Or(id, "an unnamed node"))
		}
	}
	slices.SortStableFunc(values, func(a, b int64) int { return len(nodes[b]) - len(nodes[a]) })
	c := r.fail(onboth.ReplicasDiffer, []int64{item}, "live replicas differ: item %s is %s", r.Evidence.Set.Topology.ItemName(item),
		sentence.FirstFew(values, sentence.MaxNamed, func(v int64) string { return fmt.Sprintf("%d on %s", v, strings.Join(nodes[v], " ")) }))
	for k := 1; k < len(values); k++ {
		c.Nodes = append(c.Nodes, nodes[values[k]]...)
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

// WithOutcome returns a problem in which it is known whether a transfer commits.
func WithOutcome(p *witness.Problem, id int, commits bool) *witness.Problem {
	return relaxed(p, func(t *witness.Transfer) {
		if t.ID == id && commits {
			t.Known = witness.Commit
		} else if t.ID == id {
			t.Known = witness.Omit
		}
	})
}

// blame returns a check about the transfers of a witness for which wrong is true, if there is a witness.
func (r *Refutation) blame(p *witness.Problem, reason, format string, wrong func(*witness.Step) bool) (finding.Finding, bool) {
	_, steps := r.Probe(p)
	if steps = slices.DeleteFunc(steps, func(s witness.Step) bool { return !wrong(&s) }); len(steps) == 0 {
		return finding.Finding{}, false
	}
	blamed, lines, certain := witness.Problem{}, []int{}, []int{}
	for _, s := range steps[:min(len(steps), finding.MaxListed)] {
		blamed.Transfers, lines = append(blamed.Transfers, s.Transfer), append(lines, r.Evidence.Commands[s.ID].Line)
		if s.Known != witness.Undecided || !r.solvable(WithOutcome(p, s.ID, s.Fate != witness.Committed)) {
			certain = append(certain, s.ID)
		}
	}
	if len(certain) < len(lines) {
		format += ", unless that holds for other transfers of these items instead"
	}
	c := r.fail(reason, blamed.Items(), format, sentence.FirstFew(steps, sentence.MaxNamed, func(s witness.Step) string { return r.Evidence.Commands[s.ID].Text }))
	c.Lines, c.Transfers = lines, certain
	return c, true
}

// withoutMajority tests whether commits without a majority explain a problem.
func (r *Refutation) withoutMajority(p *witness.Problem) (finding.Finding, bool) {
	p = relaxed(p, func(t *witness.Transfer) {
		if r.Evidence.retried(r.Hypothesis, t.ID) {
			t.Known, t.First = witness.Undecided, t.Phase
		}
	})
	return r.blame(p, onboth.WithoutMajority, "%s took effect without a majority", func(s *witness.Step) bool {
		return s.Fate == witness.Committed && r.Evidence.retried(r.Hypothesis, s.ID)
	})
}

// wrongResult describes final balances, the only observation of p, that no execution gives.
func (r *Refutation) wrongResult(p *witness.Problem) finding.Finding {
	// Where one transfer alone lacks a reason, only that one is named.
	var alone []finding.Finding
	for i := 0; i < len(p.Transfers) && len(alone) < 2 && *r.Budget > RefutationSteps/2; i++ {
		one := p.Clone()
		one.Transfers[i].Excused, one.Transfers[i].Known = true, cmp.Or(one.Transfers[i].Known, witness.Omit)
		if c, ok := r.blame(one, onboth.WithoutReason, "%s had money and a majority, and nothing else explains why it was left out",
			func(s *witness.Step) bool { return s.ID == p.Transfers[i].ID && s.Fate != witness.Committed }); ok {
			alone = append(alone, c)
		}
	}
	if len(alone) == 1 {
		return alone[0]
	}
	if c, ok := r.blame(relaxed(p, func(t *witness.Transfer) { t.Excused = true }), onboth.WithoutReason, "%s left out: in no order does each have a reason that the course allows",
		func(s *witness.Step) bool {
			return s.Fate != witness.Committed && !r.Evidence.retried(r.Hypothesis, s.ID)
		}); ok {
		return c
	}
	if c, ok := r.withoutMajority(p); ok {
		return c
	}
	if c, ok := r.blame(relaxed(p, func(t *witness.Transfer) { t.Known, t.Excused = witness.Undecided, true }), onboth.WrongAnswer, "the balances contradict the answer to %s",
		func(s *witness.Step) bool {
			answer := r.Evidence.AnswerTo[s.ID].Outcome
			return answer.Definite() && (answer == outcome.Committed) != (s.Fate == witness.Committed)
		}); ok {
		return c
	}
	balances, items := r.smallest(p)
	if len(balances) == 0 {
		return r.fail(onboth.WrongAnswer, r.Group.Items(), "no execution gives the answers to the transfers of item %s", r.names(r.Group.Items()))
	}
	return r.fail(onboth.WrongBalances, items, "no execution leaves %s", r.state(balances))
}

// wrongObservation describes the last observation of p, which contradicts the others.
func (r *Refutation) wrongObservation(p *witness.Problem) finding.Finding {
	last := len(p.Observations) - 1
	o := &p.Observations[last]
	balances, items := r.smallest(p)
	if o.ID >= 0 {
		a, command := r.Evidence.AnswerTo[o.ID], &r.Evidence.Commands[o.ID]
		c := r.fail(onboth.WrongAnswer, items, "%s returned %d, which no execution with these balances gives", command.Text, a.Value)
		if command.Kind == testset.Transfer {
			c = r.fail(onboth.WithoutMajority, items, "%s is reported as committed, but had no majority", command.Text)
		}
		if c = c.OnCommand(command); a.Text != "" {
			c.Quote = finding.Quoted(a.Text)
		}
		return c
	}
	node := r.Hypothesis.ReplicaOf(o)
	c := r.fail(onboth.WrongLag, items, "%s shows %s, a state that it cannot have had", cmp.Or(node.ID, "a node"), r.state(balances))
	earlier := p.Clone()
	earlier.Observations[last].After = 0
	if c.Behind = o.After > 0 && r.solvable(earlier); c.Behind {
		c.Message = finding.Say("%s shows %s: it has not executed all transfers before the failure",
			cmp.Or(node.ID, "a node"), r.state(balances))
	} else if node.Live {
		alone := &witness.Problem{Start: p.Start, Transfers: p.Transfers, Observations: []witness.Observation{{Balances: o.Balances, After: r.Evidence.LastPhase(), Until: r.Evidence.LastPhase()}}}
		if executed, ok := r.withoutMajority(alone); ok && node.Until < r.Evidence.Oracle.Batches() {
			executed.Add(": %s", c.Message)
			c = executed
		}
	}
	if node.ID != "" {
		c.Nodes, c.Detail = []string{node.ID}, finding.Say("\n%s", r.Evidence.Oracle.WhyBalance(node.ID))
	}
	return c
}

// smallest returns a part of the last observation of a refuted problem that still refutes it.
func (r *Refutation) smallest(p *witness.Problem) (balances []witness.Balance, items []int64) {
	p = p.Clone()
	o := &p.Observations[len(p.Observations)-1]
	balances = o.Balances
	for size := len(balances) / 2; size > 0; size /= 2 {
		for at := 0; at < len(balances) && *r.Budget > 0; {
			o.Balances = slices.Concat(balances[:at], balances[min(at+size, len(balances)):])
			if verdict, _ := r.Probe(p); verdict == witness.Refuted {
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

// RefutationOf returns the means to probe a group that the best solution has refuted.
func (p *Evidence) RefutationOf(g *witness.Problem, budget *int) *Refutation {
	return &Refutation{Evidence: p, Hypothesis: p.Best.Hypothesis, Group: g, Budget: budget}
}
