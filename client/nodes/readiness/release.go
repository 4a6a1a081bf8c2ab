package readiness

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"paxbank/client/nodes/rpc"
	"paxbank/client/support/escape"
	"paxbank/internal/grpcopts"
	"paxbank/internal/pbconv"
	"paxbank/internal/topology"
	pb "paxbank/proto/paxbank/v1"
)

// paxbank can run sets on nodes that the user has started. The sets leave them failed, reset, or with the addresses of
// paxbank's proxy. This file hands them back as a working bank.
//
// An epoch is the life of a bank from one reset to the next. Nodes work together only if they are in the same epoch.

// Restarter starts a node that was stopped, at the same address.
type Restarter interface {
	Restart(ctx context.Context, id string) (address string, err error)
}

// nodeReport is what a node says about itself before it is released.
type nodeReport struct {
	status *pb.StatusReply // nil if the node does not answer
	// ownFingerprint has the fingerprint (a hash) of the topology that the node was started with. It is empty if the
	// node cannot return to that topology.
	ownFingerprint []string
}

// isConfigured reports whether the node has been given a topology.
func (r nodeReport) isConfigured() bool { return r.status.GetConfigured() }

// lacksOwnTopology reports whether the node has no topology of its own to return to.
func (r nodeReport) lacksOwnTopology() bool { return len(r.ownFingerprint) == 0 }

// usesOtherTopology reports whether the node's current topology differs from the one that it was started with.
func (r nodeReport) usesOtherTopology() bool {
	return !slices.Contains(r.ownFingerprint, grpcopts.Fingerprint(r.status.GetTopology()))
}

// Release leaves nodes that paxbank has not started as a working bank: running, connected, in one epoch, and if
// possible with the topology that they were started with. They have their initial balances, so that the next test does
// not take them for a bank in use. Release does nothing if paxbank has never begun to reset them.
//
// hosts restarts nodes that do not answer, and may be nil. proxied says that the nodes were given the addresses of a
// proxy. Release takes no context, since it must also work after an interrupt, even in the middle of a reset.
func (b *Bank) Release(hosts Restarter, proxied bool) error {
	if neverReset := b.Begun == 0; neverReset {
		return nil // the bank is untouched, and may have balances to keep
	}

	ctx := context.Background()
	ids := topology.IDs(b.Topology.Nodes())
	reports := make([]nodeReport, len(ids))
	unreachableErr := rpc.Each(ids, func(i int, id string) (err error) {
		reports[i], err = b.askOrRestart(ctx, id, hosts)
		return err
	})
	if unreachableErr == nil && !slices.ContainsFunc(reports, nodeReport.isConfigured) {
		return nil // there never was a bank
	}

	reconnectErr := b.reconnect(ctx, ids, reports, proxied, unreachableErr == nil)
	if status.Code(reconnectErr) == codes.PermissionDenied {
		return nil // the nodes have refused the test too, and its error says why
	}
	liveListErr := b.SendLiveList(ctx, ids, &pb.Roster{Live: ids}) // some banks must be told which nodes are live
	if err := cmp.Or(unreachableErr, reconnectErr, liveListErr); err != nil {
		const message = "not all nodes could be connected again, so restart them before you use the bank: %s"
		return fmt.Errorf(message, escape.Text(err.Error()))
	}
	return nil
}

// reconnect brings all nodes to one epoch and one topology without a proxy, and makes them live. reports has what each
// node has said about itself. proxied says that the nodes were given the addresses of a proxy.
func (b *Bank) reconnect(ctx context.Context, ids []string, reports []nodeReport, proxied, allAnswer bool) error {
	epoch := b.Begun // the epoch of the last reset that paxbank has begun
	for _, report := range reports {
		epoch = max(epoch, report.status.GetEpoch())
	}

	// Either all nodes return to their own topology or none does, so that they stay one bank.
	returnToOwn := !slices.ContainsFunc(reports, nodeReport.lacksOwnTopology)
	var newTopology *pb.Topology // nil tells a node to use its own
	if !returnToOwn {
		newTopology = pbconv.TopologyToProto(b.Topology)
	}

	// The data of one topology does not fit another, so a change needs a new epoch. Otherwise a node that does not
	// answer must find the others in its epoch when it comes back.
	topologyChanges := returnToOwn && slices.ContainsFunc(reports, nodeReport.usesOtherTopology)
	beginsAnew := allAnswer || topologyChanges
	if beginsAnew {
		epoch++
	}

	return forEachNode(ctx, ids, ResetTimeout, func(ctx context.Context, i int, id string) error {
		// A node is configured anew if it has the proxy's addresses, is to return to its own topology, or is in another
		// epoch than the chosen one. Existing is false only if that epoch was created above.
		isInOtherEpoch := reports[i].status.GetEpoch() != epoch
		if proxied || returnToOwn || isInOtherEpoch {
			request := &pb.ConfigureRequest{NodeId: id, Topology: newTopology, Epoch: epoch, Existing: !beginsAnew}
			if _, err := b.Node(id).Configure(ctx, request); err != nil {
				return fmt.Errorf("node %s: Configure: %w", id, err)
			}
		}
		return b.SetLive(ctx, id, true)
	})
}

// askOrRestart returns what a node says about itself. If the node does not answer and hosts is not nil, it restarts the
// node and asks again.
func (b *Bank) askOrRestart(ctx context.Context, id string, hosts Restarter) (nodeReport, error) {
	if hosts == nil {
		return b.askForReport(ctx, id, true)
	}

	if report, err := b.askForReport(ctx, id, false); err == nil {
		return report, nil
	}
	if _, err := hosts.Restart(ctx, id); err != nil {
		return nodeReport{}, err
	}
	return b.askForReport(ctx, id, true)
}

// askForReport asks a node for its status and its own topology. With waitForConnection, a refused connection is tried
// again until StatusTimeout has passed.
func (b *Bank) askForReport(ctx context.Context, id string, waitForConnection bool) (nodeReport, error) {
	ctx, cancel := context.WithTimeout(ctx, b.StatusTimeout)
	defer cancel()

	var header metadata.MD
	options := []grpc.CallOption{grpc.WaitForReady(waitForConnection), grpc.Header(&header)}
	reply, err := b.Node(id).Status(ctx, &pb.StatusRequest{}, options...)
	if err != nil {
		return nodeReport{}, fmt.Errorf("node %s: Status: %w", id, err)
	}
	return nodeReport{status: reply, ownFingerprint: header.Get(grpcopts.OwnTopology)}, nil
}
