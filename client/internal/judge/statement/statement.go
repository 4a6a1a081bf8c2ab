// Package statement makes the evidence of a failed set: for each item that went wrong, its account statement, with
// the fewest commands marked that explain it. It knows no list of bugs, and changes no verdict.
//
//	ledger.go               accounts, their transfers, and what was seen of them
//	nodes.go, console.go    the ledger of a record
//	explain.go              which transfers make a difference
//	answers.go              failures in which every balance fits the answers
//	locks.go                which items stay locked, and by what
//	logs.go                 what the logs of the nodes say
//	events.go               faults and changes of leader
//	rows.go, words.go       the text
//	excerpt.go              the most telling rows
//
// Apart from sorting, the work is linear in the size of the set: all searches have constant bounds.
package statement

import (
	"cmp"
	"slices"

	"paxbank/client/internal/judge/examine"
	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/onnodes"
	"paxbank/client/internal/judge/result"
	"paxbank/client/record"
)

const (
	// maxExamined wrong items are explained: those with the fewest transfers. The clearest maxStatements are kept.
	maxExamined   = 200
	maxStatements = 50
	// maxMarks bounds the marks of a statement. Nobody would check more.
	maxMarks = 12
)

// draft is a statement without its rows.
type draft struct {
	*account
	kind, title string
	nodes       []string
	wrong       *sighting // what the marks explain, or nil
	marks       []mark
	notes       []string
}

// mark blames a command.
type mark struct {
	*request
	effect  string
	certain bool
}

// Of returns the statements of a set, the clearest first. Only a set that has failed has any.
func Of(j *examine.Judgement) (list []result.Statement) {
	if j.Verdict != result.Fail || j.Set.Unfinished != "" || j.Set.Obstacle != "" {
		return nil
	}
	l := &ledger{accounts: map[int64]*account{}, logs: map[string]map[int64][]*record.LogRow{}}
	l.failed = lists.Filtered(j.Findings, finding.Fails)
	switch {
	case j.Console != nil:
		l.readConsole(j.Console)
	case j.Set.Console == nil:
		l.readNodes(onnodes.Gather(j.Set))
	default:
		return nil
	}
	drafts := l.drafts()
	events := l.events()
	for _, d := range drafts {
		list = append(list, l.statement(d, events))
	}
	slices.SortStableFunc(list, func(a, b result.Statement) int { return a.Compare(&b) })
	return list[:min(len(list), maxStatements)]
}

func (l *ledger) drafts() (drafts []*draft) {
	l.reconcile()
	wrong := lists.Filtered(l.sorted(), func(a *account) bool { return a.lock != nil || a.toExplain() != nil })
	slices.SortStableFunc(wrong, func(a, b *account) int { return cmp.Compare(len(a.entries), len(b.entries)) })
	for _, a := range wrong[:min(len(wrong), maxExamined)] {
		if a.lock != nil {
			drafts = append(drafts, l.ofLock(a))
		} else {
			drafts = append(drafts, l.ofDifference(a, a.toExplain()))
		}
	}
	for _, weaker := range []func() []*draft{l.ofAnswers, l.ofPrediction, l.ofGroups} {
		if drafts == nil {
			drafts = weaker()
		}
	}
	return drafts
}

func (l *ledger) statement(d *draft, events [][]row) result.Statement {
	d.marks = d.marks[:min(len(d.marks), maxMarks)]
	s := result.Statement{Item: d.item, Kind: d.kind, Title: d.title, Nodes: d.nodes, Rows: l.rows(d, events)}
	s.Notes = slices.Concat(d.notes, l.unsentNotes(d), l.logNotes(d), l.orderNotes(d), l.rivalNotes(d))
	if d.kind == "read" {
		s.Read.Proven = !l.mayInvert(d)
		s.Read.Stale = l.mayInvert(d, 1)
		s.Read.Dirty = l.mayInvert(d, 0)
	}
	for _, m := range d.marks {
		s.Marks = append(s.Marks, result.Mark{Command: m.position, Line: m.Line, Text: l.plain(m.request),
			Start: l.shown(m.start), End: l.shown(m.end), Effect: m.effect, Certain: m.certain})
	}
	return s
}
