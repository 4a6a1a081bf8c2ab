package causes

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/judge/sentence"
	"paxbank/client/record"
)

// A cause names a mistake. Its item and its transfer are those of the clearest statement that the mistake explains.
// The marks seldom give the name too: they are the likeliest explanation of one item, and a name has to hold for
// every explanation of all items (explain.go).

// statementOf returns the clearest statement that matches, or nil.
func (s *causeSearch) statementOf(matches func(result.Statement) bool) *result.Statement {
	if at := slices.IndexFunc(s.statements, matches); at >= 0 {
		return &s.statements[at]
	}
	return nil
}

func isOfBalance(x result.Statement) bool { return x.Kind == "balance" || x.Kind == "replica" }

// rankOf returns the position of an item's statement. An item without one comes last.
func rankOf(statements []result.Statement, item int64) int {
	if at := slices.IndexFunc(statements, func(x result.Statement) bool { return x.Item == item }); at >= 0 {
		return at
	}
	return len(statements)
}

// balanceOf returns the clearest statement of a balance that a diagnosis explains, or nil.
func (s *causeSearch) balanceOf(f *diagnosis) *result.Statement {
	return s.statementOf(func(x result.Statement) bool {
		lags := func(node string) bool { return f.lag[node][x.Item] != 0 }
		return isOfBalance(x) && (s.errors[x.Item] == f || slices.ContainsFunc(x.Nodes, lags))
	})
}

// callOf returns the position of a marked command among the calls, or -1.
func (s *causeSearch) callOf(m result.Mark) int {
	if call, found := slices.BinarySearch(s.CommandOfCall, m.Command); found {
		return call
	}
	return -1
}

func (s *causeSearch) markedCalls(statements ...result.Statement) (calls []int) {
	for i := range statements {
		for _, m := range statements[i].Marks {
			calls = append(calls, s.callOf(m))
		}
	}
	return lists.Filtered(calls, func(call int) bool { return call >= 0 })
}

// blamedBy returns the first marked call that a diagnosis has proven wrong, or else that is certain by itself, or -1.
func (s *causeSearch) blamedBy(x *result.Statement, proven []int) int {
	at := slices.IndexFunc(x.Marks, func(m result.Mark) bool { return slices.Contains(proven, s.callOf(m)) })
	if at < 0 && len(x.Marks) == 1 && x.Marks[0].Certain {
		at = 0
	}
	if at < 0 {
		return -1
	}
	return s.callOf(x.Marks[at])
}

// headline sets what a statement has seen against the answer of a call, unless that is -1.
func (s *causeSearch) headline(x *result.Statement, call int) string {
	if call < 0 {
		return x.Title
	}
	return answerOf(&s.Set.Calls[call]) + ", but " + x.Title
}

// unstated stands in for the statement of a replica whose balances no check has judged, or returns nil.
func (s *causeSearch) unstated(f *diagnosis) *result.Statement {
	for _, call := range f.certain {
		for _, item := range s.Set.Calls[call].Command.Items() {
			if nodes := lists.Filtered(f.nodes, func(id string) bool { return f.lag[id][item] != 0 }); nodes != nil {
				held := s.Balance(s.Node(nodes[0]), item)
				title := balanceText(item, nodes[:1], held, held-f.lag[nodes[0]][item])
				return &result.Statement{Item: item, Nodes: nodes[:1], Title: title, Marks: []result.Mark{{Command: s.CommandOfCall[call]}}}
			}
		}
	}
	return nil
}

// stated shows a wrong balance, of a cluster or of some replicas.
func (s *causeSearch) stated(f *diagnosis) (call int, text string) {
	found := cmp.Or(s.balanceOf(f), s.unstated(f))
	if found == nil {
		return -1, ""
	}
	call = s.blamedBy(found, f.certain)
	if f.suspects != nil && !slices.Contains(f.certain, call) { // it may have been right, and was undone by another
		call = -1
	}
	ofItem := lists.Intersection(f.certain, s.TransfersOf([]int64{found.Item}, 0))
	several := sentence.Claimed(len(ofItem) > 1, "; several transfers make the difference")
	node := found.Nodes[0]
	if line := s.failedAt(node); f.mistake == ignored && line > 0 && !slices.Contains(s.Set.LiveAtEnd, node) {
		return call, fmt.Sprintf("%s: %s failed at line %d", found.Title+several, node, line)
	}
	text = s.headline(found, call) + several
	if call >= 0 {
		if sender := s.Set.Calls[call].Command.From; s.unfunded(f) {
			return call, fmt.Sprintf("committed, but item %d had only %d", sender, s.asRecorded.balanceAfter(sender, call))
		}
		text += sentence.Claimed(s.blamed[call] == f, "%s", sentence.InBrackets(s.sentAgain(call)))
	}
	others := lists.Filtered(f.nodes, func(id string) bool { return len(f.lag[id]) > 0 && !slices.Contains(found.Nodes, id) })
	return call, text + sentence.Claimed(len(others) > 0, "; balances are also wrong on %s", strings.Join(others, " "))
}

// lock shows what is left of a transfer on a node.
func (s *causeSearch) lock(f *diagnosis) (int, string) {
	if len(f.left) == 0 || f.mistake != locked && f.mistake != leftBehind && f.mistake != blocked {
		return -1, ""
	}
	if found := s.statementOf(func(x result.Statement) bool { return x.Kind == "lock" }); found != nil {
		call := s.blamedBy(found, nil)
		return call, s.headline(found, call)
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

// byEffect has the mistakes that a mark shows if both items of its transfer have it.
var byEffect = map[string]*mistake{"doubled": twice, "lost": lost, "wrongly-applied": doneAnyway}

// namedByMarks names the cause that only says that balances are wrong. In a long set no single pattern may fit
// all items, although one transfer is clear.
func (s *causeSearch) namedByMarks(causes []result.Cause) []result.Cause {
	at := slices.IndexFunc(causes, func(c result.Cause) bool { return c.Name == wrongBalance.Name && c.Suspects == nil })
	if at < 0 {
		return causes
	}
	c := &causes[at]
	var sides []result.Mark
	for _, x := range s.statements {
		if x.Kind == "balance" && len(x.Marks) == 1 && x.Marks[0].Line == c.Line {
			sides = append(sides, x.Marks[0])
		}
	}
	agree := len(sides) == 2 && sides[0].Command == sides[1].Command && sides[0].Effect == sides[1].Effect
	if !agree || !sides[0].Certain {
		return causes
	}
	m := byEffect[sides[0].Effect]
	if m != nil && !slices.ContainsFunc(causes, func(other result.Cause) bool { return other.Name == m.Name }) {
		c.Name, c.Title, c.Rule, c.Consequences = m.Name, m.Title, m.Rule, 0
	}
	return causes
}
