package onboth

import (
	"slices"
	"strconv"
	"strings"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/result"
	"paxbank/client/oracle"
)

const ruleReplicas = "a live replica has applied everything that its cluster committed, and a failed node keeps its state"

// WrongBalance is a balance on a node that the prediction does not allow.
type WrongBalance struct {
	Node    string // "" if a console does not name it
	Got     int64
	Allowed oracle.Values
}

// UnpredictedBalances returns the finding of such balances of an item, without a message. lines are those of
// its transfers.
func UnpredictedBalances(item int64, wrong []WrongBalance, lines []int) *finding.Finding {
	f := &finding.Finding{Kind: KindPredictedBalance, Verdict: result.Fail, Item: item, Lines: lines[:min(len(lines), finding.MaxListed)], Wording: finding.Wording{Rule: ruleReplicas}}
	var wants, gots []string
	for _, m := range wrong {
		if m.Node != "" {
			f.Nodes = append(f.Nodes, m.Node)
		}
		f.Balances = append(f.Balances, result.NodeBalance{Node: m.Node, Got: m.Got, Want: m.Allowed.String()})
		wants, gots = append(wants, m.Allowed.String()), append(gots, strconv.FormatInt(m.Got, 10))
	}
	wants, gots = slices.Compact(wants), slices.Compact(gots)
	f.Wanted, f.Seen = finding.Words("%s", strings.Join(wants, ", ")), finding.Words("%s", strings.Join(gots, ", "))
	if want, single := wrong[0].Allowed.Single(); single && len(wants) == 1 {
		f.Wanted = finding.Number(want)
	}
	if len(gots) == 1 {
		f.Seen = finding.Number(wrong[0].Got)
	}
	return f
}
