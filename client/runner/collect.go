package runner

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"google.golang.org/grpc/codes"

	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/rpc"
	pb "paxbank/proto/paxbank/v1"
)

// collect records the state of every node.
func (s *setRun) collect(ctx context.Context) {
	named := s.namedItems()
	states := make([]record.Node, len(s.nodes))
	views := make([][]*pb.NewView, len(s.nodes))
	lockHolds := make([]*pb.Histogram, len(s.nodes))
	returned := make([][]*pb.BalanceReply_Item, len(s.nodes))
	reasons := make([]outcome.Reason, len(s.nodes))
	var wg sync.WaitGroup
	for i, id := range s.nodes {
		wg.Go(func() {
			c := s.cluster[id]
			st := &states[i]
			*st = record.Node{ID: id, Cluster: s.topology.Clusters[c].ID, Live: s.live[id]}
			if s.killed[id] {
				st.Err = "killed by the test set"
				return
			}
			views[i], lockHolds[i], reasons[i] = s.node(ctx, st, named[c])
			returned[i] = s.readBalances(ctx, st, sample(named[c], auditItems))
		})
	}
	wg.Wait()
	for i := range states {
		s.compareBalances(states[i].ID, states[i].Balances, returned[i])
	}
	shareLogs(states)
	s.res.Nodes = states
	s.res.Views = s.mergeViews(views)
	s.res.NoViews = !slices.ContainsFunc(views, func(list []*pb.NewView) bool { return list != nil })
	s.res.LockHold = s.lockHolds.ofSet(s.nodes, lockHolds)
	for i := range states {
		if st := &states[i]; st.Err != "" && !s.killed[st.ID] {
			s.problem(record.Problem{Kind: record.NoState, Reason: reasons[i], Nodes: []string{st.ID}}, "node %s: %s", st.ID, st.Err)
		}
	}
	s.bequeath()
}

// namedItems returns the items that the set's commands name, by cluster.
func (s *setRun) namedItems() [][]int64 {
	seen := map[int64]bool{}
	items := make([][]int64, len(s.topology.Clusters))
	add := func(item int64) {
		if c, ok := s.clusterOf(item); ok && !seen[item] {
			seen[item] = true
			items[c] = append(items[c], item)
		}
	}
	for _, c := range s.res.Set.Commands {
		for _, item := range c.Items() {
			add(item)
		}
	}
	for i := range s.res.Reshards {
		for k := range s.res.Reshards[i].Moves {
			add(s.res.Reshards[i].Moves[k].Command.Item)
		}
	}
	return items
}

// node records the state of one node in st. Errors are stored in st.Err and st.LogErr. views
// is nil if the node does not implement Views.
func (s *setRun) node(ctx context.Context, st *record.Node, named []int64) (views []*pb.NewView, lockHold *pb.Histogram, reason outcome.Reason) {
	id := st.ID
	fail := func(what string, err error) {
		if st.Err == "" && err != nil {
			st.Err = fmt.Sprintf("%s: %v", what, readable(err))
		}
	}
	statusCtx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	status, err := s.opt.Nodes.Control(id).Status(statusCtx, &pb.StatusRequest{})
	if err != nil {
		fail("Status", err)
		if failedWith(err, codes.DeadlineExceeded) {
			reason = outcome.NoStatus
		}
		return nil, nil, reason
	}
	st.Reachable = true
	st.Leader, st.Ballot, st.Ready, st.Epoch = clipWord(status.GetLeader()), clipWord(status.GetBallot()), status.GetReady(), status.GetEpoch()
	st.LastIndex, st.CommitIndex, st.AppliedIndex = status.GetLastIndex(), status.GetCommitIndex(), status.GetAppliedIndex()
	st.Checksum, st.Elections = status.GetChecksum(), status.GetElections()
	st.Locks, st.UndoRecords = int(status.GetLocks()), int(status.GetUndoRecords())
	st.Prepared, st.Decided = int(status.GetPrepared()), int(status.GetDecided())

	inspect := s.opt.Nodes.Inspect(id)
	st.Balances = map[int64]int64{}
	keep := func(items []*pb.BalanceReply_Item) {
		for _, b := range items {
			st.Balances[b.GetItem()] = b.GetBalance()
		}
	}
	database, err := inspect.Database(ctx, &pb.DatabaseRequest{})
	fail("Database", rpc.Drain(database, err, func(m *pb.DatabaseReply) { keep(m.GetItems()) }))
	missing := slices.DeleteFunc(slices.Clone(named), func(item int64) bool {
		_, listed := st.Balances[item]
		return listed
	})
	if len(missing) > 0 {
		reply, err := inspect.Balance(ctx, &pb.BalanceRequest{Items: missing})
		fail("Balance", err)
		keep(reply.GetItems())
	}
	s.collectLog(ctx, st)
	if reply, err := inspect.Locks(ctx, &pb.LocksRequest{}); err == nil {
		for _, l := range reply.GetLocks() {
			st.LockTable = append(st.LockTable, record.Lock{
				Item: l.GetItem(), TxnID: clipWord(l.GetTxnId()), ClientID: outcome.ClientID(l.GetClientId()), Timestamp: l.GetTimestamp(),
				Held: record.Microseconds(l.GetHeldUs()), Waiters: int(l.GetWaiters()),
			})
		}
	} else {
		st.NoLockTable = true
	}
	if reply, err := inspect.Views(ctx, &pb.ViewsRequest{}); err == nil {
		views = append([]*pb.NewView{}, reply.GetViews()...) // not nil, even if empty
	}
	if reply, err := inspect.Performance(ctx, &pb.PerformanceRequest{}); err == nil {
		lockHold = reply.GetLockHold()
		st.Counters = &record.Counters{
			Committed: reply.GetCommitted(), InsufficientFunds: reply.GetInsufficientFunds(),
			Aborted: reply.GetAborted(), Reads: reply.GetReads(),
			Slowest: record.Microseconds(reply.GetLatency().GetMaxUs()), LockHeld: record.Microseconds(lockHold.GetMaxUs()),
		}
	}
	return views, lockHold, ""
}

// readBalances reads balances with the call Balance that the node has already reported in its
// Database. It returns nil if they cannot be compared, because the node has applied further
// entries or has undecided transactions.
func (s *setRun) readBalances(ctx context.Context, st *record.Node, items []int64) []*pb.BalanceReply_Item {
	if st.Err != "" || len(items) == 0 || st.Locks+st.UndoRecords+st.Prepared > 0 {
		return nil
	}
	reply, err := s.opt.Nodes.Inspect(st.ID).Balance(ctx, &pb.BalanceRequest{Items: items})
	if err != nil {
		return nil
	}
	status := s.statuses(ctx, []string{st.ID})[0]
	if status == nil || status.GetAppliedIndex() != st.AppliedIndex {
		return nil
	}
	return reply.GetItems()
}

// mergeViews merges the NEW-VIEW messages of all nodes. Each message is listed once, with
// the nodes that saw it, sorted by cluster and ballot.
func (s *setRun) mergeViews(byNode [][]*pb.NewView) []record.View {
	type key struct {
		cluster int
		ballot  string
	}
	at := map[key]int{}
	views := []record.View{}
	for i, list := range byNode {
		id := s.nodes[i]
		c := s.cluster[id]
		for _, v := range list {
			k := key{c, clipWord(v.GetBallot())}
			j, known := at[k]
			if !known {
				j = len(views)
				at[k] = j
				view := record.View{
					Cluster: s.topology.Clusters[c].ID, Ballot: k.ballot, Leader: clipWord(v.GetLeader()),
					FirstIndex: v.GetFirstIndex(), CommitIndex: v.GetCommitIndex(),
				}
				for _, e := range v.GetEntries() {
					view.Entries = append(view.Entries, s.logRow(e))
				}
				views = append(views, view)
			}
			if !slices.Contains(views[j].SeenBy, id) {
				views[j].SeenBy = append(views[j].SeenBy, id)
			}
		}
	}
	slices.SortStableFunc(views, func(a, b record.View) int {
		return cmp.Or(cmp.Compare(s.topology.ClusterIndex(a.Cluster), s.topology.ClusterIndex(b.Cluster)), cmp.Compare(counter(a.Ballot), counter(b.Ballot)))
	})
	return views
}

// counter returns the number at the beginning of a ballot such as "3.n1". It returns 0 for
// other formats, so that their views keep their order.
func counter(ballot string) uint64 {
	number, _, _ := strings.Cut(ballot, ".")
	n, err := strconv.ParseUint(number, 10, 64)
	if err != nil {
		return 0
	}
	return n
}

// Timelines returns the lock timelines of a transfer from all nodes.
func (r *Runner) Timelines(ctx context.Context, client outcome.ClientID, timestamp uint64) ([]record.Timeline, error) {
	byNode := make([][]*pb.Timeline, len(r.nodes))
	err := r.each(ctx, r.nodes, statusTimeout, func(ctx context.Context, i int, id string) error {
		reply, err := r.opt.Nodes.Inspect(id).Timeline(ctx, &pb.TimelineRequest{ClientId: uint64(client), Timestamp: timestamp})
		if err != nil {
			return fmt.Errorf("node %s: Timeline: %w", id, err)
		}
		byNode[i] = reply.GetTimelines()
		return nil
	})
	var all []record.Timeline
	for i, list := range byNode {
		for _, t := range list {
			all = append(all, record.Timeline{
				Node: r.nodes[i], Role: clipWord(t.GetRole()), TxnID: clipWord(t.GetTxnId()), Text: r.transferText(t.GetTransfer()),
				Outcome: clipWord(t.GetOutcome()), Reason: clipText(t.GetReason()), Item: t.GetItem(), Seq: t.GetSeq(), PeerSeq: t.GetPeerSeq(),
				Locked: at(t.GetLockedUs()), PrepareSent: at(t.GetPrepareSentUs()), PrepareChosen: at(t.GetPrepareChosenUs()),
				ParticipantPrepared: at(t.GetParticipantPreparedUs()), DecisionChosen: at(t.GetDecisionChosenUs()),
				Acknowledged: at(t.GetAcknowledgedUs()), Released: at(t.GetReleasedUs()),
				BalanceBefore: t.GetBalanceBefore(), BalancePrepared: t.GetBalancePrepared(), BalanceAfter: t.GetBalanceAfter(),
			})
		}
	}
	if all == nil { // an error counts only if no node has a timeline
		return nil, err
	}
	slices.SortStableFunc(all, func(a, b record.Timeline) int { return a.Locked.Compare(b.Locked) })
	return all, nil
}

// at converts microseconds since the Unix epoch into a time. 0 becomes the zero time.
func at(micros int64) time.Time {
	if micros == 0 {
		return time.Time{}
	}
	return time.UnixMicro(micros)
}

// Balance returns the balance of an item at a node, and false if the node does not report
// it.
func (r *Runner) Balance(ctx context.Context, node string, item int64) (int64, bool) {
	balance, reported := r.balancesAt(ctx, node, []int64{item})[item]
	return balance, reported
}
