package judge

import (
	"cmp"
	"fmt"
	"slices"

	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// consoleCauses returns the causes of a set that was run with the submission's own console. Checks are grouped by
// what they show, and by why their items have no witness. What is unknown has no cause.
func (j *judgement) consoleCauses(open []int) []Cause {
	set := j.set
	open = slices.DeleteFunc(slices.Clone(open), func(i int) bool { return j.findings[i].verdict != Fail })
	wrong := map[int]int{}      // by check: the position of the transfer that it is about, or -1
	overdrawn := map[int]bool{} // transfers that left less than nothing
	for _, i := range open {
		if c := &j.findings[i]; kinds[c.kind].source == SourceOracle || c.kind.aboutWitness() {
			wrong[i] = transferOf(set, c)
			if wrong[i] >= 0 && negative(c) && !differs(set, c) {
				overdrawn[wrong[i]] = true
			}
		}
	}
	slices.SortStableFunc(open, func(a, b int) int { // the sender shows an overdraft best
		switch x, y := negative(&j.findings[a]), negative(&j.findings[b]); {
		case x == y:
			return 0
		case x:
			return -1
		}
		return 1
	})
	var list []Cause
	for _, i := range open {
		c := &j.findings[i]
		m := expectedFile
		switch {
		case c.kind == kindProcess && set.Console.Crashed != "":
			m = crashed
		case c.kind == kindProcess:
			m = exits
		case c.omitted > 0 && len(list) > 0:
			m = nil
		case c.kind.aboutWitness():
			if at := slices.IndexFunc(list, func(o Cause) bool { return shareItem(o.Items, c.items) }); at >= 0 {
				list[at].Checks = append(list[at].Checks, i)
				continue
			}
			m = unwitnessed[c.kind]
		case c.kind == kindOverdraft:
			m = overdraft
		case c.kind == kindOutcome && c.wanted.outcome == outcome.Invalid:
			m = invalidDone
		case c.kind == kindOutcome:
			m = unavailable
		case c.kind == kindNodeBalance && learnedWhileDown(set, c):
			m = ignored
		case c.kind == kindNodeBalance && mistakeOfGroup(j, c) == noMajority:
			m = noMajority
		case c.kind == kindNodeBalance && differs(set, c):
			m = partsPrinted
		case c.kind == kindNodeBalance && overdrawn[wrong[i]]:
			m = overdraft
		case c.kind == kindNodeBalance:
			m = mistakeOfGroup(j, c)
		case len(list) > 0:
			m = nil // a row that follows from the others
		}
		at := max(len(list)-1, 0)
		if m != nil {
			at = slices.IndexFunc(list, func(o Cause) bool { return o.Name == m.name })
		}
		if at < 0 || len(list) == 0 {
			out := Cause{Name: m.name, Title: m.title, Rule: cmp.Or(c.rule, m.rule), Nodes: c.nodes, Evidence: c.evidence()}
			if m == overdraft || m == ignored || m == noMajority {
				out.Rule = m.rule
			}
			if k, known := wrong[i]; known && k >= 0 {
				out.Line, out.Command = set.Set.Commands[k].Line, set.Set.Commands[k].Text
				if m != partsPrinted && m != ignored && c.kind != kindOutcome && set.Set.Commands[k].Kind == testset.Transfer {
					out.Evidence = explained(set, k, c)
				}
			}
			at, list = len(list), append(list, out)
		}
		list[at].Checks, list[at].Items = append(list[at].Checks, i), merged(list[at].Items, c.items)
		if c.kind == kindNodeBalance && c.item != 0 {
			list[at].Items = merged(list[at].Items, []int64{c.item})
		}
	}
	return list[:min(len(list), MaxCauses)]
}

// unwitnessed has the mistakes by the reason why a group of items has no witness.
var unwitnessed = map[kind]*mistake{
	kindReplicasDiffer: partsPrinted, kindWrongTotal: wrongPrinted, kindWrongBalances: wrongPrinted, kindWrongLag: partsPrinted,
	kindWrongAnswer: contradicted, kindWithoutMajority: noMajority, kindWithoutReason: dropped,
}

// mistakeOfGroup names the mistake behind a wrong balance on which the replicas agree.
func mistakeOfGroup(j *judgement, balance *finding) *mistake {
	item := balance.item
	for i := range j.findings {
		if c := &j.findings[i]; slices.Contains(c.items, item) && (c.kind == kindWithoutReason || c.kind == kindWithoutMajority) {
			return unwitnessed[c.kind]
		}
	}
	return wrongPrinted
}

func shareItem(a, b []int64) bool {
	return slices.ContainsFunc(a, func(item int64) bool { return slices.Contains(b, item) })
}

// negative reports whether a check found a balance below zero.
func negative(c *finding) bool {
	return slices.ContainsFunc(c.balances, func(b NodeBalance) bool { return b.Got < 0 })
}

// transferOf returns the position of the transfer that a wrong balance most likely comes from, or -1: one
// of the amount by which it is wrong, else the first that names the item.
func transferOf(set *record.Set, c *finding) int {
	if c.kind != kindNodeBalance {
		return slices.IndexFunc(set.Set.Commands, func(o testset.Command) bool { return len(c.lines) > 0 && o.Line == c.lines[0] })
	}
	item, want, got := c.item, c.wanted.number, c.seen.number
	if item == 0 {
		return -1
	}
	first := -1
	for i := range set.Set.Commands {
		t := &set.Set.Commands[i]
		if t.Kind != testset.Transfer || t.From != item && t.To != item {
			continue
		}
		if c.wanted.isNumber && c.seen.isNumber && max(got-want, want-got) == t.Amount {
			return i
		}
		if first < 0 {
			first = i
		}
	}
	return first
}

// explained adds to the evidence of a wrong balance what the program printed about the transfer, which
// says more than the line with the balance, and whether the server that was asked had been down.
func explained(set *record.Set, transfer int, c *finding) string {
	evidence := c.evidence()
	if k := slices.IndexFunc(set.Console.Said, func(s record.Said) bool { return s.Command == transfer }); k >= 0 {
		evidence = clip(c.message.String())
		evidence += fmt.Sprintf("; the program printed: %s", set.Console.Said[k].Text)
	}
	owner, _ := set.Topology.Items.Cluster(set.Set.Commands[transfer].From)
	for _, n := range set.Topology.Clusters[owner].Nodes {
		if missed := set.Console.Missed[n.ID]; missed > 0 && slices.Contains(set.Set.Contacts, n.ID) {
			evidence += fmt.Sprintf("; %s, which the client asks, was down in set %d", n.ID, missed)
		}
	}
	return evidence
}

// differs reports whether another live node of the cluster shows another balance of the item than
// the nodes of a check.
func differs(set *record.Set, c *finding) bool {
	for i := range set.Console.Balances {
		p := &set.Console.Balances[i]
		if p.Node != "" && p.Item == c.item && !slices.Contains(c.nodes, p.Node) && slices.Contains(set.LiveAtEnd, p.Node) {
			return true
		}
	}
	return false
}

// learnedWhileDown reports whether the nodes of a check are down, and show the balance of a live one.
func learnedWhileDown(set *record.Set, c *finding) bool {
	live := func(node string) bool { return slices.Contains(set.LiveAtEnd, node) }
	return len(c.nodes) > 0 && !slices.ContainsFunc(c.nodes, live) && slices.ContainsFunc(set.Console.Balances, func(p record.Printed) bool {
		return live(p.Node) && p.Item == c.item && c.seen.isNumber && p.Balance == c.seen.number
	})
}
