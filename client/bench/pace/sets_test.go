package pace_test

import (
	"maps"
	"math"
	"slices"
	"testing"
	"time"

	"paxbank/client/bench/pace"
	"paxbank/client/bench/workload"
	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/internal/topology"
)

func newSet(t *testing.T, bank *topology.Topology, shares workload.Shares, size int) *pace.Set {
	t.Helper()
	s, err := pace.NewSet(bank, shares.Drawer, size, 7)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestEveryTransferShowsInTheBalances(t *testing.T) {
	ten, _ := topology.Uniform(1, 5, 10, 10)
	for name, c := range map[string]struct {
		bank   *topology.Topology
		shares workload.Shares
		size   int
	}{
		"skewed":            {topology.Default(), workload.Shares{Reads: 0.1, Cross: 0.2, Skew: 0.99}, 3000},
		"hot":               {topology.Default(), workload.Shares{HotAccess: 1, HotItems: 0.01}, 500},
		"one":               {topology.Default(), workload.Shares{Cross: 1}, 1},
		"largest":           {topology.Default(), workload.Shares{}, pace.Capacity(topology.Default())},
		"all of a tiny one": {ten, workload.Shares{}, pace.Capacity(ten)},
	} {
		s := newSet(t, c.bank, c.shares, c.size)
		balances, sends, receives, done := maps.Clone(s.Start), map[int64]bool{}, map[int64]bool{}, 0
		for i, cmd := range s.Commands {
			if cmd.Kind != testset.Transfer {
				continue
			}
			if sends[cmd.From], receives[cmd.To] = true, true; sends[cmd.To] || receives[cmd.From] || s.Final[cmd.From] < 0 {
				t.Fatalf("%s: %s can hide another transfer, or lack the money", name, cmd.Text)
			}
			if i%3 != 1 {
				balances[cmd.From], balances[cmd.To], done = balances[cmd.From]-1, balances[cmd.To]+1, done+1
			}
		}
		var printed []record.Printed
		for item, b := range balances {
			printed = append(printed, record.Printed{Node: "n1", Item: item, Balance: s.Final[item]}, record.Printed{Node: "n2", Item: item, Balance: b})
		}
		if got := s.Committed(printed); s.Size != c.size || got != done || len(s.Start) > c.size/4+12 {
			t.Errorf("%s: %d transfers on %d items, want %d; the slower replica shows %d commits, want %d", name, s.Size, len(s.Start), c.size, got, done)
		}
	}
}

func TestSetHasTheSharesOfItsWorkload(t *testing.T) {
	bank := topology.Default()
	s := newSet(t, bank, workload.Shares{Reads: 0.2, Cross: 0.3, Skew: 0.99}, 4000)
	cross, received := 0.0, map[int64]int{}
	for _, c := range s.Commands {
		from, _ := bank.Items.Cluster(c.From)
		if to, _ := bank.Items.Cluster(c.To); c.Kind == testset.Transfer {
			if received[c.To]++; from != to {
				cross++
			}
		}
	}
	reads, hottest := 1-4000/float64(len(s.Commands)), slices.Max(slices.Collect(maps.Values(received)))
	if math.Abs(reads-0.2) > 0.03 || math.Abs(cross/4000-0.3) > 0.03 || hottest < 100 {
		t.Errorf("%.2f reads, %.2f cross-shard, %d transfers to the hottest item", reads, cross/4000, hottest)
	}
	if _, err := pace.NewSet(bank, workload.Shares{Reads: 1}.Drawer, 10, 1); err == nil {
		t.Error("a set of reads was generated")
	}
}

func TestEndOfASet(t *testing.T) {
	const ms = time.Millisecond
	s := newSet(t, topology.Default(), workload.Shares{}, 100)
	type look struct {
		asked, answered time.Duration
		lacks           int64
	}
	for name, c := range map[string]struct {
		looks      []look
		idle, want time.Duration
	}{
		"done at the prompt, with slow answers": {[]look{{100 * ms, 900 * ms, 0}}, 800 * ms, 100 * ms},
		"an early prompt":                       {[]look{{100 * ms, 105 * ms, 1}, {2000 * ms, 2005 * ms, 1}, {2030 * ms, 2035 * ms, 0}}, 5 * ms, 2015 * ms},
		"an early prompt, and no answer":        {[]look{{100 * ms, 3050 * ms, 0}}, 50 * ms, 3000 * ms},
		"a transfer that stays out":             {[]look{{100 * ms, 105 * ms, 1}, {8000 * ms, 9000 * ms, 1}}, 5 * ms, 100 * ms},
	} {
		w, item := pace.NewWatch(s, 100*ms), s.Probes[0]
		for _, l := range c.looks {
			w.See(pace.Look{Asked: l.asked, Answered: l.answered, Probe: true, Balances: []record.Printed{{Item: item, Balance: s.Final[item] + l.lacks}}})
		}
		open := c.looks[len(c.looks)-1].lacks > 0
		if got := w.End(c.idle); got != c.want || slices.Contains(w.Open(), item) != open {
			t.Errorf("%s: it ended after %s, want %s; open: %v", name, got, c.want, w.Open())
		}
	}
}
