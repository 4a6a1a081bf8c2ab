package onnodes

import (
	"maps"
	"slices"
	"time"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/result"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
	"paxbank/internal/history"
)

// levelRules say what a read of each level has to return, for messages.
var levelRules = map[testset.Level]string{
	testset.Linearizable: "a read reflects every transfer that was acknowledged before the read was sent, and no undecided one",
	testset.Quorum:       "a quorum read reflects every transfer that was acknowledged before it was sent, and no undecided one",
	testset.Session:      "a session read reflects the transfers that its client was told are committed, and nothing older than the client has read",
	testset.Eventual:     "an eventual read returns a balance that was decided, and after a fault command none from before it, except at a node that is cut off or behind",
}

// levels checks reads of the weaker levels if commands take effect in any order. Otherwise the
// prediction says exactly what each of them may return.
//
// Some order of the transfers of an item has to explain all its reads. Each takes a place in
// the sequence of the item's balances: a session read one between its start and its end; a
// quorum read one after the last transfer that had ended when it began; an eventual read any
// since its batch began. A balance that occurs several times counts for each of its places.
func (f *Evidence) levels() []finding.Finding {
	if f.Set.Order != record.OrderFree || f.historyBudget == 0 {
		return nil
	}
	calls, began := f.callsOfWeaklyReadItems(), f.batchStarts()
	var out []finding.Finding
	carried := f.possibleStart()
	for _, item := range slices.Sorted(maps.Keys(calls)) {
		if _, open := carried[item]; open {
			continue // transfers of earlier sets may change it at any time
		}
		ops, start := f.itemHistory(item, calls[item], began)
		r := history.CheckSteps(start, ops, f.historyBudget/10)
		if r.Verdict == history.Yes {
			continue
		}
		c := finding.New(KindLevels, result.Unknown, finding.Words("one sequence of balances"), finding.Words("%s", r.Verdict), "item %d: %s%s", item, r.Reason, f.lines(r.Ops)).OnItem(item)
		if r.Verdict == history.No {
			c.Verdict, c.Rule = result.Fail, f.brokenLevel(r.Ops)
			c.Add(": %s", c.Rule)
		}
		c.Lines = f.callLines(r.Ops, finding.MaxListed)
		out = append(out, c)
	}
	return finding.Limit(out, "items with reads that no order explains")
}

// brokenLevel returns the rule of the weakest level among the reads of a refutation: the others
// would be right without them.
func (f *Evidence) brokenLevel(calls []int) string {
	weakest := testset.Linearizable
	order := []testset.Level{testset.Linearizable, testset.Quorum, testset.Session, testset.Eventual}
	for _, i := range calls {
		if i >= 0 && slices.Index(order, f.Set.Calls[i].Command.Level) > slices.Index(order, weakest) {
			weakest = f.Set.Calls[i].Command.Level
		}
	}
	return levelRules[weakest]
}

// callsOfWeaklyReadItems returns the positions of all calls of each item that was read at a weaker level.
func (f *Evidence) callsOfWeaklyReadItems() map[int64][]int {
	calls := map[int64][]int{}
	for i := range f.Set.Calls {
		if c := &f.Set.Calls[i]; c.Command.Level != testset.Linearizable && c.Outcome == outcome.Value {
			calls[c.Command.Item] = nil
		}
	}
	for i := range f.Set.Calls {
		for _, item := range slices.Compact(f.Set.Calls[i].Command.Items()) {
			if list, read := calls[item]; read {
				calls[item] = append(list, i)
			}
		}
	}
	return calls
}

// batchStarts returns when the first call of each batch began.
func (f *Evidence) batchStarts() map[int]time.Duration {
	began := map[int]time.Duration{}
	for i := range f.Set.Calls {
		c := &f.Set.Calls[i]
		if first, known := began[c.Batch]; !known || c.Start < first {
			began[c.Batch] = c.Start
		}
	}
	return began
}

// itemHistory returns the operations of one item's calls. A transfer moves money between the item and
// an artificial one that no other operation uses, since other items constrain nothing here.
func (f *Evidence) itemHistory(item int64, calls []int, began map[int]time.Duration) (ops []history.Op, start func(int64) int64) {
	funds := map[int64]int64{item: f.Set.StartBalance(item)}
	var ended []time.Duration // of the transfers of the item
	for _, i := range calls {
		c := &f.Set.Calls[i]
		t := &c.Command
		if t.Kind != testset.Transfer || c.Outcome != outcome.Committed && c.Outcome.Definite() {
			continue
		}
		outside := -int64(i) - 1
		op := history.Op{ID: i, From: item, To: outside, Amount: t.Amount, Call: c.Start, Return: max(c.End, c.ResolvedAt), Outcome: history.Committed}
		op.Hint, op.Likely = f.hint(c)
		if t.To == item {
			op.From, op.To = outside, item
			funds[outside] = t.Amount
		}
		if !c.Outcome.Definite() {
			op.Outcome = history.Indeterminate
		} else {
			ended = append(ended, op.Return)
		}
		ops = append(ops, op)
	}
	for _, i := range calls {
		c := &f.Set.Calls[i]
		if c.Kind != "read" || c.Outcome != outcome.Value {
			continue
		}
		op := history.Op{ID: i, Read: true, Item: item, Value: c.Value, Call: c.Start, Return: c.End, Outcome: history.Value}
		switch c.Command.Level {
		case testset.Quorum:
			op.Call = 0
			for _, end := range ended {
				if end < c.Start {
					op.Call = max(op.Call, end+1)
				}
			}
		case testset.Eventual:
			if op.Call = began[c.Batch]; f.mayLag(i) {
				op.Call = 0
			}
		}
		ops = append(ops, op)
	}
	return ops, func(i int64) int64 { return funds[i] }
}

// mayLag reports whether a node that may have answered a call can be behind its cluster.
func (f *Evidence) mayLag(call int) bool {
	return f.Predicted == nil || call >= len(f.Index.CommandOfCall) || f.Strict.MayLag(f.Index.CommandOfCall[call])
}

// behindAtBarrier returns the problem of the run because of which a session or eventual read may
// have reached a node that was behind, although the test set implies that there was none.
func (f *Evidence) behindAtBarrier(c *record.Call) *record.Problem {
	if !c.Command.Level.Local() || c.Outcome != outcome.Value {
		return nil
	}
	at, _ := f.Index.OwnerAtEnd(c.Command.Item)
	for i := range f.Set.Problems {
		p := &f.Set.Problems[i]
		switch p.Kind {
		case record.NoLeader, record.NotIdle, record.NotCaughtUp, record.NotExecuted:
			if len(p.Nodes) > 0 && slices.Contains(p.Nodes, c.Node) || len(p.Nodes) == 0 && (len(p.Clusters) == 0 || slices.Contains(p.Clusters, f.Index.Topology.Clusters[at].ID)) {
				return p
			}
		}
	}
	return nil
}
