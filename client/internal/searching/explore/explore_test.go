package explore

import (
	"slices"
	"testing"

	"paxbank/internal/topology"
)

func TestFirstSetsRunFirst(t *testing.T) {
	x := &exploration{Options: Options{Histories: 5, Jobs: 3}, bank: topology.Default()}
	var taken [][]string
	for _, batch := x.take(); len(batch) > 0; _, batch = x.take() {
		var names []string
		for _, s := range batch {
			names = append(names, s.Situation)
		}
		taken = append(taken, names)
	}
	want := [][]string{{"history 1"}, {"history 2", "history 4"}, {"history 3", "history 5"}}
	if !slices.EqualFunc(taken, want, slices.Equal) {
		t.Errorf("batches: %q", taken)
	}
}

func TestASearchGoesOnWhereEachBankHasStopped(t *testing.T) {
	x := &exploration{Options: Options{Histories: 1000, Jobs: 2}, bank: topology.Default()}
	_, first := x.take()
	_, second := x.take()
	x.giveBack(second[1:])
	x.giveBack(first[1:])
	x.giveBack(nil)
	for _, want := range []string{"history 4", "history 3"} {
		if _, batch := x.take(); len(batch) != batchSize-1 || batch[0].Situation != want {
			t.Errorf("%d sets, want %d from %s on", len(batch), batchSize-1, want)
		}
	}
}
