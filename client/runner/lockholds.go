package runner

import (
	"cmp"
	"maps"
	"slices"

	"paxbank/client/record"
	pb "paxbank/proto/paxbank/v1"
)

// lockHolds has the nodes' histograms of how long they held locks. A node counts from its reset or its start, so with kept
// balances the earlier sets have to be taken out.
type lockHolds struct {
	atStart, latest map[string]*pb.Histogram
}

func (l *lockHolds) beginSet() { l.atStart = maps.Clone(l.latest) }

// forget is for a node whose process begins to count anew.
func (l *lockHolds) forget(id string) {
	delete(l.atStart, id)
	delete(l.latest, id)
}

// ofSet merges what nodes have counted since the set began. A histogram is nil if its node gave none.
func (l *lockHolds) ofSet(ids []string, histograms []*pb.Histogram) (all record.Histogram) {
	l.latest = map[string]*pb.Histogram{}
	counts := map[uint64]uint64{}
	for i, now := range histograms {
		l.latest[ids[i]] = cmp.Or(now, l.atStart[ids[i]])
		h := since(l.atStart[ids[i]], now)
		all.Count += h.GetCount()
		all.SumMicros += h.GetSumUs()
		all.MaxMicros = max(all.MaxMicros, h.GetMaxUs())
		for _, b := range h.GetBuckets() {
			counts[b.GetUpperUs()] += b.GetCount()
		}
	}
	all.Upper = slices.Sorted(maps.Keys(counts))
	for _, upper := range all.Upper {
		all.Counts = append(all.Counts, counts[upper])
	}
	return all
}

// since returns what a node has added to a histogram. Unless the maximum is new, it is only an upper bound.
func since(before, now *pb.Histogram) *pb.Histogram {
	if before == nil || now.GetCount() < before.GetCount() {
		return now
	}
	earlier := map[uint64]uint64{}
	for _, b := range before.GetBuckets() {
		earlier[b.GetUpperUs()] = b.GetCount()
	}
	added := &pb.Histogram{Count: now.GetCount() - before.GetCount(), SumUs: now.GetSumUs() - min(before.GetSumUs(), now.GetSumUs())}
	highest := now.GetMaxUs()
	for _, b := range now.GetBuckets() {
		if upper := b.GetUpperUs(); b.GetCount() > earlier[upper] {
			added.Buckets = append(added.Buckets, &pb.Bucket{UpperUs: upper, Count: b.GetCount() - earlier[upper]})
			highest = upper
		}
	}
	added.MaxUs = min(now.GetMaxUs(), highest, added.SumUs)
	return added
}
