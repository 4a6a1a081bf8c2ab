package judge

import (
	"fmt"
	"slices"
	"strings"

	"paxbank/client/outcome"
	"paxbank/client/record"
)

// The record has the balances at the end of a set, and not how they came about: a transfer that is missing may have
// been executed and then lost. So the evidence of a mistake with money is the balance that was seen, and the right one.

// mismatch names the nodes that have a wrong balance: the live ones, if there are any. It returns "" if none has it.
func (s *causeSearch) mismatch(item, got, want int64) string {
	cluster, _ := s.cluster(item)
	hasIt := func(n *record.Node) bool { return usable(n) && s.held(n, item) == got }
	anyLive := slices.ContainsFunc(s.nodes[cluster], func(n *record.Node) bool { return hasIt(n) && s.isLive(n) })
	var ids []string
	for _, n := range s.nodes[cluster] {
		likeFirst := ids == nil || s.reported(n.ID, item) == s.reported(ids[0], item)
		if hasIt(n) && s.isLive(n) == anyLive && likeFirst {
			ids = append(ids, n.ID)
		}
	}
	if ids == nil || got == want {
		return ""
	}
	prepared := s.waiting[ids[0]][item]
	return fmt.Sprintf("item %d is %d on %s, want %d", item, got+prepared, strings.Join(ids, " "), want+prepared)
}

// againstAnswers sets the final balance of an item against the one that the outcomes of its transfers give.
func (s *causeSearch) againstAnswers(item int64) string {
	want := s.set.StartBalance(item)
	for _, i := range s.callsOn([]int64{item}, 0) {
		if c := &s.set.Calls[i]; c.Outcome == outcome.Committed || s.happened[i] {
			want += changeOf(c, -1, 1, change{item: 0})[item]
		}
	}
	return s.mismatch(item, s.asRecorded.balance(item), want)
}

// effect shows a transfer that changed balances wrongly. If possible it is the only one that
// did so with its items, so that its amount is the whole difference.
func (s *causeSearch) effect(f *diagnosis) (int, string) {
	wrong := map[int64]int{}
	for i, list := range s.effects {
		c := &s.set.Calls[i].Command
		for _, x := range list {
			if x.sender != 0 {
				wrong[c.From]++
			}
			if x.receiver != 0 {
				wrong[c.To]++
			}
		}
	}
	call, least := -1, 0
	var p *pattern
	for _, i := range f.certain {
		for _, x := range s.effects[i] {
			c, n := &s.set.Calls[i].Command, 0
			if x.sender != 0 {
				n = wrong[c.From]
			}
			if x.receiver != 0 {
				n = max(n, wrong[c.To])
			}
			if x.of == f && len(s.effects[i]) == 1 && (call < 0 || n < least) {
				call, least, p = i, n, x.pattern
			}
		}
	}
	if call < 0 || f.mistake == wrongBalance {
		return -1, ""
	}
	c := &s.set.Calls[call]
	item := c.Command.From
	if p.sender == 0 {
		item = c.Command.To
	}
	seen := s.againstAnswers(item)
	if seen == "" {
		return -1, ""
	}
	if s.unfunded(f) { // the right balance would be below zero
		return call, fmt.Sprintf("committed, but item %d had only %d", item, s.asRecorded.balanceAfter(item, call))
	}
	seen += claimed(wrong[item] > 1, ", because of several transfers")
	seen += claimed(p.mistake == doneAnyway, " (%s)", s.sends(call))
	return call, answerOf(c) + ", but " + seen + s.scope(f, p)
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

// sends says how often a call was sent.
func (s *causeSearch) sends(call int) string {
	switch attempts := s.set.Calls[call].Attempts; {
	case s.resent(call): // Attempts lacks the sends after a final outcome
		return "sent again by Resend"
	case attempts > 1:
		return fmt.Sprintf("sent %d times", attempts)
	}
	return "sent once"
}

// scope says where a mistake with committed transfers shows, if it shows in all of them there and in no others.
func (s *causeSearch) scope(f *diagnosis, p *pattern) string {
	place := func(i int) string {
		if at, _ := s.clusterAt(s.set.Calls[i].Command.From, i); s.set.Calls[i].Kind != "cross" {
			return "in " + s.top.Clusters[at].ID
		}
		return "between clusters"
	}
	where, elsewhere := place(f.calls[0]), false
	for i := range s.set.Calls {
		if !p.fits(&s.set.Calls[i]) {
			continue
		}
		if _, wrong := slices.BinarySearch(f.calls, i); wrong != (place(i) == where) {
			return ""
		}
		elsewhere = elsewhere || place(i) != where
	}
	titled := f.mistake == notCredited || f.mistake == notDebited
	return claimed(p.committed && elsewhere && len(f.calls) > 1 && !titled && !s.interrupted(), "; only %s", where)
}
