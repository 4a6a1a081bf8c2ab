package shrink

import (
	"errors"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"paxbank/client/explore/schedule"
	"paxbank/client/input/plan"
	"paxbank/client/input/testset"
	"paxbank/client/judge/result"
	"paxbank/internal/testenv"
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
func TestAHistoryKeepsWhatTheFailureNeeds(t *testing.T) {
	testenv.Long(t)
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
		m := modelBanks{t: t, count: 4, rng: rng, fails: func(c testset.Set) bool { return fails(c) && (number%2 == 0 || rng.IntN(4) > 0) }}
		best, err := m.reduce(set, &result.SetVerdict{}, 3)
		if !errors.Is(err, errReadable) || !fails(best) || len(best.Commands) > longSet || m.runs > len(set.Commands) {
			t.Errorf("history %d: %d of %d commands are left after %d runs: %v", number, len(best.Commands), len(set.Commands), m.runs, err)
		}
	}
}

// modelBanks start one by one, and end their runs in a random order. One bank needs no rng.
type modelBanks struct {
	t     *testing.T
	count int
	rng   *rand.Rand
	fails func(testset.Set) bool
	runs  int
}

// reduce returns what is left of a set. All failures have the same verdict.
func (m *modelBanks) reduce(set testset.Set, v *result.SetVerdict, attempts int) (testset.Set, error) {
	var running []*trial
	started := 1
	l := newLoop(candidate{set: set}, v)
	l.better = func(candidate) {}
	l.start = func(c *trial) {
		if running = append(running, c); !c.set.InOrder() || len(running) > started {
			m.t.Fatalf("%d candidates on %d banks, with %v", len(running), started, c.set.Commands)
		}
	}
	l.await = func() (outcome, error) {
		if started < m.count {
			started++
			return outcome{}, nil
		}
		at := 0
		if len(running) > 1 {
			at = m.rng.IntN(len(running))
		}
		c := running[at]
		running = slices.Delete(running, at, at+1)
		m.runs++
		return outcome{c, v, m.fails(c.set)}, nil
	}

	s := shrinking{Options: Options{Attempts: attempts}, set: plan.Set{Set: set, Topology: topology.Default()}, verdict: v}
	err := s.reduce(l)
	return l.best.set, err
}

func TestTheRuleAgainstChance(t *testing.T) {
	for _, c := range []struct {
		set      string
		runs     string // of the second command alone: F fails, P passes
		attempts int
		accepted bool
	}{
		{"Start(1); Start(2)", "FFF", 1, true},
		{"Start(1); Start(2)", "FPFF", 1, true},
		{"Start(1); Start(2)", "FFPF", 1, true},
		{"Start(1); Start(2)", "FFPP", 1, false},
		{"Start(1); Start(2)", "FPPF", 1, false},
		{"Start(1); Start(2)", "P", 1, false},
		{"Start(1); Start(2)", "PFFF", 2, true},
		{"(1); (2)", "F", 1, true},
		{"(1); (2)", "PPF", 3, true},
		{"(1); (2)", "PPP", 3, false},
	} {
		whole, runs := withRows(t, c.set), 0
		m := modelBanks{t: t, count: 1, fails: func(set testset.Set) bool {
			if set.Live != nil || textOf(set) != whole.Commands[1].Text+";" {
				return false
			}
			runs++
			return runs <= len(c.runs) && c.runs[runs-1] == 'F'
		}}
		best, err := m.reduce(whole, &result.SetVerdict{}, c.attempts)
		if accepted := len(best.Commands) == 1; err != nil || accepted != c.accepted || runs != len(c.runs) {
			t.Errorf("%+v: accepted is %v after %d runs: %v", c, accepted, runs, err)
		}
	}
}

func TestFirstCutsKeepTheContradiction(t *testing.T) {
	const text = `1,"Hold(c1 > c2); Start(1, 3001, 1); Start(2, 3, 1); Kill(n7); Start(6001, 6002, 1); Resend"`
	file, err := testset.Parse("h.csv", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	var left []int
	for _, c := range aroundContradiction(file.Sets[0].Commands, &result.Check{Item: 1}, nil, topology.Default()) {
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
	m := modelBanks{t: t, count: 4, rng: rand.New(rand.NewPCG(1, 1)), fails: func(c testset.Set) bool {
		seen[textOf(c)]++
		return len(c.Commands) > longSet || seen[textOf(c)] < steadyFailures
	}}
	if best, err := m.reduce(file.Sets[0], &result.SetVerdict{}, 1); err != nil || len(best.Commands) != longSet+1 {
		t.Errorf("%d commands are left: %v", len(best.Commands), err)
	}
}

func TestFirstCutsKeepTheStuckCluster(t *testing.T) {
	const text = `1,"Start(1); Kill(c1.leader); Kill(n7); Wait(1s); Wait(idle); (1, 2, 1); (6001, 6002, 1)"`
	file, err := testset.Parse("h.csv", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	var left []int
	for _, c := range aroundContradiction(file.Sets[0].Commands, &result.Check{Check: "progress", Target: "c1"}, nil, topology.Default()) {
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
