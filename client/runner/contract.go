package runner

import (
	"context"
	"fmt"
	"slices"
	"time"

	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
	"paxbank/internal/topology"
	pb "paxbank/proto/paxbank/v1"
)

// probeTimeout is the timeout of a call that a disconnected node must refuse.
const probeTimeout = 500 * time.Millisecond

// addViolation records a violation of the protocol by a node. Violations in answers to clients
// are found by package session.
func (s *setRun) addViolation(node, call, field, got, rule string) {
	s.res.Violations = append(s.res.Violations, outcome.Violation{Node: node, Call: call, Field: field, Got: got, Rule: rule, Count: 1})
}

// checkDisconnected checks that nodes that were just failed are disconnected. SetLive(false) is in
// effect when it is answered, and a node is disconnected after a restart, so there is nothing
// to wait for. Nodes that do not answer are ignored.
func (s *setRun) checkDisconnected(ctx context.Context, c testset.Command, ids []string) {
	how := fmt.Sprintf("after SetLive(false) was answered (line %d, %s)", c.Line, c.Text)
	if s.opt.Fault == record.FaultKill {
		how = fmt.Sprintf("after its restart (line %d, %s), before SetLive(true)", c.Line, c.Text)
	}
	for i, st := range s.statuses(ctx, ids) {
		switch {
		case st.GetLive():
			s.addViolation(ids[i], "SetLive", "live", "Status reports live true "+how, "a disconnected node is not live, and SetLive is in effect when it is answered")
		case st.GetReady():
			s.addViolation(ids[i], "SetLive", "ready", "Status reports ready true "+how, "a disconnected node does not lead, and SetLive is in effect when it is answered")
		}
	}
	served := make([]string, len(ids))
	// The call is expected to fail.
	_ = s.each(ctx, ids, probeTimeout, func(ctx context.Context, i int, id string) error {
		at := slices.IndexFunc(s.topology.Items.Ranges, func(r topology.Range) bool { return r.Cluster == s.cluster[id] })
		if at < 0 {
			return nil
		}
		item := s.topology.Items.Ranges[at].First
		reply, err := s.opt.Nodes.Bank(id).Read(ctx, &pb.ReadRequest{Epoch: s.epoch, Topology: s.hash, Item: item, DeadlineMs: 100})
		if err == nil && reply.GetResult() == pb.Result_RESULT_COMMITTED {
			served[i] = fmt.Sprintf("Read of item %d answered with %d %s", item, reply.GetBalance(), how)
		}
		return err
	})
	for i, got := range served {
		if got != "" {
			s.addViolation(ids[i], "Read", "result", got, outcome.RuleDisconnected)
		}
	}
}

// compareBalances compares the balances that a node returned from Database (compared) and
// from Balance (items).
func (s *setRun) compareBalances(node string, compared map[int64]int64, items []*pb.BalanceReply_Item) {
	off, first := 0, ""
	for _, b := range items {
		if returned, ok := compared[b.GetItem()]; ok && returned != b.GetBalance() {
			if off++; off == 1 {
				first = fmt.Sprintf("item %d: Balance returned %d, Database returned %d", b.GetItem(), b.GetBalance(), returned)
			}
		}
	}
	if off == 0 {
		return
	}
	s.res.Violations = append(s.res.Violations, outcome.Violation{Node: node, Call: "Balance, Database", Field: "balance", Got: first, Count: off,
		Rule: "Balance and Database return the same balances of the replica"})
}

// addSessionViolations adds the violations that package session found.
func (s *setRun) addSessionViolations() {
	s.res.Violations = append(s.res.Violations, s.opt.Nodes.Violations()...)
}
