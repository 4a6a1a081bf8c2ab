package shrink

import (
	"slices"
	"strings"
	"testing"

	"paxbank/client/harness/repeat"
	"paxbank/client/input/testset"
)

func TestWhichSetsAreMeasured(t *testing.T) {
	for name, c := range map[string]struct {
		failed, want []int
		faultsFrom   int // sets of this size have a fault
	}{
		"nothing was removed":   {failed: []int{9, 9}, want: []int{9}},
		"similar sizes":         {failed: []int{718, 60, 40, 17, 14}, want: []int{14, 40, 718}},
		"many sizes":            {failed: []int{64, 32, 16, 8, 4, 2}, want: []int{2, 4, 8, 64}},
		"the last with a fault": {failed: []int{9, 7, 6, 5, 4}, want: []int{4, 6, 9}, faultsFrom: 6},
	} {
		var failed []candidate
		for _, size := range c.failed {
			commands := slices.Repeat([]testset.Command{{Kind: testset.Transfer}}, size)
			if size >= c.faultsFrom {
				commands[0].Kind = testset.LeaderFail
			}
			failed = append(failed, candidate{set: testset.Set{Commands: commands}})
		}
		var got []int
		for _, f := range finalists(failed) {
			got = append(got, f.size())
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}

func TestARareResultGivesWay(t *testing.T) {
	for _, c := range []struct {
		failures   []int
		want       int
		dependable bool
	}{
		{[]int{3}, 0, true},
		{[]int{2}, 0, false},
		{[]int{1, 3}, 1, true},
		{[]int{2, 3}, 0, false},
		{[]int{2, 3, 4}, 1, true},
		{[]int{0, 1, 0}, 1, false},
		{[]int{0, 0}, 1, false},
	} {
		var tallies []repeat.Tally
		for _, failures := range c.failures {
			tallies = append(tallies, repeat.Tally{Fail: failures, Unknown: verifyRuns - failures})
		}
		if got := preferred(tallies); got != c.want || isDependable(tallies[got]) != c.dependable {
			t.Errorf("%+v: got %d", c, got)
		}
	}
}

func TestTheRateCountsEveryRun(t *testing.T) {
	r := reproduction{tally: repeat.Tally{Fail: 1, Pass: 1, Unknown: 3}, otherwise: 1}
	if got := r.rate(); !strings.HasPrefix(got, "fails in 1 of 5 runs") || !strings.HasSuffix(got, "; 1 failed in another way; 3 had no verdict") {
		t.Error(got)
	}
}
