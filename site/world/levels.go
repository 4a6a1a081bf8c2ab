package world

import (
	"paxbank/client/input/testset"
	"paxbank/server/bank"
	"paxbank/server/ids"
	"paxbank/server/replica"
)

var levels = map[testset.Level]replica.ReadLevel{testset.Session: replica.ReadSession, testset.Eventual: replica.ReadEventual}

// heard is what the client has heard of a cluster's log, for session reads.
type heard struct {
	after uint64
	// missing: a transfer is committed there whose index is not known.
	missing bool
}

// hear records where a command is in the logs of the clusters that it concerns.
func (c *client) hear(q *request, cluster int, a *replica.Answer) {
	if a.Outcome != bank.OutcomeCommitted {
		return
	}
	own := &c.heard[cluster]
	own.after = max(own.after, a.Index)
	cmd := &q.call.Command
	to := cluster
	switch {
	case a.PeerMoved:
		to = int(a.Place.Cluster)
	case cmd.Kind == testset.Transfer:
		to, _ = c.w.topology.Items.Cluster(cmd.To)
	case cmd.Kind == testset.Move:
		to = c.w.cluster(cmd.Cluster)
	}
	if to != cluster {
		peer := &c.heard[to]
		peer.after, peer.missing = max(peer.after, a.PeerIndex), peer.missing || a.PeerIndex == 0
	}
}

// local sends a session or eventual read to one live node after the other, until one answers
// it. A node that is behind may wait for a while.
func (c *client) local(q *request, cluster int, e replica.Event) (r tryResult) {
	const timeout = replica.Second
	w, members := c.w, c.w.clusters[cluster]
	e.After = c.heard[cluster].after
	for range members {
		c.turn++
		n := members[c.turn%len(members)]
		if !n.live {
			continue
		}
		r.attempts++
		got := c.ask(q, n, e, w.now+ids.Time(timeout))
		if got.kind != answered {
			continue
		}
		if r.node = n; got.answer.Outcome == bank.OutcomeCommitted || got.answer.Outcome == bank.OutcomeInvalid {
			r.answer = &got.answer
			c.hear(q, cluster, r.answer)
			break
		}
	}
	return r
}
