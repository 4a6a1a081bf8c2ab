package reduce

import (
	"errors"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"paxbank/client/check"
	"paxbank/client/internal/searching/explore/schedule"
	"paxbank/client/testset"
	"paxbank/internal/topology"
)

func drawn(t *testing.T, number int) testset.Set {
	t.Helper()
	commands := schedule.History(topology.Default(), 1, number, true).Commands
	file, err := testset.Parse("h.csv", []byte(`1,"`+strings.Join(commands, ";")+`"`))
	if err != nil {
		t.Fatal(err)
	}
	return file.Sets[0]
}

// A history fails if it has one of two groups of commands. So two cuts that each leave it failing may not do so
// together. In every second history, a candidate that should fail passes now and then.
func TestPruningLeavesWhatTheFailureNeeds(t *testing.T) {
	for number := range 20 {
		set, rng := drawn(t, number), rand.New(rand.NewPCG(1, uint64(number)))
		free := slices.DeleteFunc(slices.Clone(set.Commands), func(c testset.Command) bool {
			return !(&testset.Set{Commands: []testset.Command{c}}).InOrder()
		})
		rng.Shuffle(len(free), func(i, j int) { free[i], free[j] = free[j], free[i] })
		fails := func(s testset.Set) bool {
			lacks := allBut(among(s.Commands))
			return !slices.ContainsFunc(free[:3], lacks) || !slices.ContainsFunc(free[3:6], lacks)
		}
		p, runs := onBanks(t, rng, func(c testset.Set) bool { return fails(c) && (number%2 == 0 || rng.IntN(4) > 0) })
		if err := p.run(set, 3); !errors.Is(err, errReadable) || !fails(p.best) || len(p.best.Commands) > longSet || *runs > len(set.Commands) {
			t.Errorf("history %d: %d commands are left after %d runs: %v", number, len(p.best.Commands), *runs, err)
		}
	}
}

// onBanks returns a pruning whose candidates end in a random order, and its number of runs.
func onBanks(t *testing.T, rng *rand.Rand, fails func(testset.Set) bool) (p *pruning, runs *int) {
	var running []*candidate
	p, runs = &pruning{bank: topology.Default(), width: 4, better: func(testset.Set) {}}, new(int)
	p.start = func(c *candidate) {
		if running = append(running, c); !c.InOrder() || len(running) > p.width {
			t.Fatalf("%d candidates, with %v", len(running), c.Commands)
		}
	}
	p.await = func() (*candidate, bool, error) {
		at := rng.IntN(len(running))
		c := running[at]
		running = slices.Delete(running, at, at+1)
		*runs++
		return c, fails(c.Set), nil
	}
	return p, runs
}

func TestFirstCutsKeepTheContradiction(t *testing.T) {
	const text = `1,"Hold(c1 > c2); Start(1, 3001, 1); Start(2, 3, 1); Kill(n7); Start(6001, 6002, 1); Resend"`
	file, err := testset.Parse("h.csv", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	var left []int
	for _, c := range aroundContradiction(file.Sets[0].Commands, &check.Check{Item: 1}, nil, topology.Default()) {
		left = append(left, len(c.from(file.Sets[0]).Commands))
	}
	if !slices.Equal(left, []int{3, 2, 4, 2, 0, 3}) {
		t.Errorf("%v commands are left, want those of the item, of its cluster, and of each party as sender and receiver", left)
	}
}

func TestShortSetThatFailsByChanceIsNoResult(t *testing.T) {
	file, err := testset.Parse("h.csv", []byte(`1,"`+strings.Repeat("Start(1); ", 20)+`Kill(n1)"`))
	if err != nil {
		t.Fatal(err)
	}
	seen := map[string]int{}
	p, _ := onBanks(t, rand.New(rand.NewPCG(1, 1)), func(c testset.Set) bool {
		seen[placesOf(c)]++
		return len(c.Commands) > longSet || seen[placesOf(c)] < steadyRuns
	})
	if err := p.run(file.Sets[0], 1); err != nil || len(p.best.Commands) != longSet+1 {
		t.Errorf("%d commands are left: %v", len(p.best.Commands), err)
	}
}

func TestFirstCutsKeepTheStuckCluster(t *testing.T) {
	const text = `1,"Start(1); Kill(c1.leader); Kill(n7); Wait(1s); Wait(idle); (1, 2, 1); (6001, 6002, 1)"`
	file, err := testset.Parse("h.csv", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	var left []int
	for _, c := range aroundContradiction(file.Sets[0].Commands, &check.Check{Check: "progress", Target: "c1"}, nil, topology.Default()) {
		left = append(left, len(c.from(file.Sets[0]).Commands))
	}
	if !slices.Equal(left, []int{4, 5, 5, 5}) {
		t.Errorf("%v commands are left, want the faults of c1, and then all of c1 in any part", left)
	}
}

func TestCutOfAHoldTakesItsWaitAndItsEnd(t *testing.T) {
	file, err := testset.Parse("h.csv", []byte(`1,"Hold(c1 > c2); Hold(c2 > c1); Start(1, 3001, 1); Wait(held c1 > c2); Release(c1 > c2);`+
		`Wait(held c2 > c1); Drop"`))
	if err != nil {
		t.Fatal(err)
	}
	var left []string
	for _, c := range among(file.Sets[0].Commands[:1]).from(file.Sets[0]).Commands {
		left = append(left, c.Text)
	}
	if want := []string{"Hold(c2 > c1)", "Start(1, 3001, 1)", "Wait(held c2 > c1)", "Drop"}; !slices.Equal(left, want) {
		t.Errorf("left: %q", left)
	}
}

func TestHopsThereAndBackAreCut(t *testing.T) {
	file, err := testset.Parse("h.csv", []byte(`1,"Hold(c1 > c2); Start(1, 3001, 1); Wait(held c1 > c2); Hold(c2 > c1); Release(c1 > c2);`+
		`Wait(held c2 > c1); Hold(c1 > c2); Release(c2 > c1); Wait(held c1 > c2); Kill(c1.leader)"`))
	if err != nil {
		t.Fatal(err)
	}
	if cuts := byHops(file.Sets[0].Commands, nil); len(cuts) != 1 || len(cuts[0].from(file.Sets[0]).Commands) != 4 {
		t.Errorf("%d cuts, want one that leaves the first hop and the fault", len(cuts))
	}
}
