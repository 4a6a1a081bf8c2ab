package judge

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/oracle"
	"paxbank/client/record"
)

// nodes compares the balances that every node reports, including failed ones, with the
// prediction of the oracle.
func (w *wanted) nodes() []finding {
	f := w.f
	var out []finding
	named := make([][]int64, len(f.nodes)) // by cluster
	for _, item := range w.e.Items() {
		c, _ := f.cluster(item)
		named[c] = append(named[c], item)
	}
	for c, nodes := range f.nodes {
		items := map[int64]bool{}
		for _, item := range named[c] {
			items[item] = true
		}
		for _, s := range nodes {
			for item := range s.Balances {
				items[item] = true
			}
		}
		var off []finding
		looked := 0
		for _, item := range slices.Sorted(maps.Keys(items)) {
			if owner, ok := f.cluster(item); !ok || owner != c {
				continue
			}
			n, check := w.item(c, item)
			looked += n
			if check != nil {
				off = append(off, *check)
			}
		}
		out = append(out, limited(off, "items with a wrong balance")...)
		if len(off) == 0 && looked > 0 {
			out = append(out, found(kindNodeBalance, Pass, words("as predicted on every node"), words("%d balances", looked), "").onCluster(f.top.Clusters[c].ID))
		}
	}
	return out
}

// item checks one item on all nodes of its cluster that answered. It returns the number
// of balances that it compared, and a failed check or nil.
func (w *wanted) item(cluster int, item int64) (looked int, off *finding) {
	f := w.f
	var wrong []misshown
	var whys []string
	var node *record.Node
	var excuse *record.Problem // of every node that is wrong
	for _, s := range f.nodes[cluster] {
		if !usable(s) {
			continue
		}
		allowed, known := w.e.Balance(s.ID, item)
		if !known {
			continue
		}
		looked++
		got := f.balance(s, item)
		if allowed.Contains(got) {
			continue
		}
		if p := f.excuse(cluster, s); node == nil {
			node, excuse = s, p
		} else if p == nil {
			excuse = nil
		}
		wrong = append(wrong, misshown{s.ID, got, allowed})
		whys = append(whys, fmt.Sprintf("%s: want %s (%s), got %d", s.ID, allowed, w.e.WhyBalance(s.ID), got))
	}
	if node == nil {
		return looked, nil
	}
	lines := w.e.Lines(item)
	off = wrongNodeBalance(item, wrong, lines)
	off.difference = say("%s: want %s, got %d", node.ID, wrong[0].allowed, wrong[0].got)
	off.message = say("item %d on %s%s%s", item, strings.Join(whys, "; "), touched(lines), f.logEvidence(node, item))
	switch {
	case f.quorum[cluster] && !f.available[cluster]:
		off.verdict = Unknown
		off.add("; but nodes of %s failed unexpectedly", f.top.Clusters[cluster].ID)
	case excuse != nil:
		off.excuse(excuse)
	}
	return looked, off
}

// misshown is a balance on a node that the prediction does not allow.
type misshown struct {
	node    string // "" if a console does not name it
	got     int64
	allowed oracle.Values
}

// wrongNodeBalance returns the finding of such balances of an item, without a message. lines are those of
// its transfers.
func wrongNodeBalance(item int64, wrong []misshown, lines []int) *finding {
	f := &finding{kind: kindNodeBalance, verdict: Fail, item: item, lines: lines[:min(len(lines), maxListed)], wording: wording{rule: ruleReplicas}}
	var wants, gots []string
	for _, m := range wrong {
		if m.node != "" {
			f.nodes = append(f.nodes, m.node)
		}
		f.balances = append(f.balances, NodeBalance{m.node, m.got, m.allowed.String()})
		wants, gots = append(wants, m.allowed.String()), append(gots, strconv.FormatInt(m.got, 10))
	}
	wants, gots = slices.Compact(wants), slices.Compact(gots)
	f.wanted, f.seen = words("%s", strings.Join(wants, ", ")), words("%s", strings.Join(gots, ", "))
	if want, single := wrong[0].allowed.Single(); single && len(wants) == 1 {
		f.wanted = number(want)
	}
	if len(gots) == 1 {
		f.seen = number(wrong[0].got)
	}
	return f
}
