package shrink

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"paxbank/client/input/testset"
	"paxbank/client/input/traffic"
	"paxbank/client/judge/result"
	"paxbank/internal/testenv"
	"paxbank/internal/topology"
)

func withRows(t *testing.T, rows ...string) testset.Set {
	t.Helper()
	file, err := testset.Parse("t.csv", []byte(`1,"`+strings.Join(rows, "\"\n,\"")+`"`))
	if err != nil {
		t.Fatal(err)
	}
	return file.Sets[0]
}

func TestAFocusKeepsTheTiming(t *testing.T) {
	set := withRows(t, "Freeze(c1); Start(5); Wait(idle); Start(7, 8, 1); Wait(5ms); Start(1, 3001, 1); Wait(5ms); Start(3, 4, 1); Resend",
		"Wait(10ms); Hold(c3 | c3); Kill(c2.leader); Wait(1s); Drop(c3 | c3); Wait(1s); Start(2, 1, 1); Resend; Wait(idle)")
	const want = "Start(1, 3001, 1);Wait(15ms);Kill(c2.leader);Wait(2s);Start(2, 1, 1);Resend;"
	part := around(set, naming([]int64{1}), topology.Default())
	if got := textOf(part); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	if got := textOf(retimed(part, 200)); got != strings.Replace(want, "15ms", "30ms", 1) {
		t.Errorf("retimed: %s", got)
	}
}

// between returns the milliseconds of the pauses from one line to another, or -1 if either is gone.
func between(set testset.Set, from, to int) (millis int64) {
	ends := 0
	for _, c := range set.Commands {
		if c.Line == from || c.Line == to {
			ends++
		}
		if ends == 1 && isPause(c) {
			millis += c.Step.Millis
		}
	}
	if ends < 2 {
		return -1
	}
	return millis
}

// The model bank fails if a leader dies exactly as long after one transfer as it did in the whole set.
func TestAStreamIsCutFromItsFinding(t *testing.T) {
	testenv.Long(t)
	bank := topology.Default()
	for seed := range uint64(2) {
		_, rows := traffic.Set(bank, seed, 1, false)
		set := withRows(t, rows...)
		at := slices.IndexFunc(set.Commands, is(testset.Kill))
		kill, culprit := set.Commands[at], testset.Command{}
		for _, c := range set.Commands[:at-10] {
			if c.Kind == testset.Transfer && within(clustersOf(kill, bank), bank)(c) {
				culprit = c
			}
		}
		age := between(set, culprit.Line, kill.Line)
		named := &result.SetVerdict{Causes: []result.Cause{{Line: culprit.Line, Items: []int64{culprit.From}}}}
		for verdict, most := range map[*result.SetVerdict]int{named: 4, {}: 60} {
			m := modelBanks{t: t, count: 1, fails: func(c testset.Set) bool { return between(c, culprit.Line, kill.Line) == age }}
			if best, err := m.reduce(set, verdict, 1); !errors.Is(err, errReadable) || m.runs > most {
				t.Errorf("seed %d: %d commands are left after %d runs: %v", seed, len(best.Commands), m.runs, err)
			}
		}
	}
}

func TestOnlyTrafficIsAStream(t *testing.T) {
	testenv.Long(t)
	for number := 1; number <= 40; number++ {
		_, rows := traffic.Set(topology.Default(), 1, number, true)
		if !isStream(new(withRows(t, rows...))) || isStream(new(drawn(t, number))) {
			t.Errorf("the traffic and the history of number %d are not told apart", number)
		}
	}
}

func TestAReadableStreamHasToFailThreeTimes(t *testing.T) {
	testenv.Long(t)
	_, rows := traffic.Set(topology.Default(), 1, 1, false)
	seen := map[string]int{}
	m := modelBanks{t: t, count: 1, fails: func(c testset.Set) bool {
		seen[textOf(c)]++
		return true
	}}
	best, err := m.reduce(withRows(t, rows...), &result.SetVerdict{}, 1)
	if !errors.Is(err, errReadable) || seen[textOf(best)] != 3 {
		t.Errorf("%d commands are accepted after %d failures: %v", len(best.Commands), seen[textOf(best)], err)
	}
}
