package onconsole

import (
	"slices"

	"paxbank/client/internal/judge/gap"
	"paxbank/client/testset"
)

// coverRows notes the rows of the expected file that a console cannot show. Without rows, an LF is what
// views would have been asked for.
func (j *Inspection) coverRows(expected []testset.Expectation) {
	views, others := 0, 0
	for i := range expected {
		switch e := &expected[i]; {
		case !e.Applies(j.Set.Set.Number) || ShownByConsole(j.Set, e):
		case e.Check == testset.CheckViews:
			views++
		default:
			others++
		}
	}
	if j.Set.NoViews && leaderFailures(j.Set) > 0 {
		views = max(views, 1)
	}
	j.Skip(gap.Views, views)
	j.Skip(gap.Rows, others)
}

// coverBalances notes the replicas and balances that the witness of a console's set did not have to explain.
func (j *Inspection) coverBalances(p *Evidence) {
	if crashed := j.Set.Console.Exit != ""; crashed && len(p.balances) == 0 {
		return // no better `ask` would show them
	}
	used := map[int]bool{}
	for _, item := range p.Oracle.Items() {
		c, _ := p.Oracle.Cluster(item)
		used[c] = true
	}
	silent, down, moved, movesItems := 0, 0, 0, p.movesItems()
	for _, r := range p.Best.Hypothesis.Replicas {
		switch {
		case r.ID == "" || !used[r.Cluster] || len(p.byNode[r.ID]) > 0:
		case r.Live:
			silent++
		default:
			down++
		}
	}
	for i := range p.balances {
		b := &p.balances[i]
		held := func(r Replica) bool { return r.ID == b.Node && p.Oracle.Holds(r.Cluster, r.Replica, b.Item) }
		if movesItems && !slices.ContainsFunc(p.Best.Hypothesis.Replicas, held) {
			moved++
		}
	}
	j.Skip(gap.Replicas, silent)
	j.Skip(gap.ReplicasDown, down)
	j.Skip(gap.Moved, moved)
}

func (v *Evidence) movesItems() bool {
	return slices.ContainsFunc(v.Commands, func(c testset.Command) bool { return c.Kind.MovesItems() })
}
