package onconsole

import (
	"slices"
	"strings"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/gap"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/reading/faults"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// A console stops its leader by itself, and the leader may be back when the set has ended. So a bank that
// ignores LF can pass. An LF is shown if the set has no witness without it, as when a node stays behind or a
// transfer is refused, or if a new view follows it.

// noCluster is the cluster of an LF that is taken to stop nobody. It still ends its batch.
const noCluster = "-"

// maxProbedStops bounds the LFs of a set that are tested, each with a search. Later ones count as not shown.
const maxProbedStops = 16

// judgeLeaderStops says which LFs of a set that passes are not shown, and withdraws the pass if the course
// requires that they are, or if another node than the leader was stopped.
func (j *Inspection) judgeLeaderStops() {
	p := j.Console
	stops := p.leaderStops()
	if len(stops) == 0 {
		return
	}
	if node, leaders := p.stoppedFollower(); node != "" {
		j.withdraw(finding.New(kindWitness, result.Unknown, finding.Words("the leader stays behind"), finding.Words("%s", node),
			"%s stays behind as if LF had stopped it, but the program's views name only %s as leader", node, strings.Join(leaders, " ")))
		return
	}
	unshown := 0
	if successors := p.successors(); successors < len(stops) {
		unshown = min(needless(j.Set, stops), len(stops)-successors)
	}
	j.Skip(gap.LeaderStop, unshown)
	if unshown > 0 && j.Set.Rules.LeaderStopsShown {
		j.withdraw(finding.New(kindWitness, result.Unknown, finding.Words("an LF that is shown"), finding.Words("not shown"),
			"the course requires that LF is shown by a node that stays behind, a refused transfer or a new view; %d of %d are not", unshown, len(stops)))
	}
}

// leaderStops returns the positions of the LFs at which a cluster of the set's items had a majority, and so a leader.
func (p *Evidence) leaderStops() (positions []int) {
	for i := range p.Set.Set.Commands {
		c := &p.Set.Set.Commands[i]
		if c.Kind != testset.LeaderFail {
			continue
		}
		led := func(item int64) bool {
			home, exists := p.Oracle.Cluster(item)
			meant := exists && c.Concerns(p.Index.Topology.Clusters[home].ID)
			return meant && p.Oracle.Access(p.Best.Hypothesis.scenarios, item, item, p.Index.BatchOfCommand[i]).Possible
		}
		if slices.ContainsFunc(p.Oracle.Items(), led) {
			positions = append(positions, i)
		}
	}
	return positions
}

// needless returns how many of the LFs at some positions can stop nobody, with the set still having a witness.
func needless(set *record.Set, stops []int) (n int) {
	without := *set
	without.Set.Commands = slices.Clone(set.Set.Commands)
	for k, at := range slices.Backward(stops) {
		without.Set.Commands[at].Cluster = noCluster
		if k >= maxProbedStops || mayHaveWitness(&without) {
			n++
		} else {
			without.Set.Commands[at] = set.Set.Commands[at]
		}
	}
	return n
}

func mayHaveWitness(set *record.Set) bool {
	p, err := searchPrinted(set, func(v *Evidence) *Solution { return v.solve(probeSteps) })
	return err != nil || p.Best.incomplete || len(p.Best.Refuted)+len(p.Best.missing) == 0
}

// successors returns how many new views a cluster has at most, besides the one that the set began with.
func (p *Evidence) successors() (most int) {
	for c := range p.Index.Topology.Clusters {
		views := p.newViewsOf(c)
		n := len(views)
		if n > 0 && p.beginsWithElection(c, &views[0]) {
			n--
		}
		most = max(most, n)
	}
	return most
}

// newViewsOf returns the new views of a cluster. Those that name none are the first cluster's.
func (p *Evidence) newViewsOf(cluster int) []record.View {
	return slices.DeleteFunc(slices.Clone(p.newViews()), func(v record.View) bool {
		return v.Cluster != p.Index.Topology.Clusters[cluster].ID && (v.Cluster != "" || cluster > 0)
	})
}

// beginsWithElection reports whether the first new view of a cluster may be that of the leader at the start of the
// set. Some programs print that view, and in others the first node leads without one.
func (p *Evidence) beginsWithElection(cluster int, first *record.View) bool {
	if p.Set.StartBalances != nil {
		earlier := p.earlierLeaders(cluster)
		return len(earlier) > 0 && !slices.ContainsFunc(earlier, p.liveAtStart)
	}
	return first.Leader == "" || first.Leader == p.firstLive(cluster)
}

func (p *Evidence) earlierLeaders(cluster int) []string {
	if p.Set.StartBalances == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(p.before().Leaders), func(id string) bool { return p.Index.ClusterOfNode[id] != cluster })
}

func (p *Evidence) liveAtStart(node string) bool {
	return p.Set.Set.StartsLive(node)
}

func (p *Evidence) firstLive(cluster int) string {
	for _, n := range p.Index.Topology.Clusters[cluster].Nodes {
		if p.liveAtStart(n.ID) {
			return n.ID
		}
	}
	return ""
}

// namedLeaders returns the nodes that have led a cluster during the set, or nil unless the views name them all.
func (p *Evidence) namedLeaders(cluster int) []string {
	views := p.newViewsOf(cluster)
	leaders := slices.DeleteFunc(p.earlierLeaders(cluster), func(id string) bool { return !p.liveAtStart(id) })
	firstNamed := len(leaders) > 0 || len(views) > leaderFailures(p.Set) || len(views) > 0 && p.beginsWithElection(cluster, &views[0])
	if !firstNamed {
		return nil
	}
	for _, v := range views {
		if v.Leader == "" {
			return nil
		}
		leaders = append(leaders, v.Leader)
	}
	slices.Sort(leaders)
	leaders = slices.Compact(leaders)
	if len(leaders) < leaderFailures(p.Set) { // a view is missing
		return nil
	}
	return leaders
}

// stoppedFollower returns a node that only LF excuses although it has not led, with the leaders of its cluster.
func (p *Evidence) stoppedFollower() (node string, leaders []string) {
	for _, r := range p.Best.Hypothesis.Replicas {
		failed := faults.StopsByName(&p.Set.Set, r.ID) || faults.Cuts.In(&p.Set.Set)
		if r.ID == "" || failed || !p.liveAtStart(r.ID) || !p.stopped(&r) || !p.staysBehind(r.ID) {
			continue
		}
		leaders = p.namedLeaders(r.Cluster)
		if leaders != nil && !slices.Contains(leaders, r.ID) {
			return r.ID, leaders
		}
	}
	return "", nil
}

// staysBehind reports whether a node lacks a change of this set.
func (p *Evidence) staysBehind(node string) bool {
	return slices.ContainsFunc(p.byNode[node], func(b *record.Printed) bool {
		result, known := p.Best.result[b.Item]
		return known && result != p.StartBalance(b.Item) && result != b.Balance
	})
}

func leaderFailures(set *record.Set) int {
	return lists.Count(set.Set.Commands, func(c testset.Command) bool { return c.Kind == testset.LeaderFail && c.Cluster != noCluster })
}
