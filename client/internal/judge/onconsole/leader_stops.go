package onconsole

import (
	"cmp"
	"slices"
	"strings"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/reading/faults"
	"paxbank/client/record"
	"paxbank/client/testset"
	"paxbank/internal/topology"
)

// A console is a student's own program, which runs a test set by itself and prints balances. The command LF tells it to
// stop the leader. That leader may be back when the set has ended, so a bank that ignores LF could pass. This file
// looks for a trace of each LF in the output.
//
// An LF counts as shown if a new view follows it, which is a printed report of an election. It also counts if no
// correct execution (no witness) explains the output without it. That is so if a node stays behind, or a transfer is
// refused. An LF that the output can do without is dispensable.

// checkLeaderStops returns how many leader failures (LF) of a passing set have left no trace in the output, neither a
// new view nor an effect on balances or answers. doubt is an unknown finding if the course requires such a trace, or if
// the node that stays behind has never led.
func checkLeaderStops(ev *Evidence) (notShown int, doubt *finding.Finding) {
	stops := effectiveLeaderStops(ev)
	if len(stops) == 0 {
		return 0, nil
	}

	if follower, leaders := stoppedFollower(ev); follower != "" {
		f := finding.Unknown(kindWitness).Want("the leader stays behind").Got("%s", follower)
		f.Explain("%s stays behind as if LF had stopped it, but the program's views name only %s as leader",
			follower, strings.Join(leaders, " "))
		return 0, &f
	}

	if withoutView := len(stops) - countReelections(ev); withoutView > 0 {
		notShown = min(withoutView, countDispensableStops(ev.Set, stops))
	}
	if notShown == 0 || !ev.Set.Rules.LeaderStopsShown {
		return notShown, nil
	}

	f := finding.Unknown(kindWitness).Want("an LF that is shown").Got("not shown")
	f.Explain("the course requires that LF is shown by a node that stays behind, a refused transfer or a new view; "+
		"%d of %d are not", notShown, len(stops))
	return notShown, &f
}

// noCluster is the cluster of an LF that is assumed to stop nobody. Such an LF still ends its batch.
const noCluster = "-"

// countLeaderStops returns how many commands of a set stop a leader.
func countLeaderStops(set *record.Set) int {
	return lists.Count(set.Set.Commands, func(command testset.Command) bool {
		return command.Kind == testset.LeaderFail && command.Cluster != noCluster
	})
}

// effectiveLeaderStops returns the positions of the LFs that had a leader to stop, in a cluster that the set uses.
func effectiveLeaderStops(ev *Evidence) (positions []int) {
	for position := range ev.Index.Commands {
		command := &ev.Index.Commands[position]
		if command.Kind != testset.LeaderFail {
			continue
		}

		clusterMayHaveLeader := func(item int64) bool {
			cluster, known := ev.Oracle.Cluster(item)
			isTarget := known && command.Concerns(ev.Index.ClusterID(cluster))
			return isTarget && ev.Oracle.Access(ev.Best.Hypothesis.scenarios, item, item, ev.BatchOf(position)).Possible
		}
		if slices.ContainsFunc(ev.Oracle.Items(), clusterMayHaveLeader) {
			positions = append(positions, position)
		}
	}
	return positions
}

// maxSearchedStops is how many LFs of a set are tested, each with a search. Later ones count as dispensable.
const maxSearchedStops = 16

// countDispensableStops returns how many of the leader failures (LF) at some positions can be assumed to stop nobody,
// all at once, while an execution may still explain the output. Those beyond maxSearchedStops count without a search.
func countDispensableStops(set *record.Set, stops []int) (count int) {
	changed := *set
	changed.Set.Commands = slices.Clone(set.Set.Commands)

	for number, position := range slices.Backward(stops) {
		changed.Set.Commands[position].Cluster = noCluster
		if number >= maxSearchedStops || mayHaveWitness(&changed) {
			count++
		} else {
			changed.Set.Commands[position] = set.Set.Commands[position]
		}
	}
	return count
}

// mayHaveWitness runs a short search for an execution that explains a console's set. In doubt, it says yes.
func mayHaveWitness(set *record.Set) bool {
	ev, err := gatherAndSolve(set, withSteps(probeSteps))
	return err != nil || ev.Best.hypothesesLeft || len(ev.Best.Refuted)+len(ev.Best.missing) == 0
}

// countReelections returns the highest number of new views in any cluster, not counting an election at the set's start.
func countReelections(ev *Evidence) (most int) {
	for cluster := range ev.Set.Topology.Clusters {
		views := newViewsOf(ev, cluster)
		count := len(views)
		if beginsWithFirstElection(ev, cluster, views) {
			count--
		}
		most = max(most, count)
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

	if balancesAreKept := ev.Set.StartBalances != nil; balancesAreKept {
		earlier := leadersOfEarlierSets(ev, cluster)
		return len(earlier) > 0 && !slices.ContainsFunc(earlier, startsLive)
	}

	liveNodes := lists.Filtered(topology.IDs(ev.Set.Topology.Clusters[cluster].Nodes), startsLive)
	firstLiveNode := cmp.Or(liveNodes...) // "" if there is none
	return views[0].Leader == "" || views[0].Leader == firstLiveNode
}

// leadersOfEarlierSets returns the nodes that the latest views of a cluster named before this set. A new bank has none.
func leadersOfEarlierSets(ev *Evidence, cluster int) []string {
	if isNewBank := ev.Set.StartBalances == nil; isNewBank {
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

	viewIsMissing := len(leaders) < stops
	if !firstLeaderIsKnown || viewIsMissing || slices.Contains(leaders, "") {
		return nil
	}
	return leaders
}

// stoppedFollower returns a node that stays behind although only LF can have stopped it, and that has never led. It
// also returns the nodes that have led its cluster. The node is "" if there is none.
func stoppedFollower(ev *Evidence) (node string, leaders []string) {
	set := &ev.Set.Set
	for _, replica := range ev.Best.Hypothesis.Replicas {
		hasOtherExcuse := !set.StartsLive(replica.ID) || faults.StopsByName(set, replica.ID) || faults.Cuts.In(set)
		if replica.ID == "" || hasOtherExcuse || !isDownAtEnd(ev, &replica) || !lacksChange(ev, replica.ID) {
			continue
		}

		leaders = allLeadersOf(ev, replica.Cluster)
		if leaders != nil && !slices.Contains(leaders, replica.ID) {
			return replica.ID, leaders
		}
	}
	return "", nil
}

// lacksChange reports whether a node does not show the final balance of some item that the set has changed.
func lacksChange(ev *Evidence, node string) bool {
	return slices.ContainsFunc(ev.byNode[node], func(printed *record.Printed) bool {
		final, known := ev.Best.final[printed.Item]
		return known && final != ev.StartBalance(printed.Item) && final != printed.Balance
	})
}
