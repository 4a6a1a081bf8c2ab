package bench

import (
	"context"
	"fmt"
	"slices"

	"paxbank/client/support/textfmt"
	pb "paxbank/proto/paxbank/v1"
)

// absentNodes names the live nodes that answer, but have stopped taking part in the bank, as after a restart. The
// others wait for them, and must not be blamed for that.
func (b *bank) absentNodes(ctx context.Context) (problems []string) {
	var ids []string
	for c := range b.clusters {
		ids = append(ids, b.liveIDs(c)...)
	}
	statuses := b.control.Statuses(ctx, ids)
	reportsLive := slices.ContainsFunc(statuses, (*pb.StatusReply).GetLive) // the field is optional

	for _, status := range statuses {
		if why := whyAbsent(status, b.epoch, reportsLive); why != "" {
			problems = append(problems, fmt.Sprintf("node %s has stopped taking part, as after a restart: %s. "+
				"Start the reference server with --topology, so that it rejoins by itself, and measure again", status.GetNodeId(), why))
		}
	}
	return problems
}

// whyAbsent returns the state of a node that takes no part in an epoch, or "".
func whyAbsent(status *pb.StatusReply, epoch uint64, reportsLive bool) string {
	switch {
	case status == nil: // the wait for idle nodes gives it more time, and then names it
		return ""
	case !status.GetConfigured():
		return "it waits to be configured"
	case status.GetEpoch() != epoch:
		return "it has the state of another run"
	}
	return textfmt.If(reportsLive && !status.GetLive(), "it is disconnected")
}
