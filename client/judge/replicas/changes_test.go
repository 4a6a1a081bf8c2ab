package replicas

import (
	"fmt"
	"testing"

	"paxbank/client/judge/indexed"
	"paxbank/client/judge/states"
	"paxbank/client/record"
)

func TestEveryBalanceIsInAPartOrACount(t *testing.T) {
	set := played(t, "M(4,c1) M(3,c2) F(n1) (1,2,1)")
	set.StartBalances, set.Disputed = map[int64]int64{1: 7}, []int64{2, 6}
	set.Nodes = []record.Node{{ID: "n1", Balances: map[int64]int64{2: 12, 3: 13, 4: 14, 5: 10, 6: 16, 99: 1}}}
	p, n := Follow(indexed.New(set)), &set.Nodes[0]
	for _, c := range []struct {
		Demands
		prepared int
		want     string
	}{
		{Demands{}, 0, "0-3 map[3:3], 0-3 map[4:4], 0-3 map[1:3], [2] 2"},
		{Demands{FaultsWereExecuted: true, HadTimeToCatchUp: true}, 0, "0-2 map[3:3], 0-2 map[4:4], 2-2 map[1:3], [2] 2"},
		{Demands{FaultsWereExecuted: true, HadTimeToCatchUp: true}, 1, "0-2 map[3:3], 0-2 map[4:4], 0-2 map[1:3], [2] 2"},
		{Demands{FaultsWereExecuted: true, Current: true}, 0, "0-3 map[3:3], 0-3 current map[1:3 2:2 4:4], [] 2"},
	} {
		n.Prepared, set.Calls[1].Attempts, set.Calls[2].Attempts = c.prepared, 1, 2
		changes, got := p.ChangesOf(n, c.Demands), ""
		for _, part := range changes.ItemGroups {
			got += fmt.Sprintf("%d-%d %s%v, ", part.AtLeast, part.AtMost, map[bool]string{true: "current "}[part.Current], part.Changes)
			if part.MayBeSecondAttempt(1) != (c.prepared > 0) || !part.MayBeSecondAttempt(2) {
				t.Errorf("%+v: a second attempt needs a resend, or the node's word", c)
			}
		}
		if got += fmt.Sprint(changes.Disputed, changes.ForeignItems); got != c.want {
			t.Errorf("%+v: %s", c, got)
		}
	}
	if parts := Follow(indexed.New(played(t, "(4,5,1)"))).ChangesOf(n, Demands{}).ItemGroups; parts != nil {
		t.Errorf("without items: %+v", parts)
	}
}

func TestWhichNodesMayShowAnEarlierSet(t *testing.T) {
	type byNode = map[string]map[int64]int64
	waited := Demands{HadTimeToCatchUp: true}
	for _, c := range []struct {
		why, node        string
		demands          Demands
		former, outdated byNode
		want             states.Verdict
	}{
		{"a state that was found", "n1", waited, byNode{"n1": {1: 10}}, nil, states.Possible},
		{"apart from a disputed item", "n1", waited, byNode{"n1": {1: 10, 3: 4}}, nil, states.Possible},
		{"another state", "n1", waited, byNode{"n1": {1: 9}}, nil, states.Impossible},
		{"none", "n1", waited, byNode{}, nil, states.Impossible},
		{"the start is judged with the set", "n4", Demands{}, byNode{}, nil, states.Impossible},
		{"the past does not tell", "n1", waited, byNode{"n1": nil}, nil, states.Unknown},
		{"a current node", "n1", Demands{Current: true}, byNode{"n1": {1: 10}}, nil, states.Impossible},
		{"one that has caught up", "n2", waited, byNode{"n2": {1: 10}}, nil, states.Impossible},
		{"unless a wait has timed out", "n2", Demands{}, byNode{"n2": {1: 10}}, nil, states.Possible},
		{"an earlier release saw that state", "n1", waited, nil, byNode{"n1": {1: 10}}, states.Possible},
		{"or another", "n1", waited, nil, byNode{"n1": {1: 9}}, states.Unknown},
	} {
		set := played(t, "(1,2,1)", "n1")
		set.StartBalances, set.Disputed, set.Former, set.Outdated = map[int64]int64{1: 7}, []int64{3}, c.former, c.outdated
		if got := Follow(indexed.New(set)).AsStateOfEarlierSet(&record.Node{ID: c.node}, c.demands); got != c.want {
			t.Errorf("%s: verdict %d, want %d", c.why, got, c.want)
		}
	}
}
