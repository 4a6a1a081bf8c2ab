package workload

import "sync/atomic"

// firstVersion is the version of an item that has never moved. Each move raises it.
const firstVersion = 1

// Placement says where the items are while they move, by their ordinals in the Layout. An entry is
// cluster<<32 | version, so that both change at once. It is empty, that is 0, until its item has moved. In a nil
// Placement no item moves.
type Placement []atomic.Uint64

// Of returns the cluster that has an item, and its version there. home is its first cluster.
func (p Placement) Of(ordinal int64, home int) (cluster int, version uint32) {
	if p != nil {
		if entry := p[ordinal].Load(); entry != 0 {
			return int(entry >> 32), uint32(entry)
		}
	}
	return home, firstVersion
}

// Learn records where an item is, unless a later version is known.
func (p Placement) Learn(ordinal int64, cluster int, version uint32) {
	for {
		old := p[ordinal].Load()
		if uint32(old) >= version || p[ordinal].CompareAndSwap(old, uint64(cluster)<<32|uint64(version)) {
			return
		}
	}
}

// ItemsMayMove reports whether an operation is of a workload whose items can move. Only these name a version.
func (o *Op) ItemsMayMove() bool { return o.Version >= firstVersion }
