package runner

import (
	"context"
	"fmt"

	"google.golang.org/grpc/codes"

	"paxbank/client/input/outcome"
	"paxbank/client/nodes/rpc"
	"paxbank/client/nodes/session"
	"paxbank/client/record"
	"paxbank/client/support/lists"
	"paxbank/internal/topology"
	pb "paxbank/proto/paxbank/v1"
)

// nodeReader asks one node for all that it has stored. Its methods may be called concurrently.
type nodeReader struct {
	nodes       *nodeStates
	connections *session.Nodes
	logs        *logReader
}

// nodeReport is what one node has said about itself.
type nodeReport struct {
	// state goes into the record. Its Err says which required call has failed, or is "".
	state record.Node
	// failureReason is outcome.NoStatus if the node did not even answer Status in time.
	failureReason outcome.Reason

	// views are the NEW-VIEW messages that the node has seen. A new leader sends one after its election.
	views []*pb.NewView
	// offersViews is false if the node does not implement the optional call Views.
	offersViews bool
	// lockHold says for how long the node has held its locks. It is nil if the node does not tell.
	lockHold *pb.Histogram
}

// emptyReport returns a report that has only what the runner itself knows about a node.
func (r *nodeReader) emptyReport(id string) nodeReport {
	cluster := r.nodes.clusterID(r.nodes.clusterOf[id])
	return nodeReport{state: record.Node{ID: id, Cluster: cluster, Live: r.nodes.live[id]}}
}

// read asks a node for its status, balances, log, locks, views and counters. The balances include the given items, even
// if they have not changed. The report keeps the first error of a required call: Status, Database or Balance.
// After an error of Status, no further call is made. If an optional call fails, the report lacks only that part.
func (r *nodeReader) read(ctx context.Context, id string, items []int64) nodeReport {
	report := r.emptyReport(id)
	state := &report.state

	if err := r.readStatus(ctx, state); err != nil {
		noteFirstError(state, "Status", err)
		if rpc.FailedWith(err, codes.DeadlineExceeded) {
			report.failureReason = outcome.NoStatus
		}
		return report
	}

	r.readBalances(ctx, state, items)

	// All further calls are optional.
	r.logs.read(ctx, state)
	r.readLocks(ctx, state)
	r.readViews(ctx, &report)
	r.readCounters(ctx, &report)
	return report
}

// noteFirstError stores the error of a call in the state of a node, unless err is nil or an earlier call has failed.
func noteFirstError(state *record.Node, call string, err error) {
	if state.Err == "" && err != nil {
		state.Err = fmt.Sprintf("%s: %v", call, rpc.Readable(err))
	}
}

// readStatus asks a node for its status, and copies the answer into state.
func (r *nodeReader) readStatus(ctx context.Context, state *record.Node) error {
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()

	status, err := r.connections.Control(state.ID).Status(ctx, &pb.StatusRequest{})
	if err != nil {
		return err
	}

	state.Reachable = true
	state.Epoch = status.GetEpoch()
	state.Leader = clipWord(status.GetLeader())
	state.Ballot = clipWord(status.GetBallot())
	state.Ready = status.GetReady()
	state.Elections = status.GetElections()

	state.LastIndex = status.GetLastIndex()
	state.CommitIndex = status.GetCommitIndex()
	state.AppliedIndex = status.GetAppliedIndex()
	state.Checksum = status.GetChecksum()

	state.Locks = int(status.GetLocks())
	state.UndoRecords = int(status.GetUndoRecords())
	state.Prepared = int(status.GetPrepared())
	state.Decided = int(status.GetDecided()) // two-phase commits whose decision is not acknowledged yet
	return nil
}

// readBalances asks a node for the balances that have changed, and then for any of the given items that it left out.
func (r *nodeReader) readBalances(ctx context.Context, state *record.Node, items []int64) {
	inspect := r.connections.Inspect(state.ID)
	state.Balances = map[int64]int64{}

	stream, err := inspect.Database(ctx, &pb.DatabaseRequest{})
	err = rpc.Drain(stream, err, func(reply *pb.DatabaseReply) { copyBalances(state.Balances, reply.GetItems()) })
	noteFirstError(state, "Database", err)

	unlisted := lists.Filtered(items, func(item int64) bool {
		_, isListed := state.Balances[item]
		return !isListed
	})
	if len(unlisted) == 0 {
		return
	}

	reply, err := inspect.Balance(ctx, &pb.BalanceRequest{Items: unlisted})
	noteFirstError(state, "Balance", err)
	copyBalances(state.Balances, reply.GetItems())
}

// readLocks asks a node for the locks that it holds. If the node does not tell, state says so.
func (r *nodeReader) readLocks(ctx context.Context, state *record.Node) {
	reply, err := r.connections.Inspect(state.ID).Locks(ctx, &pb.LocksRequest{})
	state.NoLockTable = err != nil
	noteOptionalError(state, "Locks", err)

	for _, lock := range reply.GetLocks() {
		state.LockTable = append(state.LockTable, record.Lock{
			Item:      lock.GetItem(),
			TxnID:     clipWord(lock.GetTxnId()),
			ClientID:  outcome.ClientID(lock.GetClientId()),
			Timestamp: lock.GetTimestamp(),
			Held:      record.Microseconds(lock.GetHeldUs()),
			Waiters:   int(lock.GetWaiters()),
		})
	}
}

// readViews asks a node for the NEW-VIEW messages that it has seen.
func (r *nodeReader) readViews(ctx context.Context, report *nodeReport) {
	reply, err := r.connections.Inspect(report.state.ID).Views(ctx, &pb.ViewsRequest{})
	report.offersViews = err == nil
	noteOptionalError(&report.state, "Views", err)
	report.views = reply.GetViews()
}

// readCounters asks a node for its own counts of transfers and reads, and for how long it has held locks.
func (r *nodeReader) readCounters(ctx context.Context, report *nodeReport) {
	reply, err := r.connections.Inspect(report.state.ID).Performance(ctx, &pb.PerformanceRequest{})
	if err != nil {
		return
	}

	report.lockHold = reply.GetLockHold()
	report.state.Counters = &record.Counters{
		Committed:         reply.GetCommitted(),
		InsufficientFunds: reply.GetInsufficientFunds(),
		Aborted:           reply.GetAborted(),
		Reads:             reply.GetReads(),
		Slowest:           record.Microseconds(reply.GetLatency().GetMaxUs()),
		LockHeld:          record.Microseconds(report.lockHold.GetMaxUs()),
	}
}

// storeReports writes the states and the views from the reports of all nodes into a record.
func storeReports(set *record.Set, reports []nodeReport, t *topology.Topology) {
	set.Nodes = make([]record.Node, len(reports))
	set.NoViews = true
	for i := range reports {
		set.Nodes[i] = reports[i].state
		set.NoViews = set.NoViews && !reports[i].offersViews
	}
	set.Views = mergeViews(reports, t)
}
