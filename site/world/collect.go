package world

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/record"
	"paxbank/internal/trace"
	"paxbank/server/bank"
	"paxbank/server/ids"
	"paxbank/server/paxos"
	"paxbank/server/replica"
)

// collect records the state of every node, as package runner does from what nodes report.
func (p *player) collect() {
	p.res.Ended = p.since()
	p.res.LiveAtEnd = p.liveNodes()
	for c := range p.clusters {
		if p.quorum(c) {
			p.res.QuorumAtEnd = append(p.res.QuorumAtEnd, p.topology.Clusters[c].ID)
		}
	}
	for i := range p.res.Calls {
		p.res.Busy += p.res.Calls[i].Latency()
	}
	views := map[[2]string]int{}
	for _, n := range p.nodes {
		if n.crashed != "" {
			if p.res.Crashed == nil {
				p.res.Crashed = map[string]string{}
			}
			p.res.Crashed[n.name] = n.crashed
			p.res.Nodes = append(p.res.Nodes, record.Node{ID: n.name, Cluster: p.topology.Clusters[n.cluster].ID, Err: n.crashed})
			continue
		}
		p.res.Nodes = append(p.res.Nodes, p.stateOf(n))
		for _, v := range n.core.Views() {
			key := [2]string{p.topology.Clusters[n.cluster].ID, p.ballot(v.Ballot)}
			i, known := views[key]
			if !known {
				i = len(p.res.Views)
				views[key] = i
				p.res.Views = append(p.res.Views, record.View{Cluster: key[0], Ballot: key[1], Leader: p.names[v.Ballot.Node],
					FirstIndex: v.FirstIndex, CommitIndex: v.CommitIndex, Entries: p.rows(v.Entries)})
			}
			p.res.Views[i].SeenBy = append(p.res.Views[i].SeenBy, n.name)
		}
	}
}

func (p *player) stateOf(n *node) record.Node {
	s, c := n.core.Status(), n.core.Counters()
	out := record.Node{
		ID: n.name, Cluster: p.topology.Clusters[n.cluster].ID, Live: n.live, Reachable: true,
		Leader: p.names[s.Leader], Ballot: p.ballot(s.Ballot), Ready: s.Ready, Epoch: 1,
		LastIndex: s.LastIndex, CommitIndex: s.CommitIndex, AppliedIndex: s.Applied, Checksum: s.Checksum,
		Locks: s.Locks, UndoRecords: s.UndoRecords, Prepared: s.Prepared, Decided: s.Decided, Elections: s.Elections,
		Balances: map[int64]int64{},
		Counters: &record.Counters{Committed: c.Outcomes[bank.OutcomeCommitted], InsufficientFunds: c.Outcomes[bank.OutcomeInsufficientFunds],
			Aborted: c.Outcomes[bank.OutcomeAborted], Reads: c.Reads, Slowest: record.Microseconds(c.Latency.MaxMicros), LockHeld: record.Microseconds(c.LockHold.MaxMicros)},
	}
	for _, b := range n.core.Balances(false) {
		out.Balances[b.Item] = b.Balance
	}
	for _, command := range p.res.Set.Commands {
		for _, item := range [...]int64{command.From, command.To, command.Item} {
			if b, ok := n.core.Balance(item); ok {
				out.Balances[item] = b
			}
		}
	}
	rows, checkpoint := n.core.Log(0, true)
	out.Log, out.CheckpointIndex = p.rows(rows), checkpoint
	bySeq := map[uint64]int{}
	for i := range out.Log {
		row := &out.Log[i]
		if row.Kind != "transfer" && row.Kind != "tombstone" && row.Kind != "move" {
			continue
		}
		at, known := bySeq[row.Seq]
		if !known {
			at = len(out.Statuses)
			bySeq[row.Seq] = at
			out.Statuses = append(out.Statuses, record.StatusRow{Seq: row.Seq, Text: row.Text, ClientID: row.ClientID, Timestamp: row.Timestamp})
		}
		out.Statuses[at].Status, out.Statuses[at].Phase = row.Status, row.Phase
	}
	for _, l := range n.core.Locks() {
		out.LockTable = append(out.LockTable, record.Lock{Item: l.Item, TxnID: p.txn(l.Txn), ClientID: outcome.ClientID(l.Txn.Client), Timestamp: l.Txn.Timestamp,
			Held: record.Duration(p.now - l.Since), Waiters: l.Waiters})
	}
	return out
}

func (p *player) ballot(b ids.Ballot) string {
	if b.IsZero() {
		return ""
	}
	return fmt.Sprintf("%d.%s", b.Counter, p.names[b.Node])
}

func (p *player) txn(t ids.Txn) string {
	if t == (ids.Txn{}) {
		return ""
	}
	return fmt.Sprintf("%s@%s#%d", t.Request, p.ballot(t.Ballot), t.Number)
}

// rows converts log entries.
func (p *player) rows(rows []replica.LogRow) []record.LogRow {
	var out []record.LogRow
	for i := range rows {
		r := &rows[i]
		e := &r.Entry
		row := record.LogRow{Index: r.Index, Seq: cmp.Or(e.Seq, r.Index), Status: r.Status, Ballot: p.ballot(r.Ballot), Origin: p.ballot(r.Origin)}
		if r.Effect != bank.EffectNone {
			row.Effect = r.Effect.String()
		}
		switch {
		case r.Kind == paxos.KindView:
			row.Kind = "view"
		case r.Kind != paxos.KindApp:
			row.Kind = "no-op"
		case e.Kind == bank.KindEnd:
			row.Kind = "end"
		case e.Kind == bank.KindTombstone:
			row.Kind = "tombstone"
		case e.Kind == bank.KindMove:
			row.Kind = "move"
		default:
			row.Kind = "transfer"
		}
		if row.Text = row.Kind; row.Kind == "transfer" || row.Kind == "tombstone" || row.Kind == "move" {
			row.PeerSeq, row.Phase, row.Role = e.PeerSeq, e.Phase.String(), e.Role.String()
			row.TxnID, row.ClientID, row.Timestamp = p.txn(e.Txn), outcome.ClientID(e.Txn.Client), e.Txn.Timestamp
			if row.Kind == "move" {
				row.Text = moveText(p.topology.ItemName(e.Transfer.From))
				out = append(out, row)
				continue
			}
			row.From, row.To, row.Amount = e.Transfer.From, e.Transfer.To, e.Transfer.Amount
			if e.Transfer != (ids.Transfer{}) {
				row.Text = fmt.Sprintf("(%s, %s, %d)", p.topology.ItemName(row.From), p.topology.ItemName(row.To), row.Amount)
			}
		}
		out = append(out, row)
	}
	return out
}

// balancesBefore sets the balances before each entry to those after the previous one. A node
// concludes them from what an entry should change, which a planted bug may not do.
func (p *player) balancesBefore(events []trace.Event) {
	last := map[int64]int64{}
	for i := range events {
		e := &events[i]
		if e.Kind != trace.Apply {
			continue
		}
		before, known := last[e.Item]
		if !known {
			before = p.topology.Balance(e.Item)
		}
		e.Before, last[e.Item] = before, e.After
	}
}

// trace joins what the nodes have recorded with the commands.
func (p *player) trace() *trace.Trace {
	t := record.TraceOf(time.Time{}, p.res)
	start := int64(epoch)/1000 + p.res.Started.Microseconds()
	var recordings []trace.Recording
	for _, n := range p.nodes {
		events, dropped := n.recorder.Take()
		events = append(events, n.changes...)
		slices.SortStableFunc(events, func(a, b trace.Event) int { return cmp.Compare(a.Time, b.Time) })
		p.balancesBefore(events)
		recordings = append(recordings, trace.Recording{Node: n.name, Offset: -start, Until: t.End, Events: events, Dropped: dropped})
	}
	trace.Join(t, recordings)
	// The client knows exactly what it sent and received, which Join can only conclude.
	t.Events = slices.DeleteFunc(t.Events, func(e trace.Event) bool { return e.Kind == trace.Send && e.Node == "" })
	for i := range t.Events {
		if e := &t.Events[i]; e.Kind == trace.Send && e.To == "" {
			e.Arrived = e.Time + int64(clientDelay)/1000
		}
	}
	for _, e := range p.client.sent {
		e.Time -= start
		if e.Arrived != 0 {
			e.Arrived -= start
		}
		t.Events = append(t.Events, e)
	}
	slices.SortStableFunc(t.Events, func(a, b trace.Event) int { return cmp.Compare(a.Time, b.Time) })
	return t
}
