package transcript

import (
	"fmt"
	"slices"
	"strings"

	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/internal/topology"
)

// misnamed returns a defect if the names of the nodes, as they are read, contradict the clusters. That is so if an item
// is missing on a node of its own cluster, and either another numbering finds it there, or a node of another cluster
// shows the item in that node's place.
func (c *Calibration) misnamed(d *Console, set *testset.Set, parts []Part, shown *Shown) *Defect {
	t := c.Topology
	want := serialBalances(set, t)

	complete := true
	for _, item := range Items(set, t) {
		owner, _ := t.Items.Cluster(item)
		members := t.Clusters[owner].Nodes
		isDown := func(n topology.Node) bool { return !set.StartsLive(n.ID) }
		own := nodesShowing(shown.Balances, item)
		if len(own) == len(members) || slices.ContainsFunc(members, isDown) {
			continue
		}
		complete = false

		isOld := func(b record.Printed) bool { return b.Balance != want[item] || b.Balance == 0 }
		foreign := nodesShowing(slices.DeleteFunc(slices.Clone(shown.foreign), isOld), item)

		// A single node may have forwarded the question. More nodes than a cluster has may share one database.
		all := len(own) + len(foreign)
		if len(foreign) > 0 && all > 1 && all <= len(members) {
			const format = "item %s was read on %s, outside of its cluster %s"
			reason := fmt.Sprintf(format, t.ItemName(item), strings.Join(foreign, ", "), t.Clusters[owner].ID)
			return &Defect{Field: "numbering", Reason: reason}
		}
	}
	if complete {
		return nil
	}

	if better := d.betterNumbering(parts, t); better != "" {
		return &Defect{Field: "numbering", Reason: fmt.Sprintf("the program seems to number its servers differently: more balances are read with `numbering: %s`", better)}
	}
	return nil
}

func nodesShowing(balances []record.Printed, item int64) (nodes []string) {
	for _, b := range balances {
		if b.Item == item && b.Node != "" && !slices.Contains(nodes, b.Node) {
			nodes = append(nodes, b.Node)
		}
	}
	return nodes
}
