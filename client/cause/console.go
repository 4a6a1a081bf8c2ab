package cause

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/check"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// console returns the causes of a set that was run with the submission's own console. Checks are grouped by
// what they show, and by why their items have no witness. What is unknown has no cause.
func console(set *record.Set, v *check.SetVerdict, open []int) []check.Cause {
	open = slices.DeleteFunc(slices.Clone(open), func(i int) bool { return v.Checks[i].Verdict != check.Fail })
	wrong := map[int]int{}      // by check: the position of the transfer that it is about, or -1
	overdrawn := map[int]bool{} // transfers that left less than nothing
	for _, i := range open {
		if c := &v.Checks[i]; c.Source == check.SourceOracle || c.Check == check.CheckWitness {
			wrong[i] = transferOf(set, c)
			if wrong[i] >= 0 && negative(c) && !differs(set, c) {
				overdrawn[wrong[i]] = true
			}
		}
	}
	slices.SortStableFunc(open, func(a, b int) int { // the sender shows an overdraft best
		switch x, y := negative(&v.Checks[a]), negative(&v.Checks[b]); {
		case x == y:
			return 0
		case x:
			return -1
		}
		return 1
	})
	var list []check.Cause
	for _, i := range open {
		c := &v.Checks[i]
		m := expectedFile
		switch {
		case c.Check == "process" && set.Console.Crashed != "":
			m = crashed
		case c.Check == "process":
			m = exits
		case c.Target == "more" && len(list) > 0:
			m = nil
		case c.Check == check.CheckWitness:
			if at := slices.IndexFunc(list, func(o check.Cause) bool { return shareItem(o.Items, c.Items) }); at >= 0 {
				list[at].Checks = append(list[at].Checks, i)
				continue
			}
			m = unwitnessed[c.Actual]
		case c.Check == "overdraft":
			m = overdraft
		case c.Check == testset.CheckOutcome && c.Expected == string(outcome.Invalid):
			m = invalidDone
		case c.Check == testset.CheckOutcome:
			m = unavailable
		case c.Source == check.SourceOracle && learnedWhileDown(set, c):
			m = ignored
		case c.Source == check.SourceOracle && mistakeOfGroup(v, c) == noMajority:
			m = noMajority
		case c.Source == check.SourceOracle && differs(set, c):
			m = partsPrinted
		case c.Source == check.SourceOracle && overdrawn[wrong[i]]:
			m = overdraft
		case c.Source == check.SourceOracle:
			m = mistakeOfGroup(v, c)
		case len(list) > 0:
			m = nil // a row that follows from the others
		}
		at := max(len(list)-1, 0)
		if m != nil {
			at = slices.IndexFunc(list, func(o check.Cause) bool { return o.Name == m.name })
		}
		if at < 0 || len(list) == 0 {
			evidence, _, _ := strings.Cut(c.Message, "\n")
			out := check.Cause{Name: m.name, Title: m.title, Rule: cmp.Or(c.Rule, m.rule), Nodes: c.Nodes, Evidence: clip(evidence)}
			if m == overdraft || m == ignored || m == noMajority {
				out.Rule = m.rule
			}
			if k, known := wrong[i]; known && k >= 0 {
				out.Line, out.Command = set.Set.Commands[k].Line, set.Set.Commands[k].Text
				if m != partsPrinted && m != ignored && c.Check != testset.CheckOutcome && set.Set.Commands[k].Kind == testset.Transfer {
					out.Evidence = explained(set, k, out.Evidence)
				}
			}
			at, list = len(list), append(list, out)
		}
		list[at].Checks, list[at].Items = append(list[at].Checks, i), merged(list[at].Items, c.Items)
		text, _, _ := strings.Cut(c.Target, "@")
		if item, err := strconv.ParseInt(text, 10, 64); err == nil && c.Check == testset.CheckBalance {
			list[at].Items = merged(list[at].Items, []int64{item})
		}
	}
	return list[:min(len(list), MaxCauses)]
}

// unwitnessed has the mistakes by the reason why a group of items has no witness.
var unwitnessed = map[string]*mistake{
	check.ReplicasDiffer: partsPrinted, check.WrongTotal: wrongPrinted, check.WrongBalances: wrongPrinted, check.WrongLag: partsPrinted,
	check.WrongAnswer: contradicted, check.WithoutMajority: noMajority, check.WithoutReason: dropped,
}

// mistakeOfGroup names the mistake behind a wrong balance on which the replicas agree.
func mistakeOfGroup(v *check.SetVerdict, balance *check.Check) *mistake {
	text, _, _ := strings.Cut(balance.Target, "@")
	item, _ := strconv.ParseInt(text, 10, 64)
	for i := range v.Checks {
		if c := &v.Checks[i]; slices.Contains(c.Items, item) && (c.Actual == check.WithoutReason || c.Actual == check.WithoutMajority) {
			return unwitnessed[c.Actual]
		}
	}
	return wrongPrinted
}

func shareItem(a, b []int64) bool {
	return slices.ContainsFunc(a, func(item int64) bool { return slices.Contains(b, item) })
}

// negative reports whether a check found a balance below zero.
func negative(c *check.Check) bool {
	return c.Check == testset.CheckBalance && slices.ContainsFunc(strings.Split(c.Actual, ", "), func(b string) bool { return strings.HasPrefix(b, "-") })
}

// transferOf returns the position of the transfer that a wrong balance most likely comes from, or -1: one
// of the amount by which it is wrong, else the first that names the item.
func transferOf(set *record.Set, c *check.Check) int {
	if c.Check != testset.CheckBalance {
		return slices.IndexFunc(set.Set.Commands, func(o testset.Command) bool { return len(c.Lines) > 0 && o.Line == c.Lines[0] })
	}
	text, _, _ := strings.Cut(c.Target, "@")
	item, errItem := strconv.ParseInt(text, 10, 64)
	want, errWant := strconv.ParseInt(c.Expected, 10, 64)
	got, errGot := strconv.ParseInt(c.Actual, 10, 64)
	if errItem != nil {
		return -1
	}
	first := -1
	for i := range set.Set.Commands {
		t := &set.Set.Commands[i]
		if t.Kind != testset.Transfer || t.From != item && t.To != item {
			continue
		}
		if errWant == nil && errGot == nil && max(got-want, want-got) == t.Amount {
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
func explained(set *record.Set, transfer int, evidence string) string {
	if k := slices.IndexFunc(set.Console.Said, func(s record.Said) bool { return s.Command == transfer }); k >= 0 {
		evidence, _, _ = strings.Cut(evidence, "; line ")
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
func differs(set *record.Set, c *check.Check) bool {
	item, _, _ := strings.Cut(c.Target, "@")
	for i := range set.Console.Balances {
		p := &set.Console.Balances[i]
		if p.Node != "" && strconv.FormatInt(p.Item, 10) == item && !slices.Contains(c.Nodes, p.Node) && slices.Contains(set.LiveAtEnd, p.Node) {
			return true
		}
	}
	return false
}

// learnedWhileDown reports whether the nodes of a check are down, and show the balance of a live one.
func learnedWhileDown(set *record.Set, c *check.Check) bool {
	live := func(node string) bool { return slices.Contains(set.LiveAtEnd, node) }
	item, _, _ := strings.Cut(c.Target, "@")
	return len(c.Nodes) > 0 && !slices.ContainsFunc(c.Nodes, live) && slices.ContainsFunc(set.Console.Balances, func(p record.Printed) bool {
		return live(p.Node) && strconv.FormatInt(p.Item, 10) == item && strconv.FormatInt(p.Balance, 10) == c.Actual
	})
}
