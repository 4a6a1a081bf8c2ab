package causes

import (
	"fmt"
	"slices"
	"strings"

	"paxbank/client/internal/reading/faults"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// prove returns the command that shows a diagnosis best, or -1, and what was seen there. The
// items in the text are those of the command, and its numbers are in the record.
func (s *causeSearch) prove(f *diagnosis) (call int, text string) {
	for _, try := range [...]func(*diagnosis) (int, string){s.contract, s.stated, s.lock, s.finalRead, s.told} {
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
	byClarity := func(a, b int) int {
		return rankOf(s.statements, s.Set.Audit[a].Item) - rankOf(s.statements, s.Set.Audit[b].Item)
	}
	for _, k := range slices.SortedStableFunc(slices.Values(f.audits), byClarity) {
		a := &s.Set.Audit[k]
		want := s.asRecorded.balance(a.Item)
		if a.Outcome != outcome.Value || a.Value == want {
			continue
		}
		against := "expected"
		if s.errors[a.Item] != nil { // the read may be the right one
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
	return slices.DeleteFunc(s.TransfersOf([]int64{item}, 0), func(i int) bool {
		c := &s.Set.Calls[i]
		return i >= before || c.Outcome == outcome.Committed || changeOf(c, -1, 1, change{item: 0})[item] != by
	})
}

// told returns what was noted when the diagnosis was made.
func (s *causeSearch) told(f *diagnosis) (int, string) { return -1, f.evidence }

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
		if i := s.CallOfViolation(v); i >= 0 && v.Field == first.Field {
			return i, fmt.Sprintf("%s of %s: %s is %s", v.Call, v.Node, v.Field, v.Got)
		}
	}
	return -1, fmt.Sprintf("%s of %s: %s is %s", first.Call, first.Node, first.Field, first.Got)
}

// reaches reports whether a node belongs to the cluster that a transfer is sent to.
func (s *causeSearch) reaches(id string, c *testset.Command) bool {
	at, ok := s.OwnerAtEnd(c.From)
	own, known := s.ClusterOfNode[id]
	return ok && known && own == at
}
