package finding

import (
	"slices"
	"strconv"
	"strings"

	"paxbank/client/judge/oracle"
	"paxbank/client/judge/result"
	"paxbank/client/support/lists"
)

// WrongBalance is a balance on one node that the prediction does not allow.
type WrongBalance struct {
	Node    string // "" if a console does not name the node
	Got     int64
	Allowed oracle.Values
}

// UnpredictedBalances returns the failed finding for an item that has wrong balances on some nodes. lines are the lines
// of the item's transfers. The caller adds the message.
func UnpredictedBalances(item int64, wrong []WrongBalance, lines []int) Finding {
	f := Fail(KindPredictedBalance).OnItem(item)
	f.Lines = lists.First(lines, MaxListed)
	f.Rule = "a live replica has applied everything that its cluster committed, and a failed node keeps its state"

	var wanted, seen []string
	for _, balance := range wrong {
		if balance.Node != "" {
			f.Nodes = append(f.Nodes, balance.Node)
		}

		allowed := balance.Allowed.String()
		f.Balances = append(f.Balances, result.NodeBalance{Node: balance.Node, Got: balance.Got, Want: allowed})
		wanted = append(wanted, allowed)
		seen = append(seen, strconv.FormatInt(balance.Got, 10))
	}

	wanted = slices.Compact(wanted)
	if only, isSingle := wrong[0].Allowed.Single(); isSingle && len(wanted) == 1 {
		wanted[0] = strconv.FormatInt(only, 10) // "5", and not "5 to 5"
	}
	return f.Want("%s", strings.Join(wanted, ", ")).Got("%s", strings.Join(slices.Compact(seen), ", "))
}
