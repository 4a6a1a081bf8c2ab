package expect

import (
	"slices"
	"strings"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/oracle"
	"paxbank/client/record"
	"paxbank/client/testset"
	"paxbank/internal/topology"
)

// A view is the message in which a newly elected leader announces itself. A row of the expected file may ask for the
// number of views in a test set, which counts its elections. This file checks such rows. A row that is excused earns
// its points although the bank has missed it, and a remark is a finding that is shown but passes.

// compareViews checks a row about the number of views. Banks need not report views, and a busy machine causes further
// elections. So a row that has no points never fails; it only becomes a remark.
func compareViews(set *record.Set, row *testset.Expectation) finding.Finding {
	f := newFinding(row)
	count := countViews(set, row)

	switch {
	case set.NoViews:
		f.MakePermanentlyUnknown("no node reports its new-view messages (Inspect.Views), so they cannot be counted")

	case row.Holds(float64(count)):
		return f.Got("%d", count)

	default:
		f = f.Got("%d", count)
		miss(&f, "%d", count)

		withUnreported := oracle.Values{Lo: int64(count), Hi: int64(count + unreportedViews(set, row))}
		if someValueMeets(row, withUnreported) {
			excuse(&f, "; a bank need not report its first election")
			f.Excused = row.Points > 0
		}
	}

	if row.Points == 0 {
		f.MakeRemark()
	}
	return f
}

// isAboutCluster reports whether a row about views counts the views of a cluster. A row without a target counts all.
func isAboutCluster(row *testset.Expectation, cluster string) bool {
	return row.Target == "" || row.Target == cluster
}

// countViews returns how many views the bank has reported in the clusters that a row is about.
func countViews(set *record.Set, row *testset.Expectation) int {
	return lists.Count(set.Views, func(view record.View) bool { return isAboutCluster(row, view.Cluster) })
}

// unreportedViews returns how many of the clusters that a row is about have reported no view for their first election.
// It returns 0 unless the set is judged by the lenient rules (SemanticsCourse), which let a bank leave that view out.
func unreportedViews(set *record.Set, row *testset.Expectation) int {
	if set.Semantics != record.SemanticsCourse {
		return 0
	}
	return lists.Count(set.Topology.Clusters, func(cluster topology.Cluster) bool {
		return isAboutCluster(row, cluster.ID) && !reportsFirstElection(set, &cluster)
	})
}

// reportsFirstElection reports whether the first view that a cluster has reported is from its very first election.
func reportsFirstElection(set *record.Set, cluster *topology.Cluster) bool {
	position := slices.IndexFunc(set.Views, func(view record.View) bool { return view.Cluster == cluster.ID })
	if position < 0 {
		return false
	}
	view := &set.Views[position]
	round, _, _ := strings.Cut(view.Ballot, ".") // a ballot reads "round.node"

	if electedInEarlierSet := set.StartBalances != nil; electedInEarlierSet {
		return round == "1" && view.Leader == cluster.Nodes[0].ID
	}

	// Without a fault, nothing calls for a second election. Otherwise the view must name a node that led at the start
	// (set.Leaders). With two faults or more, that node may have been elected again, so the view must also be of round
	// 1.
	faultCount := lists.Count(set.Set.Commands, func(c testset.Command) bool { return c.Marker() })
	if faultCount == 0 {
		return true
	}
	mayBeReelected := faultCount > 1 && round != "1"
	return slices.Contains(set.Leaders, view.Leader) && !mayBeReelected
}
