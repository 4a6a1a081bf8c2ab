package expect

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"paxbank/client/input/faults"
	"paxbank/client/input/testset"
	"paxbank/client/judge/oracle"
	"paxbank/client/record"
	"paxbank/client/support/lists"
	"paxbank/internal/topology"
)

// A view is the report of an election, and a row of the expected file may ask for their number. This file counts the
// elections that the faults of a test set force on a correct bank.
//
// For example, a new cluster of three elects n1. Stopping n3 forces nothing. Stopping n1 instead forces a second
// election. Any node may win that one, so it is not known whether a further stop hits the leader, and the count is then
// only a lower bound.

// rightViewCounts returns how many elections a set calls for in the clusters that a row is about.
func (p *Feasibility) rightViewCounts(row *testset.Expectation) oracle.Values {
	least := 0
	exact := p.set.StartBalances == nil // with kept balances, the views of earlier sets count too
	for i := range p.set.Topology.Clusters {
		if cluster := &p.set.Topology.Clusters[i]; isAboutCluster(row, cluster.ID) {
			count, isExact := countElections(p.set, cluster)
			least += count
			exact = exact && isExact
		}
	}

	if exact {
		return oracle.Values{Lo: int64(least), Hi: int64(least)}
	}
	return oracle.Values{Lo: int64(least), Hi: math.MaxInt32} // no upper limit
}

// viewCountAlwaysMeets reports whether every number of elections that the set may call for meets a row.
func (p *Feasibility) viewCountAlwaysMeets(row *testset.Expectation) bool {
	return !someValueMeets(negated(row), p.rightViewCounts(row))
}

// whyViewsAreUncertain returns how many views a correct bank has, if that may miss a row. Otherwise it returns "".
func (p *Feasibility) whyViewsAreUncertain(row *testset.Expectation) string {
	switch possible := p.rightViewCounts(row); {
	case row.Points == 0: // such a row never fails
		return ""
	case p.predicted == nil:
		return notKnownBeforeRun
	case p.viewCountAlwaysMeets(row):
		return ""
	case possible.Hi > possible.Lo:
		return fmt.Sprintf("the number of views is %d or more", possible.Lo)
	default:
		return fmt.Sprintf("the number of views is %d", possible.Lo)
	}
}

// countElections returns how many elections the fault commands of a set force on a cluster, including the first one.
// If a fault may or may not hit the leader, exact is false and the count is a lower bound.
func countElections(set *record.Set, cluster *topology.Cluster) (count int, exact bool) {
	members := topology.IDs(cluster.Nodes)
	state := faults.AtStart(&set.Set)

	// The first leader is the one that the run has seen. Before a run, it is the first live node.
	reported := lists.Filtered(set.Leaders, func(node string) bool { return slices.Contains(members, node) })
	candidates := append(reported, lists.Filtered(members, state.Live)...)

	// leader is the node that leads, or that wins the first election. It is "" once any node may have won.
	leader := cmp.Or(candidates...)
	// isElected says that the cluster needs no election now, even if it is not known who has won the last one.
	isElected := false

	electIfNeeded := func() {
		hasMajority := state.HasMajority(cluster)
		if !hasMajority {
			leader = ""
		} else if !isElected {
			count++
		}
		isElected = hasMajority
	}
	electIfNeeded() // the first election

	for i := range set.Set.Commands {
		command := &set.Set.Commands[i]
		if faults.Does(command.Kind, faults.Cuts) {
			return count, false // cut links may cause any number of elections
		}

		aimsAtLeader := faults.Does(command.Kind, faults.AtLeader) && command.Concerns(cluster.ID)
		if !aimsAtLeader && !slices.Contains(members, command.Node) {
			continue
		}
		if faults.Does(command.Kind, faults.Stops) && leader == "" {
			return count, false // the command may or may not stop the leader
		}

		target := cmp.Or(command.Node, leader) // LF names no node
		state.Apply(command, []string{target})
		if leader != "" && !state.Live(leader) {
			leader = ""
			isElected = false
		}
		electIfNeeded()
	}
	return count, true
}
