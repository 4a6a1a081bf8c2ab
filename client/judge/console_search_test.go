package judge_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"paxbank/client/input/outcome"
	"paxbank/client/judge"
	"paxbank/client/judge/judgetest"
	"paxbank/client/record"
	"paxbank/internal/testenv"
	"paxbank/internal/topology"
)

// onFiveNodes judges a set in which item 1 pays item 2, by how much each node shows to be paid.
func onFiveNodes(t *testing.T, commands string, paid []int64) SetVerdict {
	t.Helper()
	set := judgetest.ShownSet(t, outcome.Rules{NoLockAborts: true, LateCommits: true}, commands+" ||")
	var err error
	if set.Topology, err = topology.Uniform(1, 5, 10, 20); err != nil {
		t.Fatal(err)
	}
	for n, amount := range paid {
		set.Console.Balances = append(set.Console.Balances,
			record.Printed{Node: judgetest.NodeName(n), Item: 1, Balance: 20 - amount},
			record.Printed{Node: judgetest.NodeName(n), Item: 2, Balance: 20 + amount})
	}
	return judge.Judge(set, nil)
}

// Any node may have been the leader, so it does not matter which one shows which state.
func TestVerdictAfterLFIgnoresTheNamesOfNodes(t *testing.T) {
	rng, seen := rand.New(rand.NewPCG(1, 0)), map[Verdict]int{}
	for range testenv.Cases(t, 60) {
		commands, states := "(1,2,1)", []int64{0, 1}
		for k := range 1 + rng.IntN(3) {
			commands += fmt.Sprintf(" LF (1,2,%d)", 2<<k)
			states = append(states, 4<<k-1)
		}
		paid := slices.Repeat(states[len(states)-1:], 5)
		for n := range 1 + rng.IntN(3) {
			paid[n] = states[rng.IntN(len(states))]
		}
		renamed := slices.Clone(paid)
		rng.Shuffle(len(renamed), func(i, j int) { renamed[i], renamed[j] = renamed[j], renamed[i] })
		one, other := onFiveNodes(t, commands, paid).Verdict, onFiveNodes(t, commands, renamed).Verdict
		if one != other {
			t.Errorf("%s: %s with %v, and %s with %v", commands, one, paid, other, renamed)
		}
		seen[one]++
	}
	if min(seen[Pass], seen[Fail]) == 0 && !testenv.Quick(t) {
		t.Errorf("verdicts: %v", seen)
	}
}

func TestLeaderThatIsBackIsNotBlamed(t *testing.T) {
	for wrong := range 5 {
		paid := []int64{7, 7, 7, 7, 7}
		paid[wrong] = 6 // without the first transfer
		v := onFiveNodes(t, "(1,2,1) LF (1,2,2) LF (1,2,4)", paid)
		if v.Verdict != Fail || len(v.Causes) != 1 || !slices.Equal(v.Causes[0].Nodes, []string{judgetest.NodeName(wrong)}) {
			t.Errorf("%v: %s, %+v", paid, v.Verdict, v.Causes)
		}
	}
}

func TestReplicasThatDifferAreShownByTheirItem(t *testing.T) {
	v := judge.Judge(judgetest.ShownSet(t, outcome.Rules{}, "(1,2,1) (2,3,2) (3,2,4) || 1=15 2=11/13/11 3=10"), nil)
	if len(v.Causes) != 1 || v.Causes[0].Name != "replicas-differ" || !strings.Contains(v.Causes[0].Evidence, "13 on n2") {
		t.Errorf("%+v", v.Causes)
	}
}
