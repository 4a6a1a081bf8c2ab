package runner

import (
	"context"
	"fmt"
	"slices"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/internal/topology"
	pb "paxbank/proto/paxbank/v1"
)

// disconnectChecker checks that a node which was just failed behaves as the protocol demands: it says that it is not
// live, and it answers no read. The node gets no time for that, because the protocol wants it from the first moment.
type disconnectChecker struct {
	nodes   *nodeStates
	control *nodeControl
	record  *recorder
}

// checkAfterSetLive records a violation for each node that still works after it has answered SetLive(false).
func (c *disconnectChecker) checkAfterSetLive(ctx context.Context, command testset.Command, ids []string) {
	when := fmt.Sprintf("after SetLive(false) was answered (line %d, %s)", command.Line, command.Text)
	c.checkStatuses(ctx, ids, when)
	c.checkReads(ctx, ids, when)
}

// checkAfterRestart records a violation for each node that works after its restart, without waiting for SetLive(true).
func (c *disconnectChecker) checkAfterRestart(ctx context.Context, command testset.Command, ids []string) {
	when := fmt.Sprintf("after its restart (line %d, %s), before SetLive(true)", command.Line, command.Text)
	c.checkStatuses(ctx, ids, when)
	c.checkReads(ctx, ids, when)
}

// checkStatuses records a violation for each node that says that it is live or leads. when completes the message. A
// node that does not answer is no violation.
func (c *disconnectChecker) checkStatuses(ctx context.Context, ids []string, when string) {
	for i, status := range c.control.statuses(ctx, ids) {
		violation := outcome.Violation{Node: ids[i], Call: "SetLive", Count: 1}

		switch {
		case status.GetLive():
			violation.Field = "live"
			violation.Rule = "a disconnected node is not live, and SetLive is in effect when it is answered"
		case status.GetReady():
			violation.Field = "ready"
			violation.Rule = "a disconnected node does not lead, and SetLive is in effect when it is answered"
		default:
			continue
		}

		violation.Got = fmt.Sprintf("Status reports %s true %s", violation.Field, when)
		c.record.addViolations(violation)
	}
}

// checkReads sends a read to each node, and records a violation for each node that answers it with a balance. when
// completes the message.
func (c *disconnectChecker) checkReads(ctx context.Context, ids []string, when string) {
	answers := make([]string, len(ids))
	_ = callNodes(ctx, ids, quickTryTimeout, func(ctx context.Context, i int, id string) error {
		answers[i] = c.tryRead(ctx, id)
		return nil
	})

	for i, answer := range answers {
		if answer == "" {
			continue
		}
		c.record.addViolations(outcome.Violation{
			Node:  ids[i],
			Call:  "Read",
			Field: "result",
			Got:   answer + " " + when,
			Rule:  outcome.RuleDisconnected,
			Count: 1,
		})
	}
}

// tryRead asks one node for the balance of the first item of its cluster. It describes the answer if that has a
// balance, and returns "" otherwise.
func (c *disconnectChecker) tryRead(ctx context.Context, id string) string {
	ranges := c.nodes.topology.Items.Ranges
	position := slices.IndexFunc(ranges, func(r topology.Range) bool { return r.Cluster == c.nodes.clusterOf[id] })
	if position < 0 {
		return "" // the cluster has no items
	}

	item := ranges[position].First
	request := &pb.ReadRequest{Epoch: c.control.epoch, Topology: c.control.fingerprint, Item: item, DeadlineMs: 100}
	reply, err := c.control.connections.Bank(id).Read(ctx, request)
	if err != nil || reply.GetResult() != pb.Result_RESULT_COMMITTED {
		return ""
	}
	return fmt.Sprintf("Read of item %d answered with %d", item, reply.GetBalance())
}
