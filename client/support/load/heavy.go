package load

import "time"

// heavyBurst outlasts the timeouts of any bank that runs beside it, so that bank's set would only be repeated.
const heavyBurst = 10 * time.Second

// HeavyListener is a machine that wants to know when a run is too heavy to share it. Free processors do not show that:
// they are also free between the start of nine Java servers and that of their client.
type HeavyListener interface {
	// Heavy holds until the run ends.
	Heavy()
}

// burst is the time for which a tree of processes has by itself left no room for a further bank, without a pause.
type burst struct{ length time.Duration }

// add extends the burst by the time between two samples, or ends it.
func (b *burst) add(before, now *sample, cpus float64) {
	var ran time.Duration
	for id, thread := range now.threads {
		ran += thread.ran - before.threads[id].ran
	}
	elapsed := now.at.Sub(before.at)
	switch {
	case ran.Seconds() >= freeBelow*cpus*elapsed.Seconds():
		b.length += elapsed
	case elapsed >= watchWindow: // the kernel's counters lag too much for a shorter time
		b.length = 0
	}
}

func (b *burst) isHeavy() bool { return b.length > heavyBurst }
