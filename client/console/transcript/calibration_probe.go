package transcript

import (
	"slices"

	"paxbank/client/input/testset"
	"paxbank/internal/topology"
)

// Probe returns the calibration with what makes a console show more of itself. The first set also has reads, if the
// course has any, and transfers that must be refused. In the second, the first node is down: that causes an
// election, and leaves a replica behind. A faulty bank may fail a probe, so it proves nothing against a description.
func (c *Calibration) Probe(d *Console) *Calibration {
	probe, t := *c, c.Topology
	probe.Sets = slices.Clone(c.Sets)

	// There are at least two commands of each kind, so that no pattern fits by chance.
	transfers := slices.Clone(c.Sets[0].Commands)
	if from := c.spare + 3; len(transfers) == 1 && c.isFree(from+1) && t.Balance(from) > 1 { // beyond the items of refusals
		transfers = append(transfers, testset.NewTransfer(t, from, from+1, 2))
	}
	probe.Sets[0].Commands = slices.Concat(transfers, c.readsOf(transfers), c.refusals())

	survivesFailure := len(t.Clusters[0].Nodes) > 2
	if len(c.Sets) > 1 && survivesFailure && c.canFail(d) {
		probe.Sets[1].Live = append(probe.Sets[1].Live, topology.IDs(t.Nodes())[1:]...)
	}
	return &probe
}

// isFree reports whether an item after the spare one is in the same cluster. No transfer of the calibration names it.
func (c *Calibration) isFree(item int64) bool {
	owner, _ := c.Topology.Items.Cluster(c.spare)
	cluster, owned := c.Topology.Items.Cluster(item)
	return c.spare != 0 && owned && cluster == owner
}

// readsOf returns reads of items that some transfers change, if the course has reads.
func (c *Calibration) readsOf(transfers []testset.Command) (reads []testset.Command) {
	if !c.dialect.HasReads() {
		return nil
	}
	first, last := transfers[0], transfers[len(transfers)-1]
	for _, item := range slices.Compact([]int64{first.To, last.From, last.To}) {
		reads = append(reads, testset.Command{Kind: testset.Read, Item: item, Text: "(" + c.Topology.ItemName(item) + ")"})
	}
	return reads
}

// refusals returns two transfers whose senders lack the money. Their amounts are no other number of the set. Neither is
// the reverse of the other, or a pattern that takes the receiver for the sender would fit too.
func (c *Calibration) refusals() []testset.Command {
	t, a, b := c.Topology, c.spare+1, c.spare+2
	if !c.isFree(b) {
		return nil
	}
	return []testset.Command{testset.NewTransfer(t, a, b, t.Balance(a)+13), testset.NewTransfer(t, b, c.spare, t.Balance(b)+17)}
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
	set := &c.Sets[1]
	item := set.Commands[0].To
	want := serialBalances(set, c.Topology)[item]

	moved, behind := false, false // on a live node; on the one that was down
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
