package runner

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/record"
	"paxbank/internal/topology"
	pb "paxbank/proto/paxbank/v1"
)

// A view is the NEW-VIEW message that a leader sends after it has won an election. The table PrintView lists them.

// mergeViews merges the views that the nodes have reported. Each view is listed once, with the nodes that have seen it.
// The list is sorted by cluster, and then by ballot.
func mergeViews(reports []nodeReport, t *topology.Topology) []record.View {
	type viewName struct{ cluster, ballot string }
	positions := map[viewName]int{}
	merged := []record.View{}

	for _, report := range reports {
		node := &report.state
		for _, view := range report.views {
			name := viewName{cluster: node.Cluster, ballot: clipWord(view.GetBallot())}
			if _, isKnown := positions[name]; !isKnown {
				positions[name] = len(merged)
				merged = append(merged, recordedView(view, node.Cluster, t))
			}

			entry := &merged[positions[name]]
			if !slices.Contains(entry.SeenBy, node.ID) {
				entry.SeenBy = append(entry.SeenBy, node.ID)
			}
		}
	}

	slices.SortStableFunc(merged, func(a, b record.View) int {
		byCluster := cmp.Compare(t.ClusterIndex(a.Cluster), t.ClusterIndex(b.Cluster))
		byBallot := cmp.Compare(ballotNumber(a.Ballot), ballotNumber(b.Ballot))
		return cmp.Or(byCluster, byBallot)
	})
	return merged
}

// recordedView converts a NEW-VIEW message of a cluster into the form that the record stores.
func recordedView(view *pb.NewView, cluster string, t *topology.Topology) record.View {
	recorded := record.View{
		Cluster:     cluster,
		Ballot:      clipWord(view.GetBallot()),
		Leader:      clipWord(view.GetLeader()),
		FirstIndex:  view.GetFirstIndex(),
		CommitIndex: view.GetCommitIndex(),
	}
	for _, entry := range view.GetEntries() {
		recorded.Entries = append(recorded.Entries, logRow(entry, t))
	}
	return recorded
}

// ballotNumber returns the number at the beginning of a ballot: 3 for "3.n1". It returns 0 for ballots of another form,
// so that their views keep the order in which they were reported.
func ballotNumber(ballot string) uint64 {
	digits, _, _ := strings.Cut(ballot, ".")
	number, err := strconv.ParseUint(digits, 10, 64)
	if err != nil {
		return 0
	}
	return number
}
