package operator

import (
	"context"
	"fmt"
	"slices"
	"time"

	"paxbank/client/console/transcript"
	"paxbank/client/input/plan"
	"paxbank/client/input/testset"
)

// This file finds out whether a bank needs a pause after its start.
//
// Many banks retry a transfer within a cluster until that has a leader, but abort a cross-shard one. So a calibration
// that passes does not show that the bank is ready.

// HasCrossShard reports whether a plan has a transfer between two clusters.
func HasCrossShard(p *plan.Plan) bool {
	for _, set := range p.Sets {
		for _, c := range set.Commands {
			from, _ := set.Topology.Items.Cluster(c.From)
			to, _ := set.Topology.Items.Cluster(c.To)
			if c.Kind == testset.Transfer && from != to {
				return true
			}
		}
	}
	return false
}

// crossShardPause returns the pause after a start with which more cross-shard transfers commit, or 0. A bank that
// commits none has a bug, which says nothing against its description.
func crossShardPause(ctx context.Context, o Options, c *transcript.Calibration) (time.Duration, error) {
	const sets = 1 // only the first runs right after the start
	across := acrossClusters(c)
	o.Note = "paxbank: cross-shard transfers right after the start"
	cold, err := Replay(ctx, o, across, sets)
	if err != nil || cold.Flawless() {
		return 0, err
	}

	o.WarmUp = min(MaxWarmUp, o.Console.Deadline)
	o.Note = "paxbank: cross-shard transfers after a pause"
	warm, err := Replay(ctx, o, across, sets)
	if err != nil || warm.Right <= cold.Right {
		return 0, err
	}
	return o.WarmUp, nil
}

// acrossClusters returns the calibration in whose first set each sender pays the receiver of the next cluster. A set
// of a calibration has one transfer within each cluster that takes part, so that is the receiver of the next transfer.
func acrossClusters(c *transcript.Calibration) *transcript.Calibration {
	across, within, name := *c, c.Sets[0].Commands, c.Topology.ItemName
	across.Sets = slices.Clone(c.Sets)
	across.Sets[0].Commands = nil
	for i, transfer := range within {
		transfer.To = within[(i+1)%len(within)].To
		transfer.Text = fmt.Sprintf("(%s, %s, %d)", name(transfer.From), name(transfer.To), transfer.Amount)
		across.Sets[0].Commands = append(across.Sets[0].Commands, transfer)
	}
	return &across
}
