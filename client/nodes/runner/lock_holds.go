package runner

import (
	"cmp"
	"maps"
	"slices"

	"paxbank/client/record"
	pb "paxbank/proto/paxbank/v1"
)

// lockHolds works out for how long the nodes held their locks during one set.
//
// Each node keeps a histogram of these times, which counts from its last reset or start. If balances are kept from set
// to set, that includes the earlier sets. So the histogram from the beginning of the set has to be subtracted.
type lockHolds struct {
	// atBeginOfSet and latest map each node to its histogram.
	atBeginOfSet, latest map[string]*pb.Histogram
}

// beginSet notes that a set begins without a reset, so that what the nodes have counted so far does not belong to it.
func (l *lockHolds) beginSet() { l.atBeginOfSet = maps.Clone(l.latest) }

// forget drops the histograms of a node that was restarted, because its new process counts from zero.
func (l *lockHolds) forget(id string) {
	delete(l.atBeginOfSet, id)
	delete(l.latest, id)
}

// ofSet returns one histogram of the locks that all nodes have held since the set began. histograms has what each of
// the nodes in ids reports now, or nil for a node that reports none.
func (l *lockHolds) ofSet(ids []string, histograms []*pb.Histogram) (all record.Histogram) {
	l.latest = map[string]*pb.Histogram{}
	countByUpperBound := map[uint64]uint64{}

	for i, id := range ids {
		l.latest[id] = cmp.Or(histograms[i], l.atBeginOfSet[id])

		added := subtractHistogram(histograms[i], l.atBeginOfSet[id])
		all.Count += added.GetCount()
		all.SumMicros += added.GetSumUs()
		all.MaxMicros = max(all.MaxMicros, added.GetMaxUs())
		for _, bucket := range added.GetBuckets() {
			countByUpperBound[bucket.GetUpperUs()] += bucket.GetCount()
		}
	}

	all.Upper = slices.Sorted(maps.Keys(countByUpperBound))
	for _, upper := range all.Upper {
		all.Counts = append(all.Counts, countByUpperBound[upper])
	}
	return all
}

// subtractHistogram returns what a node has added to its histogram since an earlier state, which may be nil.
//
// The maximum cannot be subtracted. If the earlier maximum was 900 µs and only the bucket up to 10 µs has grown, the
// result has the maximum 10 µs, which is an upper bound.
func subtractHistogram(now, earlier *pb.Histogram) *pb.Histogram {
	beganAnew := now.GetCount() < earlier.GetCount()
	if earlier == nil || beganAnew {
		return now
	}

	earlierCounts := map[uint64]uint64{}
	for _, bucket := range earlier.GetBuckets() {
		earlierCounts[bucket.GetUpperUs()] = bucket.GetCount()
	}

	added := &pb.Histogram{
		Count: now.GetCount() - earlier.GetCount(),
		SumUs: now.GetSumUs() - min(earlier.GetSumUs(), now.GetSumUs()),
	}

	highestGrownBucket := now.GetMaxUs()
	for _, bucket := range now.GetBuckets() {
		upper := bucket.GetUpperUs()
		if bucket.GetCount() > earlierCounts[upper] {
			growth := bucket.GetCount() - earlierCounts[upper]
			added.Buckets = append(added.Buckets, &pb.Bucket{UpperUs: upper, Count: growth})
			highestGrownBucket = upper
		}
	}

	added.MaxUs = min(now.GetMaxUs(), highestGrownBucket, added.SumUs)
	return added
}
