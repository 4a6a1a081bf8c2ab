package sim

import (
	"paxbank/server/ids"
	"paxbank/server/paxos"
	"paxbank/server/replica"
	"paxbank/server/twopc"
)

// network carries messages between nodes, and calls between clients and nodes.
type network struct {
	w          *world
	blocked    []int      // by link: number of faults that cut it
	lastAt     []ids.Time // by link: arrival of the last message, for FIFO links
	connection []uint64   // by link: increases when the connection breaks
	lossyUntil ids.Time   // until then many more messages are lost
	clientCuts []int      // by node: number of faults that disconnect it from clients
	// By link: the last PROMISE and ACCEPTED, which may be delivered again.
	promise, accepted []sentMessage
	recent            [][]sentMessage // by node: the last messages to it
}

// sentMessage is a message that can be delivered again.
type sentMessage struct {
	m      any
	digest uint64
	epoch  uint64
	from   *node
}

// maxRecent bounds the messages that a restarted node may receive again.
const maxRecent = 8

func newNetwork(w *world) network {
	links := len(w.nodes) * len(w.nodes)
	return network{w: w, blocked: make([]int, links), lastAt: make([]ids.Time, links),
		connection: make([]uint64, links), clientCuts: make([]int, len(w.nodes)),
		promise: make([]sentMessage, links), accepted: make([]sentMessage, links),
		recent: make([][]sentMessage, len(w.nodes))}
}

func (t *network) link(from, to ids.Node) int { return int(from-1)*len(t.w.nodes) + int(to-1) }

// send sends a message.
func (t *network) send(from *node, to ids.Node, m any) {
	w := t.w
	dest := w.node(to)
	if dest == nil || dest == from {
		w.fail("addressing", "%s sends %s to node %d", from.name, describe(m), to)
	}
	digest := digestOf(m)
	w.trace.add("send", from.id, to, m, digest)
	w.cov.add("message", nameOf(m))
	w.twoPCSent(from, m)
	p := &w.plan.net
	link := t.link(from.id, to)
	loss, dup := p.loss, p.dup
	if w.now < t.lossyUntil {
		loss = 0.3
	}
	if !w.faulty {
		loss, dup = 0, 0
	}
	if w.faulty && p.replay > 0 {
		t.repeatOldVote(from, dest, m, digest)
		if replayShare(m) > 0 {
			r := append(t.recent[to-1], sentMessage{m, digest, from.epoch.number, from})
			t.recent[to-1] = r[max(0, len(r)-maxRecent):]
		}
	}
	if t.blocked[link] > 0 || w.chance(loss) {
		if w.faulty && w.chance(p.held) {
			w.cov.add("network", "held back")
			t.deliver(from, dest, m, digest, link, w.upTo(2*second))
		} else {
			w.cov.add("network", "lost")
		}
		return
	}
	t.deliver(from, dest, m, digest, link, 0)
	if w.chance(dup) {
		w.cov.add("network", "duplicated")
		t.deliver(from, dest, m, digest, link, 0)
	}
	if w.faulty && p.replay > 0 && w.chance(p.replay*replayShare(m)) {
		w.cov.add("network", "repeated late")
		t.deliver(from, dest, m, digest, link, w.between(100*millisecond, 5*second))
	}
}

// repeatOldVote delivers a vote for an earlier ballot again at the worst moment: a
// PROMISE while its receiver collects promises for another ballot, an ACCEPTED
// while it proposes a new view. Votes that were lost at first count too.
func (t *network) repeatOldVote(from, to *node, m any, digest uint64) {
	back := t.link(to.id, from.id)
	old := sentMessage{}
	switch m := m.(type) {
	case *paxos.Promise:
		t.promise[t.link(from.id, to.id)] = sentMessage{m, digest, from.epoch.number, from}
	case *paxos.Accepted:
		t.accepted[t.link(from.id, to.id)] = sentMessage{m, digest, from.epoch.number, from}
	case *paxos.Prepare:
		old = t.promise[back]
	case *paxos.Accept:
		if m.NewView {
			old = t.accepted[back]
		}
	}
	if old.m != nil && old.epoch == to.epoch.number && t.w.chance(0.3) {
		t.w.cov.add("network", "old vote repeated")
		t.deliver(to, from, old.m, old.digest, back, microsecond)
	}
}

// repeatRecent delivers some of the last messages to a node again, after it has restarted:
// they answer what its earlier process has said, and not all of that was on disk.
func (t *network) repeatRecent(to *node) {
	recent := t.recent[to.id-1]
	t.recent[to.id-1] = nil
	for _, old := range recent {
		if t.w.faulty && old.epoch == to.epoch.number && t.w.chance(0.5) {
			t.w.cov.add("network", "repeated after a restart")
			t.deliver(old.from, to, old.m, old.digest, t.link(old.from.id, to.id), 1+t.w.upTo(5*millisecond))
		}
	}
}

// replayShare weighs how often a message is delivered again. Messages that could
// have an effect, if the receiver does not check what they belong to, are repeated
// most; of these, frequent ones less often.
func replayShare(m any) float64 {
	switch m.(type) {
	case *twopc.TwoPCPrepareRequest, *twopc.TwoPCMoveRequest, *twopc.TwoPCCommitRequest, *twopc.TwoPCAbortRequest,
		*twopc.TwoPCPrepareReply, *twopc.TwoPCInquiryReply, *paxos.Promise, *paxos.CatchUp, *paxos.CheckpointChunk:
		return 1
	case *paxos.Accepted, *paxos.Accept:
		return 0.1
	}
	return 0
}

// deliver schedules the arrival of a message. With late set, it is delayed by that
// much, and neither the order nor the connection of the link applies to it.
func (t *network) deliver(from, to *node, m any, digest uint64, link int, late ids.Duration) {
	w := t.w
	p := &w.plan.net
	at := w.now + ids.Time(p.min+w.expo(p.mean))
	if to.narrow != nil {
		at += to.narrow.queue(w.now, m)
	}
	fifo := p.fifo && late == 0
	if late > 0 {
		at += ids.Time(late)
	} else if w.faulty && w.chance(p.delayed) {
		at += ids.Time(w.upTo(2 * second))
	} else if fifo {
		at = max(at, t.lastAt[link])
		t.lastAt[link] = at
	}
	epoch, connection, life := from.epoch.number, t.connection[link], w.lives[from.cluster]
	fromID := from.id
	w.at(at, func() {
		switch {
		case digestOf(m) != digest:
			w.fail("immutable messages", "n%d changed a message after sending it to %s: %s", fromID, to.name, describe(m))
		case t.blocked[link] > 0 || fifo && connection != t.connection[link],
			from.cluster == to.cluster && life != w.lives[from.cluster]:
			w.cov.add("network", "lost")
		case !to.up || !to.live:
			w.cov.add("network", "receiver down")
		case epoch != to.epoch.number && w.opt.sabotage != sabotageEpoch:
			w.cov.add("network", "other epoch")
		default:
			to.enqueue(replica.Event{Kind: replica.EventMessage, From: fromID, Message: m})
		}
	})
}

// reset breaks the connection between two nodes. Messages in flight are lost,
// unless links are datagrams, and both ends are notified.
func (t *network) reset(a, b *node) {
	t.connection[t.link(a.id, b.id)]++
	t.connection[t.link(b.id, a.id)]++
	for _, end := range [2][2]*node{{a, b}, {b, a}} {
		t.notifyReset(end[0], end[1].id)
	}
}

// notifyReset notifies n, after a short time, that its connection to peer broke.
func (t *network) notifyReset(n *node, peer ids.Node) {
	session := n.session
	t.w.after(t.w.between(100*microsecond, 5*millisecond), func() {
		if n.up && n.live && n.session == session {
			n.enqueue(replica.Event{Kind: replica.EventPeerReset, From: peer})
		}
	})
}

// cut blocks the link from a to b until the returned function is called.
func (t *network) cut(a, b *node) (heal func()) {
	link := t.link(a.id, b.id)
	t.blocked[link]++
	return func() { t.blocked[link]-- }
}

// clientDelay returns how long a call or its answer takes to arrive. ok is false if
// it is lost.
func (t *network) clientDelay(n *node) (d ids.Duration, ok bool) {
	w := t.w
	p := &w.plan.net
	d = p.min + w.expo(p.mean)
	if !w.faulty {
		return d, true
	}
	if w.chance(p.delayed) {
		d += w.upTo(2 * second)
	}
	return d, t.clientCuts[n.id-1] == 0 && !w.chance(p.loss)
}
