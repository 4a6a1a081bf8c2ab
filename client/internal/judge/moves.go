package judge

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
	"paxbank/internal/planner"
)

// The rules of moving items.
const (
	RuleOneOwner = "an item belongs to one cluster: the old one forgets it when it has moved"
	RulePlan     = "a plan names each item once, with its present cluster and another one"
	RuleWorth    = "a plan leaves no more transfers cross-shard than before"
	RuleEven     = "a plan gives no cluster more than 110 % of the average number of items, unless one has as many already"
	RuleMoves    = "an item moves if both clusters have a majority"
	RuleShards   = "PrintReshard and M need the service Shards of docs/protocol.md" // exported, so the old path stays and leads on
)

// moves checks that items are only where they moved to, and what PrintReshard planned.
func (f *facts) moves() []finding {
	moved := f.owners.Moved()
	if len(moved) == 0 && len(f.set.Reshards) == 0 {
		return nil
	}
	var out []finding
	for _, item := range moved {
		out = append(out, f.leftAt(item)...)
	}
	at := 0
	for i := range f.set.Reshards {
		for f.set.Set.Commands[at].Kind != testset.Reshard {
			at++
		}
		out = append(out, f.plan(&f.set.Reshards[i], at)...)
		at++
	}
	out = limited(out, "mistakes with moved items")
	if !slices.ContainsFunc(out, func(c finding) bool { return c.verdict != Pass }) {
		out = append(out, found(kindOneOwner, Pass, words("in one cluster"), words("%d items have moved", len(moved)), "").titled("every item"))
	}
	return out
}

// leftAt reports the live replicas of clusters that gave an item away and still list it.
func (f *facts) leftAt(item int64) (out []finding) {
	places := f.owners.AtEnd(item)
	if len(places) != 1 {
		return nil // it is not known where it is
	}
	now := f.top.Clusters[places[0]].ID
	for _, c := range f.owners.Visited(item) {
		if c == places[0] || !f.quorum[c] {
			continue
		}
		var ids []string
		var first *record.Node
		for _, s := range f.responsive(c) {
			if _, listed := s.Balances[item]; listed {
				first = cmp.Or(first, s)
				ids = append(ids, s.ID)
			}
		}
		if first == nil {
			continue
		}
		was := f.top.Clusters[c].ID
		check := found(kindOneOwner, Fail, words("only in %s", now), words("also in %s", was),
			"item %d has moved from %s to %s, but %s still list it, with %d", item, was, now, strings.Join(ids, " "), first.Balances[item]).onItem(item)
		check.nodes, check.detail = ids, say(": %s", RuleOneOwner)
		if last, _ := f.owners.Last(item); last >= 0 {
			check.lines = []int{f.set.Set.Commands[last].Line}
		}
		check.difference = say("%s: want no item %d, got %d", first.ID, item, first.Balances[item])
		if p := f.excuse(c, first); p != nil {
			check.excuse(p)
		}
		out = append(out, check)
	}
	return out
}

// plan checks a PrintReshard, which is the command at a position.
func (f *facts) plan(r *record.Reshard, at int) (out []finding) {
	command := &f.set.Set.Commands[at]
	add := func(c finding) {
		c = c.onCommand(command)
		c.place, c.difference = say("line %d %s: ", command.Line, command.Text), say("want %s, got %s", c.wanted, c.seen)
		if r.Node != "" {
			c.nodes = []string{r.Node}
		}
		c.remark = c.verdict == Pass
		out = append(out, c)
	}
	if r.Failed {
		verdict := Unknown
		if r.Refused {
			verdict = Fail
		}
		add(found(kindNoShards, verdict, words("a plan"), words("none"), "%s", r.Message))
		return out
	}
	seen, to := map[int64]bool{}, map[int64]int{}
	for _, m := range r.Planned {
		text := fmt.Sprintf("(%d, %s, %s)", m.Item, m.From, m.To)
		impossible := func(wanted, format string, args ...any) {
			add(found(kindPlan, Fail, words("%s", wanted), words("%s", text), format, args...).onItem(m.Item))
		}
		owner, known := f.owners.At(m.Item, at)
		dest := f.top.ClusterIndex(m.To)
		switch {
		case !known || dest < 0:
			impossible("an item and a cluster that exist", "%s planned %s, and there is no such item or cluster", r.Node, text)
			continue
		case seen[m.Item]:
			impossible("each item once", "%s named item %d twice, the second time as %s", r.Node, m.Item, text)
			continue
		case m.From != f.top.Clusters[owner].ID:
			impossible("from "+f.top.Clusters[owner].ID, "%s planned %s, but item %d is in %s", r.Node, text, m.Item, f.top.Clusters[owner].ID)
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
		from, _ := f.owners.At(c.Command.Item, at)
		if f.predicted == nil || f.permits(f.strict.Reshard(at, from, f.top.ClusterIndex(c.Command.Cluster)), c) {
			continue
		}
		verdict := Fail
		if f.timedOut(c) {
			verdict = Unknown
		}
		add(found(kindMoveRefused, verdict, answered(outcome.Committed), answered(c.Outcome), "%s was answered %s (%s)", c.Command.Text, c.Outcome, reasonOr(c.Message)).onItem(c.Command.Item))
	}
	return out
}

// worth checks what a plan that can be executed does to the transfers that it was made from, and to the clusters.
func (f *facts) worth(r *record.Reshard, at int, to map[int64]int, add func(finding)) {
	p := planner.Problem{Items: make([]int, len(f.top.Clusters)), Cluster: func(item int64) int { c, _ := f.owners.At(item, at); return c }}
	for _, t := range record.History(f.top, f.set.Set.Commands, at, r.Earlier) {
		p.Transfers = append(p.Transfers, [2]int64{t[0], t[1]})
	}
	total := int(f.top.ItemCount())
	for c, size := range f.top.ClusterSizes() {
		p.Items[c] = int(size)
	}
	for _, item := range f.owners.Moved() {
		home, _ := f.top.Items.Cluster(item)
		p.Items[home]--
		p.Items[p.Cluster(item)]++
	}
	before, after := p.Cross(nil), p.Cross(to)
	if after > before {
		add(found(kindPlanWorth, Fail, words("at most %d cross-shard", before), number(after),
			"%d of the %d transfers before it were cross-shard, and would be %d with the plan of %s", before, len(p.Transfers), after, r.Node).titled("transfers"))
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
			add(found(kindPlanEven, Fail, words("at most %d items", most), number(n), "%s would have %d items with the plan of %s, and the average is %d", f.top.Clusters[c].ID, n, r.Node, average).onCluster(f.top.Clusters[c].ID))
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
		add(found(kindPlanWorth, Pass, words("%d cross-shard", before-saves), number(after),
			"the plan of %s saves none of %d cross-shard transfers; moving %d items would save %d", r.Node, before, len(best), saves).titled("transfers"))
	}
}
