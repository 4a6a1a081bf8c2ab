package world

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/judge"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/internal/topology"
)

// The balances of a run that passes are right without its answers, too.
func TestBalancesPassAsATranscript(t *testing.T) {
	const seeds = 40
	items, top, passed := []int{1, 2, 3, 3001, 3002}, topology.Default(), 0
	for seed := range uint64(seeds) {
		r, text := rand.New(rand.NewPCG(seed, 0)), "1,\"(1, 2, 1)\",\n"
		for range 10 {
			p, node := r.Perm(len(items)), 1+r.IntN(6)
			commands := []string{fmt.Sprintf("F(n%d)", node), fmt.Sprintf("R(n%d)", node), "LF(c1)", fmt.Sprintf("(%d, %d, %d)", items[p[0]], items[p[1]], 1+r.IntN(9))}
			text += fmt.Sprintf(",%q,\n", commands[min(r.IntN(8), 3)])
		}
		file, err := testset.Parse("t.csv", []byte(text))
		if err != nil {
			t.Fatal(err)
		}
		run, err := Play(&file.Sets[0], top, Options{Order: []string{setting.Free, setting.Serial}[seed%2]})
		if err != nil {
			t.Fatal(err)
		}
		if judge.Set(run.Set, nil).Verdict != result.Pass {
			continue
		}
		passed++
		shown := &record.Console{}
		for _, n := range run.Set.Nodes {
			for _, item := range slices.Sorted(maps.Keys(n.Balances)) {
				shown.Balances = append(shown.Balances, record.Printed{Node: n.ID, Item: item, Balance: n.Balances[item]})
			}
		}
		for _, semantics := range []string{setting.Strict, setting.Lenient} {
			set := &record.Set{Set: run.Set.Set, Topology: top, Order: run.Set.Order, Semantics: semantics, Console: shown}
			if v := judge.Set(set, nil); v.Verdict != result.Pass {
				t.Errorf("seed %d, %s: %s: %s\n%s", seed, semantics, v.Verdict, v.Checks[0].Message, text)
			}
		}
	}
	if passed < seeds/2 {
		t.Errorf("only %d runs passed", passed)
	}
}
