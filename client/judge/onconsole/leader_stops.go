package onconsole

import (
	"slices"
	"strings"

	"paxbank/client/input/faults"
	"paxbank/client/input/testset"
	"paxbank/client/judge/finding"
	"paxbank/client/judge/gap"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// This file looks for a trace of each LF in the output of a console. The command LF tells it to stop the leader. That
// leader may be back when the set has ended, so a bank that ignores LF could pass.
//
// There are two kinds of trace. One is a new view, which is a printed report of an election. The other is output that
// no correct execution explains without the LF, such as a node that stays behind or a transfer that is refused.

// checkLeaderStops returns how many leader failures (LF) of a passing set have left no trace in the output, neither a
// new view nor an effect on balances or answers. doubt is an unknown finding if the course requires such a trace, or if
// the node that stays behind has never led.
func checkLeaderStops(ev *Evidence) (notShown int, doubt *finding.Finding) {
	stops := leaderStopsThatMatter(ev)
	if len(stops) == 0 {
		return 0, nil
	}

	if follower, leaders := findStoppedFollower(ev); follower != "" {
		f := finding.Unknown(kindWitness).Want("the leader stays behind").Got("%s", follower).Because(result.LeaderStopNotShown)
		f.Explain("%s stays behind as if LF had stopped it, but the program's views name only %s as leader",
			follower, strings.Join(leaders, " "))
		return 0, &f
	}

	notShown = countStopsWithoutTrace(ev, stops)
	if notShown == 0 || !ev.Set.Rules.LeaderStopsShown {
		return notShown, nil
	}

	f := finding.Unknown(kindWitness).Want("an LF that is shown").Got("not shown").Because(result.LeaderStopNotShown)
	f.Explain("the course requires that LF is shown by a node that stays behind, a refused transfer or a new view; "+
		"%d of %d are not", notShown, len(stops))
	return notShown, &f
}

// LeaderStopsNotShown counts, as a gap, the LFs that have left no trace in a set that has not passed. Such a set can
// still earn the points of some expected rows.
func LeaderStopsNotShown(ev *Evidence) (gaps finding.Results) {
	gaps.NotJudged(gap.LeaderStop, countStopsWithoutTrace(ev, leaderStopsThatMatter(ev)))
	return gaps
}

// countStopsWithoutTrace returns how many of the LFs at some positions have left neither kind of trace.
func countStopsWithoutTrace(ev *Evidence, stops []int) int {
	withoutView := countStopsWithoutView(ev, stops)
	if withoutView == 0 {
		return 0
	}
	return min(withoutView, countStopsWithoutEffect(ev, stops))
}

// noCluster is the cluster of an LF that is assumed to stop nobody. Such an LF still ends its batch.
const noCluster = "-"

// countLeaderStops returns how many commands of a set stop a leader.
func countLeaderStops(set *record.Set) int {
	return lists.Count(set.Set.Commands, func(command testset.Command) bool {
		return command.Kind == testset.LeaderFail && command.Cluster != noCluster
	})
}

// leaderStopsThatMatter returns the positions of the LFs that had a leader to stop, in a cluster that the set uses.
func leaderStopsThatMatter(ev *Evidence) (positions []int) {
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

// maxSearchedStops is how many LFs of a set are tested, each with a search. Later ones count as having had no effect.
const maxSearchedStops = 16

// countStopsWithoutEffect returns how many of the leader failures (LF) at some positions can be assumed to stop nobody,
// all at once, while an execution may explain as much of the output. Those beyond maxSearchedStops count without a search.
func countStopsWithoutEffect(ev *Evidence, stops []int) (count int) {
	set := ev.Set
	withFewerStops := *set
	withFewerStops.Set.Commands = slices.Clone(set.Set.Commands)

	// Disable one LF after the other, beginning with the last. Each stays disabled unless the output needs it.
	for number, position := range slices.Backward(stops) {
		stop := &withFewerStops.Set.Commands[position]
		stop.Cluster = noCluster
		if number >= maxSearchedStops || mayExplainAsMuch(&withFewerStops, ev.Best) {
			count++
		} else {
			*stop = set.Set.Commands[position]
		}
	}
	return count
}

// mayExplainAsMuch runs a short search for an execution that explains as much of a console's set as a solution does. In
// doubt, it says yes.
func mayExplainAsMuch(set *record.Set, known *Solution) bool {
	ev, err := gatherAndSolve(set, withSteps(probeSteps))
	if searchIsInconclusive := err != nil || ev.Best.refutationIsInconclusive; searchIsInconclusive {
		return true
	}
	return len(ev.Best.Refuted)+len(ev.Best.missingOn) <= len(known.Refuted)+len(known.missingOn)
}

// findStoppedFollower detects a program whose LF stops a fixed node instead of the leader. It returns a node that stays
// behind although only LF can have stopped it, and that has never led. It also returns the nodes that have led its
// cluster. The node is "" if there is none.
func findStoppedFollower(ev *Evidence) (node string, leaders []string) {
	set := &ev.Set.Set
	for _, replica := range ev.Best.Hypothesis.Replicas {
		hasOtherExcuse := !set.StartsLive(replica.ID) || faults.StopsByName(set, replica.ID) || faults.Cuts.In(set)
		staysBehind := replica.ID != unnamedNode && isDownAtEnd(ev, &replica) && lagsBehindWitness(ev, replica.ID)
		if hasOtherExcuse || !staysBehind {
			continue
		}

		leaders = allLeadersOf(ev, replica.Cluster)
		if leaders != nil && !slices.Contains(leaders, replica.ID) {
			return replica.ID, leaders
		}
	}
	return "", nil
}

// lagsBehindWitness reports whether a node has printed another balance than the final one, for some item that changes
// in the execution which explains the output. A line without a name does not count, since paxbank has chosen its node.
func lagsBehindWitness(ev *Evidence, node string) bool {
	return slices.ContainsFunc(ev.printedBy[node], func(printed *record.Printed) bool {
		final, known := ev.Best.finalBalances[printed.Item]
		hasChanged := known && final != ev.StartBalance(printed.Item)
		return hasChanged && printed.Balance != final && !printed.ByPosition
	})
}
