package judge

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/internal/judge/witness"
	"paxbank/client/oracle"
	"paxbank/client/record"
	"paxbank/client/testset"
	"paxbank/internal/topology"
)

// The rules that wrong balances break.
const (
	rulePrinted  = "a transfer is committed exactly if its sender has the money; then it changes both balances by its amount, once"
	ruleReplicas = "a live replica has applied everything that its cluster committed, and a failed node keeps its state"
)

// consoleFindings makes the findings of a set that was run with the submission's own console: that a witness
// explains all that it showed, and the rows of the expected file for balances and views.
func (j *judgement) consoleFindings() []finding {
	set, rows := j.set, j.rows
	out := problemsOf(set)
	if set.Console.Exit != "" {
		out = append(out, found(kindProcess, Fail, words("runs"), words("%s", set.Console.Exit), "%s", exitMessage(set.Console)).titled("console"))
	}
	stopped := len(out) > 0
	if stopped {
		out[0].endWithOutput(set.Console)
	}
	p, err := searchPrinted(set, wholeBudget)
	if err != nil {
		return append(out, *notComparable("the oracle cannot evaluate the set: %v", err))
	}
	j.printed = p
	if p.best.distance == 0 {
		p.best.cancelled = p.cancelling(p.best)
	}
	j.coverBalances(p)
	out = slices.Concat(out, p.verdict(stopped), j.answerFindings(p))
	prospect := NewProspect(p.set, p.e)
	for i := range rows {
		if rows[i].Check == testset.CheckBalance {
			out = append(out, p.row(&rows[i], prospect))
			continue
		}
		c := (&facts{index: p.index}).expectation(&rows[i])
		if c.verdict == Fail && len(set.Views) == 0 {
			c.unknown("no new-view message was found, want %s", rows[i].Expected)
		}
		out = append(out, c)
	}
	if p.Unheard() && slices.ContainsFunc(out, fails) {
		j.printed = nil
		return []finding{unheard(set)}
	}
	return out
}

// unheard returns the check of a set that perhaps was not run.
func unheard(set *record.Set) finding {
	n, c := set.Console.NoEffect, found(kindNotRun, Unknown, words("balances that change"), words("none"), "").titled("set %d", set.Set.Number)
	if n.Since != set.Set.Number {
		c.message = say("still no balance has changed, as in set %d", n.Since)
		return c
	}
	typed, answer := strconv.Quote(n.Typed), "showed its prompt again"
	if n.Typed == "" {
		typed = "Enter"
	}
	if n.Answer != "" {
		answer = "answered " + strconv.Quote(n.Answer)
	}
	c.message = say("`next` in the description of the console may be wrong: to %s the program %s, and no balance has changed", typed, answer)
	return c
}

// agree reports whether all live nodes of an item's cluster show the same balance.
func (p *printed) agree(item int64) bool {
	var one *record.Printed
	for _, id := range p.live(item) {
		b := p.by[item][id]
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

// shownByConsole reports whether the console of a set can show what a row wants.
func shownByConsole(set *record.Set, row *testset.Expectation) bool {
	return row.Check == testset.CheckBalance || row.Check == testset.CheckViews && !set.NoViews
}

// verdict returns the checks that follow from the search for a witness. explained: it is known why
// something is missing.
func (p *printed) verdict(explained bool) []finding {
	s := p.best
	unknown := func(actual, format string, args ...any) finding {
		return found(kindWitness, Unknown, words(oneExecution), words("%s", actual), format, args...)
	}
	if s.incomplete {
		return p.unsettled(s)
	}
	var wrong, open []finding
	for _, g := range slices.Concat(s.refuted, s.unsettled) {
		wrong = append(wrong, p.wrongAlone(g)...)
	}
	wrong = append(limited(wrong, "items with a wrong balance"), limited(p.refutations(s), "groups of items without a witness")...)
	for _, item := range slices.Sorted(maps.Keys(s.missing)) {
		open = append(open, p.missing(item, s.missing[item]))
	}
	if open = limited(open, "items without a balance"); len(open) > 0 && !explained {
		open[0].endWithOutput(p.Console)
	}
	unread := slices.DeleteFunc(p.e.Items(), func(item int64) bool { return !p.open[item] })
	switch {
	case len(wrong)+len(open) > 0:
		return append(wrong, open...)
	case len(s.unsettled) > 0:
		return p.unsettled(s)
	case len(unread) > 0:
		return []finding{unknown("no known start", "the set before left open what item %s began with", firstFew(unread, maxNamed, p.top.ItemName))}
	case s.compared > 0:
		return []finding{found(kindNodeBalance, Pass, words("as predicted"), words("%d balances", s.compared), ""), p.witnessCheck(s)}
	case explained:
		return nil
	case len(p.Balances) > 0:
		return []finding{unknown("nothing to compare", "%d balances were read, but only on nodes that may lag or may not hold the item", len(p.Balances))}
	case len(p.e.Items()) == 0 && p.Read > 0: // only fault commands, and all balances are the initial ones
		return []finding{p.witnessCheck(s)}
	}
	none := found(kindNodeBalance, Unknown, words("balances"), words("none"), "no balance of an item of the set was found")
	none.endWithOutput(p.Console)
	return []finding{none}
}

// wrongAlone returns the items of a group whose balance is wrong whatever the others are. The prediction does
// not know of retries, so it says nothing about a group with one.
func (p *printed) wrongAlone(g *witness.Problem) (list []finding) {
	if slices.ContainsFunc(g.Transfers, func(t witness.Transfer) bool { return t.Known != witness.Omit && p.retried(p.best.hypothesis, t.ID) }) {
		return nil
	}
	nodes := map[int64][]string{}
	for _, o := range g.Observations {
		for _, b := range o.Balances {
			// Nor does it know of transfers in doubt.
			if o.ID < 0 && (!o.InDoubt || o.Until == 0 || p.set.Semantics != record.SemanticsCourse) {
				nodes[b.Item] = append(nodes[b.Item], p.best.replica(&o).ID)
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

// possible returns the balances that an item may have on a node, or on any live node if the console
// does not name nodes.
func (p *printed) possible(node string, item int64) (v oracle.Values, known bool) {
	if node != "" {
		return p.e.Balance(node, item)
	}
	for _, id := range p.live(item) {
		if v, known = p.e.Balance(id, item); known {
			break
		}
	}
	return v, known
}

// live returns the nodes of an item's cluster that must have everything at the end.
func (p *printed) live(item int64) (ids []string) {
	if p.best != nil {
		return p.required(p.best.hypothesis, item)
	}
	c, ok := p.e.Cluster(item)
	if !ok {
		return nil
	}
	return filtered(topology.IDs(p.top.Clusters[c].Nodes), func(id string) bool {
		live, certain := p.e.Live(id)
		return live && certain && !p.e.Behind(id)
	})
}

// item compares the balances of an item on some nodes with the prediction. It returns a failed check or nil.
func (p *printed) item(item int64, nodes []string) (off *finding) {
	var wrong []misshown
	var whys []string
	var first *record.Printed
	for _, id := range nodes {
		b := p.by[item][id]
		if b == nil {
			continue
		}
		allowed, known := p.possible(id, item)
		if !known || allowed.Contains(b.Balance) {
			continue
		}
		first = cmp.Or(first, b)
		if wrong = append(wrong, misshown{id, b.Balance, allowed}); id != "" {
			whys = append(whys, p.e.WhyBalance(id))
		}
	}
	if first == nil {
		return nil
	}
	lines := p.e.Lines(item)
	off = wrongNodeBalance(item, wrong, lines)
	live := p.live(item)
	if p.agree(item) && (first.Node == "" || slices.ContainsFunc(off.nodes, func(id string) bool { return slices.Contains(live, id) })) {
		off.rule = rulePrinted
	}
	off.add("item %s is %s", p.top.ItemName(item), off.seen)
	if first.Node != "" {
		off.add(" on %s", strings.Join(off.nodes, " "))
	}
	off.add(", want %s", off.balances[0].Want)
	if slices.ContainsFunc(off.balances, func(b NodeBalance) bool { return b.Want != off.balances[0].Want }) {
		off.add(" on %s", first.Node)
	}
	off.quote, off.detail = quotedLine(first), say("%s", touched(lines))
	if whys = slices.Compact(whys); len(whys) > 0 {
		off.detail = say("\n%s%s", strings.Join(whys, "; "), off.detail)
	}
	return off
}

// missing returns the check of an item that has changed and was not found on these nodes.
func (p *printed) missing(item int64, ids []string) finding {
	c := found(kindNodeBalance, Unknown, words("a balance"), words("none"), "no balance of item %s was found on %s", p.top.ItemName(item), strings.Join(ids, " ")).onItem(item)
	c.nodes = ids
	if len(p.by[item]) == 1 && len(ids) == len(p.live(item))-1 {
		c.add("; if the console shows one node of a cluster only, add `replicas: one` to its description")
	}
	return c
}

// row checks a row of the expected file for a balance.
func (p *printed) row(e *testset.Expectation, prospect *Prospect) finding {
	c := finding{kind: kindRow, row: e, verdict: Pass}
	nodes := p.live(e.Item)
	if e.Node != "" {
		nodes = []string{e.Node}
	}
	if p.OneReplica || p.by[e.Item][""] != nil {
		nodes = slices.DeleteFunc(append(nodes, ""), func(id string) bool { return p.by[e.Item][id] == nil })
	}
	var values, lacking []string
	for _, id := range nodes {
		b := p.by[e.Item][id]
		if b == nil {
			lacking = append(lacking, id)
			continue
		}
		values = including(values, strconv.FormatInt(b.Balance, 10))
		if e.Holds(float64(b.Balance)) {
			continue
		}
		// The set may leave open which of several results it has.
		if allowed, known := p.possible(id, e.Item); known && allowed.Contains(b.Balance) && holdsOneOf(e, allowed) && len(p.best.refuted) == 0 {
			c.remark = true
			continue
		}
		c.verdict = Fail
		c.message, c.quote = say("item %s is %d, want %s", p.top.ItemName(e.Item), b.Balance, e.Expected), quotedLine(b)
	}
	switch c.seen = words("%s", strings.Join(values, ", ")); {
	case c.verdict == Fail:
	case values == nil:
		c.unknown("no balance of item %s was found", p.top.ItemName(e.Item))
	case lacking != nil:
		c.unknown("no balance of item %s was found on %s", p.top.ItemName(e.Item), strings.Join(lacking, " "))
	case c.remark && len(p.best.unsettled) > 0:
		c.unknown("item %s is %s, want %s; no witness for that was found", p.top.ItemName(e.Item), c.seen, e.Expected)
	case c.remark:
		c.verdict, c.remark = Fail, false
		c.message = say("item %s is %s, want %s", p.top.ItemName(e.Item), c.seen, e.Expected)
		c.excuseBy(prospect.meets(e))
	}
	return c
}
