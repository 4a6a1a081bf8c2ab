package judge_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"paxbank/client/input/outcome"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/judge"
	"paxbank/client/judge/judgetest"
	"paxbank/client/judge/replicas"
	"paxbank/client/record"
	"paxbank/internal/testenv"
	"paxbank/internal/topology"
)

var limitSeeds = flag.Uint64("limit-seeds", 0, "how many seeds the tests of smaller search limits play")

// stepDivisors leave the searches from some thousand steps down to none.
var stepDivisors = []int{1 << 10, 1 << 14, 1 << 17, 1 << 30}

// checkSmallerLimits plays each seed with the usual limits and with smaller ones. A verdict may only become unknown.
// play returns the verdicts of the sets of a run, which must depend on nothing but its arguments.
func checkSmallerLimits(t *testing.T, usualSeeds uint64, play func(r *rand.Rand, divisor int) []Verdict) {
	seeds := *limitSeeds
	if seeds == 0 {
		seeds = testenv.Seeds(t, usualSeeds)
	}

	seen := map[string]int{}
	for seed := range seeds {
		usual := play(rand.New(rand.NewPCG(seed, 5)), 1)
		for _, divisor := range stepDivisors {
			for i, verdict := range play(rand.New(rand.NewPCG(seed, 5)), divisor) {
				seen[fmt.Sprint(usual[i], " to ", verdict)]++
				if verdict != usual[i] && verdict != Unknown {
					t.Errorf("seed %d, steps / %d, set %d: %s, but usually %s", seed, divisor, i+1, verdict, usual[i])
				}
			}
		}
	}

	t.Log(seen)
	oneSided := seen["pass to pass"] == 0 || seen["fail to fail"] == 0 || seen["pass to unknown"] == 0
	if oneSided && !testenv.Quick(t) {
		t.Errorf("one-sided: %v", seen)
	}
}

// contendedSet returns a set whose concurrent transfers may abort at locks, and that may lose its majority at the end.
func (b *faultyBank) contendedSet() *record.Set {
	set := judgetest.PrintedSet(outcome.Rules{})
	b.live = b.r.Perm(3)[:2+b.r.IntN(2)]
	for _, n := range b.live {
		set.Set.Live = append(set.Set.Live, judgetest.NodeName(n))
	}
	for range 2 + b.r.IntN(6) {
		from := b.r.Int64N(3)
		set.Set.Commands = append(set.Set.Commands, transferCommand(from+1, (from+1+b.r.Int64N(2))%3+1, 1+b.r.Int64N(9)))
	}

	// All transfers share an item, so any of them may have found a lock as long as one has not.
	gotLocks := slices.DeleteFunc(slices.Clone(set.Set.Commands[1:]), func(testset.Command) bool { return b.r.IntN(3) == 0 })
	b.batch(append(gotLocks, set.Set.Commands[0]))
	for range b.r.IntN(3) {
		set.Set.Commands = append(set.Set.Commands, testset.Command{Kind: testset.Fail, Node: judgetest.NodeName(b.live[0])})
		b.live = b.live[1:]
	}

	silent := b.r.IntN(2) == 0
	for n := range b.nodes {
		for item := int64(1); item <= 3 && (!silent || slices.Contains(b.live, n)); item++ {
			printed := record.Printed{Node: judgetest.NodeName(n), Item: item, Balance: b.nodes[n][item]}
			set.Console.Balances = append(set.Console.Balances, printed)
		}
	}
	return set
}

// misprint moves some money between two items on one node, or on all.
func misprint(r *rand.Rand, console *record.Console) {
	node, everywhere, amount := judgetest.NodeName(r.IntN(3)), r.IntN(2) == 0, 1+r.Int64N(4)
	for i := range console.Balances {
		if printed := &console.Balances[i]; everywhere || printed.Node == node {
			printed.Balance += map[int64]int64{1: -amount, 2: amount}[printed.Item]
		}
	}
}

// The balances are kept. Half of the runs have a wrong last set.
func TestSmallerLimitsOnlyMakeAConsoleUnknown(t *testing.T) {
	checkSmallerLimits(t, 300, func(r *rand.Rand, divisor int) (verdicts []Verdict) {
		start := [4]int64{0, 10, 10, 10}
		b := &faultyBank{oneLogBank: oneLogBank{r: r, balances: start, nodes: [3][4]int64{start, start, start}}}
		nextSet := []func() *record.Set{b.set, b.oneLogBank.set, b.contendedSet}[r.IntN(3)]

		var carry Carry
		for left := 1 + r.IntN(4); left > 0; left-- {
			set := nextSet()
			if left == 1 && r.IntN(2) == 0 {
				misprint(r, set.Console)
			}

			set.StepDivisor = divisor
			carry.Begin(set)
			verdicts = append(verdicts, judge.Set(set, nil).Verdict)
			carry.End(set)
		}
		return verdicts
	})
}

// withOddState gives a node the balances of some of the transfers, which may or may not be a state of its cluster.
func (b *tinyBank) withOddState() {
	subsets := subsetsOf(b.rng.Perm(len(b.set.Calls)))
	b.set.Nodes[b.rng.IntN(3)].Balances = b.balances(0, subsets[b.rng.IntN(len(subsets))])
}

// nextWithoutTransfers returns a set that follows the bank's own, in which the nodes that are down stay down.
func (b *tinyBank) nextWithoutTransfers() *record.Set {
	last := b.set
	next := &record.Set{
		Topology: last.Topology, Order: last.Order, Semantics: last.Semantics, Fault: last.Fault,
		Live: last.LiveAtEnd, LiveAtEnd: last.LiveAtEnd, QuorumAtEnd: last.QuorumAtEnd, StepDivisor: last.StepDivisor,
	}
	next.Set.Live = last.LiveAtEnd
	next.Nodes = slices.Clone(last.Nodes)
	return next
}

func TestSmallerLimitsOnlyMakeNodesUnknown(t *testing.T) {
	top, err := topology.Uniform(2, 3, 6, 10)
	if err != nil {
		t.Fatal(err)
	}

	checkSmallerLimits(t, 2000, func(r *rand.Rand, divisor int) []Verdict {
		pick := func(choices ...string) string { return choices[r.IntN(len(choices))] }
		b := &tinyBank{rng: r, midflight: r.IntN(2) == 0, set: &record.Set{
			Topology: top, Fault: setting.Pause, StepDivisor: divisor,
			Order:     pick(setting.Conflict, setting.Free, setting.Serial),
			Semantics: pick(setting.Strict, setting.Lenient),
		}}
		const cuts = false
		b.play(cuts)
		for i := range b.set.Calls {
			if b.midflight && r.IntN(4) == 0 {
				b.set.Calls[i].Outcome = outcome.Unknown
			}
		}
		if keepsBalances := r.IntN(2) == 0; !keepsBalances {
			if r.IntN(2) == 0 {
				b.withOddState()
			}
			return []Verdict{judge.Set(b.set, nil).Verdict}
		}

		var history replicas.History
		history.End(b.set)
		first, next := judge.Set(b.set, nil).Verdict, b.nextWithoutTransfers()
		for _, call := range b.set.Calls {
			if call.Outcome == outcome.Unknown {
				next.Carried = append(next.Carried, call)
			}
		}
		history.Begin(next, func(*testset.Command) bool { return true })

		if r.IntN(2) == 0 {
			b.withOddState()
			next.Nodes = b.set.Nodes
		}
		history.End(next)
		return []Verdict{first, judge.Set(next, nil).Verdict}
	})
}
