package runner

import (
	"context"
	"fmt"
	"slices"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/record"
	"paxbank/internal/topology"
	pb "paxbank/proto/paxbank/v1"
)

// This file has the questions that a user can put to the nodes between two sets.

// Balance returns the balance that one node has stored for an item. The second result is false if the node does not
// report the item.
func (r *Runner) Balance(ctx context.Context, node string, item int64) (int64, bool) {
	balance, isReported := r.control.storedBalances(ctx, node, []int64{item})[item]
	return balance, isReported
}

// Timelines asks all nodes when they locked, prepared, decided and released one transfer, which is named by its client
// and its timestamp. The timelines are sorted by the time of the lock. There is an error only if no node has a
// timeline.
func (r *Runner) Timelines(ctx context.Context, client outcome.ClientID, timestamp uint64) ([]record.Timeline, error) {
	request := &pb.TimelineRequest{ClientId: uint64(client), Timestamp: timestamp}
	replies := make([]*pb.TimelineReply, len(r.nodes.ids))

	err := callNodes(ctx, r.nodes.ids, statusTimeout, func(ctx context.Context, i int, id string) (err error) {
		replies[i], err = r.control.connections.Inspect(id).Timeline(ctx, request)
		if err != nil {
			return fmt.Errorf("node %s: Timeline: %w", id, err)
		}
		return nil
	})

	var timelines []record.Timeline
	for i, id := range r.nodes.ids {
		for _, timeline := range replies[i].GetTimelines() {
			timelines = append(timelines, recordedTimeline(timeline, id, r.nodes.topology))
		}
	}
	if timelines == nil {
		return nil, err
	}

	slices.SortStableFunc(timelines, func(a, b record.Timeline) int { return a.Locked.Compare(b.Locked) })
	return timelines, nil
}

// recordedTimeline converts the timeline that a node has reported into the form that the tables take.
func recordedTimeline(timeline *pb.Timeline, node string, t *topology.Topology) record.Timeline {
	return record.Timeline{
		Node:    node,
		Role:    clipWord(timeline.GetRole()),
		TxnID:   clipWord(timeline.GetTxnId()),
		Text:    transferText(timeline.GetTransfer(), t),
		Outcome: clipWord(timeline.GetOutcome()),
		Reason:  clipText(timeline.GetReason()),
		Item:    timeline.GetItem(),
		Seq:     timeline.GetSeq(),
		PeerSeq: timeline.GetPeerSeq(),

		Locked:              timeFromMicros(timeline.GetLockedUs()),
		PrepareSent:         timeFromMicros(timeline.GetPrepareSentUs()),
		PrepareChosen:       timeFromMicros(timeline.GetPrepareChosenUs()),
		ParticipantPrepared: timeFromMicros(timeline.GetParticipantPreparedUs()),
		DecisionChosen:      timeFromMicros(timeline.GetDecisionChosenUs()),
		Acknowledged:        timeFromMicros(timeline.GetAcknowledgedUs()),
		Released:            timeFromMicros(timeline.GetReleasedUs()),

		BalanceBefore:   timeline.GetBalanceBefore(),
		BalancePrepared: timeline.GetBalancePrepared(),
		BalanceAfter:    timeline.GetBalanceAfter(),
	}
}

// timeFromMicros converts microseconds since 1970 into a time. A node sends 0 for a step that has not happened, and
// that becomes the zero time.
func timeFromMicros(micros int64) time.Time {
	if micros == 0 {
		return time.Time{}
	}
	return time.UnixMicro(micros)
}
