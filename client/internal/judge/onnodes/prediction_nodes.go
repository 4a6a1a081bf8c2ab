package onnodes

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/onboth"
	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/judge/sentence"
	"paxbank/client/record"
)

// nodes compares the balances that every node reports, including failed ones, with the
// prediction of the oracle.
func (w *wanted) nodes() []finding.Finding {
	f := w.f
	var out []finding.Finding
	named := make([][]int64, len(f.Index.NodesOfCluster)) // by cluster
	for _, item := range w.Oracle.Items() {
		c, _ := f.Index.OwnerAtEnd(item)
		named[c] = append(named[c], item)
	}
	for c, nodes := range f.Index.NodesOfCluster {
		items := map[int64]bool{}
		for _, item := range named[c] {
			items[item] = true
		}
		for _, s := range nodes {
			for item := range s.Balances {
				items[item] = true
			}
		}
		var off []finding.Finding
		looked := 0
		for _, item := range slices.Sorted(maps.Keys(items)) {
			if owner, ok := f.Index.OwnerAtEnd(item); !ok || owner != c {
				continue
			}
			n, check := w.item(c, item)
			looked += n
			if check != nil {
				off = append(off, *check)
			}
		}
		out = append(out, finding.Limit(off, "items with a wrong balance")...)
		if len(off) == 0 && looked > 0 {
			out = append(out, finding.New(onboth.KindPredictedBalance, result.Pass, finding.Words("as predicted on every node"), finding.Words("%d balances", looked), "").OnCluster(f.Index.Topology.Clusters[c].ID))
		}
	}
	return out
}

// item checks one item on all nodes of its cluster that answered. It returns the number
// of balances that it compared, and a failed check or nil.
func (w *wanted) item(cluster int, item int64) (looked int, off *finding.Finding) {
	f := w.f
	var wrong []onboth.WrongBalance
	var whys []string
	var node *record.Node
	var excuse *record.Problem // of every node that is wrong
	for _, s := range f.Index.NodesOfCluster[cluster] {
		if !s.Complete() {
			continue
		}
		allowed, known := w.Oracle.Balance(s.ID, item)
		_, deviated := f.Set.Deviations[s.ID][item]
		paidFor := deviated && f.Index.Lenient() && !f.standing(s).Current // no other replica shows what it should have
		if !known || paidFor {
			continue
		}
		looked++
		got := f.Index.Balance(s, item)
		if allowed.Contains(got) {
			continue
		}
		if p := f.Excuse(cluster, s); node == nil {
			node, excuse = s, p
		} else if p == nil {
			excuse = nil
		}
		wrong = append(wrong, onboth.WrongBalance{Node: s.ID, Got: got, Allowed: allowed})
		whys = append(whys, fmt.Sprintf("%s: want %s (%s), got %d", s.ID, allowed, w.Oracle.WhyBalance(s.ID), got))
	}
	if node == nil {
		return looked, nil
	}
	lines := w.Oracle.Lines(item)
	off = onboth.UnpredictedBalances(item, wrong, lines)
	off.Difference = finding.Say("%s: want %s, got %d", node.ID, wrong[0].Allowed, wrong[0].Got)
	off.Message = finding.Say("item %d on %s%s", item, strings.Join(whys, "; "), sentence.Touched(lines))
	switch {
	case f.HasQuorum[cluster] && !f.available[cluster]:
		off.Verdict = result.Unknown
		off.Add("; but nodes of %s failed unexpectedly", f.Index.Topology.Clusters[cluster].ID)
	case excuse != nil:
		off.Excuse(excuse)
	}
	return looked, off
}
