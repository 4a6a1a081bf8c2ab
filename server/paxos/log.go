package paxos

import (
	"bytes"

	"paxbank/server/ids"
)

// entryLog is the log above the last checkpoint, by index. A slot whose Kind is 0
// is a gap. The last slot never is one.
type entryLog struct {
	base uint64 // index of slot[0]
	slot []Entry

	// The disks that the log names (lostdisk.go): up to base-1, and up to the end,
	// chosen or not. joins are the indexes of the JOIN entries in slot, ascending.
	before, named disks
	joins         []uint64
}

// setBefore sets the disks that are named up to base-1.
func (l *entryLog) setBefore(d disks) {
	l.before = d
	l.scanJoins()
}

// scanJoins finds the JOIN entries again. There are few, and they change rarely.
func (l *entryLog) scanJoins() {
	l.joins, l.named = l.joins[:0], l.before
	for i := range l.slot {
		if e := &l.slot[i]; e.Kind == KindJoin {
			l.joins, l.named = append(l.joins, e.Index), l.named.after(e)
		}
	}
}

// joinsChanged is called after entries were removed.
func (l *entryLog) joinsChanged() {
	if len(l.joins) > 0 {
		l.scanJoins()
	}
}

// disksAt returns the disks that the log names up to an index. REQUIRES: index is at
// least base-1.
func (l *entryLog) disksAt(index uint64) disks {
	d := l.before
	for _, i := range l.joins {
		if i <= index {
			d = d.after(&l.slot[i-l.base])
		}
	}
	return d
}

// end is the highest stored index, or base-1 for an empty log.
func (l *entryLog) end() uint64 { return l.base + uint64(len(l.slot)) - 1 }

// at returns the entry at an index, or nil. The pointer is valid until the log
// changes.
func (l *entryLog) at(index uint64) *Entry {
	if index < l.base || index > l.end() {
		return nil
	}
	if e := &l.slot[index-l.base]; e.Kind != 0 {
		return e
	}
	return nil
}

// put stores an entry and replaces what was there. REQUIRES: e.Index >= base, and
// not further above the end than MaxGap.
func (l *entryLog) put(e Entry) {
	for e.Index > l.end()+1 {
		l.slot = append(l.slot, Entry{})
	}
	if e.Index == l.end()+1 {
		if n := len(l.slot); n == cap(l.slot) && n <= minLogCapacity/4 {
			// Growing by a quarter, as append does, would copy every entry four times.
			l.slot = append(make([]Entry, 0, max(2*n, 16)), l.slot...)
		}
		l.slot = append(l.slot, e)
		if e.Kind == KindJoin {
			l.scanJoins()
		}
		return
	}
	old := &l.slot[e.Index-l.base]
	join := old.Kind == KindJoin || e.Kind == KindJoin
	if *old = e; join {
		l.scanJoins()
	}
}

// slice returns the slots from first to last, gaps included. It aliases the log.
// REQUIRES: base <= first and last <= end.
func (l *entryLog) slice(first, last uint64) []Entry {
	if last < first {
		return nil
	}
	return l.slot[first-l.base : last-l.base+1]
}

// stored returns copies of the entries from an index on, without the gaps.
func (l *entryLog) stored(from uint64) []Entry {
	from = max(from, l.base)
	if from > l.end() {
		return nil
	}
	part := l.slot[from-l.base:]
	list := make([]Entry, 0, len(part))
	for i := range part {
		if part[i].Kind != 0 {
			list = append(list, part[i])
		}
	}
	return list
}

// truncate drops all entries above an index.
func (l *entryLog) truncate(last uint64) {
	if last >= l.end() {
		return
	}
	keep := 0
	if last >= l.base {
		keep = int(last - l.base + 1)
	}
	for keep > 0 && l.slot[keep-1].Kind == 0 {
		keep--
	}
	clear(l.slot[keep:])
	l.slot = l.slot[:keep]
	l.joinsChanged()
}

// dropStale drops the entries above an index that were accepted below a ballot.
func (l *entryLog) dropStale(above uint64, b ids.Ballot) {
	if above >= l.end() {
		return
	}
	for i := max(above+1, l.base); i <= l.end(); i++ {
		if e := &l.slot[i-l.base]; e.Kind != 0 && e.Ballot.Less(b) {
			*e = Entry{}
		}
	}
	keep := len(l.slot)
	for keep > 0 && l.slot[keep-1].Kind == 0 {
		keep--
	}
	l.slot = l.slot[:keep]
	l.joinsChanged()
}

// compact drops all entries up to an index. The rest moves to the front of the same
// memory: until the next checkpoint the log grows to the same size again, and
// growing a new slice would cost a loaded leader a sixth of its time. Only capacity
// beyond minLogCapacity is released.
func (l *entryLog) compact(index uint64) {
	if index < l.base {
		return
	}
	l.before = l.disksAt(index)
	defer l.joinsChanged()
	var rest []Entry
	if index < l.end() {
		rest = l.slot[index-l.base+1:]
	}
	l.base = index + 1
	if cap(l.slot) > max(minLogCapacity, 2*len(rest)) {
		l.slot = append(make([]Entry, 0, len(rest)), rest...)
		return
	}
	kept := copy(l.slot, rest)
	clear(l.slot[kept:]) // so that their data can be collected
	l.slot = l.slot[:kept]
}

// sameValue reports whether two entries are the same value for an index. The
// ballots at which they were accepted do not matter.
func sameValue(a, b *Entry) bool {
	return a.Kind == b.Kind && a.Origin == b.Origin && bytes.Equal(a.Data, b.Data)
}
