package causes

import (
	"fmt"
	"slices"
	"strings"

	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/onnodes"
	"paxbank/client/internal/judge/sentence"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// prove returns the command that shows a diagnosis best, or -1, and what was seen there. The
// items in the text are those of the command, and its numbers are in the record.
func (s *causeSearch) prove(f *diagnosis) (call int, text string) {
	for _, try := range [...]func(*diagnosis) (int, string){s.contract, s.difference, s.lock, s.finalRead, s.told, s.effect, s.observation} {
		if call, text = try(f); text != "" {
			return call, text
		}
	}
	return s.reply(f)
}

// answerOf returns the answer to a call in words.
func answerOf(c *record.Call) string {
	if c.Outcome == outcome.Unknown || c.Outcome == "" {
		if c.Node != "" {
			return "no clear answer"
		}
		return "no answer"
	}
	return strings.ReplaceAll(string(c.Outcome), "_", " ")
}

// difference shows a node whose balances differ from those of its cluster, by a transfer that
// made the difference. If possible it is one whose amount is the whole difference.
func (s *causeSearch) difference(f *diagnosis) (call int, text string) {
	const partly, exactly = 1, 2
	rank, node, item := 0, "", int64(0)
	call = -1
	missing := f.mistake == noCatchUp || f.mistake == memoryLost || f.mistake == leftOut || f.mistake == skipsCrossShard
	for _, id := range f.nodes {
		for _, i := range f.differ[id] {
			c := &s.Set.Calls[i].Command
			for _, side := range [...]struct{ item, by int64 }{{c.From, -c.Amount}, {c.To, c.Amount}} {
				off, r := f.lag[id][side.item], partly
				if missing {
					side.by = -side.by
				}
				if off == side.by {
					r = exactly
				}
				if off != 0 && (r > rank || r == rank && i < call) {
					rank, call, node, item = r, i, id, side.item
				}
			}
		}
	}
	for _, id := range f.nodes {
		for _, other := range f.items {
			if rank == 0 && f.lag[id][other] != 0 {
				rank, node, item = exactly, id, other
			}
		}
	}
	if rank == 0 {
		return -1, ""
	}
	held, off := s.Balance(s.Node(node), item), f.lag[node][item]
	var same, otherwise, elsewhere []string
	for _, id := range f.nodes {
		switch {
		case f.lag[id][item] == off && s.Balance(s.Node(id), item) == held:
			same = append(same, id)
		case f.lag[id][item] != 0:
			otherwise = append(otherwise, id)
		case len(f.lag[id]) > 0:
			elsewhere = append(elsewhere, id)
		}
	}
	text = balanceText(item, same, held, held-off)
	another := func(i int) bool { return i != call && indexed.Names(&s.Set.Calls[i].Command, item) }
	text += sentence.Claimed(rank == partly && slices.ContainsFunc(f.differ[node], another), severalTransfers)
	if line := s.failedAt(node); f.mistake == ignored && line > 0 && !slices.Contains(s.Set.LiveAtEnd, node) {
		return call, fmt.Sprintf("%s: %s failed at line %d", text, node, line)
	}
	if len(otherwise) > 0 {
		text += "; it is also wrong on " + strings.Join(otherwise, " ")
	}
	if len(elsewhere) > 0 {
		text += "; other items differ on " + strings.Join(elsewhere, " ")
	}
	return call, text
}

// failedAt returns the line at which a node failed last, or 0.
func (s *causeSearch) failedAt(id string) (line int) {
	for i := range s.Set.Events {
		if e := &s.Set.Events[i]; slices.Contains(e.Nodes, id) && (e.Kind == record.Failed || e.Kind == record.LeaderFailed) {
			line = e.Line
		}
	}
	return line
}

// lock shows what is left of a transfer on a node, and the transfer if only one can have left it.
func (s *causeSearch) lock(f *diagnosis) (int, string) {
	listed := slices.ContainsFunc(f.left, func(id string) bool { return len(s.Node(id).LockTable) > 0 })
	if call, text := s.lockMet(f); text != "" && !listed {
		return call, text
	}
	if len(f.left) == 0 || f.mistake != locked && f.mistake != leftBehind && f.mistake != blocked {
		return -1, ""
	}
	n, nodes := s.Node(f.left[0]), f.left
	var text string
	switch {
	case len(n.LockTable) > 0 && f.mistake == locked:
		item := n.LockTable[0].Item
		nodes = slices.DeleteFunc(slices.Clone(nodes), func(id string) bool { return !listsLock(s.Node(id), item) })
		text = fmt.Sprintf("item %d is still locked on %s at the end", item, strings.Join(nodes, " "))
	case n.Locks > 0 && f.mistake == locked:
		nodes = slices.DeleteFunc(slices.Clone(nodes), func(id string) bool { return s.Node(id).Locks != n.Locks })
		text = fmt.Sprintf("%s left on %s at the end", sentence.Counted(n.Locks, "lock"), strings.Join(nodes, " "))
	case n.UndoRecords == 0 && n.Prepared == 0:
		text = fmt.Sprintf("%s still to be delivered on %s", sentence.Counted(n.Decided, "decision"), n.ID)
	case n.UndoRecords == 0: // its bank may not report them
		text = fmt.Sprintf("%s still prepared on %s at the end", sentence.Counted(n.Prepared, "transfer"), n.ID)
	default:
		text = fmt.Sprintf("%s left on %s at the end", sentence.Counted(n.UndoRecords, "undo record"), n.ID)
	}
	if owners := s.ownersOf(n, f); len(owners) == 1 {
		return owners[0], answerOf(&s.Set.Calls[owners[0]]) + ", but " + text
	}
	return -1, text
}

// turnedAway reports whether a command has failed at a lock that it does not hold. A transfer without an answer may
// just as well be stuck with a lock of its own.
func (s *causeSearch) turnedAway(i int, f *diagnosis) bool {
	c := &s.Set.Calls[i]
	return s.blamed[i] == f && (c.Kind == "read" || c.Outcome.Definite() || saysLocked(c.Message))
}

// lockMet shows a command that has failed at a lock, if only one transfer can have left that: no other has used its
// items since they were last seen to be free.
func (s *causeSearch) lockMet(f *diagnosis) (int, string) {
	for _, k := range f.calls {
		if !s.turnedAway(k, f) {
			continue
		}
		waits := &s.Set.Calls[k].Command
		var holders []int
		var held int64
		for _, item := range waits.Items() {
			for i, free := k-1, false; i >= 0 && !free && f.mistake == locked; i-- {
				c := &s.Set.Calls[i]
				if !indexed.Names(&c.Command, item) || s.turnedAway(i, f) {
					continue
				}
				if free = c.Outcome.Succeeded(); c.Kind != "read" {
					holders, held = lists.Merged(holders, []int{i}), item
				}
			}
		}
		if len(holders) == 1 {
			return holders[0], fmt.Sprintf("%s, but item %d stays locked: line %d %s fails", answerOf(&s.Set.Calls[holders[0]]), held, waits.Line, waits.Text)
		}
	}
	return -1, ""
}

// ownersOf returns the transfers to which the first leftover of a node may belong: those that the node names, or else
// all that can leave one. Any transfer may take a lock, also one that then fails, but only one between clusters is prepared.
func (s *causeSearch) ownersOf(n *record.Node, f *diagnosis) []int {
	var named, possible []int
	prepared := onnodes.InDoubt(n).Requests
	for i := range s.Set.Calls {
		c := &s.Set.Calls[i]
		if c.Command.Kind != testset.Transfer {
			continue
		}
		holds := f.mistake != locked && prepared[indexed.RequestOf(c)]
		if len(n.LockTable) > 0 {
			l := n.LockTable[0]
			mayOwn := indexed.Request{Client: l.ClientID, Timestamp: l.Timestamp} == indexed.RequestOf(c)
			if l.ClientID == 0 { // the node does not say whose lock it is
				mayOwn = !s.turnedAway(i, f)
			}
			holds = mayOwn && indexed.Names(&c.Command, l.Item)
		}
		to, _ := s.Cluster(c.Command.To)
		if holds {
			named = append(named, i)
		} else if (s.reaches(n.ID, &c.Command) || to == s.ClusterOf[n.ID]) && (f.mistake == locked || c.Kind == "cross") {
			possible = append(possible, i)
		}
	}
	if named != nil {
		return named
	}
	return possible
}

// finalRead shows a read at the end of the set, if no command of the set shows the mistake.
func (s *causeSearch) finalRead(f *diagnosis) (int, string) {
	if slices.ContainsFunc(f.calls, func(i int) bool { return s.blamed[i] == f || len(s.effects[i]) > 0 }) {
		return -1, ""
	}
	for _, k := range f.audits {
		a := &s.Set.Audit[k]
		want := s.asRecorded.balance(a.Item)
		if a.Outcome != outcome.Value || a.Value == want {
			continue
		}
		against := "want"
		if s.errors[a.Item].of != nil { // the read may be the right one
			against = "but its balance is"
		}
		text := fmt.Sprintf("%s returned %d for item %d at the end, %s %d", a.Node, a.Value, a.Item, against, want)
		if seen := s.visible(a.Item, a.Value-want, len(s.Set.Calls)); f.mistake == dirtyRead && len(seen) == 1 {
			return seen[0], answerOf(&s.Set.Calls[seen[0]]) + ", but " + text
		}
		return -1, text
	}
	if len(f.audits) > 0 && f.evidence == "" {
		return -1, s.unread(f.audits[0])
	}
	return -1, ""
}

// visible returns the transfers before a position that did not commit and would change an item by an amount.
func (s *causeSearch) visible(item, by int64, before int) []int {
	return slices.DeleteFunc(s.CallsOn([]int64{item}, 0), func(i int) bool {
		c := &s.Set.Calls[i]
		return i >= before || c.Outcome == outcome.Committed || changeOf(c, -1, 1, change{item: 0})[item] != by
	})
}

// told returns what was noted when the diagnosis was made.
func (s *causeSearch) told(f *diagnosis) (int, string) { return -1, f.evidence }

// observation shows wrong balances that no single transfer is known to have made, or made only once.
func (s *causeSearch) observation(f *diagnosis) (int, string) {
	if len(f.certain) > 0 {
		return f.certain[0], f.observed
	}
	return -1, f.observed
}

// contract shows an answer that breaks the protocol.
func (s *causeSearch) contract(f *diagnosis) (int, string) {
	if len(f.violations) == 0 || f.mistake != broken && f.mistake != twoSums {
		return -1, ""
	}
	first := &s.Set.Violations[f.violations[0]]
	if f.mistake == twoSums {
		return -1, first.Node + ": " + first.Got
	}
	answered := slices.ContainsFunc(s.Set.Calls, func(c record.Call) bool { return c.Outcome.Definite() })
	if first.Field == "result" && !answered {
		return -1, fmt.Sprintf("none of the %d commands got a result, only %s: is the handler still empty?", len(s.Set.Calls), first.Got)
	}
	for _, k := range f.violations {
		v := &s.Set.Violations[k]
		if i := s.CallOf(v); i >= 0 && v.Field == first.Field {
			return i, fmt.Sprintf("%s of %s: %s is %s", v.Call, v.Node, v.Field, v.Got)
		}
	}
	return -1, fmt.Sprintf("%s of %s: %s is %s", first.Call, first.Node, first.Field, first.Got)
}

// reaches reports whether a node belongs to the cluster that a transfer is sent to.
func (s *causeSearch) reaches(id string, c *testset.Command) bool {
	at, ok := s.Cluster(c.From)
	own, known := s.ClusterOf[id]
	return ok && known && own == at
}
