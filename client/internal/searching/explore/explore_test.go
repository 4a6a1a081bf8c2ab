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
