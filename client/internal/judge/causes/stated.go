package causes

import (
	"slices"

	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/judge/sentence"
	"paxbank/client/record"
)

// A cause names a mistake. Where it does not know the item or the transfer, the clearest statement says them.

// statementOf returns the clearest statement of some kinds, or nil. call is the one that it marks as certain, or -1.
func (s *causeSearch) statementOf(kinds ...string) (found *result.Statement, call int) {
	at := slices.IndexFunc(s.statements, func(x result.Statement) bool { return slices.Contains(kinds, x.Kind) })
	if at < 0 {
		return nil, -1
	}
	found = &s.statements[at]
	if len(found.Marks) != 1 || !found.Marks[0].Certain {
		return found, -1
	}
	return found, slices.Index(s.Command, found.Marks[0].Command)
}

// lock shows what is left of a transfer on a node.
func (s *causeSearch) lock(f *diagnosis) (int, string) {
	if len(f.left) == 0 || f.mistake != locked && f.mistake != leftBehind && f.mistake != blocked {
		return -1, ""
	}
	switch found, call := s.statementOf("lock"); {
	case call >= 0:
		return call, answerOf(&s.Set.Calls[call]) + ", but " + found.Title
	case found != nil:
		return -1, found.Title
	}
	return -1, leftOn(s.Node(f.left[0]))
}

// leftOn counts what a node has left, for want of an item.
func leftOn(n *record.Node) string {
	switch {
	case n.Locks > 0:
		return sentence.Counted(n.Locks, "lock") + " left on " + n.ID + " at the end"
	case n.UndoRecords > 0:
		return sentence.Counted(n.UndoRecords, "undo record") + " left on " + n.ID + " at the end"
	case n.Prepared > 0:
		return sentence.Counted(n.Prepared, "transfer") + " still prepared on " + n.ID + " at the end"
	}
	return sentence.Counted(n.Decided, "decision") + " still to be delivered on " + n.ID
}

// restate gives the causes that only say that balances are wrong the clearest of these balances.
func (s *causeSearch) restate(causes []result.Cause) []result.Cause {
	kinds := map[string][]string{wrongBalance.Name: {"balance", "replica"}, replicasPart.Name: {"replica"}}
	for i := range causes {
		c := &causes[i]
		found, call := s.statementOf(kinds[c.Name]...)
		if found == nil || c.Line != 0 || c.Suspects != nil {
			continue
		}
		c.Evidence = found.Title
		c.Items = slices.Insert(slices.DeleteFunc(slices.Clone(c.Items), func(item int64) bool { return item == found.Item }), 0, found.Item)
		if call >= 0 {
			c.Line, c.Command = s.Set.Calls[call].Command.Line, s.Set.Calls[call].Command.Text
			c.Evidence = answerOf(&s.Set.Calls[call]) + ", but " + c.Evidence
		}
	}
	return causes
}
