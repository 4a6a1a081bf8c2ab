package sim

import (
	"testing"
	"time"

	"paxbank/internal/testenv"
	"paxbank/server/bank"
	"paxbank/server/ids"
	"paxbank/server/paxos"
	"paxbank/server/replica"
	"paxbank/server/twopc"
)

// budget is how long TestSeeds runs. `make sim` simulates more seeds.
const budget = 12 * time.Second

// TestSeeds simulates as many seeds as possible within the budget.
func TestSeeds(t *testing.T) {
	started := time.Now()
	seeds := uint64(0)
	for time.Since(started) < budget && seeds < testenv.Seeds[uint64](t, 60) {
		seeds++
		res := Run(Options{Seed: seeds})
		if res.Failure != nil {
			for _, l := range res.Trace[max(0, len(res.Trace)-60):] {
				t.Log(l)
			}
			t.Fatalf("seed %d: %v\n%s\nplan: %s\nrepeat: go run ./server/sim/cmd/sim -seed %d -v",
				res.Seed, res.Failure, res.Failure.Stack, res.Plan, res.Seed)
		}
	}
	t.Logf("%d seeds", seeds)
}

// TestSeedsThatFailed keeps the seeds that found a mistake in the core or in a check.
func TestSeedsThatFailed(t *testing.T) {
	for _, seed := range []uint64{202, 2078, 6473, 202686, 212858, 217887} {
		if res := Run(Options{Seed: seed}); res.Failure != nil {
			t.Errorf("seed %d: %v", seed, res.Failure)
		}
	}
}

// TestSeedRepeats: equal seeds have equal runs, and different seeds different ones.
func TestSeedRepeats(t *testing.T) {
	hashes := map[uint64]uint64{}
	for seed := range uint64(4) {
		a := Run(Options{Seed: seed, Requests: 120})
		b := Run(Options{Seed: seed, Requests: 120})
		if a.Hash != b.Hash || a.Steps != b.Steps || a.Virtual != b.Virtual {
			t.Errorf("seed %d: hash %x after %d steps, then %x after %d", seed, a.Hash, a.Steps, b.Hash, b.Steps)
		}
		if other, ok := hashes[a.Hash]; ok {
			t.Errorf("seeds %d and %d have the same trace", seed, other)
		}
		hashes[a.Hash] = seed
	}
}

// tamperedCore is a replica whose effects are changed before they are executed.
type tamperedCore struct {
	core
	tamper func(f *replica.Effects)
}

func (l tamperedCore) Effects() *replica.Effects {
	f := l.core.Effects()
	l.tamper(f)
	return f
}

func tampered(tamper func(f *replica.Effects)) func(replica.Config, paxos.Stable, ids.Time) (core, error) {
	return func(cfg replica.Config, st paxos.Stable, now ids.Time) (core, error) {
		c, err := newReplica(cfg, st, now)
		return tamperedCore{c, tamper}, err
	}
}

// TestSabotageIsDetected: a broken environment or core violates an invariant, and
// the simulator detects it within a few seeds.
func TestSabotageIsDetected(t *testing.T) {
	for _, tc := range []struct {
		name, invariant string // empty: any
		opt             Options
	}{
		{"disks that ignore fsync", "", Options{sabotage: sabotageNoSync}},
		{"disks that go back in time unnoticed", "", Options{sabotage: sabotageUnnoticed, Faults: &[]string{"lost-disk", "crash"}}},
		{"messages of another epoch", "", Options{sabotage: sabotageEpoch, Faults: &[]string{"reset", "stall"}}},
		{"promises before they are on disk", "persist before promise", Options{newCore: tampered(func(f *replica.Effects) {
			for i := range f.Sends {
				f.Sends[i].After = 0
			}
		})}},
		{"unknown outcomes answered as committed", "durability", Options{newCore: tampered(func(f *replica.Effects) {
			for i := range f.Answers {
				if f.Answers[i].Outcome == bank.OutcomeUnknown {
					f.Answers[i].Outcome = bank.OutcomeCommitted
				}
			}
		})}},
		{"promises that omit accepted entries", "promise", Options{newCore: tampered(func(f *replica.Effects) {
			for i := range f.Sends {
				if m, ok := f.Sends[i].Message.(*paxos.Promise); ok {
					m.Accepted = paxos.AppendAccepted(nil, nil)
				}
			}
		})}},
		{"ages that change", "wait-die", Options{newCore: tampered(func(f *replica.Effects) {
			for i := range f.Sends {
				if m, ok := f.Sends[i].Message.(*twopc.TwoPCPrepareRequest); ok {
					m.Age.Number += uint64(m.Remaining) // less each time
				}
			}
		})}},
		{"prepares that wait for older ones", "wait-die", Options{newCore: tampered(func(f *replica.Effects) {
			for i := range f.Sends {
				if m, ok := f.Sends[i].Message.(*twopc.TwoPCPrepareReply); ok && m.Reason == twopc.ReasonConflict {
					m.Reason = twopc.ReasonWaiting
				}
			}
		})}},
		// Without faults, because a client that sends a request again would notice it otherwise.
		{"answers that are never given", "deadline", Options{Faults: &[]string{}, newCore: tampered(func(f *replica.Effects) { f.Answers = nil })}},
		{"a core that never wakes up", "", Options{newCore: tampered(func(f *replica.Effects) { f.Wake = 0 })}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			const seeds = 400
			for seed := range uint64(seeds) {
				tc.opt.Seed, tc.opt.Requests = seed, 150
				res := Run(tc.opt)
				if res.Failure == nil {
					continue
				}
				if tc.invariant != "" && res.Failure.Invariant != tc.invariant {
					t.Errorf("seed %d: %q noticed, want %q: %v", seed, res.Failure.Invariant, tc.invariant, res.Failure)
				}
				t.Logf("seed %d: %v", seed, res.Failure)
				return
			}
			t.Errorf("%d seeds see nothing", seeds)
		})
	}
}
