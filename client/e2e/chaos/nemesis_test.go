package chaos

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"time"

	"paxbank/internal/testenv"
)

// The duration of an outage, in which the other nodes can elect a leader, and the longest
// time under load before it.
const (
	minOutage, maxOutage = 300 * time.Millisecond, 1200 * time.Millisecond
	maxPause             = 200 * time.Millisecond
)

// fault is a kind of fault. When do returns, all nodes are running and connected again.
type fault struct {
	name string
	do   func(n *nemesis) string
}

type nemesis struct {
	*bank
	r *rand.Rand
}

// faults are all kinds of faults. TestChaos injects each of them at least once.
var faults = []fault{
	{"kill a follower", func(n *nemesis) string {
		c := n.cluster()
		others := without(n.of(c), n.leader(c))
		return n.crash(others[n.r.IntN(len(others))])
	}},
	{"kill a leader", func(n *nemesis) string { return n.crash(n.leaderOrFirst(n.cluster())) }},
	{"suspend the leaders", func(n *nemesis) string { return n.suspend(n.leaders()...) }},
	{"kill a node of every cluster", func(n *nemesis) string {
		var ids []string
		for c := range n.topo.Clusters {
			of := n.of(c)
			ids = append(ids, of[n.r.IntN(len(of))])
		}
		return n.crash(ids...)
	}},
	{"kill all leaders", func(n *nemesis) string { return n.crash(n.leaders()...) }},
	{"kill all nodes", func(n *nemesis) string { return n.crash(n.all()...) }},
	{"suspend one leader", func(n *nemesis) string { return n.suspend(n.leaderOrFirst(n.cluster())) }},
	{"kill a majority", func(n *nemesis) string {
		of := n.of(n.cluster())
		n.r.Shuffle(len(of), func(i, j int) { of[i], of[j] = of[j], of[i] })
		return n.crash(of[:len(of)/2+1]...)
	}},
	{"disconnect a leader", func(n *nemesis) string {
		id := n.leaderOrFirst(n.cluster())
		n.live(false, id)
		n.outage()
		n.live(true, id)
		return id
	}},
	{"kill a node during its restart", func(n *nemesis) string {
		id := n.leaderOrFirst(n.cluster())
		n.kill(id)
		n.restart(id)
		n.kill(id)
		n.restart(id)
		return id
	}},
}

func (n *nemesis) cluster() int { return n.r.IntN(len(n.topo.Clusters)) }

// leaderOrFirst returns the leader of a cluster, or its first node when it has none.
func (n *nemesis) leaderOrFirst(cluster int) string {
	if id := n.leader(cluster); id != "" {
		return id
	}
	return n.of(cluster)[0]
}

// wait waits for a duration, which is part of the fault and no synchronisation.
func (n *nemesis) wait(d time.Duration) {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-n.ctx.Done():
	}
}

func (n *nemesis) outage() { n.wait(minOutage + time.Duration(n.r.Int64N(int64(maxOutage-minOutage)))) }

// crash kills nodes, restarts them from their disks and connects them, sometimes after an
// outage in which the others can elect a leader.
func (n *nemesis) crash(ids ...string) string {
	n.kill(ids...)
	if n.r.IntN(2) == 0 {
		n.outage()
	}
	n.restart(ids...)
	return strings.Join(ids, " ")
}

// suspend stops nodes like a hanging machine: their sockets stay open, but they do not
// answer. Then they continue without noticing the time that has passed.
func (n *nemesis) suspend(ids ...string) string {
	stop, resume := testenv.FreezeSignals(n.t)
	n.signal(stop, ids...)
	n.outage()
	n.signal(resume, ids...)
	return strings.Join(ids, " ")
}

// inject injects a fault under load and returns its description.
func (n *nemesis) inject(f fault) string {
	n.wait(time.Duration(n.r.Int64N(int64(maxPause))))
	return fmt.Sprintf("%s (%s)", f.name, f.do(n))
}
