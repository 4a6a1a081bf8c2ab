package causes

import (
	"fmt"
	"slices"
	"strings"

	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/sentence"
	"paxbank/client/record"
)

// The record has the balances at the end of a set, and not how they came about: a transfer that is missing may have
// been executed and then lost. So the evidence of a mistake with money is the balance that was seen, and the right one.

const severalTransfers = "; several transfers make the difference"

// mismatch names the nodes that have a wrong balance: the live ones, if there are any. It returns "" if none has it.
func (s *causeSearch) mismatch(item, got, want int64) string {
	cluster, _ := s.Cluster(item)
	hasIt := func(n *record.Node) bool { return indexed.Usable(n) && s.held(n, item) == got }
	anyLive := slices.ContainsFunc(s.Nodes[cluster], func(n *record.Node) bool { return hasIt(n) && s.isLive(n) })
	var ids []string
	for _, n := range s.Nodes[cluster] {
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
	return fmt.Sprintf("%s, want %d", seen, want)
}

// effect shows a transfer that changed balances wrongly. If possible it is the only one that
// did so with its item, so that its amount is the whole difference.
func (s *causeSearch) effect(f *diagnosis) (int, string) {
	calls := slices.DeleteFunc(slices.Clone(f.certain), func(i int) bool { return len(s.effects[i]) != 1 || s.effects[i][0].of != f })
	if len(calls) == 0 || f.mistake == wrongBalance {
		return -1, ""
	}
	itemOf := func(i int) int64 {
		if s.effects[i][0].sender == 0 {
			return s.Set.Calls[i].Command.To
		}
		return s.Set.Calls[i].Command.From
	}
	call := slices.MinFunc(calls, func(a, b int) int { return s.errors[itemOf(a)].transfers - s.errors[itemOf(b)].transfers })
	item, p := itemOf(call), s.effects[call][0].pattern
	if s.unfunded(f) {
		return call, fmt.Sprintf("committed, but item %d had only %d", item, s.asRecorded.balanceAfter(item, call))
	}
	got := s.asRecorded.balance(item)
	seen := s.mismatch(item, got, got-s.errors[item].by)
	if seen == "" {
		return -1, ""
	}
	seen += sentence.Claimed(s.errors[item].transfers > 1, severalTransfers)
	seen += sentence.Claimed(p.mistake == doneAnyway, "%s", sentence.InBrackets(s.sentAgain(call)))
	return call, answerOf(&s.Set.Calls[call]) + ", but " + seen
}

// balanceError is what the wrong transfers have done to an item.
type balanceError struct {
	of        *diagnosis // of the last one
	transfers int
	by        int64
}

func (s *causeSearch) errorsByItem() map[int64]balanceError {
	errors := map[int64]balanceError{}
	for i, list := range s.effects {
		for _, x := range list {
			c := &s.Set.Calls[i].Command
			for item, by := range (change{c.From: x.sender, c.To: x.receiver}) {
				if by != 0 {
					errors[item] = balanceError{x.of, errors[item].transfers + 1, errors[item].by + by}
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
