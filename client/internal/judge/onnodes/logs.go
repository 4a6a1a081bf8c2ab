package onnodes

import (
	"fmt"
	"slices"

	"paxbank/client/internal/judge/indexed"
	"paxbank/client/record"
)

// The functions of this file search logs for the reason of a failure that another check
// found. Implementations need not return a log, so no failure depends on one.

// applied reports whether a row is a transfer that s has executed with effect.
func applied(s *record.Node, r *record.LogRow) bool {
	return transferRow(r) && (r.Status == "E" || r.Status == "" && r.Index <= s.AppliedIndex) && effective(r.Effect)
}

func transferRow(r *record.LogRow) bool {
	return r.IsTransfer() && r.Amount != 0
}

// LoggedChange are the log indexes at which a node applied a change of an item for one
// request, without undoing it later.
type LoggedChange struct {
	indexes []uint64
	Row     *record.LogRow
	// Prepared: the change is a P without C or A.
	Prepared bool
}

// Times returns how often the change was applied. t may be nil.
func (t *LoggedChange) Times() int {
	if t == nil {
		return 0
	}
	return len(t.indexes)
}

// LoggedChanges groups the changes of an item in the log of s by request.
func LoggedChanges(s *record.Node, item int64) map[indexed.Request]*LoggedChange {
	undone, decided := map[uint64]bool{}, map[uint64]bool{}
	for i := range s.Log {
		if r := &s.Log[i]; applied(s, r) {
			undone[r.Seq] = undone[r.Seq] || r.Phase == "A"
			decided[r.Seq] = decided[r.Seq] || r.Phase == "C"
		}
	}
	out := map[indexed.Request]*LoggedChange{}
	for i := range s.Log {
		r := &s.Log[i]
		touches := r.From == item && r.Role != "participant" || r.To == item && r.Role != "coordinator"
		if !applied(s, r) || !touches || r.Phase == "C" || r.Phase == "A" || r.Phase == "P" && undone[r.Seq] {
			continue
		}
		q := indexed.Request{Client: r.ClientID, Timestamp: r.Timestamp}
		if out[q] == nil {
			out[q] = &LoggedChange{Row: r}
		}
		out[q].indexes = append(out[q].indexes, r.Index)
		out[q].Prepared = r.Phase == "P" && !decided[r.Seq]
	}
	return out
}

// divergence is the first difference between the logs of a cluster's live replicas.
type divergence struct {
	nodes      []string // the replica that differs from the majority, or both if there is none
	difference string   // with the nodes and the index
}

// FirstDivergence compares the logs of a cluster's live replicas up to the lowest
// applied index. It returns false if they agree or if a log is missing.
func (f *Evidence) FirstDivergence(c int) (d divergence, found bool) {
	replicas := f.CurrentNodes(c)
	if len(replicas) < 2 {
		return d, false
	}
	from, to := uint64(1), replicas[0].AppliedIndex
	rows := make([]map[uint64]*record.LogRow, len(replicas))
	for i, s := range replicas {
		if s.LogErr != "" || len(s.Log) == 0 {
			return d, false
		}
		from, to = max(from, s.LogStart()+1), min(to, s.AppliedIndex)
		rows[i] = make(map[uint64]*record.LogRow, len(s.Log))
		for k := range s.Log {
			rows[i][s.Log[k].Index] = &s.Log[k]
		}
	}
	for index := from; index <= to; index++ {
		texts := make([]string, len(replicas))
		count := map[string]int{}
		for i := range replicas {
			texts[i] = entryText(rows[i][index])
			count[texts[i]]++
		}
		if len(count) == 1 {
			continue
		}
		most := texts[0]
		for _, t := range texts {
			if count[t] > count[most] {
				most = t
			}
		}
		odd := slices.IndexFunc(texts, func(t string) bool { return t != most })
		d.nodes = []string{replicas[odd].ID}
		d.difference = fmt.Sprintf("%s, log index %d: want %s, got %s", d.nodes[0], index, most, texts[odd])
		if 2*count[most] <= len(replicas) {
			d.nodes = append(d.nodes, replicas[slices.Index(texts, most)].ID)
			d.difference = fmt.Sprintf("log index %d: %s has %s, but %s has %s", index, d.nodes[0], texts[odd], d.nodes[1], most)
		}
		return d, true
	}
	return d, false
}

// entryText describes the effect of a log row; it is equal on replicas that agree.
// Entries that are not transfers count as nothing, since not every node shows them.
func entryText(r *record.LogRow) string {
	if r == nil || !transferRow(r) {
		return "nothing"
	}
	text := fmt.Sprintf("(%d, %d, %d)", r.From, r.To, r.Amount)
	if r.Phase != "" {
		text = r.Phase + " of " + text
	}
	text += fmt.Sprintf(" (seq %d", r.Seq)
	if r.ClientID != 0 {
		text += fmt.Sprintf(", request %x/%d", r.ClientID, r.Timestamp)
	}
	if r.Effect != "" {
		text += ", " + r.Effect
	}
	return text + ")"
}
