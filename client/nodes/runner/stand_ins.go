package runner

import (
	"context"
	"slices"

	"paxbank/client/support/lists"
	pb "paxbank/proto/paxbank/v1"
)

// This file starts an election in a bank in which a read cannot do so.
//
// Each node of such a bank has an adapter in front: a program that translates paxbank's calls. The adapter answers
// reads by itself, and passes a transfer on only if its node leads. If the bank elects only when a request arrives, no
// request would ever reach a node. So the runner tells one adapter to pass transfers on all the same. Its node is the
// stand-in.

// nameStandIns picks a stand-in in each of the given clusters that has a majority, and announces the choice to the
// adapters. A command that one of the given clusters refuses is tried again from now on.
func (p *electionPrompter) nameStandIns(ctx context.Context, clusters []int) error {
	p.limits.retryRefusalsIn(clusters...)

	var standIns []string
	for _, cluster := range lists.Filtered(clusters, p.nodes.hasMajority) {
		candidates := p.nodes.nodesWithMajority(cluster)

		// If the test set names a node that clients contact, that node is the stand-in. Otherwise the first one is.
		contactPosition := slices.Index(candidates, p.liveList.contactIn(cluster))
		standIn := candidates[max(contactPosition, 0)]

		standIns = append(standIns, standIn)
		p.record.note(noLine, "%s has no leader: requests go to %s first, and may start an election",
			p.nodes.clusterID(cluster), standIn)
	}
	return p.liveList.send(ctx, &pb.Roster{StandIns: standIns})
}
