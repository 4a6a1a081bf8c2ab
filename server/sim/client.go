package sim

import (
	"slices"

	"paxbank/server/bank"
	"paxbank/server/ids"
	"paxbank/server/replica"
)

// client is a correct client of the bank. It resends unanswered requests with the
// same (client, timestamp). It reports a request as aborted or unavailable only if
// every send was answered so, and resolves all others.
type client struct {
	w *world
	*identity
	leaders   []ids.Node // by cluster; 0: unknown
	places    map[int64]place
	active    int          // requests in progress, including reads
	life      int          // requests of an earlier life are abandoned
	thinkTime ids.Duration // mean pause between two requests
}

// identity is a client_id. Requests keep theirs when the client gets another.
type identity struct {
	id    uint64
	next  uint64     // the next timestamp
	open  []*request // transfers without a final outcome, by timestamp
	since []uint64   // by cluster: the commit index before the first request to it, plus 1
}

func newClient(w *world) *client {
	c := &client{w: w, places: map[int64]place{}, leaders: make([]ids.Node, len(w.clusters)), thinkTime: w.plan.thinkTime}
	c.rename()
	return c
}

// rename makes the client a new process with a new random id.
func (c *client) rename() {
	c.identity = &identity{id: c.w.rng.Uint64() | 1, next: 1 + c.w.rng.Uint64N(1000), since: make([]uint64, len(c.w.clusters))}
}

// learn asks a node of the cluster for its commit index, before the first request. If
// none is there the client does not know any.
func (d *identity) learn(w *world, cluster ids.Cluster, mustBeServed bool) uint64 {
	if d.since[cluster] == 0 {
		d.since[cluster] = 1
		if d.id%3 == 0 && !mustBeServed { // a client that never sends since
			return 0
		}
		members := w.clusters[cluster]
		for i, first := 0, w.rng.IntN(len(members)); i < len(members); i++ {
			if n := members[(first+i)%len(members)]; n.up && n.epoch == w.epoch {
				d.since[cluster] = n.core.Status().CommitIndex + 1
				break
			}
		}
	}
	return d.since[cluster] - 1
}

// beginEpoch makes the client forget its requests from before a reset.
func (c *client) beginEpoch() {
	c.life++
	c.active = 0
	c.open = nil
	clear(c.since)
	clear(c.places)
	if c.w.chance(0.5) {
		c.rename()
	}
}

// issueNext issues a request if the client may have another one in progress, and
// schedules the next.
func (c *client) issueNext() {
	w := c.w
	if w.issued >= w.plan.requests {
		return
	}
	if c.active < w.plan.outstanding {
		w.issued++
		c.issue(c.randomRequest())
		if w.faulty && w.chance(w.plan.clientDies) {
			c.die()
		}
	}
	w.after(w.expo(c.thinkTime), c.issueNext)
}

// die abandons all requests. Another process takes the client's place.
func (c *client) die() {
	c.w.cov.add("client", "died")
	c.beginEpoch()
	c.rename()
}

// item returns a random item of a cluster.
func (c *client) item(cluster int) int64 {
	w := c.w
	r := w.plan.topology.Items.Ranges[cluster]
	if w.chance(w.plan.hot) {
		return r.First + w.rng.Int64N(2)
	}
	return r.First + w.rng.Int64N(r.Last-r.First+1)
}

// randomRequest returns a random request.
func (c *client) randomRequest() *request {
	w := c.w
	clusters := len(w.clusters)
	from := w.rng.IntN(clusters)
	r := &request{}
	if w.chance(w.plan.moves) {
		r.move, r.item = true, c.item(from)
		r.transfer = bank.MoveContents(r.item, ids.Cluster(w.rng.IntN(clusters)))
		return r
	}
	if w.chance(w.plan.reads) {
		r.read, r.item = true, c.item(from)
		return r
	}
	to := from
	if clusters > 1 && w.chance(w.plan.cross) {
		to = (from + 1 + w.rng.IntN(clusters-1)) % clusters
	}
	t := ids.Transfer{From: c.item(from), To: c.item(to), Amount: 1 + w.rng.Int64N(4)}
	for t.To == t.From {
		t.To = c.item(to)
		if w.chance(0.1) && w.plan.topology.Items.Ranges[to].Last > w.plan.topology.Items.Ranges[to].First {
			t.To = w.plan.topology.Items.Ranges[to].First + w.rng.Int64N(2)
		}
	}
	if w.chance(0.05) {
		t.Amount = 1 + w.rng.Int64N(50)
	}
	if w.chance(0.01) {
		r.malformed = true
		switch w.rng.IntN(3) {
		case 0:
			t.Amount = -w.rng.Int64N(3)
		case 1:
			t.To = t.From
		case 2:
			t.To = 1_000_000
		}
	}
	r.ahead = w.plan.forgets && w.chance(0.02)
	r.transfer, r.item = t, t.From
	return r
}

// issue starts a request.
func (c *client) issue(r *request) {
	w := c.w
	r.client, r.epoch, r.start, r.life = c, w.epoch, w.now, c.life
	r.place = c.whereIs(r.item)
	limit := w.plan.deadline
	if !w.faulty {
		limit = 30 * second
	}
	r.deadline = w.now + ids.Time(w.between(limit/2, limit))
	if !r.read {
		if w.chance(w.plan.oneShot) || r.probe {
			c.rename()
		}
		r.identity = c.identity
		r.id = ids.Request{Client: c.id, Timestamp: c.next}
		c.next += 1 + w.rng.Uint64N(2)
		c.open = append(c.open, r)
	}
	c.active++
	r.epoch.requests = append(r.epoch.requests, r)
	w.trace.note("WANTS", 0, "%s", r)
	c.try(r)
	w.at(r.deadline+ids.Time(w.upTo(300*millisecond)), func() {
		if !r.ended() && !r.resolving {
			c.endOrResolve(r)
		}
	})
}

// doneBelow returns the lowest timestamp without a final outcome.
func (c *identity) doneBelow() uint64 {
	if len(c.open) > 0 {
		return c.open[0].id.Timestamp
	}
	return c.next
}

// try sends the request again, sometimes to two nodes at once.
func (c *client) try(r *request) {
	if r.ended() {
		return
	}
	c.send(r, c.target(r), false)
	if c.w.chance(c.w.plan.duplicate) {
		c.w.cov.add("client", "sent twice")
		c.send(r, c.target(r), false)
	}
}

// target returns the node to ask: the leader if it is known, else a random one of
// the cluster, and sometimes one of another cluster, which has to refuse.
func (c *client) target(r *request) *node {
	members := c.w.clusters[r.cluster]
	if c.w.chance(0.01) {
		return c.w.nodes[c.w.rng.IntN(len(c.w.nodes))]
	}
	if n := c.w.node(c.leaders[r.cluster]); n != nil && !c.w.chance(c.w.plan.randomNode) {
		return n
	}
	return members[c.w.rng.IntN(len(members))]
}

// send makes one call.
func (c *client) send(r *request, n *node, resolve bool) {
	w := c.w
	w.nextCall++
	s := &send{client: c, request: r, call: w.nextCall, node: n, resolve: resolve, version: r.version, start: w.now}
	r.sends = append(r.sends, s)
	left := ids.Duration(r.deadline - w.now)
	kind := replica.EventSubmit
	switch {
	case resolve:
		kind, left = replica.EventResolve, w.between(300*millisecond, 3*second)
	case r.read:
		kind = replica.EventRead
	case r.move:
		kind = replica.EventMove
	}
	if !resolve && w.faulty && w.chance(w.plan.shortDeadline) {
		// The call has an earlier deadline than the client, which receives the node's
		// answer at that deadline.
		w.cov.add("client", "short deadline")
		left = w.between(left/16, left)
	}
	w.trace.note("call", 0, "%d to %s: %s", s.call, n.name, r)
	e := replica.Event{Kind: kind, Call: s.call, Request: r.id, Transfer: r.transfer, Item: r.item, Version: r.version}
	if r.move {
		e.To = ids.Cluster(r.transfer.To)
	}
	if !r.read {
		e.DoneBelow, e.Since = r.identity.doneBelow(), r.identity.learn(w, r.cluster, r.probe)
		if r.ahead {
			e.Since += 1 << 40
		}
	}
	if resolve {
		e.Transfer = ids.Transfer{}
	}
	if d, ok := w.net.clientDelay(n); ok {
		w.after(d, func() { n.call(s, e, left-d) })
	}
	s.event = e
	w.after(w.between(w.plan.callTimeout/2, w.plan.callTimeout*3/2), func() { c.onCallTimeout(s) })
}

// The client side of a call: answered, refused, connection broken, or timed out.

func (c *client) answered(s *send, a replica.Answer) {
	r := s.request
	s.answered, s.outcome = true, a.Outcome
	if a.Outcome == bank.OutcomeMoved {
		c.moved(s, &a)
		return
	}
	if s.version != r.version {
		// It comes from the cluster that had the item before.
	} else if a.Outcome == bank.OutcomeNotLeader || a.Outcome == bank.OutcomeUnavailable {
		c.leaders[r.cluster] = a.Leader
	} else {
		c.leaders[r.cluster] = s.node.id
	}
	if r.ended() {
		return
	}
	switch {
	case r.read && a.Outcome == bank.OutcomeCommitted:
		r.value = a.Balance
		c.end(r, a.Outcome)
	case a.Final, a.Outcome == bank.OutcomeCommitted, a.Outcome == bank.OutcomeInsufficientFunds,
		a.Outcome == bank.OutcomeInvalid, s.resolve && a.Outcome == bank.OutcomeAborted:
		c.end(r, a.Outcome)
	case s.resolve:
		c.resolveLater(r)
	case a.Outcome == bank.OutcomeNotLeader:
		c.retry(r, c.w.between(millisecond, 30*millisecond))
	case a.Outcome == bank.OutcomeUnknown:
		if c.w.chance(0.5) {
			c.endOrResolve(r)
		} else {
			c.retry(r, c.w.between(millisecond, 100*millisecond))
		}
	default: // this send was aborted or unavailable
		if c.w.chance(0.3) {
			c.endOrResolve(r)
		} else {
			c.retry(r, c.w.between(10*millisecond, 200*millisecond))
		}
	}
}

// refused: the node was not reachable and has not seen the call.
func (c *client) refused(s *send) {
	s.answered, s.outcome = true, bank.OutcomeUnavailable
	c.tryElsewhere(s)
}

// broken: the connection broke during the call. Its effect is unknown.
func (c *client) broken(s *send) { c.tryElsewhere(s) }

// onCallTimeout: the call was not answered in time.
func (c *client) onCallTimeout(s *send) {
	if !s.answered {
		c.tryElsewhere(s)
	}
}

// tryElsewhere continues at another node.
func (c *client) tryElsewhere(s *send) {
	r := s.request
	if c.leaders[r.cluster] == s.node.id {
		c.leaders[r.cluster] = 0
	}
	switch {
	case r.ended() || s != r.sends[len(r.sends)-1]:
	case r.resolving:
		c.resolveLater(r)
	default:
		c.retry(r, c.w.between(millisecond, 100*millisecond))
	}
}

// retry sends the request again after a pause, which increases, unless its deadline comes
// first or another send was made meanwhile.
func (c *client) retry(r *request, pause ids.Duration) {
	w := c.w
	pause *= 1 + ids.Duration(min(len(r.sends), 20)/2)
	if w.now+ids.Time(pause) >= r.deadline {
		return // the timer of the deadline ends the request
	}
	sends := len(r.sends)
	w.after(pause, func() {
		if !r.ended() && !r.resolving && len(r.sends) == sends {
			c.try(r)
		}
	})
}

// endOrResolve ends a request as aborted or unavailable if every send was answered
// so, and resolves it otherwise.
func (c *client) endOrResolve(r *request) {
	if r.read {
		c.end(r, bank.OutcomeUnavailable)
		return
	}
	outcome := bank.OutcomeUnavailable
	for _, s := range r.sends {
		switch {
		case s.version != r.version: // an answer has shown that it can have no effect
		case !s.answered || s.outcome == bank.OutcomeUnknown:
			r.resolving = true
			c.resolveLater(r)
			return
		case s.outcome == bank.OutcomeAborted:
			outcome = bank.OutcomeAborted
		}
	}
	c.end(r, outcome)
}

// resolveLater resolves the request after a pause that increases.
func (c *client) resolveLater(r *request) {
	w := c.w
	sends := len(r.sends)
	w.after(r.pause+w.upTo(10*millisecond), func() {
		if !r.ended() && len(r.sends) == sends {
			c.send(r, c.target(r), true)
		}
	})
	r.pause = min(2*r.pause+5*millisecond, second)
}

// end records the outcome that the client reports to its user.
func (c *client) end(r *request, o bank.Outcome) {
	r.done, r.outcome, r.end = true, o, c.w.now
	c.active--
	c.w.trace.note("TOLD", 0, "%s: %s %d", r, o, r.value)
	c.w.cov.add("reported", r.kind(false)+" "+o.String())
	if d := r.identity; d != nil {
		if i := slices.Index(d.open, r); i >= 0 {
			d.open = slices.Delete(d.open, i, i+1)
		}
	}
}
