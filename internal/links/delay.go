package links

import "time"

// SetLatency makes every message take a time, one way: within a cluster, and between two. This
// is no fault, so Heal leaves it. Messages that are under way at once do not wait for each other.
func (l *Links) SetLatency(within, between time.Duration) {
	l.change(func() {
		for _, k := range l.links {
			k.latency = between
			if l.inOneCluster(k.pair) {
				k.latency = within
			}
		}
	})
}

func (l *Links) inOneCluster(p pair) bool {
	_, from, _ := l.topology.Lookup(p.from)
	_, to, _ := l.topology.Lookup(p.to)
	return from == to
}

// Bypassed says which nodes have not used their links although they must have talked, or returns "". Those of a cluster
// must have if anything has committed, and those of different clusters if a cross-shard transfer has.
func (l *Links) Bypassed(committed, crossed bool) string {
	l.mu.Lock()
	defer l.mu.Unlock()
	opened := map[bool]int{} // by inOneCluster
	for p, k := range l.links {
		opened[l.inOneCluster(p)] += k.opened
	}
	within, replicated := opened[true]
	switch {
	case committed && replicated && within == 0:
		return "no node has called another one of its cluster at the address that Configure gave it"
	case crossed && opened[false] == 0:
		return "no node has called one of another cluster at the address that Configure gave it"
	}
	return ""
}
