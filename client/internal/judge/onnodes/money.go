package onnodes

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/onboth"
	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/judge/sentence"
	"paxbank/client/internal/judge/states"
	"paxbank/client/outcome"
	"paxbank/client/record"
)

// money says what is wrong if the rule of package states rejects the most advanced replicas of the working clusters: which
// items, sums of clusters and total differ from the committed transfers.
//
// A committed call counts on both sides. Transfers that a replica has prepared and cannot decide, because the other cluster
// lost its quorum, are excluded.
func (f *Evidence) money() []finding.Finding {
	a := &f.accounts
	out, want := f.itemChecks(a.want, a.off, a.explained), maps.Clone(a.want)
	for _, c := range a.explained.applied {
		f.addEffect(want, c)
	}
	undecided := func(item int64) bool { return a.got[item] != want[item] }
	if a.explained.verdict == result.Pass && slices.ContainsFunc(a.off, undecided) { // the sums are not final
		return out
	}
	return append(out, f.sums(want, a.got, a.explained)...)
}

// accounts has the changes of all items during the set.
type accounts struct {
	want      map[int64]int64 // by committed calls
	got       map[int64]int64 // the actual ones, on clusters that answered
	off       []int64         // items for which they differ
	explained reconciliation
}

func (f *Evidence) reckon() accounts {
	a := accounts{want: map[int64]int64{}, got: map[int64]int64{}}
	for i := range f.Set.Calls {
		if c := &f.Set.Calls[i]; c.Kind != "read" && c.Outcome == outcome.Committed {
			f.addEffect(a.want, c)
		}
	}
	for _, item := range f.items() {
		c, _ := f.Index.OwnerAtEnd(item)
		if f.MostAdvanced[c] == nil {
			continue
		}
		a.got[item] = f.Index.Balance(f.MostAdvanced[c], item) - f.doubt[c].delta[item] - f.Set.StartBalance(item)
		if a.got[item] != a.want[item] {
			a.off = append(a.off, item)
		}
	}
	a.explained = f.explain(a.off)
	return a
}

// addEffect adds the effect of a committed call to its items. A side that is still
// prepared is omitted: its cluster has not decided yet.
func (f *Evidence) addEffect(sum map[int64]int64, c *record.Call) {
	if i, ok := f.Index.OwnerAtEnd(c.Command.From); ok && !f.doubt[i].Requests[indexed.RequestOf(c)] {
		sum[c.Command.From] -= c.Command.Amount
	}
	if i, ok := f.Index.OwnerAtEnd(c.Command.To); ok && !f.doubt[i].Requests[indexed.RequestOf(c)] {
		sum[c.Command.To] += c.Command.Amount
	}
}

// reconciliation is what the rule of package states makes of the differences.
type reconciliation struct {
	verdict result.Verdict
	// applied are the transfers of unknown outcome that have committed in the execution that it found.
	applied []*record.Call
	cause   string // why the verdict is Unknown
}

// explain asks the rule whether unknown outcomes and undecided transfers account for the items that are off.
func (f *Evidence) explain(off []int64) reconciliation {
	e := reconciliation{verdict: result.Pass}
	if len(off) == 0 {
		return e
	}
	p := f.progressed()
	var parts []states.Node
	for _, n := range lists.Filtered(f.MostAdvanced, func(n *record.Node) bool { return n != nil }) {
		standing := f.current(n)
		standing.WaitedFor = f.standing(n).WaitedFor
		parts = append(parts, p.Show(n, standing).Parts...)
	}
	explained := states.Explain(p.Transfers, parts)
	for _, i := range explained.Committed {
		e.applied = append(e.applied, p.Call(i))
	}
	logIncomplete := func(item int64) bool {
		c, _ := f.Index.OwnerAtEnd(item)
		return !f.doubt[c].complete
	}
	switch {
	case explained.Verdict == states.Possible:
	case explained.Verdict == states.TooMany:
		e.verdict = result.Unknown
		e.cause = fmt.Sprintf("the outcomes of %d transfers are unknown, too many to try all combinations", len(f.UnknownTransfers)+len(f.Set.Carried))
	case lists.All(off, logIncomplete):
		c, _ := f.Index.OwnerAtEnd(off[0])
		e.verdict = result.Unknown
		e.cause = fmt.Sprintf("%s has %d prepared transfers, but its log shows only %d", f.MostAdvanced[c].ID, f.MostAdvanced[c].Prepared, len(f.doubt[c].rows))
	default:
		e.verdict = result.Fail
	}
	return e
}

// itemChecks reports every wrong item, or a single pass for all.
func (f *Evidence) itemChecks(want map[int64]int64, off []int64, e reconciliation) []finding.Finding {
	items := len(f.items())
	if e.verdict == result.Pass {
		c := finding.New(KindCommittedBalance, result.Pass, finding.Words("what committed transfers give"), finding.Words("the same"), "").Titled("every item")
		if len(e.applied) > 0 {
			c.Message = finding.Say("if these transfers with unknown outcome committed: %s", sentence.FirstFew(e.applied, finding.MaxListed, func(x *record.Call) string { return x.Command.Text }))
		}
		return []finding.Finding{c}
	}
	var out []finding.Finding
	for n, item := range off {
		if n == finding.MaxListed {
			more := finding.New(KindCommittedBalance, e.verdict, finding.Value{}, finding.Number(len(off)-n), "%d more of %d items do not match the committed transfers", len(off)-n, items)
			more.Omitted = len(off) - n
			out = append(out, more.Titled("more items"))
			break
		}
		c, _ := f.Index.OwnerAtEnd(item)
		start := f.Set.StartBalance(item)
		expected := finding.Number(start + want[item] + f.doubt[c].delta[item])
		where := f.valuesByNode(c, item)
		verdict, note := e.verdict, ""
		if low, high := f.possibleChange(item, want[item]); verdict == result.Fail && low < high {
			note = fmt.Sprintf(", or %d to %d with transfers of unknown outcome, which must be applied on both sides or on neither", start+low, start+high)
		}
		if verdict == result.Unknown {
			note = "; " + e.cause
		}
		got := finding.Number(f.Index.Balance(f.MostAdvanced[c], item))
		check := finding.New(KindCommittedBalance, verdict, expected, got,
			"item %d on %s, want %s (%d at the start, %+d by committed transfers)%s: balances must match the committed transfers",
			item, where, expected, start, want[item], note).OnItem(item)
		check.Lines = f.callLines(f.Index.TransfersOf([]int64{item}, 0), len(f.Set.Calls))
		check.Add("%s", sentence.Touched(check.Lines))
		check.Lines = check.Lines[:min(len(check.Lines), finding.MaxListed)]
		check.Rule = "every balance matches the committed transfers, each applied exactly once on both sides"
		check.Difference = finding.Say("item %d on %s: want %s, got %s", item, f.MostAdvanced[c].ID, expected, got)
		out = append(out, check)
	}
	return out
}

// possibleChange returns the range of an item's change if any subset of the unknown
// transfers committed.
func (f *Evidence) possibleChange(item, want int64) (low, high int64) {
	low, high = want, want
	for _, c := range f.UnknownTransfers {
		effect := map[int64]int64{}
		f.addEffect(effect, c)
		low += min(effect[item], 0)
		high += max(effect[item], 0)
	}
	for _, x := range f.carried() {
		if x.item == item {
			low, high = low+min(x.change, 0), high+max(x.change, 0)
		}
	}
	return low, high
}

// valuesByNode lists the balances of an item on the live replicas: "n1,n2,n3: 9".
func (f *Evidence) valuesByNode(c int, item int64) string {
	var parts []string
	byValue := map[int64][]string{}
	var order []int64
	for _, s := range f.CurrentNodes(c) {
		b := f.Index.Balance(s, item)
		order = lists.Including(order, b)
		byValue[b] = append(byValue[b], s.ID)
	}
	for _, b := range order {
		parts = append(parts, fmt.Sprintf("%s: %d", strings.Join(byValue[b], ","), b))
	}
	return strings.Join(parts, "; ")
}

// sums compares the total balance of every cluster, and of all together, with the
// committed transfers.
func (f *Evidence) sums(want, got map[int64]int64, e reconciliation) []finding.Finding {
	wantSum, gotSum := make([]int64, len(f.Index.NodesOfCluster)), make([]int64, len(f.Index.NodesOfCluster))
	for item, d := range want {
		if c, ok := f.Index.OwnerAtEnd(item); ok {
			wantSum[c] += d
		}
	}
	for item, d := range got {
		c, _ := f.Index.OwnerAtEnd(item)
		gotSum[c] += d
	}
	var out []finding.Finding
	all, wantAll, gotAll := true, int64(0), int64(0)
	start := f.startTotals()
	for c := range f.Index.NodesOfCluster {
		if f.MostAdvanced[c] == nil {
			all = false
			continue
		}
		id := f.Index.Topology.Clusters[c].ID
		wantAll += start[c] + wantSum[c]
		gotAll += start[c] + gotSum[c]
		out = append(out, total(start[c]+wantSum[c], start[c]+gotSum[c], e, "the items of "+id, " on "+f.MostAdvanced[c].ID).OnCluster(id))
	}
	if all && len(f.Index.NodesOfCluster) > 1 {
		out = append(out, total(wantAll, gotAll, e, "all balances", "").Titled("total"))
	}
	return out
}

// total compares what some balances add up to with what the committed transfers give.
func total(want, got int64, e reconciliation, what, where string) finding.Finding {
	c := finding.New(onboth.KindTotal, result.Pass, finding.Number(want), finding.Number(got), "")
	switch {
	case want != got:
		c.Verdict = result.Fail
		c.Add("%s add up to %d%s, want %d (%+d): invariant money, balances with every committed transfer counted on both sides add up to the initial total", what, got, where, want, got-want)
		if e.verdict == result.Unknown {
			c.Verdict = result.Unknown
			c.Add("; %s", e.cause)
		}
	case e.verdict == result.Unknown:
		c.Unknown("%s", e.cause)
	}
	return c
}

// startTotals returns the total balance at the start of the set of the items that every cluster has
// at the end.
func (f *Evidence) startTotals() []int64 {
	sums := make([]int64, len(f.Index.NodesOfCluster))
	for _, r := range f.Index.Topology.Items.Ranges {
		sums[r.Cluster] += f.Index.Topology.InitialBalance * (r.Last - r.First + 1)
	}
	for item, b := range f.Index.Topology.Balances {
		if c, ok := f.Index.OwnerAtEnd(item); ok {
			sums[c] += b - f.Index.Topology.InitialBalance
		}
	}
	for _, item := range f.Index.Owners.Moved() { // it counts where it is at the end
		from, _ := f.Index.Topology.Items.Cluster(item)
		to, _ := f.Index.OwnerAtEnd(item)
		sums[from] -= f.Index.Topology.InitialBalance
		sums[to] += f.Index.Topology.InitialBalance
	}
	for c := range sums {
		sums[c] += f.Set.OmittedGain[c]
	}
	for item, b := range f.Set.StartBalances {
		if c, ok := f.Index.OwnerAtEnd(item); ok {
			sums[c] += b - f.Index.Topology.Balance(item)
		}
	}
	return sums
}
