package report

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"
	"time"

	"paxbank/client/record"
)

// PrintTimeline prints how long a cross-shard transfer held its locks, and when it reached each
// step (see docs/internals/transactions.md). There is a table for each attempt, with a column for each leader
// that took part. Times are relative to the first lock. Each node uses its own clock.
func PrintTimeline(w io.Writer, call *record.Call, timelines []record.Timeline) error {
	p := &printer{w: w}
	name := call.Command.Text
	if call.Command.Line > 0 { // otherwise the user typed it
		name += fmt.Sprintf(" (line %d)", call.Command.Line)
	}
	p.title("Timeline of %s: %s after %s", name, string(call.Outcome), span(call.Latency()))
	if len(timelines) == 0 {
		p.printf("no timeline found: nodes record them only for cross-shard transfers, and keep a limited number\n")
		return p.err
	}
	all := attempts(timelines)
	for i, attempt := range all {
		if len(all) > 1 {
			p.printf("attempt %d\n", i+1)
		}
		p.attempt(attempt)
	}
	return p.err
}

// attempts groups timelines by attempt, in the order in which the attempts began. The
// coordinator is the first one of each group.
func attempts(timelines []record.Timeline) (out [][]*record.Timeline) {
	for i := range timelines {
		t := &timelines[i]
		switch at := slices.IndexFunc(out, func(group []*record.Timeline) bool { return group[0].TxnID == t.TxnID }); {
		case at < 0:
			out = append(out, []*record.Timeline{t})
		case t.Role == "coordinator":
			out[at] = slices.Insert(out[at], 0, t)
		default:
			out[at] = append(out[at], t)
		}
	}
	return out
}

// decisionStep is the name of the step that a known outcome names more exactly.
const decisionStep = "C or A chosen"

// steps are the rows of a timeline, in the usual order.
var steps = []struct {
	name string
	at   func(*record.Timeline) time.Time
}{
	{"lock taken", func(t *record.Timeline) time.Time { return t.Locked }},
	{"TwoPCPrepare sent", func(t *record.Timeline) time.Time { return t.PrepareSent }},
	{"P chosen", func(t *record.Timeline) time.Time { return t.PrepareChosen }},
	{"participant prepared", func(t *record.Timeline) time.Time { return t.ParticipantPrepared }},
	{decisionStep, func(t *record.Timeline) time.Time { return t.DecisionChosen }},
	{"acknowledged", func(t *record.Timeline) time.Time { return t.Acknowledged }},
	{"lock released", func(t *record.Timeline) time.Time { return t.Released }},
}

func (p *printer) attempt(attempt []*record.Timeline) {
	var start time.Time
	for _, t := range attempt {
		if !t.Locked.IsZero() && (start.IsZero() || t.Locked.Before(start)) {
			start = t.Locked
		}
	}
	header := []string{"Step"}
	for _, t := range attempt {
		header = append(header, ">"+t.Node+" "+t.Role)
	}
	out := newTable(header...)
	row := func(name string, cell func(*record.Timeline) string) {
		cells := []string{name}
		empty := true
		for _, t := range attempt {
			c := cell(t)
			empty = empty && c == ""
			cells = append(cells, orDash(c))
		}
		if !empty {
			out.add(cells...)
		}
	}
	ordered := slices.Clone(steps)
	if t := attempt[0]; t.Released.Before(t.Acknowledged) { // early release, or a late acknowledgement
		slices.Reverse(ordered[len(ordered)-2:])
	}
	for _, s := range ordered {
		name := s.name
		if name == decisionStep {
			name = cmp.Or(map[string]string{"committed": "C chosen", "aborted": "A chosen"}[attempt[0].Outcome], name)
		}
		row(name, func(t *record.Timeline) string {
			at := s.at(t)
			if at.IsZero() {
				return ""
			}
			if start.IsZero() {
				return at.UTC().Format("15:04:05.000000")
			}
			d := at.Sub(start)
			if d < 0 {
				return "-" + span(-d)
			}
			return "+" + span(d)
		})
	}
	row("lock held", func(t *record.Timeline) string {
		if t.Locked.IsZero() || t.Released.IsZero() {
			return ""
		}
		return span(t.Released.Sub(t.Locked))
	})
	row("item", func(t *record.Timeline) string { return strconv.FormatInt(t.Item, 10) })
	row("sequence number", func(t *record.Timeline) string { return uintText(t.Seq) })
	row("balance before", func(t *record.Timeline) string { return balanceAt(t.PrepareChosen, t.BalanceBefore) })
	row("balance after P", func(t *record.Timeline) string { return balanceAt(t.PrepareChosen, t.BalancePrepared) })
	row("balance after decision", func(t *record.Timeline) string { return balanceAt(t.DecisionChosen, t.BalanceAfter) })
	row("outcome", func(t *record.Timeline) string { return t.Outcome })
	row("reason", func(t *record.Timeline) string { return t.Reason })
	p.table(out)
}

// balanceAt formats the balance of a step. Unless the step has happened, 0 is no balance.
func balanceAt(step time.Time, balance int64) string {
	if step.IsZero() && balance == 0 {
		return ""
	}
	return strconv.FormatInt(balance, 10)
}
