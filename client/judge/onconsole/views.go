package onconsole

import (
	"cmp"
	"slices"

	"paxbank/client/input/faults"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/support/lists"
	"paxbank/internal/topology"
)

// This file reads from the views of a console how often a leader was replaced, and which nodes have led. A view is a
// printed report of an election, with its cluster and its leader.
//
// For example, a new bank prints a view with the leader n1, and then one with n2. The first is taken to be the election
// at the start. So there was one re-election, and the leaders were n1 and n2. The command LF, which stops the leader,
// should cause one re-election.

// countStopsWithoutView returns for how many of the LFs at some positions no cluster that they concern has a
// re-election. A view does not say which LF it follows, so each LF uses up one view of its clusters.
func countStopsWithoutView(ev *Evidence, stops []int) (count int) {
	unused := map[string]int{} // by cluster
	for cluster := range ev.Set.Topology.Clusters {
		unused[ev.Index.ClusterID(cluster)] = countReelections(ev, cluster)
	}
	mayBeOfAnyCluster := slices.ContainsFunc(newViews(ev), func(view record.View) bool { return view.Cluster == "" })

	for _, position := range stops {
		isShown := false
		for cluster, views := range unused {
			if views > 0 && (mayBeOfAnyCluster || ev.Commands[position].Concerns(cluster)) {
				unused[cluster]--
				isShown = true
			}
		}
		if !isShown {
			count++
		}
	}
	return count
}

// countReelections returns how often a cluster's new views replace its leader, not counting an election at the set's start.
func countReelections(ev *Evidence, cluster int) int {
	views := changesOfLeader(ev, cluster)
	if beginsWithFirstElection(ev, cluster, views) {
		return len(views) - 1
	}
	return len(views)
}

// changesOfLeader returns a cluster's new views without those in which a leader follows itself. A bank prints such views
// when it repeats an election, whether or not it has stopped anybody.
func changesOfLeader(ev *Evidence, cluster int) (changes []record.View) {
	leader := ""
	if earlier := leadersOfEarlierSets(ev, cluster); len(earlier) == 1 && ev.Set.Set.StartsLive(earlier[0]) {
		leader = earlier[0]
	}
	for _, view := range newViewsOf(ev, cluster) {
		if view.Leader == "" || view.Leader != leader {
			changes = append(changes, view)
		}
		leader = view.Leader
	}
	return changes
}

// Elections returns how many leaders a new bank has elected without a reason. It returns nil if the set says nothing of
// that: it has other faults than LF, or its LFs show by more than views.
func (ev *Evidence) Elections() *result.Elections {
	if !ev.isNewBank() || ev.Set.NoViews {
		return nil
	}

	allStartLive := lists.All(topology.IDs(ev.Set.Topology.Nodes()), ev.Set.Set.StartsLive)
	if allStartLive && !faults.Disturbs.In(&ev.Set.Set) {
		return &result.Elections{Spare: mostSpareElections(ev, nil), WithoutFaults: true}
	}

	stops := leaderStopsThatMatter(ev)
	if len(stops) == 0 || countStopsWithoutEffect(ev, stops) == 0 {
		return nil
	}
	return &result.Elections{Spare: mostSpareElections(ev, stops)}
}

// mostSpareElections returns the most elections that a cluster has had besides one for each of the LFs at some positions.
func mostSpareElections(ev *Evidence, stops []int) (most int) {
	for cluster := range ev.Set.Topology.Clusters {
		concerns := func(position int) bool { return ev.Commands[position].Concerns(ev.Index.ClusterID(cluster)) }
		most = max(most, len(changesOfLeader(ev, cluster))-lists.Count(stops, concerns))
	}
	return most
}

// newViewsOf returns the views that a cluster has printed for the first time in this set. A view that names no cluster
// belongs to the first one.
func newViewsOf(ev *Evidence, cluster int) []record.View {
	return lists.Filtered(newViews(ev), func(view record.View) bool {
		return cmp.Or(view.Cluster, ev.Index.ClusterID(0)) == ev.Index.ClusterID(cluster)
	})
}

// beginsWithFirstElection reports whether the first of a cluster's new views may be from the election at the start of
// the set. Some programs print that view. In others, the first node leads without one.
func beginsWithFirstElection(ev *Evidence, cluster int, views []record.View) bool {
	if len(views) == 0 {
		return false
	}
	startsLive := ev.Set.Set.StartsLive

	// A bank that goes on from an earlier set needs an election only if this set begins with its leader down.
	if !ev.isNewBank() {
		earlierLeaders := leadersOfEarlierSets(ev, cluster)
		return len(earlierLeaders) > 0 && !slices.ContainsFunc(earlierLeaders, startsLive)
	}

	// In a new bank, the first live node usually leads first. A view that names another node is a re-election.
	liveNodes := lists.Filtered(topology.IDs(ev.Set.Topology.Clusters[cluster].Nodes), startsLive)
	firstLiveNode := cmp.Or(liveNodes...) // "" if there is none
	namesNoLeader := views[0].Leader == ""
	return namesNoLeader || views[0].Leader == firstLiveNode
}

// leadersOfEarlierSets returns the nodes that the latest views of a cluster named before this set. A new bank has none.
func leadersOfEarlierSets(ev *Evidence, cluster int) []string {
	if ev.isNewBank() {
		return nil
	}
	return lists.Filtered(conductBefore(ev).Leaders, func(node string) bool {
		return ev.Index.ClusterOfNode[node] == cluster
	})
}

// allLeadersOf returns every node that has led a cluster during the set, sorted. It returns nil if the views do not
// name them all.
func allLeadersOf(ev *Evidence, cluster int) []string {
	views := newViewsOf(ev, cluster)
	stops := countLeaderStops(ev.Set)
	leaders := lists.Filtered(leadersOfEarlierSets(ev, cluster), ev.Set.Set.StartsLive)

	// Each LF causes one view. So if there are more views than LFs, one of them is from the first election.
	firstLeaderIsKnown := len(leaders) > 0 || len(views) > stops || beginsWithFirstElection(ev, cluster, views)
	for _, view := range views {
		leaders = append(leaders, view.Leader)
	}
	slices.Sort(leaders)
	leaders = slices.Compact(leaders)

	hasLeaderForEachStop := len(leaders) >= stops
	allViewsNameLeader := !slices.Contains(leaders, "")
	if firstLeaderIsKnown && hasLeaderForEachStop && allViewsNameLeader {
		return leaders
	}
	return nil
}
