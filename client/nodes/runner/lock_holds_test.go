package runner

import (
	"slices"
	"testing"

	pb "paxbank/proto/paxbank/v1"
)

func TestEachKeptSetHasItsOwnLockHolds(t *testing.T) {
	// The histogram of some locks of 8 µs, and some of 900 µs.
	counted := func(short, long uint64) *pb.Histogram {
		return &pb.Histogram{Count: short + long, SumUs: 8*short + 900*long, MaxUs: max(8, 900*min(long, 1)),
			Buckets: []*pb.Bucket{{UpperUs: 10, Count: short}, {UpperUs: 1000, Count: long}}}
	}
	var l lockHolds
	for i, set := range []struct {
		restarted bool
		reported  *pb.Histogram
		want      []uint64 // count, sum and maximum
	}{
		{false, counted(1, 1), []uint64{2, 908, 900}},
		{false, counted(3, 1), []uint64{2, 16, 10}},
		{false, nil, []uint64{0, 0, 0}},
		{false, counted(3, 1), []uint64{0, 0, 0}},
		{true, counted(5, 0), []uint64{5, 40, 8}},
	} {
		if l.beginSet(); set.restarted {
			l.forget("n1")
		}
		if h := l.ofSet([]string{"n1"}, []*pb.Histogram{set.reported}); !slices.Equal([]uint64{h.Count, h.SumMicros, h.MaxMicros}, set.want) {
			t.Errorf("set %d: %+v, want %v", i+1, h, set.want)
		}
	}
}
