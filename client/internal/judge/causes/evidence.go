package causes

import (
	"fmt"
	"slices"
	"strings"

	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/sentence"
	"paxbank/client/internal/reading/faults"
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
		if e := &s.Set.Events[i]; slices.Contains(e.Nodes, id) && faults.Does(e.CommandKind(), faults.Stops) {
			line = e.Line
		}
	}
	return line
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
