package expect

import (
	"slices"
	"strings"

	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/judge/finding"
	"paxbank/client/judge/oracle"
	"paxbank/client/record"
	"paxbank/client/support/lists"
	"paxbank/internal/topology"
)

// A view is the message in which a newly elected leader announces itself. A row of the expected file may ask for the
// number of views in a test set, and so for the number of its elections. This file checks such rows.

// compareViews checks a row about the number of views. That number is unreliable, since a busy machine causes further
// elections. So a wrong number fails the set only if the row's author has given the row points. Otherwise it is a
// remark, which the report shows although the row passes.
func compareViews(set *record.Set, row *testset.Expectation) finding.Finding {
	f := newFinding(row)
	count := countViews(set, row)

	switch {
	case set.NoViews:
		f.MakePermanentlyUnknown("no node reports its new-view messages (Inspect.Views), so they cannot be counted")
	case row.Holds(float64(count)):
		return f.Got("%d", count)
	default:
		f = wrongViewCount(set, row, count)
	}

	if row.Points == 0 {
		f.MakeRemark()
	}
	return f
}

// wrongViewCount returns the finding for a number of views that misses a row. The row fails, unless the number would
// meet it together with the first elections that the bank has not reported.
func wrongViewCount(set *record.Set, row *testset.Expectation, count int) finding.Finding {
	f := newFinding(row)
	f = f.Got("%d", count) // for the column "actual" of a table
	miss(&f, "%d", count)  // for the message

	withUnreported := oracle.Values{Lo: int64(count), Hi: int64(count + unreportedViews(set, row))}
	if someValueMeets(row, withUnreported) {
		f.MakeRemark()
		f.Add("; a bank need not report its first election")
		f.Excused = row.Points > 0 // the row earns points that it would otherwise lose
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
// It returns 0 unless the set is judged by the lenient rules (setting.Lenient), which let a bank leave that view out.
func unreportedViews(set *record.Set, row *testset.Expectation) int {
	if set.Semantics != setting.Lenient {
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

	// A bank that was not reset has held its first election in an earlier set, whose leaders are not in this record.
	// Then only the first node, in round 1, counts as the first leader.
	if electedInEarlierSet := set.StartBalances != nil; electedInEarlierSet {
		return round == "1" && view.Leader == cluster.Nodes[0].ID
	}

	isFault := func(c testset.Command) bool { return c.Marker() }
	faultCount := lists.Count(set.Set.Commands, isFault)
	if faultCount == 0 {
		return true // nothing has called for a second election
	}

	// After two faults the first leader may have been elected again, and only the round tells the two views apart.
	namesFirstLeader := slices.Contains(set.Leaders, view.Leader)
	mayBeReelected := faultCount > 1 && round != "1"
	return namesFirstLeader && !mayBeReelected
}
