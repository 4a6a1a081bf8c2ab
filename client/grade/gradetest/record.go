package gradetest

import (
	"slices"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/input/plan"
	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/internal/trace"
)

// Pretend invents results for a set, so that every field with items is used.
func Pretend(set *plan.Set) *record.Set {
	r := &record.Set{Set: set.Set, Topology: set.Topology, StartBalances: map[int64]int64{}}
	node := record.Node{ID: "n1", Balances: map[int64]int64{}}
	for _, c := range set.Commands {
		if c.Marker() {
			continue
		}
		r.Calls = append(r.Calls, record.Call{Command: c, Reply: outcome.Reply{Outcome: outcome.Committed}})
		if c.Kind == testset.Read {
			node.Balances[c.Item] = int64(c.Line)
			r.StartBalances[c.Item] = 10
			node.LockTable = append(node.LockTable, record.Lock{Item: c.Item})
			r.Audit = append(r.Audit, record.AuditRead{Item: c.Item})
			continue
		}
		row := record.LogRow{Kind: "transfer", From: c.From, To: c.To, Amount: c.Amount, Text: c.Text}
		node.Log = append(node.Log, row, record.LogRow{Kind: "no-op", Text: "no-op"})
		node.Statuses = append(node.Statuses, record.StatusRow{Text: c.Text})
		r.Views = append(r.Views, record.View{Entries: []record.LogRow{row}})
	}
	slices.SortFunc(r.Audit, func(a, b record.AuditRead) int { return int(a.Item - b.Item) })
	r.Nodes = []record.Node{node}
	t := record.TraceOf(time.Time{}, r)
	for _, c := range set.Commands {
		t.Events = append(t.Events, trace.Event{Kind: trace.Apply, Item: c.Item + c.From})
	}
	r.Trace, _ = trace.Pack(t) // plain data
	return r
}
