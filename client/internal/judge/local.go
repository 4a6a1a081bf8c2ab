package judge

import (
	"maps"
	"slices"

	"paxbank/client/record"
	"paxbank/client/testset"
)

// CheckRules is the name of the check that says that a set cannot be judged under the rules of its course.
const CheckRules = "rules"

// applyLocalExecution replaces the findings of a set under a course in which a server executes covered
// transfers alone. What its servers show depends on when each last took part in a consensus, which no record
// has. So only what is wrong in every bank fails. A set passes if all its transfers had a majority and all nodes
// know of them, or if none had one and the servers show their own transfers.
func (j *judgement) applyLocalExecution() {
	certain := slices.DeleteFunc(slices.Clone(j.findings), func(f finding) bool {
		return !fails(f) || !slices.Contains([]kind{kindProcess, kindContract, kindOverdraft, kindUnusable}, f.kind)
	})
	if p := j.printed; p != nil {
		certain = slices.Concat(certain, p.overdrawn(), p.createdMoney())
	}
	if len(certain) > 0 {
		j.findings = certain
		return
	}
	transfers, alone := 0, 0
	if e := Predict(j.set); e != nil {
		for i := range j.set.Set.Commands {
			if j.set.Set.Commands[i].Kind != testset.Transfer {
				continue
			}
			if transfers++; e.LacksQuorum(i) {
				alone++
			}
		}
	}
	switch {
	case alone == 0 && !slices.ContainsFunc(j.findings, fails):
	case alone > 0 && alone == transfers && j.printed != nil && j.executedAlone():
	default:
		j.findings = []finding{found(kindRules, Unknown, words("a replicated state"), words("local states"),
			"in this course a covered transfer executes on the sender's server alone, and the receiver learns of it at the next consensus; the balances cannot be judged without knowing when that was").titled("execution: local")}
	}
}

// had returns what a node showed of an item after the set before, or else what its cluster had.
func (p *printed) had(node string, item int64) int64 {
	if span, lags := p.Stale[node][item]; lags && span[0] == span[1] {
		return span[0]
	}
	return p.set.StartBalance(item)
}

// overdrawn returns a balance that has become negative, or more negative, in this set.
func (p *printed) overdrawn() []finding {
	for _, b := range p.balances {
		if b.Balance < min(p.had(b.Node, b.Item), 0) {
			f := found(kindOverdraft, Fail, words("at least 0"), number(b.Balance), "item %s is %d", p.top.ItemName(b.Item), b.Balance)
			f.quote = quote{say(": "), b.Text}
			return []finding{f.onItem(b.Item)}
		}
	}
	return nil
}

// createdMoney returns a view of all accounts that adds up to more than the bank has. A receiver that learns
// late makes the sum too small, never too large. A sum that was too large before the set is not judged again.
func (p *printed) createdMoney() []finding {
	spent := map[int64]int64{}
	for i := range p.commands {
		if c := &p.commands[i]; p.valid(c) {
			spent[c.From] += min(c.Amount, plenty)
		}
	}
	items := slices.Concat(p.e.Items(), slices.Collect(maps.Keys(p.by)), slices.Collect(maps.Keys(p.set.StartBalances)), p.Open)
	slices.Sort(items)
	items = slices.Compact(items)
	exceeds := func(balance func(item int64) (node string, shown *record.Printed)) (sum, total int64, created bool) {
		var before int64
		for _, item := range items {
			node, b := balance(item)
			least := max(p.had(node, item)-spent[item], 0)
			if b != nil {
				least = b.Balance
			} else if p.open[item] {
				least = 0
			}
			sum, total, before = sum+least, total+p.top.Balance(item), before+p.had(node, item)
		}
		return sum, total, sum > total && before <= total
	}
	// Each account as its own server sees it, and then each server's copy of all accounts.
	views := []func(int64) (string, *record.Printed){p.ownView}
	for _, n := range p.top.Nodes() {
		if len(p.byNode[n.ID]) == len(items) {
			views = append(views, func(item int64) (string, *record.Printed) { return n.ID, p.by[item][n.ID] })
		}
	}
	for _, view := range views {
		if sum, total, created := exceeds(view); created {
			f := found(kindTotal, Fail, words("at most %d", total), number(sum), "the accounts add up to at least %d, and the bank has only %d", sum, total)
			return []finding{f.titled("total")}
		}
	}
	return nil
}

// serverOf returns the server of an item's client: the items and the nodes of a cluster are in the same order.
func (p *printed) serverOf(item int64) string {
	c, ok := p.top.Items.Cluster(item)
	if k := item - p.top.Items.Ranges[0].First; ok && len(p.top.Clusters) == 1 && k < int64(len(p.top.Clusters[c].Nodes)) {
		return p.top.Clusters[c].Nodes[k].ID
	}
	return ""
}

// ownView returns the balance of an item on the server of its client, or where the console names no node.
func (p *printed) ownView(item int64) (node string, shown *record.Printed) {
	if b := p.by[item][""]; b != nil {
		return "", b
	}
	return p.serverOf(item), p.by[item][p.serverOf(item)]
}

// executedAlone passes a set without any majority if its covered transfers were executed, and no others. A
// receiver may know of its credits or not; it cannot spend them without a consensus.
func (j *judgement) executedAlone() bool {
	p := j.printed
	if slices.ContainsFunc(p.commands, func(c testset.Command) bool { return c.Marker() }) || len(p.set.Problems) > 0 {
		return false
	}
	paid, credits := map[int64]int64{}, map[int64]int64{}
	for i := range p.commands {
		c := &p.commands[i]
		node, _ := p.ownView(c.From)
		live := p.set.Set.StartsLive(p.serverOf(c.From))
		if p.valid(c) && live && p.had(node, c.From)-paid[c.From] >= c.Amount {
			paid[c.From], credits[c.To] = paid[c.From]+c.Amount, credits[c.To]+c.Amount
		}
	}
	uncredited := 0
	for _, item := range p.e.Items() {
		node, b := p.ownView(item)
		down := !p.set.Set.StartsLive(p.serverOf(item))
		switch own := p.had(node, item) - paid[item]; {
		case b == nil && down, b != nil && b.Balance == own:
			uncredited += int(min(credits[item], 1))
		case b == nil, p.open[item], b.Balance != own+credits[item]:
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
	j.findings = slices.DeleteFunc(j.findings, func(f finding) bool { return f.kind == kindNodeBalance || f.kind.aboutWitness() })
	j.findings = append(j.findings, found(kindRules, Pass, words("covered transfers, executed alone"), words("as the course says"), "").titled("execution: local"))
	j.skip(gapLocalCredits, uncredited)
	return !slices.ContainsFunc(j.findings, fails)
}
