package onconsole

import (
	"maps"
	"slices"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/gap"
	"paxbank/client/internal/judge/onboth"
	"paxbank/client/internal/judge/result"
	"paxbank/client/oracle"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// ApplyLocalExecution replaces the findings of a set under a course in which a server executes covered
// transfers alone. What its servers show depends on when each last took part in a consensus, which no record
// has. So only what is wrong in every bank fails. A set passes if all its transfers had a majority and all nodes
// know of them, or if none had one and the servers show their own transfers.
func (j *Inspection) ApplyLocalExecution(e *oracle.Expectation) {
	certain := slices.DeleteFunc(slices.Clone(j.Findings), func(f finding.Finding) bool {
		return !finding.Fails(f) || !f.Kind.UnderAnyRules
	})
	if p := j.Console; p != nil {
		certain = slices.Concat(certain, p.overdrawn(), p.createdMoney())
	}
	if len(certain) > 0 {
		j.Findings = certain
		return
	}
	transfers, alone := 0, 0
	if e != nil {
		for i := range j.Set.Set.Commands {
			if j.Set.Set.Commands[i].Kind != testset.Transfer {
				continue
			}
			if transfers++; e.LacksQuorum(i) {
				alone++
			}
		}
	}
	switch {
	case alone == 0 && !slices.ContainsFunc(j.Findings, finding.Fails):
	case alone > 0 && alone == transfers && j.Console != nil && j.executedAlone():
	default:
		j.Findings = []finding.Finding{finding.New(KindLocalExecution, result.Unknown, finding.Words("a replicated state"), finding.Words("local states"),
			"in this course a covered transfer executes on the sender's server alone, and the receiver learns of it at the next consensus; the balances cannot be judged without knowing when that was").Titled("execution: local")}
		// More time can bring only a set to pass in which all transfers have a majority, or none has.
		j.Findings[0].Permanent = 0 < alone && alone < transfers
	}
}

// had returns what a node showed of an item after the set before, or else what its cluster had.
func (p *Evidence) had(node string, item int64) int64 {
	if span, lags := p.Set.Console.Stale[node][item]; lags && span[0] == span[1] {
		return span[0]
	}
	return p.Set.StartBalance(item)
}

// overdrawn returns a balance that has become negative, or more negative, in this set.
func (p *Evidence) overdrawn() []finding.Finding {
	for _, b := range p.balances {
		if b.Balance < min(p.had(b.Node, b.Item), 0) {
			f := finding.New(onboth.KindOverdraft, result.Fail, finding.Words("at least 0"), finding.Number(b.Balance), "item %s is %d", p.Index.Topology.ItemName(b.Item), b.Balance)
			f.Quote = finding.Quote{Lead: finding.Say(": "), Text: b.Text}
			return []finding.Finding{f.OnItem(b.Item)}
		}
	}
	return nil
}

// createdMoney returns a view of all accounts that adds up to more than the bank has. A receiver that learns
// late makes the sum too small, never too large. A sum that was too large before the set is not judged again.
func (p *Evidence) createdMoney() []finding.Finding {
	spent := map[int64]int64{}
	for i := range p.Commands {
		if c := &p.Commands[i]; p.valid(c) {
			spent[c.From] += min(c.Amount, plenty)
		}
	}
	items := slices.Concat(p.Oracle.Items(), slices.Collect(maps.Keys(p.Printed)), slices.Collect(maps.Keys(p.Set.StartBalances)), p.Set.Console.Open)
	slices.Sort(items)
	items = slices.Compact(items)
	exceeds := func(balance func(item int64) (node string, shown *record.Printed)) (sum, total int64, created bool) {
		var before int64
		for _, item := range items {
			node, b := balance(item)
			least := max(p.had(node, item)-spent[item], 0)
			if b != nil {
				least = b.Balance
			} else if p.UnknownStart[item] {
				least = 0
			}
			sum, total, before = sum+least, total+p.Index.Topology.Balance(item), before+p.had(node, item)
		}
		return sum, total, sum > total && before <= total
	}
	// Each account as its own server sees it, and then each server's copy of all accounts.
	views := []func(int64) (string, *record.Printed){p.ownView}
	for _, n := range p.Index.Topology.Nodes() {
		if len(p.byNode[n.ID]) == len(items) {
			views = append(views, func(item int64) (string, *record.Printed) { return n.ID, p.Printed[item][n.ID] })
		}
	}
	for _, view := range views {
		if sum, total, created := exceeds(view); created {
			f := finding.New(onboth.KindTotal, result.Fail, finding.Words("at most %d", total), finding.Number(sum), "the accounts add up to at least %d, and the bank has only %d", sum, total)
			return []finding.Finding{f.Titled("total")}
		}
	}
	return nil
}

// serverOf returns the server of an item's client: the items and the nodes of a cluster are in the same order.
func (p *Evidence) serverOf(item int64) string {
	c, ok := p.Index.Topology.Items.Cluster(item)
	if k := item - p.Index.Topology.Items.Ranges[0].First; ok && len(p.Index.Topology.Clusters) == 1 && k < int64(len(p.Index.Topology.Clusters[c].Nodes)) {
		return p.Index.Topology.Clusters[c].Nodes[k].ID
	}
	return ""
}

// ownView returns the balance of an item on the server of its client, or where the console names no node.
func (p *Evidence) ownView(item int64) (node string, shown *record.Printed) {
	if b := p.Printed[item][""]; b != nil {
		return "", b
	}
	return p.serverOf(item), p.Printed[item][p.serverOf(item)]
}

// ExecutedAlone passes a set without any majority if its covered transfers were executed, and no others. A
// receiver may know of its credits or not; it cannot spend them without a consensus.
func (j *Inspection) executedAlone() bool {
	p := j.Console
	if slices.ContainsFunc(p.Commands, func(c testset.Command) bool { return c.Marker() }) || len(p.Set.Problems) > 0 {
		return false
	}
	paid, credits := map[int64]int64{}, map[int64]int64{}
	for i := range p.Commands {
		c := &p.Commands[i]
		node, _ := p.ownView(c.From)
		live := p.Set.Set.StartsLive(p.serverOf(c.From))
		if p.valid(c) && live && p.had(node, c.From)-paid[c.From] >= c.Amount {
			paid[c.From], credits[c.To] = paid[c.From]+c.Amount, credits[c.To]+c.Amount
		}
	}
	uncredited := 0
	for _, item := range p.Oracle.Items() {
		node, b := p.ownView(item)
		down := !p.Set.Set.StartsLive(p.serverOf(item))
		switch own := p.had(node, item) - paid[item]; {
		case b == nil && down, b != nil && b.Balance == own:
			uncredited += int(min(credits[item], 1))
		case b == nil, p.UnknownStart[item], b.Balance != own+credits[item]:
			return false
		}
	}
	// A copy on another server has no more than what these transfers did.
	for _, b := range p.balances {
		if had := p.had(b.Node, b.Item); b.Balance < had-paid[b.Item] || b.Balance > had+credits[b.Item] {
			return false
		}
	}
	// The rows and the reads are judged as they are; the witness of a replicated bank does not apply.
	j.Findings = slices.DeleteFunc(j.Findings, func(f finding.Finding) bool { return f.Kind == onboth.KindPredictedBalance || f.Kind.AboutWitness() })
	j.Findings = append(j.Findings, finding.New(KindLocalExecution, result.Pass, finding.Words("covered transfers, executed alone"), finding.Words("as the course says"), "").Titled("execution: local"))
	j.Skip(gap.LocalCredits, uncredited)
	return !slices.ContainsFunc(j.Findings, finding.Fails)
}
