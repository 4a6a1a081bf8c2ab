package onnodes

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/judge/sentence"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
	"paxbank/internal/planner"
)

// moves checks that items are only where they moved to, and what PrintReshard planned.
func (f *Evidence) moves() []finding.Finding {
	moved := f.Index.Owners.Moved()
	if len(moved) == 0 && len(f.Set.Reshards) == 0 {
		return nil
	}
	var out []finding.Finding
	for _, item := range moved {
		out = append(out, f.leftAt(item)...)
	}
	at := 0
	for i := range f.Set.Reshards {
		for f.Set.Set.Commands[at].Kind != testset.Reshard {
			at++
		}
		out = append(out, f.plan(&f.Set.Reshards[i], at)...)
		at++
	}
	out = finding.Limit(out, "mistakes with moved items")
	if !slices.ContainsFunc(out, func(c finding.Finding) bool { return c.Verdict != result.Pass }) {
		out = append(out, finding.New(KindOneOwner, result.Pass, finding.Words("in one cluster"), finding.Words("%d items have moved", len(moved)), "").Titled("every item"))
	}
	return out
}

// leftAt reports the live replicas of clusters that gave an item away and still list it.
func (f *Evidence) leftAt(item int64) (out []finding.Finding) {
	places := f.Index.Owners.AtEnd(item)
	if len(places) != 1 {
		return nil // it is not known where it is
	}
	now := f.Index.Topology.Clusters[places[0]].ID
	for _, c := range f.Index.Owners.Visited(item) {
		if c == places[0] || !f.HasQuorum[c] {
			continue
		}
		var ids []string
		var first *record.Node
		for _, s := range f.CurrentNodes(c) {
			if _, listed := s.Balances[item]; listed {
				first = cmp.Or(first, s)
				ids = append(ids, s.ID)
			}
		}
		if first == nil {
			continue
		}
		was := f.Index.Topology.Clusters[c].ID
		check := finding.New(KindOneOwner, result.Fail, finding.Words("only in %s", now), finding.Words("also in %s", was),
			"item %d has moved from %s to %s, but %s still list it, with %d", item, was, now, strings.Join(ids, " "), first.Balances[item]).OnItem(item)
		check.Nodes, check.Detail = ids, finding.Say(": %s", sentence.RuleOneOwner)
		if last, _ := f.Index.Owners.Last(item); last >= 0 {
			check.Lines = []int{f.Set.Set.Commands[last].Line}
		}
		check.Difference = finding.Say("%s: want no item %d, got %d", first.ID, item, first.Balances[item])
		if p := f.Excuse(c, first); p != nil {
			check.Excuse(p)
		}
		out = append(out, check)
	}
	return out
}

// plan checks a PrintReshard, which is the command at a position.
func (f *Evidence) plan(r *record.Reshard, at int) (out []finding.Finding) {
	command := &f.Set.Set.Commands[at]
	add := func(c finding.Finding) {
		c = c.OnCommand(command)
		c.Place, c.Difference = finding.Say("line %d %s: ", command.Line, command.Text), finding.Say("want %s, got %s", c.Wanted, c.Seen)
		if r.Node != "" {
			c.Nodes = []string{r.Node}
		}
		c.Remark = c.Verdict == result.Pass
		out = append(out, c)
	}
	if r.Failed {
		verdict := result.Unknown
		if r.Refused {
			verdict = result.Fail
		}
		add(finding.New(kindNoShards, verdict, finding.Words("a plan"), finding.Words("none"), "%s", r.Message))
		return out
	}
	seen, to := map[int64]bool{}, map[int64]int{}
	for _, m := range r.Planned {
		text := fmt.Sprintf("(%d, %s, %s)", m.Item, m.From, m.To)
		impossible := func(wanted, format string, args ...any) {
			add(finding.New(kindPlan, result.Fail, finding.Words("%s", wanted), finding.Words("%s", text), format, args...).OnItem(m.Item))
		}
		owner, known := f.Index.Owners.At(m.Item, at)
		dest := f.Index.Topology.ClusterIndex(m.To)
		switch {
		case !known || dest < 0:
			impossible("an item and a cluster that exist", "%s planned %s, and there is no such item or cluster", r.Node, text)
			continue
		case seen[m.Item]:
			impossible("each item once", "%s named item %d twice, the second time as %s", r.Node, m.Item, text)
			continue
		case m.From != f.Index.Topology.Clusters[owner].ID:
			impossible("from "+f.Index.Topology.Clusters[owner].ID, "%s planned %s, but item %d is in %s", r.Node, text, m.Item, f.Index.Topology.Clusters[owner].ID)
		case dest == owner:
			impossible("another cluster", "%s planned %s, which moves nothing", r.Node, text)
		}
		seen[m.Item], to[m.Item] = true, dest
	}
	if len(out) == 0 {
		f.worth(r, at, to, add)
	}
	for i := range r.Moves {
		c := &r.Moves[i]
		from, _ := f.Index.Owners.At(c.Command.Item, at)
		if f.Predicted == nil || f.permits(f.Strict.Reshard(at, from, f.Index.Topology.ClusterIndex(c.Command.Cluster)), c) {
			continue
		}
		verdict := result.Fail
		if f.Index.TimedOut(c) {
			verdict = result.Unknown
		}
		add(finding.New(kindMoveRefused, verdict, finding.Answered(outcome.Committed), finding.Answered(c.Outcome), "%s was answered %s (%s)", c.Command.Text, c.Outcome, sentence.ReasonOr(c.Message)).OnItem(c.Command.Item))
	}
	return out
}

// worth checks what a plan that can be executed does to the transfers that it was made from, and to the clusters.
func (f *Evidence) worth(r *record.Reshard, at int, to map[int64]int, add func(finding.Finding)) {
	p := planner.Problem{Items: make([]int, len(f.Index.Topology.Clusters)), Cluster: func(item int64) int { c, _ := f.Index.Owners.At(item, at); return c }}
	for _, t := range record.History(f.Index.Topology, f.Set.Set.Commands, at, r.Earlier) {
		p.Transfers = append(p.Transfers, [2]int64{t[0], t[1]})
	}
	total := int(f.Index.Topology.ItemCount())
	for c, size := range f.Index.Topology.ClusterSizes() {
		p.Items[c] = int(size)
	}
	for _, item := range f.Index.Owners.Moved() {
		home, _ := f.Index.Topology.Items.Cluster(item)
		p.Items[home]--
		p.Items[p.Cluster(item)]++
	}
	before, after := p.Cross(nil), p.Cross(to)
	if after > before {
		add(finding.New(kindPlanWorth, result.Fail, finding.Words("at most %d cross-shard", before), finding.Number(after),
			"%d of the %d transfers before it were cross-shard, and would be %d with the plan of %s", before, len(p.Transfers), after, r.Node).Titled("transfers"))
	}
	items := slices.Clone(p.Items)
	for item, c := range to {
		items[p.Cluster(item)]--
		items[c]++
	}
	average := total / len(items)
	most := max((total*110+100*len(items)-1)/(100*len(items)), average+1, slices.Max(p.Items))
	for c, n := range items {
		if n > most {
			add(finding.New(kindPlanEven, result.Fail, finding.Words("at most %d items", most), finding.Number(n), "%s would have %d items with the plan of %s, and the average is %d", f.Index.Topology.Clusters[c].ID, n, r.Node, average).OnCluster(f.Index.Topology.Clusters[c].ID))
		}
	}
	if after < before || before == 0 {
		return
	}
	best := map[int64]int{}
	for _, m := range planner.Make(&p).Moves {
		best[m.Item] = m.To
	}
	if saves := before - p.Cross(best); saves*5 >= before {
		add(finding.New(kindPlanWorth, result.Pass, finding.Words("%d cross-shard", before-saves), finding.Number(after),
			"the plan of %s saves none of %d cross-shard transfers; moving %d items would save %d", r.Node, before, len(best), saves).Titled("transfers"))
	}
}
