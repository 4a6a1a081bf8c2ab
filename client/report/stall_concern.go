package report

import (
	"slices"

	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// This file chooses the facts of a stall for the last screen, on which they must not push out the history of an item.

const stallLead = "What paxbank saw: "

// factsBelowExplanation prints all facts of a set's stall if they are all that explains it. Below the history of an item, it
// prints only those of the nodes concerned.
func (p *printer) factsBelowExplanation(set *record.Set, v *result.SetVerdict, size statementSize) {
	switch {
	case set.Stall == nil || len(v.Statements) == 0:
		p.hang(stallLead, set, v, stackLines)
	case size.facts:
		concerning := *set.Stall
		concerning.Nodes = nodesConcerned(set.Stall, &v.Statements[0])
		if len(concerning.Nodes) > 0 || len(concerning.Calls) > 0 {
			p.stall(stallLead, set.Topology, &concerning, stallLines)
			p.stacks(&concerning, stackLines/2)
		}
	}
}

// nodesConcerned returns the nodes of a stall that are unwell, and those that a statement is about if they have stacks.
func nodesConcerned(facts *record.Stall, s *result.Statement) []record.StalledNode {
	return lists.Filtered(facts.Nodes, func(n record.StalledNode) bool {
		return isUnwell(facts, &n) || slices.Contains(s.Nodes, n.ID) && len(n.Stacks) > 0
	})
}

func isUnwell(facts *record.Stall, n *record.StalledNode) bool {
	isOutOfOrder := n.Role == record.Silent || n.Role == record.StatusFails || n.Role == record.Crashed
	return isOutOfOrder || n.Exception != "" || slices.Contains(facts.Asked, n.ID)
}

// needsItsStall reports whether the set to begin with has a node that is unwell, which may explain the wrong item itself.
func needsItsStall(run *record.Run, rv *result.RunVerdict) bool {
	i := setToBeginWith(run, rv)
	if i < 0 || run.Sets[i].Stall == nil || len(rv.Sets[i].Statements) == 0 {
		return true
	}
	facts := run.Sets[i].Stall
	return slices.ContainsFunc(facts.Nodes, func(n record.StalledNode) bool { return isUnwell(facts, &n) })
}
