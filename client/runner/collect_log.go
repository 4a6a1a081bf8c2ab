package runner

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"unique"

	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/rpc"
	pb "paxbank/proto/paxbank/v1"
)

// OmitLogs leaves the log entries up to an index, by node, out of the next records. With nil, logs are whole.
func (r *Runner) OmitLogs(known map[string]uint64) { r.knownLogs = known }

// collectLog records the log of a node, and the status of its transactions.
func (s *setRun) collectLog(ctx context.Context, st *record.Node) {
	inspect := s.opt.Nodes.Inspect(st.ID)
	moves := map[uint64]string{}
	if known := s.knownLogs[st.ID]; known <= st.AppliedIndex { // a restart may have lost some
		st.EarlierIndex = known
	}
	log, err := inspect.Log(ctx, &pb.LogRequest{FromIndex: st.EarlierIndex, Housekeeping: true})
	err = rpc.Drain(log, err, func(m *pb.LogReply) {
		st.CheckpointIndex = max(st.CheckpointIndex, m.GetCheckpointIndex())
		if st.Log == nil && len(m.GetEntries()) > 0 && st.LastIndex > st.CheckpointIndex {
			// What a node claims must not reserve more than the set can have logged.
			st.Log = make([]record.LogRow, 0, min(st.LastIndex-st.CheckpointIndex, 2*uint64(len(s.res.Set.Commands))))
		}
		for _, e := range m.GetEntries() {
			st.Log = append(st.Log, s.logRow(e))
			if e.GetKind() == "move" {
				moves[e.GetSeq()] = s.entryText(e)
			}
		}
	})
	if err != nil {
		st.LogErr, st.Log = readable(err).Error(), nil // an incomplete log proves nothing
	}
	wanted := omitEarlier(st)
	reply, err := inspect.TransactionStatus(ctx, &pb.TransactionStatusRequest{Seqs: wanted})
	if st.NoStatuses = err != nil; st.NoStatuses {
		return
	}
	rows := slices.DeleteFunc(reply.GetRows(), func(row *pb.TransactionStatusReply_Row) bool {
		_, asked := slices.BinarySearch(wanted, row.GetSeq())
		return wanted != nil && (!asked || row.GetStatus() == "X")
	})
	st.Statuses = slices.Grow(st.Statuses, len(rows))
	for _, row := range rows {
		st.Statuses = append(st.Statuses, record.StatusRow{
			Seq: row.GetSeq(), Status: commonWord(row.GetStatus()), Phase: commonWord(row.GetPhase()),
			Text:     cmp.Or(s.transferText(row.GetTransfer()), moves[row.GetSeq()]),
			ClientID: outcome.ClientID(row.GetClientId()), Timestamp: row.GetTimestamp(),
		})
	}
}

// maxAskedStatuses bounds the size of a request. A set with more entries asks for all statuses.
const maxAskedStatuses = 10_000

// omitEarlier drops the entries of earlier sets that a node has sent. It returns the sequence numbers whose
// status is wanted, ascending, or nil for all.
func omitEarlier(st *record.Node) []uint64 {
	if st.EarlierIndex == 0 {
		return nil
	}
	st.Log = slices.Clone(slices.DeleteFunc(st.Log, func(r record.LogRow) bool { return r.Index <= st.EarlierIndex }))
	if len(st.Log) >= maxAskedStatuses {
		return nil
	}
	seqs := []uint64{0} // no transaction has it, and an empty list would ask for all
	for i := range st.Log {
		seqs = append(seqs, st.Log[i].Seq)
	}
	slices.Sort(seqs)
	return slices.Compact(seqs)
}

// commonWord is clipWord for a word that many rows repeat. They share its memory.
func commonWord(s string) string { return unique.Make(clipWord(s)).Value() }

// shareLogs lets replicas that agree keep their long logs once. They may have made their checkpoints at
// different indexes, so one log may be the end of another.
func shareLogs(nodes []record.Node) {
	for i := range nodes {
		for j := range nodes {
			if a, b := &nodes[i], &nodes[j]; i != j && a.Cluster == b.Cluster && len(a.Log) > record.TraceLimit {
				a.Log, a.Statuses = endOf(b.Log, a.Log), endOf(b.Statuses, a.Statuses)
			}
		}
	}
}

// endOf returns rows as a part of longer if that ends with them, and else rows itself.
func endOf[R comparable](longer, rows []R) []R {
	if len(rows) == 0 || len(rows) > len(longer) {
		return rows
	}
	if end := longer[len(longer)-len(rows):]; slices.Equal(end, rows) {
		return slices.Clip(end)
	}
	return rows
}

func (r *Runner) logRow(e *pb.LogEntry) record.LogRow {
	t := e.GetTransfer()
	return record.LogRow{
		Index: e.GetIndex(), Seq: e.GetSeq(), PeerSeq: e.GetPeerSeq(),
		Phase: commonWord(e.GetPhase()), Role: commonWord(e.GetRole()), Kind: commonWord(e.GetKind()), TxnID: clipWord(e.GetTxnId()), Text: r.entryText(e),
		Status: commonWord(e.GetStatus()), Effect: commonWord(e.GetEffect()), Ballot: commonWord(e.GetBallot()), Origin: commonWord(e.GetOrigin()),
		ClientID: outcome.ClientID(e.GetClientId()), Timestamp: e.GetTimestamp(),
		From: t.GetFrom(), To: t.GetTo(), Amount: t.GetAmount(),
	}
}

// entryText returns a transfer in the notation of test sets, or the kind of another entry.
func (r *Runner) entryText(e *pb.LogEntry) string {
	switch {
	case e.GetKind() == "move" && e.GetItem() != 0:
		return "move " + r.topology.ItemName(e.GetItem())
	case e.GetTransfer() == nil:
		return clipWord(e.GetKind())
	}
	return r.transferText(e.GetTransfer())
}

func (r *Runner) transferText(t *pb.Transfer) string {
	if t == nil {
		return ""
	}
	return fmt.Sprintf("(%s, %s, %d)", r.topology.ItemName(t.GetFrom()), r.topology.ItemName(t.GetTo()), t.GetAmount())
}
