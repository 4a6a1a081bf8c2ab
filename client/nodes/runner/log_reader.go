package runner

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"unique"

	"paxbank/client/input/outcome"
	"paxbank/client/nodes/rpc"
	"paxbank/client/nodes/session"
	"paxbank/client/record"
	"paxbank/client/support/lists"
	"paxbank/internal/topology"
	pb "paxbank/proto/paxbank/v1"
)

// maxAskedStatuses limits the size of a request for the status of transactions. A longer log asks for all statuses.
const maxAskedStatuses = 10_000

// noSuchTransaction is the status that a node gives a sequence number which it does not know.
const noSuchTransaction = "X"

// logReader asks a node for its log, and for the status of the transactions in that log, and writes both into the
// record of a set. An index is the place of an entry in the log. A sequence number names a transaction, so its prepare
// and its decision have two indexes but one sequence number.
//
// In a run without resets, the logs grow from set to set. A record then leaves out the entries up to the index
// record.Node.EarlierIndex, because the records of earlier sets have them.
type logReader struct {
	topology    *topology.Topology
	connections *session.Nodes
	set         *record.Set
	// omitUpTo maps each node to the last log index that the record is to leave out, because an earlier record has it.
	omitUpTo map[string]uint64
}

// read adds the log and the transaction statuses of a node to its state. If the node does not give them, state says so.
func (r *logReader) read(ctx context.Context, state *record.Node) {
	// After a restart, a node may have fewer entries than an earlier record has shown. Its whole log is read then.
	if known := r.omitUpTo[state.ID]; known <= state.AppliedIndex {
		state.EarlierIndex = known
	}

	movesBySeq := r.readEntries(ctx, state)
	wantedSeqs := dropEarlierEntries(state)
	r.readStatuses(ctx, state, wantedSeqs, movesBySeq)
}

// readEntries adds the log entries of a node to its state. It returns the texts of the entries that move an item, by
// their sequence numbers.
func (r *logReader) readEntries(ctx context.Context, state *record.Node) (movesBySeq map[uint64]string) {
	movesBySeq = map[uint64]string{}
	addEntries := func(reply *pb.LogReply) {
		state.CheckpointIndex = max(state.CheckpointIndex, reply.GetCheckpointIndex())

		// Reserve the memory for the whole log at once. A node may claim any length, so the set's own size limits that:
		// a transfer across clusters usually has two entries, its prepare and its decision.
		isFirstPart := state.Log == nil && len(reply.GetEntries()) > 0
		if isFirstPart && state.LastIndex > state.CheckpointIndex {
			claimed := state.LastIndex - state.CheckpointIndex
			state.Log = make([]record.LogRow, 0, min(claimed, 2*uint64(len(r.set.Set.Commands))))
		}

		for _, entry := range reply.GetEntries() {
			state.Log = append(state.Log, logRow(entry, r.topology))
			if entry.GetKind() == "move" {
				movesBySeq[entry.GetSeq()] = entryText(entry, r.topology)
			}
		}
	}

	// Housekeeping also asks for the entries that the bank writes for its own purposes, such as no-ops.
	request := &pb.LogRequest{FromIndex: state.EarlierIndex, Housekeeping: true}
	stream, err := r.connections.Inspect(state.ID).Log(ctx, request)
	if err := rpc.Drain(stream, err, addEntries); err != nil {
		state.LogErr = rpc.Readable(err).Error()
		state.Log = nil // an incomplete log proves nothing
	}
	return movesBySeq
}

// dropEarlierEntries removes the entries of earlier sets from a node's log, if the node has sent any. It returns the
// sorted sequence numbers whose status the record needs, or nil if it needs all.
func dropEarlierEntries(state *record.Node) (wantedSeqs []uint64) {
	if state.EarlierIndex == 0 {
		return nil
	}

	isEarlier := func(row record.LogRow) bool { return row.Index <= state.EarlierIndex }
	state.Log = slices.Clone(slices.DeleteFunc(state.Log, isEarlier)) // the copy frees their memory
	if len(state.Log) >= maxAskedStatuses {
		return nil
	}

	// An empty list would ask for all statuses. So the list begins with 0, which no transaction has.
	wantedSeqs = []uint64{0}
	for i := range state.Log {
		wantedSeqs = append(wantedSeqs, state.Log[i].Seq)
	}
	slices.Sort(wantedSeqs)
	return slices.Compact(wantedSeqs)
}

// readStatuses adds the status of some transactions to the state of a node. With nil for wantedSeqs it adds all.
// movesBySeq describes the transactions that are moves, because their status does not.
func (r *logReader) readStatuses(
	ctx context.Context, state *record.Node, wantedSeqs []uint64, movesBySeq map[uint64]string,
) {
	request := &pb.TransactionStatusRequest{Seqs: wantedSeqs}
	reply, err := r.connections.Inspect(state.ID).TransactionStatus(ctx, request)
	state.NoStatuses = err != nil
	noteOptionalError(state, "TransactionStatus", err)

	rows := reply.GetRows()
	if wantedSeqs != nil {
		rows = lists.Filtered(rows, func(row *pb.TransactionStatusReply_Row) bool {
			_, isWanted := slices.BinarySearch(wantedSeqs, row.GetSeq())
			return isWanted && row.GetStatus() != noSuchTransaction
		})
	}

	state.Statuses = slices.Grow(state.Statuses, len(rows))
	for _, row := range rows {
		state.Statuses = append(state.Statuses, record.StatusRow{
			Seq:       row.GetSeq(),
			Status:    sharedWord(row.GetStatus()),
			Phase:     sharedWord(row.GetPhase()),
			Text:      cmp.Or(transferText(row.GetTransfer(), r.topology), movesBySeq[row.GetSeq()]),
			ClientID:  outcome.ClientID(row.GetClientId()),
			Timestamp: row.GetTimestamp(),
		})
	}
}

// logRow converts a log entry from a node into the form that the record stores.
func logRow(entry *pb.LogEntry, t *topology.Topology) record.LogRow {
	transfer := entry.GetTransfer()
	return record.LogRow{
		Index:   entry.GetIndex(),
		Seq:     entry.GetSeq(),
		PeerSeq: entry.GetPeerSeq(),
		TxnID:   clipWord(entry.GetTxnId()),
		Text:    entryText(entry, t),

		Kind:   sharedWord(entry.GetKind()),
		Phase:  sharedWord(entry.GetPhase()),
		Role:   sharedWord(entry.GetRole()),
		Status: sharedWord(entry.GetStatus()),
		Effect: sharedWord(entry.GetEffect()),
		Ballot: sharedWord(entry.GetBallot()),
		Origin: sharedWord(entry.GetOrigin()),

		ClientID:  outcome.ClientID(entry.GetClientId()),
		Timestamp: entry.GetTimestamp(),
		From:      transfer.GetFrom(),
		To:        transfer.GetTo(),
		Amount:    transfer.GetAmount(),
	}
}

// entryText describes a log entry in a few words: "(1, 2, 5)" for a transfer, "move 7" for a move, and else its kind.
func entryText(entry *pb.LogEntry, t *topology.Topology) string {
	if entry.GetKind() == "move" && entry.GetItem() != 0 {
		return "move " + t.ItemName(entry.GetItem())
	}
	if entry.GetTransfer() == nil {
		return clipWord(entry.GetKind())
	}
	return transferText(entry.GetTransfer(), t)
}

// transferText writes a transfer as a test set does: "(1, 2, 5)". It returns "" for nil.
func transferText(transfer *pb.Transfer, t *topology.Topology) string {
	if transfer == nil {
		return ""
	}

	sender := t.ItemName(transfer.GetFrom())
	receiver := t.ItemName(transfer.GetTo())
	return "(" + sender + ", " + receiver + ", " + strconv.FormatInt(transfer.GetAmount(), 10) + ")"
}

// sharedWord shortens a word from a node, and returns a copy that all equal words share. A log of a million rows then
// stores "committed" once.
func sharedWord(word string) string { return unique.Make(clipWord(word)).Value() }
