package record

import (
	"cmp"
	"encoding/json"
	"io"
	"slices"
	"time"
)

// HistorySchema names the version of history.jsonl; its first line states it.
// Fields may be added within a version; a new type of line, or a change of
// meaning, makes a new one, since a checker that skips unknown lines may reach
// a wrong verdict.
const HistorySchema = "paxbank.history/1"

// HistoryFile is the history's name in a run directory.
const HistoryFile = "history.jsonl"

// Writer writes a run piece by piece, so that the file grows with the run: Begin,
// then Set for each set, then End. After an error it writes nothing more; Err
// returns that error.
// It stores everything but the addresses of nodes, which identify machines. results/README.md describes the lines.
type Writer struct {
	standard encoder
	fast     encoder // for the lines of frequentTypes
	err      error
}

// encoder writes a value as one line of JSON.
type encoder interface {
	Encode(line any) error
	SetEscapeHTML(on bool)
}

// NewWriter returns a Writer to w.
func NewWriter(w io.Writer) *Writer {
	h := &Writer{standard: json.NewEncoder(w), fast: newFastEncoder(w)}
	h.standard.SetEscapeHTML(false)
	h.fast.SetEscapeHTML(false)
	return h
}

// Err returns the first error of writing.
func (h *Writer) Err() error { return h.err }

func (h *Writer) line(line any)         { h.encode(h.standard, line) }
func (h *Writer) frequentLine(line any) { h.encode(h.fast, line) }

func (h *Writer) encode(with encoder, line any) {
	if h.err == nil {
		h.err = with.Encode(line)
	}
}

// Begin writes what is known of a run before its first set.
func (h *Writer) Begin(run *Run) {
	h.line(runLineOf(run))
}

// End writes what is known of a run after its last set.
func (h *Writer) End(run *Run) {
	h.line(&runEndLine{Type: typeRunEnd, Interrupted: run.Interrupted, NodesFailed: run.NodesFailed, Error: run.Error, NotRun: run.NotRun, Ahead: run.Ahead})
}

// Set writes one set. Its last line tells a reader that the set is complete.
func (h *Writer) Set(set *Set) {
	number := set.Set.Number
	h.line(setLineOf(set))
	command := commandLine{Type: typeCommand, Set: number} // one for all, since there may be millions
	for _, command.Command = range set.Set.Commands {
		h.frequentLine(&command)
	}
	h.events(set)
	for _, problem := range set.Problems {
		h.line(&problemLine{Type: typeProblem, Set: number, At: Duration(set.Ended), Problem: problem})
	}
	rows := rowPool[LogRow]{write: func(n int, r LogRow) {
		h.frequentLine(&logLine{Type: typeLog, Set: number, Row: n, LogRow: r})
	}}
	statuses := rowPool[StatusRow]{write: func(n int, r StatusRow) {
		h.frequentLine(&statusLine{Type: typeStatus, Set: number, Row: n, StatusRow: r})
	}}
	for i := range set.Nodes {
		n := &set.Nodes[i]
		log, status := rows.add(n.Log), statuses.add(n.Statuses)
		h.line(balancesLineOf(set, n))
		h.line(nodeLineOf(number, n, log, status))
	}
	for i := range set.Views {
		v := &set.Views[i]
		entries := rows.add(v.Entries)
		h.line(viewLineOf(number, v, entries))
	}
	for _, a := range set.Audit {
		h.line(auditLineOf(number, a))
	}
	h.line(&setEndLine{Type: typeSetEnd, Set: number})
}

// events writes calls and events in the order in which they began.
func (h *Writer) events(set *Set) {
	type timed struct {
		at time.Duration
		// position in the calls, followed by the events
		position int
	}
	order := make([]timed, 0, len(set.Calls)+len(set.Events))
	for i := range set.Calls {
		order = append(order, timed{set.Calls[i].Start, len(order)})
	}
	for i := range set.Events {
		order = append(order, timed{set.Events[i].At, len(order)})
	}
	slices.SortFunc(order, func(a, b timed) int { return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(a.position, b.position)) })
	var call callLine
	for _, t := range order {
		if i := t.position - len(set.Calls); i >= 0 {
			h.line(eventLineOf(set.Set.Number, i+1, &set.Events[i]))
		} else {
			call = callLineOf(set.Set.Number, t.position+1, &set.Calls[t.position])
			h.frequentLine(&call)
		}
	}
}

// rowPool writes every distinct row of a set once. The replicas of a cluster report
// mostly the same rows, which would be most of the file of a large set.
type rowPool[R comparable] struct {
	write func(number int, row R)
	known map[R]int
}

// add returns the numbers of rows, from 1, as spans.
func (p *rowPool[R]) add(rows []R) spans {
	if p.known == nil {
		p.known = make(map[R]int, len(rows))
	}
	var s spans
	for _, r := range rows {
		n, ok := p.known[r]
		if !ok {
			n = len(p.known) + 1
			p.known[r] = n
			p.write(n, r)
		}
		if last := len(s) - 1; last >= 0 && s[last][1] == n-1 {
			s[last][1] = n
		} else {
			s = append(s, [2]int{n, n})
		}
	}
	return s
}

// spans are ranges of row numbers: first and last.
type spans [][2]int
