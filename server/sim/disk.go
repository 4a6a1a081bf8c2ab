package sim

import (
	"bytes"
	"slices"

	"paxbank/server/ids"
	"paxbank/server/paxos"
)

// disk models a node's disk. Writes complete in order after a random time. crash.go
// decides what a crash leaves of incomplete ones.
type disk struct {
	w         *world
	number    uint64           // paxos.Disk
	votes     bool             // its node votes, or did so when it stopped
	lost      bool             // it replaces a disk, and its node has not voted since
	givenUp   bool             // it has come back after its loss was accepted
	before    [][]paxos.Record // synced, before each of the last writes
	synced    []paxos.Record   // survives a crash; in write order
	unsynced  []write          // in progress or only buffered; in write order
	busyUntil ids.Time         // when the last accepted write completes
	slowUntil ids.Time         // until then every write takes much longer
	slowSync  ids.Duration     // what every sync takes; 0: as the plan says
	hungUntil ids.Time         // no write that begins before is finished before
	since     ids.Time         // how long it has not finished a write; 0: none is in progress
	life      int              // number of crashes: writes of an earlier life never complete

	promised ids.Ballot            // highest promise in synced
	last     uint64                // highest index in synced
	onFrame  func(r *paxos.Record) // called for every frame that is synced; may be nil
}

// write is one batch of records.
type write struct {
	number   uint64
	records  []paxos.Record
	reported bool // already reported as durable; the sync comes later or never
}

// write starts writing a batch, and calls done when it is complete. It copies the
// records, because the core reuses its buffers, and returns the copy.
func (d *disk) write(number uint64, records []paxos.Record, done func(number uint64)) write {
	w := write{number: number, records: make([]paxos.Record, len(records))}
	for i, r := range records {
		r.Data = bytes.Clone(r.Data)
		w.records[i] = r
	}
	// Nothing may be reported as durable before an earlier write.
	lazy := d.w.plan.lazyCommit && onlyCommits(records) && !slices.ContainsFunc(d.unsynced, func(w write) bool { return !w.reported })
	if lazy || d.w.opt.sabotage == sabotageNoSync {
		w.reported = true
		d.unsynced = append(d.unsynced, w)
		d.w.after(microsecond, func() { done(number) })
		return w
	}
	p := &d.w.plan.disk
	latency := p.min + d.w.expo(p.mean)
	if d.w.now < d.slowUntil {
		latency = 20*latency + d.w.upTo(50*millisecond)
	}
	if d.slowSync > 0 {
		latency = d.slowSync
		if d.busyUntil > d.w.now+ids.Time(d.slowSync) {
			latency = 0 // it shares the sync that has not begun yet, as in server/service
		}
	}
	d.unsynced = append(d.unsynced, w)
	d.busyUntil = max(d.busyUntil, d.w.now, d.hungUntil) + ids.Time(latency)
	if d.since == 0 {
		d.since = d.w.now
	}
	life, last := d.life, d.busyUntil
	d.w.at(d.busyUntil, func() {
		if d.life == life {
			if d.since = d.w.now; d.busyUntil == last {
				d.since = 0
			}
			d.sync(number)
			done(number)
		}
	})
	return w
}

// sync makes a write and all earlier ones durable.
func (d *disk) sync(number uint64) {
	for len(d.unsynced) > 0 && d.unsynced[0].number <= number {
		d.store(d.unsynced[0].records)
		d.unsynced = d.unsynced[1:]
	}
}

// store adds a batch to the records that survive a crash.
func (d *disk) store(records []paxos.Record) {
	if len(d.before) == maxTakenBack {
		d.before = d.before[1:]
	}
	d.before = append(d.before, d.synced[:len(d.synced):len(d.synced)])
	d.synced = append(d.synced, records...)
	checkpoint := false
	for i := range records {
		r := &records[i]
		switch r.Kind {
		case paxos.RecordPromise, paxos.RecordFrame:
			if generationOf(r.Ballot) > generationOf(d.promised) {
				d.before = nil // a node that went back so far could not join again by itself
			}
			if d.promised.Less(r.Ballot) {
				d.promised = r.Ballot
			}
			d.last = max(d.last, r.Last)
			if r.Kind == paxos.RecordFrame && d.onFrame != nil {
				d.onFrame(r)
			}
		case paxos.RecordCheckpoint:
			d.last = max(d.last, r.Commit)
			checkpoint = true
		}
	}
	if checkpoint {
		d.compact()
	}
}

// compact drops the frames that the last checkpoint covers, and records replaced by
// a later one, as server/storage does.
func (d *disk) compact() {
	var promise, commit, checkpoint, founders, wentBack int
	var index uint64
	for i := range d.synced {
		switch d.synced[i].Kind {
		case paxos.RecordPromise:
			promise = i
		case paxos.RecordCommit:
			commit = i
		case paxos.RecordCheckpoint:
			checkpoint, index = i, d.synced[i].Commit
		case paxos.RecordFounders:
			founders = i
		case paxos.RecordWentBack:
			wentBack = i
		}
	}
	var kept []paxos.Record
	for i, r := range d.synced {
		switch {
		case r.Kind == paxos.RecordFrame && r.Last <= index,
			r.Kind == paxos.RecordPromise && i != promise,
			r.Kind == paxos.RecordCommit && i != commit,
			r.Kind == paxos.RecordCheckpoint && i != checkpoint,
			r.Kind == paxos.RecordFounders && i != founders,
			r.Kind == paxos.RecordWentBack && i != wentBack,
			r.Kind == paxos.RecordPiece && r.Commit < index:
			continue
		}
		kept = append(kept, r)
	}
	d.synced = kept
}

func onlyCommits(records []paxos.Record) bool {
	for i := range records {
		if records[i].Kind != paxos.RecordCommit || records[i].Sync {
			return false
		}
	}
	return true
}
