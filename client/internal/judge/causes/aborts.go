package causes

import (
	"slices"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/onnodes"
	"paxbank/client/outcome"
	"paxbank/client/record"
)

// missingAborts explains the transfers that a coordinator leaves undecided, although it cannot get a vote for them.
func (s *causeSearch) missingAborts() {
	// The runner has watched the coordinator. A later command may have freed it, so the end of the set need not show it.
	for i, p := range s.Set.Problems {
		if p.Reason == outcome.NoDecision {
			f := s.of(noAbort)
			f.problems = append(f.problems, i)
			s.blameMissingAbort(f, p.Line)
		}
	}

	for cluster := range s.NodesOfCluster {
		undecided := s.facts().MustDecide(cluster)
		leftovers := lists.Filtered(s.open, func(i int) bool {
			c := &s.findings[i]
			return c.Kind == onnodes.KindCleanEnd && finding.Fails(*c) && s.ClusterOfNode[c.Node] == cluster
		})
		if len(undecided) == 0 || len(leftovers) == 0 {
			continue
		}

		f := s.of(noAbort)
		f.checks = append(f.checks, leftovers...)
		for _, i := range leftovers {
			f.left = lists.Including(f.left, s.findings[i].Node)
		}
		s.blameMissingAbort(f, undecided[0].Command.Line)
	}
}

// blameMissingAbort makes a diagnosis show the transfer of a line, unless it shows one already.
func (s *causeSearch) blameMissingAbort(f *diagnosis, line int) {
	isTransfer := func(c record.Call) bool { return c.Command.Line == line && c.Kind == "cross" }
	at := slices.IndexFunc(s.Set.Calls, isTransfer)
	if at < 0 || f.line > 0 {
		f.tell("a transfer of an earlier set is still undecided")
		return
	}

	clusters := s.clustersAt(at)
	coordinator, participant := s.Topology.Clusters[clusters[0]].ID, s.Topology.Clusters[clusters[len(clusters)-1]].ID
	f.addCalls([]int{at})
	f.line, f.items = line, []int64{s.Set.Calls[at].Command.From}
	f.tell("%s could not reach a majority of %s, and kept waiting for its vote instead of aborting", coordinator, participant)
}
