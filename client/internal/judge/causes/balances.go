package causes

import (
	"fmt"
	"slices"
	"strings"

	"paxbank/client/record"
)

// The record has the balances at the end of a set, and not how they came about: a transfer that is missing may have
// been executed and then lost. So the evidence of a mistake with money is the balance that was seen, and the right one.

// mismatch names the nodes that have a wrong balance: the live ones, if there are any. It returns "" if none has it.
func (s *causeSearch) mismatch(item, got, want int64) string {
	cluster, _ := s.OwnerAtEnd(item)
	hasIt := func(n *record.Node) bool { return n.Complete() && s.held(n, item) == got }
	anyLive := slices.ContainsFunc(s.NodesOfCluster[cluster], func(n *record.Node) bool { return hasIt(n) && s.isLive(n) })
	var ids []string
	for _, n := range s.NodesOfCluster[cluster] {
		likeFirst := ids == nil || s.Balance(n, item) == s.Balance(s.Node(ids[0]), item)
		if hasIt(n) && s.isLive(n) == anyLive && likeFirst {
			ids = append(ids, n.ID)
		}
	}
	if ids == nil || got == want {
		return ""
	}
	prepared := s.waiting[ids[0]][item]
	return balanceText(item, ids, got+prepared, want+prepared)
}

func balanceText(item int64, nodes []string, got, want int64) string {
	seen := fmt.Sprintf("item %d is %d on %s", item, got, strings.Join(nodes, " "))
	if want < 0 { // no right bank has that either
		return fmt.Sprintf("%s, and its committed transfers take %d more than it should have had", seen, -want)
	}
	return fmt.Sprintf("%s, expected %d", seen, want)
}

// errorsByItem returns the diagnosis of each item's last wrong transfer.
func (s *causeSearch) errorsByItem() map[int64]*diagnosis {
	errors := map[int64]*diagnosis{}
	for i, list := range s.effects {
		for _, x := range list {
			c := &s.Set.Calls[i].Command
			for item, by := range (change{c.From: x.sender, c.To: x.receiver}) {
				if by != 0 {
					errors[item] = x.of
				}
			}
		}
	}
	return errors
}

// unfunded reports whether a diagnosis is of missing transfers, none of which its sender could pay.
func (s *causeSearch) unfunded(f *diagnosis) bool {
	return f.mistake == lost && !s.interrupted() && !slices.ContainsFunc(s.wrongTransfers(f), s.asRecorded.funded)
}

// wrongTransfers returns the calls whose changes of balances a diagnosis is responsible for.
func (s *causeSearch) wrongTransfers(f *diagnosis) []int {
	return slices.DeleteFunc(slices.Clone(f.calls), func(i int) bool {
		return !slices.ContainsFunc(s.effects[i], func(x effect) bool { return x.of == f })
	})
}
