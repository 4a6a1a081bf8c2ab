package report

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"paxbank/client/record"
	"paxbank/client/support/textfmt"
)

// shownLog is what PrintLog shows of one log, and the nodes that have it.
type shownLog struct {
	nodes   []string
	cluster string
	// omitted says where earlier entries are, and failure why there are none. Both may be "".
	omitted, failure string
	rows             []shownEntry
}

// shownEntry is a row of PrintLog.
type shownEntry struct {
	index, seq, peerSeq                               uint64
	phase, role, text, status, effect, ballot, origin string
}

// PrintLog prints the log of one node, or of every node if node is empty. Replicas with equal logs share a table.
// NO-OP, VIEW and END entries are omitted.
func PrintLog(w io.Writer, set *record.Set, node string) error {
	p := &printer{w: w}
	logs := distinctLogs(set, node)
	if logs == nil {
		p.printf("unknown node %s\n", node)
	}
	for _, log := range logs {
		p.log(log)
	}
	p.logLegend(logs)
	return p.err
}

// distinctLogs returns the log of a node, or those of all nodes if node is empty.
func distinctLogs(set *record.Set, node string) (logs []*shownLog) {
	for i := range set.Nodes {
		n := &set.Nodes[i]
		if node != "" && n.ID != node {
			continue
		}

		log := shownLogOf(n)
		if at := slices.IndexFunc(logs, log.equal); at >= 0 {
			log = logs[at]
		} else {
			logs = append(logs, log)
		}
		log.nodes = append(log.nodes, label(set, n))
	}
	return logs
}

func (l *shownLog) equal(other *shownLog) bool {
	return l.cluster == other.cluster && l.omitted == other.omitted && l.failure == other.failure && slices.Equal(l.rows, other.rows)
}

func shownLogOf(n *record.Node) *shownLog {
	log := &shownLog{cluster: n.Cluster}
	if n.EarlierIndex > n.CheckpointIndex {
		log.omitted = fmt.Sprintf("entries up to index %d are listed with the earlier sets", n.EarlierIndex)
	} else if n.CheckpointIndex > 0 {
		log.omitted = fmt.Sprintf("entries up to index %d are in a checkpoint", n.CheckpointIndex)
	}

	switch {
	case n.LogErr != "":
		log.failure = "the log could not be read: " + n.LogErr
	case !n.Reachable:
		log.failure = "the node could not be reached: " + orDash(n.Err)
	default:
		log.rows = logRows(n.Log)
	}
	return log
}

func logRows(entries []record.LogRow) (rows []shownEntry) {
	for i := range entries {
		r := &entries[i]
		if r.Kind == "no-op" || r.Kind == "view" || r.Kind == "end" {
			continue
		}

		text := logText(r)
		if !r.IsTransfer() {
			text = strings.TrimSpace(r.Kind + " " + strings.TrimSpace(strings.TrimPrefix(text, r.Kind)))
		}
		rows = append(rows, shownEntry{r.Index, r.Seq, r.PeerSeq, r.Phase, r.Role, text, r.Status, r.Effect, r.Ballot, r.Origin})
	}
	return rows
}

func (p *printer) log(log *shownLog) {
	p.title("PrintLog(%s)", strings.Join(log.nodes, ", "))
	for _, note := range textfmt.NonEmpty(log.omitted, log.failure) {
		p.printf("%s\n", note)
	}
	if log.rows == nil {
		if log.failure == "" {
			p.printf("empty\n")
		}
		return
	}

	full := newTable(">Index", ">Seq", "Phase", "Role", "Transfer", "Status", "Effect", "Ballot", "Origin", ">Peer seq")
	// The role follows from the transfer: the sender's cluster coordinates it.
	short := newTable(">Index", ">Seq", "Phase", "Transfer", "Status", "Effect", "Ballot", ">Peer seq")
	// A column can be narrowed only down to its longest word, and a table that is still too wide is split in two.
	narrowest := newTable(">Index", ">Seq", "Phase", "Transfer", "Status, effect", "Ballot", ">Peer seq")
	for _, r := range log.rows {
		index, seq, peerSeq := uintText(r.index), uintText(r.seq), uintText(r.peerSeq)
		full.add(index, seq, r.phase, r.role, r.text, r.status, r.effect, r.ballot, r.origin, peerSeq)

		ballot := r.ballot
		if r.origin != r.ballot {
			ballot += ", first in " + orDash(r.origin)
		}
		short.add(index, seq, r.phase, r.text, r.status, r.effect, ballot, peerSeq)

		state := strings.Join(textfmt.NonEmpty(r.status, strings.ReplaceAll(r.effect, "_", " ")), ", ")
		narrowest.add(index, seq, r.phase, r.text, state, ballot, peerSeq)
	}
	if len(short.fit(columnsOf(p.w))) > 1 {
		short = narrowest
	}
	p.oneOf(full, short)
}

func (p *printer) logLegend(logs []*shownLog) {
	phases, statuses := map[string]bool{}, map[string]bool{}
	var hasSeq, hasPeerSeq, hasAppliedAbort bool
	for _, log := range logs {
		for _, r := range log.rows {
			phases[r.phase], statuses[r.status] = true, true
			hasSeq = hasSeq || r.seq > 0
			hasPeerSeq = hasPeerSeq || r.peerSeq > 0
			hasAppliedAbort = hasAppliedAbort || r.phase == "A" && r.effect == "applied"
		}
	}

	p.footnote(hasSeq, seqLegend)
	p.footnote(hasPeerSeq, "Peer seq: its number in the other cluster")
	p.explain("Phase", phaseTerms, phases)
	p.explain("Status", statusTerms, statuses)
	p.footnote(hasAppliedAbort, "An abort that was applied has undone its prepare")
}

const seqLegend = "Seq: the transfer's number in its cluster"
