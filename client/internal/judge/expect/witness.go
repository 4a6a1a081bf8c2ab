package expect

import (
	"cmp"
	"maps"
	"slices"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/onconsole"
	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/judge/witness"
	"paxbank/client/oracle"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// A row that the bank did not meet earns its points only if one right execution meets the whole row. The oracle
// says what each command may come to by itself; the search of package witness says whether that goes together.

// prospect returns what right banks can make of the set. REQUIRES: it was predicted.
func (f *rowCheck) prospect() *Prospect {
	if f.possible == nil {
		f.possible = NewProspect(f.Set, f.Strict)
	}
	return f.possible
}

// excuseBy settles a row that the bank did not meet although its result is right, by the search for an execution
// that meets the row. It returns false if there is none.
func excuseBy(f *finding.Finding, search witness.Verdict) bool {
	switch search {
	case witness.Found:
		f.Verdict, f.Remark, f.Excused = result.Pass, true, true
		f.Add("; both are right, since the set leaves it open")
	case witness.Exhausted:
		f.Verdict = result.Unknown
		f.Add("; the search for an execution that meets the row reached its limit of steps")
	}
	return search != witness.Refuted
}

// blameRow marks a failed row as the mistake of its author, if the prediction rules out what the row asks for. It does
// not search, since the steps of the search are for the rows that can earn points by it.
func (p *Prospect) blameRow(f *finding.Finding) {
	predictable := !testset.Measured(f.Row.Check) && f.Row.Check != testset.CheckViews
	// With kept balances, a right row also fails after a mistake of the bank in an earlier set.
	independent := len(p.record.StartBalances) == 0 || f.Row.Impossible
	if predictable && independent && p.predicted != nil && p.against(f.Row, p.predicted) != "" {
		f.WrongRow, f.WhyWrong = true, finding.Say("%s", p.whyWrong(f.Row))
	}
}

// excuses is meets for a row that the bank has missed. That nothing is known of a node is no execution that meets it.
func (p *Prospect) excuses(e *testset.Expectation) witness.Verdict {
	if e.Check == testset.CheckBalance && e.Node != "" {
		if possible, known := p.predicted.BalanceSinceStart(e.Node, e.Item); !known || !holdsOneOf(e, possible) {
			return witness.Refuted
		}
	}
	return p.meets(e)
}

// meets searches for a right execution that meets a row of outcomes, values or balances.
func (p *Prospect) meets(e *testset.Expectation) witness.Verdict {
	if p.against(e, p.predicted) != "" {
		return witness.Refuted
	}
	if p.against(e, p.inFileOrder()) == "" {
		return witness.Found
	}
	verdict := witness.Refuted
	v := p.unobserved()
	for h := range v.Hypotheses {
		if p.budget <= 0 {
			return witness.Exhausted
		}
		problem := v.Problem(h)
		p.demandOutcomes(e, problem)
		if verdict = min(verdict, p.solve(problem, p.demandedBalances(e, h))); verdict == witness.Found {
			break
		}
	}
	return verdict
}

// inFileOrder predicts the execution that all rules allow: one command after the other. Most rows are written
// for it, so they need no search.
func (p *Prospect) inFileOrder() *oracle.Expectation {
	if p.plain != nil {
		return p.plain
	}
	p.plain = p.predicted
	if opt := p.predicted.Options(); opt.Order == oracle.Free || opt.Semantics == oracle.Course {
		opt.Order, opt.NoLockAborts, opt.Open = oracle.Serial, true, nil
		p.plain, _ = oracle.Expect(p.set, p.top, opt) // it has accepted the other options before
	}
	return p.plain
}

// unobserved returns the evidence of the set before anything was seen of it.
func (p *Prospect) unobserved() *onconsole.Evidence {
	if p.blank == nil {
		open := slices.Sorted(maps.Keys(p.predicted.Options().May))
		pending := cmp.Or(p.record.Console, &record.Console{}).Pending
		p.blank = onconsole.NewEvidence(indexed.New(p.record), p.predicted, &record.Console{Open: open, Pending: pending})
	}
	return p.blank
}

// demandOutcomes restricts the transfers that a row names to the outcomes that meet it.
func (p *Prospect) demandOutcomes(e *testset.Expectation, problem *witness.Problem) {
	for k := range problem.Transfers {
		t := &problem.Transfers[k]
		if e.Check != testset.CheckOutcome || t.Known == witness.Omit || !e.Matches(p.set.Commands[t.ID]) {
			continue
		}
		wanted := lists.Filtered(p.predicted.Commands[t.ID].Outcomes, e.HoldsOutcome)
		refusals := lists.Filtered(wanted, outcome.Outcome.WithoutEffect)
		if !slices.Contains(wanted, outcome.Committed) {
			t.Known = witness.Omit
		} else if len(refusals) == 0 {
			t.Known = witness.Commit
		}
		if slices.Equal(refusals, []outcome.Outcome{outcome.InsufficientFunds}) { // no lock may be the reason
			t.Excused, t.Lockable, t.First, t.Last = p.blank.UnknownStart[t.From], false, t.Phase, t.Phase
		}
	}
}

// demand is an observation that a row asks for, with any one of some balances.
type demand struct {
	row          *testset.Expectation
	item         int64
	possible     oracle.Values
	after, until int // phases
}

// demandedBalances returns what a row asks of reads, or of a replica that must be current. What lagging replicas
// and their reads may show is left to the oracle.
func (p *Prospect) demandedBalances(e *testset.Expectation, h *onconsole.Hypothesis) (list []demand) {
	v := p.blank
	switch e.Check {
	case testset.CheckValue:
		for _, i := range p.named(e) {
			if c := &p.set.Commands[i]; c.Level != testset.Eventual && !p.predicted.LacksQuorum(i) {
				list = append(list, demand{e, c.Item, p.predicted.Commands[i].Values, v.PhaseOf[i] - 1, v.PhaseOf[i]})
			}
		}
	case testset.CheckBalance:
		current := func(r onconsole.Replica) bool { return r.ID == e.Node && v.Current(r.Replica) }
		if e.Node == "" || slices.ContainsFunc(h.Replicas, current) {
			list = []demand{{e, e.Item, p.predicted.Final(e.Item), v.LastPhase(), v.LastPhase()}}
		}
	}
	return slices.DeleteFunc(list, func(d demand) bool { return v.UnknownStart[d.item] })
}

// stepsPerTransfer is what it costs to set up a search, in its steps.
const stepsPerTransfer = 200

// solve searches for an execution of a problem that also meets the demands, trying their balances in turn.
func (p *Prospect) solve(problem *witness.Problem, demands []demand) witness.Verdict {
	if len(demands) == 0 {
		p.budget -= stepsPerTransfer * len(p.set.Commands)
		worst := witness.Found
		for _, group := range problem.Groups() {
			verdict, _ := witness.Solve(group, &p.budget)
			worst = max(worst, verdict)
		}
		return worst
	}
	d, best := demands[0], witness.Refuted
	for balance := d.possible.Lo; balance <= d.possible.Hi && best != witness.Found; balance++ {
		if p.budget--; p.budget <= 0 {
			return witness.Exhausted
		}
		if d.possible.Contains(balance) && d.row.Holds(float64(balance)) {
			seen := witness.Observation{Balances: []witness.Balance{{Item: d.item, Value: balance}}, After: d.after, Until: d.until}
			narrowed := *problem
			narrowed.Observations = append(slices.Clip(problem.Observations), seen)
			best = min(best, p.solve(&narrowed, demands[1:]))
		}
	}
	return best
}
