package transcript

import (
	"slices"

	"paxbank/client/internal/reading/dialect"
	"paxbank/client/testset"
)

// Probe returns the calibration with what makes a console show more of itself. The first set also has reads, if the
// course has any, and transfers that must be refused. In the second, the first node is down: that causes an
// election, and leaves a replica behind. A faulty bank may fail a probe, so it proves nothing against a description.
func (c *Calibration) Probe(d *Console) *Calibration {
	probe, t := *c, c.Topology
	probe.Sets = slices.Clone(c.Sets)
	first := &probe.Sets[0]
	first.Commands = slices.Clone(first.Commands)
	owner, _ := t.Items.Cluster(c.spare)
	free := func(item int64) bool {
		cluster, owned := t.Items.Cluster(item)
		return c.spare != 0 && owned && cluster == owner
	}
	// There are two of each kind, so that no pattern fits by chance.
	if from := c.spare + 3; len(first.Commands) == 1 && free(from+1) && t.Balance(from) > 1 {
		first.Commands = append(first.Commands, dialect.Transfer(t, from, from+1, 2))
	}
	if transfers := first.Commands; c.dialect.HasReads() {
		for _, item := range slices.Compact([]int64{transfers[0].To, transfers[len(transfers)-1].From, transfers[len(transfers)-1].To}) {
			first.Commands = append(first.Commands, testset.Command{Kind: testset.Read, Item: item, Text: "(" + t.ItemName(item) + ")"})
		}
	}
	// The amounts are no other number of the set. No transfer is the reverse of another, or a pattern that takes the
	// receiver for the sender would fit too.
	if a, b := c.spare+1, c.spare+2; free(b) {
		first.Commands = append(first.Commands, dialect.Transfer(t, a, b, t.Balance(a)+13), dialect.Transfer(t, b, c.spare, t.Balance(b)+17))
	}
	if len(c.Sets) > 1 && len(t.Clusters[0].Nodes) > 2 && c.canFail(d) {
		for _, n := range t.Nodes()[1:] {
			probe.Sets[1].Live = append(probe.Sets[1].Live, n.ID)
		}
	}
	return &probe
}

// ownState is what a probe shows about the answers to a command.
type ownState int

const (
	unproven ownState = iota
	// ownReplicas: the node that was down shows the balance from before a transfer that the others have.
	ownReplicas
	// sameForAll: it shows the transfer too. It has caught up, or the answer is the leader's.
	sameForAll
)

// ownState reads the answers in the second set of a probe.
func (c *Calibration) ownState(d *Console, answers []Part) ownState {
	if len(c.Sets) < 2 || c.Sets[1].Live == nil || d.OneReplica {
		return unproven
	}
	set, moved, behind := &c.Sets[1], false, false
	item := set.Commands[0].To
	want := serialBalances(set, c.Topology)[item]
	for _, b := range d.ReadSet(answers, set, c.Topology).Balances {
		switch live := set.StartsLive(b.Node); {
		case b.Item != item:
		case !live && b.Balance == want:
			return sameForAll
		case live:
			moved = moved || b.Balance == want
		default:
			behind = b.Balance == c.Topology.Balance(item)
		}
	}
	if moved && behind {
		return ownReplicas
	}
	return unproven
}
