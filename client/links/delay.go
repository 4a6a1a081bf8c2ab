package links

import "time"

// SetLatency makes every message take a time, one way: within a cluster, and between two. Unlike Delay this
// is no fault, so Heal leaves it. Messages that are under way at once do not wait for each other.
func (l *Links) SetLatency(within, between time.Duration) {
	l.change(func() {
		for _, k := range l.links {
			_, from, _ := l.topology.Lookup(k.from)
			_, to, _ := l.topology.Lookup(k.to)
			k.latency = between
			if from == to {
				k.latency = within
			}
		}
	})
}
