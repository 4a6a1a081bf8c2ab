package service

import (
	"runtime"
	"sync"
	"time"

	"paxbank/server/paxos"
)

// writer makes records durable in the order in which they are added. Records that are
// added during a synced write are written together with the next one (group commit).
type writer struct {
	disk    disk
	written func(write uint64)
	fatal   func(error)

	signal chan struct{}
	stop   chan struct{}
	once   sync.Once // closes stop
	done   chan struct{}

	mu      sync.Mutex
	pending []paxos.Record
	last    uint64 // number of the last write in pending
	busy    bool
	began   time.Time // if busy
}

func newWriter(d disk, written func(uint64), fatal func(error)) *writer {
	w := &writer{disk: d, written: written, fatal: fatal,
		signal: make(chan struct{}, 1), stop: make(chan struct{}), done: make(chan struct{})}
	go w.run()
	return w
}

// add queues the records of one write. The caller may reuse the slice, but must not
// change the bytes that the records refer to.
func (w *writer) add(write uint64, records []paxos.Record) {
	w.mu.Lock()
	w.pending = append(w.pending, records...)
	w.last = write
	w.mu.Unlock()
	notify(w.signal)
}

// idle reports whether all added records are on disk.
func (w *writer) idle() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.last == 0 && !w.busy
}

// busyFor returns how long the write in progress has taken, or 0.
func (w *writer) busyFor() time.Duration {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !w.busy {
		return 0
	}
	return time.Since(w.began)
}

// close waits for the write in progress. Queued records are dropped: nothing that
// depends on them has been sent.
func (w *writer) close() {
	w.once.Do(func() { close(w.stop) })
	<-w.done
}

func (w *writer) run() {
	defer close(w.done)
	var spare []paxos.Record
	for {
		select {
		case <-w.stop:
			return
		case <-w.signal:
		}
		select {
		case <-w.stop:
			return
		default:
		}
		// Yield, so that the messages of the same step leave first: the fsync may block
		// the only processor of this process. A message passes two goroutines, that of
		// its stream and gRPC's.
		for range 2 {
			runtime.Gosched()
		}
		w.mu.Lock()
		records, last := w.pending, w.last
		w.pending, w.last, w.busy = spare[:0], 0, last != 0
		w.began = time.Now()
		w.mu.Unlock()
		if last == 0 {
			// A signal without records. The buffers were exchanged all the same;
			// without this assignment both sides would use the same one.
			spare = records
			continue
		}
		if err := w.disk.Write(records); err != nil {
			w.fatal(err) // and never report the write as durable
			return
		}
		clear(records)
		spare = records
		w.written(last)
		w.mu.Lock()
		w.busy = false
		w.mu.Unlock()
	}
}
