package doctor

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"paxbank/client/nodes/readiness"
	"paxbank/internal/pbconv"
	pb "paxbank/proto/paxbank/v1"
)

// begin configures all nodes with a fresh bank in a new epoch, makes them live and waits
// for their leaders. It records the results of these probes. Its errors are errSetup.
func (s *suite) begin(ctx context.Context) error {
	if err := s.setUp(ctx); err != nil {
		return fmt.Errorf("%w: %s", errSetup, errorText(err))
	}
	return nil
}

func (s *suite) setUp(ctx context.Context) error {
	for id := range s.bank.Ended() {
		if err := s.restart(ctx, id); err != nil {
			return err
		}
	}
	s.control.Topology = s.top
	epoch, _, err := s.control.NextEpoch(ctx, s.epoch)
	if err != nil {
		s.callFailed(statusEarly, "Status", err)
		return err
	}
	s.control.Begun = epoch
	hashes := make([]uint64, len(s.nodes))
	err = each(s.nodes, func(n *node) (err error) {
		hashes[slices.Index(s.nodes, n)], err = s.configureOrReset(ctx, n, epoch)
		return err
	})
	if err != nil {
		s.callFailed(configures, "Configure", err)
		return err
	}
	s.epoch, s.hash = epoch, hashes[0]
	s.ok(configures)
	if i := slices.IndexFunc(hashes, func(h uint64) bool { return h != hashes[0] || h == 0 }); i >= 0 {
		s.wrong(fingerprints, "node %s returns %016x, node %s %016x", s.nodes[0].id, hashes[0], s.nodes[i].id, hashes[i])
	}
	s.ok(fingerprints)
	if err := s.connectAll(ctx, s.nodes); err != nil {
		return err
	}
	return s.leaders(ctx)
}

// configureOrReset configures a node for a higher epoch. A node without Configure that
// was configured in another way is reset. It returns the topology hash of the node.
func (s *suite) configureOrReset(ctx context.Context, n *node, epoch uint64) (uint64, error) {
	reply, err := s.configure(ctx, n, n.id, epoch)
	if unimplemented(err) {
		st, statusErr := n.status(ctx)
		if statusErr != nil || !st.GetConfigured() {
			return 0, err
		}
		// The node was configured in another way, so the probes of L0 can still run.
		s.callFailed(configures, "Configure of node "+n.id, err)
		return st.GetTopology(), s.reset(ctx, n, epoch)
	}
	if err != nil {
		return 0, err
	}
	st, err := n.status(ctx)
	if err != nil {
		return 0, err
	}
	if !st.GetConfigured() || st.GetEpoch() != epoch || st.GetLive() {
		s.wrong(configures, "after Configure with epoch %d, Status of node %s returns configured %t, epoch %d, live %t",
			epoch, n.id, st.GetConfigured(), st.GetEpoch(), st.GetLive())
	}
	if st.GetTopology() != reply.GetTopology() {
		s.wrong(fingerprints, "node %s: Configure returned %016x, Status returns %016x", n.id, reply.GetTopology(), st.GetTopology())
	}
	return reply.GetTopology(), nil
}

func (s *suite) configure(ctx context.Context, n *node, id string, epoch uint64) (*pb.ConfigureReply, error) {
	q := &pb.ConfigureRequest{NodeId: id, Topology: pbconv.TopologyToProto(s.top), Epoch: epoch, Existing: epoch == s.epoch}
	return within(ctx, n.control.Configure, q, resetTimeout)
}

// reconfigure repeats the current configuration of every node.
func (s *suite) reconfigure(ctx context.Context) error {
	return each(s.nodes, func(n *node) error {
		_, err := s.configure(ctx, n, n.id, s.epoch)
		return err
	})
}

func (s *suite) reset(ctx context.Context, n *node, epoch uint64) error {
	_, err := within(ctx, n.control.Reset, &pb.ResetRequest{Epoch: epoch}, resetTimeout)
	return err
}

// connectAll makes nodes live. Nodes without SetLive are always live.
func (s *suite) connectAll(ctx context.Context, nodes []*node) error {
	err := s.setLive(ctx, true, nodes...)
	if unimplemented(err) {
		s.callFailed(refuses, "SetLive", err)
		return nil
	}
	if err != nil {
		s.callFailed(refuses, "SetLive(true)", err)
	}
	return err
}

// restart restarts an ended node and connects to it.
func (s *suite) restart(ctx context.Context, id string) error {
	address, err := s.bank.Restart(ctx, id)
	if err != nil {
		return err
	}
	s.top = s.bank.Topology()
	i := slices.IndexFunc(s.nodes, func(n *node) bool { return n.id == id })
	// Also replace the connection when the address is unchanged: the old one may be
	// waiting for its next attempt to connect.
	n, err := connect(s.Access, id, address, s.nodes[i].cluster, noticeAdapter(&s.adapter))
	if err != nil {
		return err
	}
	s.nodes[i].conn.Close()
	s.nodes[i] = n
	return nil
}

// nodesOf returns the nodes of a cluster, in topology order.
func (s *suite) nodesOf(cluster int) []*node {
	return slices.DeleteFunc(slices.Clone(s.nodes), func(n *node) bool { return n.cluster != cluster })
}

// others returns the nodes that are not in without.
func others(nodes []*node, without ...*node) []*node {
	return slices.DeleteFunc(slices.Clone(nodes), func(n *node) bool { return slices.Contains(without, n) })
}

func names(nodes []*node) string { return strings.Join(idsOf(nodes), ", ") }

func idsOf(nodes []*node) (ids []string) {
	for _, n := range nodes {
		ids = append(ids, n.id)
	}
	return ids
}

// node returns the present connection to a node.
func (s *suite) node(id string) *node { return s.nodes[slices.Index(idsOf(s.nodes), id)] }

// leaders waits until every cluster has a ready leader.
func (s *suite) leaders(ctx context.Context) error {
	for c := range s.top.Clusters {
		if _, err := s.leader(ctx, s.nodesOf(c)); err != nil {
			s.wrong(leads, "%v", err)
			return err
		}
	}
	s.ok(leads)
	return nil
}

// leader waits until one of the given nodes of a cluster is its ready leader. REQUIRES: there is a node.
func (s *suite) leader(ctx context.Context, among []*node) (*node, error) {
	cluster, nudges := among[0].cluster, readiness.NewPromptSchedule(readiness.PromptTimeout)
	var poll readiness.Poll
	var err error
	elected := s.control.AwaitLeaders(ctx, readiness.Election{
		Clusters:        []int{cluster},
		Timeout:         leaderTimeout,
		Purpose:         fmt.Sprintf(": one of %s to report ready", names(among)),
		PossibleLeaders: func(int) []string { return idsOf(among) },
		Await: func(ctx context.Context, timeout time.Duration, p readiness.Poll) string {
			poll = p
			if err = await(ctx, timeout, poll); err != nil {
				return err.Error()
			}
			return ""
		},
		AfterFailedPoll: func(ctx context.Context, _ []int) {
			nudges.IfDue(func() { _, _ = s.readAt(ctx, among[0], s.items[cluster][0], readiness.PromptTimeout) }) // only its arrival matters
		},
		NameStandIns: func(ctx context.Context, _ []int) error {
			s.standIns = append(s.standIns, among[0].id)
			return s.sendLiveList(ctx, &pb.Roster{StandIns: s.standIns})
		},
	})
	if err := s.orWatch(ctx, err, poll); err != nil {
		return nil, err
	}
	return s.node(elected.Leaders[cluster]), nil
}

// request returns a new transfer request.
func (s *suite) request(from, to, amount int64) *pb.TransactionRequest {
	s.timestamp++
	return &pb.TransactionRequest{
		Epoch: s.epoch, Topology: s.hash, ClientId: s.client, Timestamp: s.timestamp, DoneBelow: 1,
		Transfer: &pb.Transfer{From: from, To: to, Amount: amount}, DeadlineMs: uint32(deadline.Milliseconds()),
	}
}

// submit sends a request to the leader among nodes of a cluster and returns the last
// answer. It retries when the leader has changed or the attempt was aborted, but not after one
// of the wanted results.
func (s *suite) submit(ctx context.Context, among []*node, q *pb.TransactionRequest, want ...pb.Result) (*pb.TransactionReply, error) {
	var r *pb.TransactionReply
	var failure error
	err := await(ctx, deadline, func(ctx context.Context) (bool, string) {
		n, err := s.leader(ctx, among)
		if err != nil {
			if r == nil { // otherwise the answer says more
				failure = err
			}
			return true, ""
		}
		if r, failure = within(ctx, n.bank.Submit, q, deadline+grace); failure != nil {
			return true, ""
		}
		again := !r.GetFinal() && !slices.Contains(want, r.GetResult()) && slices.Contains([]pb.Result{
			pb.Result_RESULT_NOT_LEADER, pb.Result_RESULT_UNAVAILABLE, pb.Result_RESULT_ABORTED, pb.Result_RESULT_FAILED}, r.GetResult())
		return !again, "a final answer"
	})
	if failure == nil && r == nil {
		failure = err
	}
	return r, failure
}

// transferOne transfers 1 between two items, and records a failure of p if the transfer
// does not commit.
func (s *suite) transferOne(ctx context.Context, p id, cluster int, from, to int64) (*pb.TransactionRequest, bool) {
	q := s.request(from, to, 1)
	r, err := s.submit(ctx, s.nodesOf(cluster), q)
	return q, s.committed(p, "Submit "+text(q), r, err)
}

// committed reports whether a request has committed, and otherwise records a failure of p. what describes the call.
func (s *suite) committed(p id, what string, r *pb.TransactionReply, err error) bool {
	switch {
	case err != nil:
		s.callFailed(p, what, err)
	case r.GetResult() != pb.Result_RESULT_COMMITTED:
		s.wrong(p, "%s: %s", what, answer(r))
	default:
		return true
	}
	return false
}

// prepare sets up a bank like begin, and commits one transfer between the two items of the
// first cluster.
func (s *suite) prepare(ctx context.Context) (*pb.TransactionRequest, error) {
	if err := s.begin(ctx); err != nil {
		return nil, err
	}
	if s.transfersFail {
		return nil, errNoTransfer // avoid another timeout
	}
	q, committed := s.transferOne(ctx, commits, 0, s.from, s.to)
	if !committed {
		return nil, errNoTransfer
	}
	return q, nil
}

var errNoTransfer = errors.New("no transfer committed")

// read reads an item at the leader of its cluster.
func (s *suite) read(ctx context.Context, cluster int, item int64) (*pb.ReadReply, error) {
	n, err := s.leader(ctx, s.nodesOf(cluster))
	if err != nil {
		return nil, err
	}
	return s.readAt(ctx, n, item, deadline)
}

func (s *suite) readAt(ctx context.Context, n *node, item int64, deadline time.Duration) (*pb.ReadReply, error) {
	q := &pb.ReadRequest{Epoch: s.epoch, Topology: s.hash, Item: item, DeadlineMs: uint32(deadline.Milliseconds())}
	return within(ctx, n.bank.Read, q, deadline+grace)
}

// balanceOf returns the balance of an item from Read, or, if Read is missing, from the
// leader's Inspect.Balance.
func (s *suite) balanceOf(ctx context.Context, cluster int, item int64) (balance int64, known bool) {
	r, err := s.read(ctx, cluster, item)
	if unimplemented(err) {
		s.callFailed(reads, "Read", err)
		if n, err := s.leader(ctx, s.nodesOf(cluster)); err == nil {
			balance, known, err = n.balance(ctx, item)
			return balance, known && err == nil
		}
	}
	return r.GetBalance(), err == nil && r.GetResult() == pb.Result_RESULT_COMMITTED
}

// balanceError describes how the balance of an item differs from want. It returns "" when
// they are equal, or when no call returns the balance.
func (s *suite) balanceError(ctx context.Context, cluster int, item, want int64) string {
	if b, known := s.balanceOf(ctx, cluster, item); known {
		if b != want {
			return fmt.Sprintf("item %d holds %d, want %d", item, b, want)
		}
		return ""
	}
	switch r, err := s.read(ctx, cluster, item); {
	case unimplemented(err):
		return ""
	case err != nil:
		return fmt.Sprintf("Read(%d): %s", item, errorText(err))
	case r.GetResult() != pb.Result_RESULT_COMMITTED:
		return fmt.Sprintf("Read(%d): %s", item, answer(r))
	case r.GetBalance() != want: // balanceOf failed only temporarily
		return fmt.Sprintf("item %d holds %d, want %d", item, r.GetBalance(), want)
	}
	return ""
}

// awaitIdle waits until all nodes of every cluster have applied the same entries and are
// idle: either they report quiet, or their indices are stable. reportedIdle is true when
// every node reported quiet.
func (s *suite) awaitIdle(ctx context.Context) (reportedIdle bool, err error) {
	rest := readiness.IdleTracker{LogsSuffice: true} // a probe tells of nodes that do not report quiet
	err = await(ctx, idleTimeout, func(ctx context.Context) (bool, string) {
		reportedIdle = true
		missing := ""
		for c, cluster := range s.top.Clusters {
			replies, silent := s.control.PollForIdleness(ctx, &rest, idsOf(s.nodesOf(c)))
			if silent != "" {
				return false, readiness.StatusOf + silent
			}
			what, _ := rest.WhatKeepsBusy(cluster.ID, replies)
			missing = cmp.Or(missing, what)
			reportedIdle = reportedIdle && !slices.ContainsFunc(replies, func(st *pb.StatusReply) bool { return !st.GetQuiet() })
		}
		return missing == "", missing
	})
	return reportedIdle, err
}

// text formats a transfer as in a test set.
func text(q *pb.TransactionRequest) string {
	t := q.GetTransfer()
	return fmt.Sprintf("(%d, %d, %d)", t.GetFrom(), t.GetTo(), t.GetAmount())
}

// modified returns a changed copy of a request. client_id and timestamp stay the same
// unless change changes them.
func modified(q *pb.TransactionRequest, change func(*pb.TransactionRequest)) *pb.TransactionRequest {
	c := proto.CloneOf(q)
	change(c)
	return c
}

// reply is the answer to a request of any kind.
type reply interface {
	GetResult() pb.Result
	GetMessage() string
}

func answer(r reply) string {
	s := r.GetResult().String()
	if named, ok := r.(interface{ GetLeader() string }); ok && named.GetLeader() != "" {
		s += " with leader " + named.GetLeader()
	}
	if r.GetMessage() != "" {
		s += fmt.Sprintf(" (%q)", r.GetMessage())
	}
	return s
}

// elapsed formats the time since start for a finding.
func elapsed(since time.Time) string { return time.Since(since).Round(10 * time.Millisecond).String() }
