package onconsole

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/onboth"
	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/judge/sentence"
	"paxbank/client/internal/judge/witness"
	"paxbank/client/oracle"
	"paxbank/client/record"
	"paxbank/client/testset"
	"paxbank/internal/topology"
)

// consoleFindings makes the findings of a set that was run with the submission's own console: that a witness
// explains all that it showed, and the rows of the expected file for balances and views.
func (j *Inspection) consoleFindings(checkRows rowChecker) []finding.Finding {
	set, rows := j.Set, j.Rows
	out := onboth.CheckProblems(set)
	if set.Console.Exit != "" {
		out = append(out, finding.New(onboth.KindProcess, result.Fail, finding.Words("runs"), finding.Words("%s", set.Console.Exit), "%s", exitMessage(set.Console)).Titled("console"))
	}
	stopped := len(out) > 0
	if stopped {
		out[0].EndWithOutput(set.Console)
	}
	p, err := searchPrinted(set, wholeBudget)
	if err != nil {
		return append(out, *onboth.NotComparable("the oracle cannot evaluate the set: %v", err))
	}
	j.Console = p
	if p.Best.distance == 0 {
		p.Best.cancelled = p.cancelling(p.Best)
	}
	j.coverBalances(p)
	out = slices.Concat(out, p.verdict(stopped), j.answerFindings(p))
	out = append(out, checkRows(p, rows)...)
	if p.Set.Console.Unheard() && slices.ContainsFunc(out, finding.Fails) {
		j.Console = nil
		return []finding.Finding{unheard(set)}
	}
	return out
}

// unheard returns the check of a set that perhaps was not run.
func unheard(set *record.Set) finding.Finding {
	n, c := set.Console.NoEffect, finding.New(onboth.KindNotRun, result.Unknown, finding.Words("balances that change"), finding.Words("none"), "").Titled("set %d", set.Set.Number)
	if n.Since != set.Set.Number {
		c.Message = finding.Say("still no balance has changed, as in set %d", n.Since)
		return c
	}
	typed, answer := strconv.Quote(n.Typed), "showed its prompt again"
	if n.Typed == "" {
		typed = "Enter"
	}
	if n.Answer != "" {
		answer = "answered " + strconv.Quote(n.Answer)
	}
	c.Message = finding.Say("`next` in the description of the console may be wrong: to %s the program %s, and no balance has changed", typed, answer)
	return c
}

// agree reports whether all live nodes of an item's cluster show the same balance.
func (p *Evidence) agree(item int64) bool {
	var one *record.Printed
	for _, id := range p.Live(item) {
		b := p.Printed[item][id]
		if b == nil {
			continue
		}
		if one != nil && one.Balance != b.Balance {
			return false
		}
		one = b
	}
	return true
}

// ShownByConsole reports whether the console of a set can show what a row wants.
func ShownByConsole(set *record.Set, row *testset.Expectation) bool {
	return row.Check == testset.CheckBalance || row.Check == testset.CheckViews && !set.NoViews
}

// verdict returns the checks that follow from the search for a witness. explained: it is known why
// something is missing.
func (p *Evidence) verdict(explained bool) []finding.Finding {
	s := p.Best
	unknown := func(actual, format string, args ...any) finding.Finding {
		return finding.New(kindWitness, result.Unknown, finding.Words(onboth.OneExecution), finding.Words("%s", actual), format, args...)
	}
	if s.incomplete {
		return p.unsettled(s)
	}
	var wrong, open []finding.Finding
	for _, g := range slices.Concat(s.Refuted, s.Unsettled) {
		wrong = append(wrong, p.wrongAlone(g)...)
	}
	wrong = append(finding.Limit(wrong, "items with a wrong balance"), finding.Limit(p.refutations(s), "groups of items without a witness")...)
	for _, item := range slices.Sorted(maps.Keys(s.missing)) {
		open = append(open, p.missing(item, s.missing[item]))
	}
	if open = finding.Limit(open, "items without a balance"); len(open) > 0 && !explained {
		open[0].EndWithOutput(p.Set.Console)
	}
	unread := slices.DeleteFunc(p.Oracle.Items(), func(item int64) bool { return !p.UnknownStart[item] })
	switch {
	case len(wrong)+len(open) > 0:
		return append(wrong, open...)
	case len(s.Unsettled) > 0:
		return p.unsettled(s)
	case len(unread) > 0:
		return []finding.Finding{unknown("no known start", "the set before left open what item %s began with", sentence.FirstFew(unread, sentence.MaxNamed, p.Index.Topology.ItemName))}
	case s.compared > 0:
		return []finding.Finding{finding.New(onboth.KindPredictedBalance, result.Pass, finding.Words("as predicted"), finding.Words("%d balances", s.compared), ""), p.witnessCheck(s)}
	case explained:
		return nil
	case len(p.Set.Console.Balances) > 0:
		return []finding.Finding{unknown("nothing to compare", "%d balances were read, but only on nodes that may lag or may not hold the item", len(p.Set.Console.Balances))}
	case len(p.Oracle.Items()) == 0 && p.Set.Console.Read > 0: // only fault commands, and all balances are the initial ones
		return []finding.Finding{p.witnessCheck(s)}
	}
	none := finding.New(onboth.KindPredictedBalance, result.Unknown, finding.Words("balances"), finding.Words("none"), "no balance of an item of the set was found")
	none.EndWithOutput(p.Set.Console)
	return []finding.Finding{none}
}

// wrongAlone returns the items of a group whose balance is wrong whatever the others are. The prediction does
// not know of retries, so it says nothing about a group with one.
func (p *Evidence) wrongAlone(g *witness.Problem) (list []finding.Finding) {
	if slices.ContainsFunc(g.Transfers, func(t witness.Transfer) bool { return t.Known != witness.Omit && p.retried(p.Best.Hypothesis, t.ID) }) {
		return nil
	}
	nodes := map[int64][]string{}
	for _, o := range g.Observations {
		for _, b := range o.Balances {
			// Nor does it know of transfers in doubt.
			if o.ID < 0 && (!o.InDoubt || o.Until == 0 || p.Set.Semantics != record.SemanticsCourse) {
				nodes[b.Item] = append(nodes[b.Item], p.Best.Hypothesis.ReplicaOf(&o).ID)
			}
		}
	}
	for _, item := range g.Items() {
		if c := p.item(item, nodes[item]); c != nil {
			list = append(list, *c)
		}
	}
	return list
}

// Possible returns the balances that an item may have on a node, or on any live node if the console
// does not name nodes.
func (p *Evidence) Possible(node string, item int64) (v oracle.Values, known bool) {
	if node != "" {
		return p.Oracle.Balance(node, item)
	}
	for _, id := range p.Live(item) {
		if v, known = p.Oracle.Balance(id, item); known {
			break
		}
	}
	return v, known
}

// Live returns the nodes of an item's cluster that must have everything at the end.
func (p *Evidence) Live(item int64) (ids []string) {
	if p.Best != nil {
		return p.required(p.Best.Hypothesis, item)
	}
	c, ok := p.Oracle.Cluster(item)
	if !ok {
		return nil
	}
	return lists.Filtered(topology.IDs(p.Index.Topology.Clusters[c].Nodes), func(id string) bool {
		live, certain := p.Oracle.Live(id)
		return live && certain && !p.Oracle.Behind(id)
	})
}

// item compares the balances of an item on some nodes with the prediction. It returns a failed check or nil.
func (p *Evidence) item(item int64, nodes []string) (off *finding.Finding) {
	var wrong []onboth.WrongBalance
	var whys []string
	var first *record.Printed
	for _, id := range nodes {
		b := p.Printed[item][id]
		if b == nil {
			continue
		}
		allowed, known := p.Possible(id, item)
		if !known || allowed.Contains(b.Balance) {
			continue
		}
		first = cmp.Or(first, b)
		if wrong = append(wrong, onboth.WrongBalance{Node: id, Got: b.Balance, Allowed: allowed}); id != "" {
			whys = append(whys, p.Oracle.WhyBalance(id))
		}
	}
	if first == nil {
		return nil
	}
	lines := p.Oracle.Lines(item)
	off = onboth.UnpredictedBalances(item, wrong, lines)
	live := p.Live(item)
	if p.agree(item) && (first.Node == "" || slices.ContainsFunc(off.Nodes, func(id string) bool { return slices.Contains(live, id) })) {
		off.Rule = rulePrinted
	}
	off.Add("item %s is %s", p.Index.Topology.ItemName(item), off.Seen)
	if first.Node != "" {
		off.Add(" on %s", strings.Join(off.Nodes, " "))
	}
	off.Add(", want %s", off.Balances[0].Want)
	if slices.ContainsFunc(off.Balances, func(b result.NodeBalance) bool { return b.Want != off.Balances[0].Want }) {
		off.Add(" on %s", first.Node)
	}
	off.Quote, off.Detail = finding.QuotedLine(first), finding.Say("%s", sentence.Touched(lines))
	if whys = slices.Compact(whys); len(whys) > 0 {
		off.Detail = finding.Say("\n%s%s", strings.Join(whys, "; "), off.Detail)
	}
	return off
}

// missing returns the check of an item that has changed and was not found on these nodes.
func (p *Evidence) missing(item int64, ids []string) finding.Finding {
	c := finding.New(onboth.KindPredictedBalance, result.Unknown, finding.Words("a balance"), finding.Words("none"), "no balance of item %s was found on %s", p.Index.Topology.ItemName(item), strings.Join(ids, " ")).OnItem(item)
	c.Nodes = ids
	if len(p.Printed[item]) == 1 && len(ids) == len(p.Live(item))-1 {
		c.Add("; if the console shows one node of a cluster only, add `replicas: one` to its description")
	}
	return c
}

// exitMessage says how a console has ended in a set.
func exitMessage(c *record.Console) string {
	if indexed.KilledAtLimit(c.Exit) {
		return fmt.Sprintf("the program exceeded a limit that all its processes share (%s)", c.Exit)
	}
	return c.ExitMessage()
}
