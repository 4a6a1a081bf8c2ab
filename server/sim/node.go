package sim

import (
	"fmt"
	"maps"

	"paxbank/server/bank"
	"paxbank/server/ids"
	"paxbank/server/paxos"
	"paxbank/server/replica"
)

// node models a process of the bank and its machine: what server/service and
// server/storage are in production.
type node struct {
	w       *world
	id      ids.Node
	cluster ids.Cluster
	name    string
	disk    *disk
	clock   clock
	narrow  *narrowLink // nil: its link has no limit

	up, live bool
	epoch    *epoch
	core     core
	// session increases when earlier calls and timers become invalid: after a crash,
	// restart, reset, connect or disconnect.
	session uint64
	// process increases with every crash and reset. Completed writes of an earlier
	// process are ignored.
	process uint64

	events       []replica.Event
	queued       bool     // a step is scheduled
	wake         ids.Time // in virtual time; 0: none
	wakeSet      ids.Time // earliest scheduled wake-up; 0: none
	stalledUntil ids.Time // no step before this time: the machine is short of CPU
	durable      uint64
	waiting      []replica.Send // messages that wait for a write
	openCalls    []*send        // calls that the core has not answered yet
	localReads   []localRead
	prepares     map[ids.Request]firstPrepare
	steps        uint64

	heard      []ids.Time // last message of each node, by number - 1
	leadsSince ids.Time   // when it last became leader
	readySince ids.Time   // when it was first seen to serve since; 0: not yet
	writes     writeTimes

	lastApplied uint64 // last index that this process has applied
	observed    bool   // observe was called in this step
	duel        *duel
	acceptsLoss bool              // it is started with --accept-loss
	oldDisk     *disk             // was given up as lost
	pieces      map[uint64][]byte // of the checkpoints that are being written or received, by index
	logCoverage logCoverage
	buf         []byte
}

// clock is a node's clock. It starts with an offset and runs fast by drift parts
// per million.
type clock struct {
	offset ids.Duration
	drift  int64
}

func (c clock) local(t ids.Time) ids.Time {
	elapsed := int64(t - epochStart)
	return epochStart + ids.Time(c.offset) + ids.Time(elapsed+elapsed/1_000_000*c.drift)
}

// world returns the earliest virtual time at which the clock shows at least t.
func (c clock) world(t ids.Time) ids.Time {
	elapsed := int64(t - epochStart - ids.Time(c.offset))
	w := epochStart + ids.Time(elapsed-elapsed/1_000_000*c.drift*1_000_000/(1_000_000+c.drift))
	for c.local(w) < t {
		w += ids.Time(microsecond)
	}
	return w
}

func newNode(w *world, id ids.Node, cluster ids.Cluster) *node {
	n := &node{w: w, id: id, cluster: cluster, name: fmt.Sprintf("n%d", id)}
	n.newDisk(w.epoch)
	if !w.plan.unannounced {
		n.found()
	}
	n.clock = w.plan.newClock(w.rng)
	return n
}

// boot starts the process from its disk. It is not connected yet.
func (n *node) boot(e *epoch) {
	w := n.w
	st, err := paxos.Replay(n.disk.synced)
	if err != nil {
		w.fail("replay", "%s cannot be started from its own disk: %v", n.name, err)
	}
	n.up, n.live, n.epoch = true, false, e
	n.logCoverage = newLogCoverage(&st)
	n.process++
	n.lastApplied, n.writes = 0, writeTimes{}
	n.prepares = map[ids.Request]firstPrepare{}
	n.pieces = map[uint64][]byte{}
	n.heard, n.leadsSince = make([]ids.Time, len(w.nodes)), 0
	n.dropVolatile()
	w.stepping = n.name
	c, err := w.opt.newCore(replica.Config{
		Topology: w.plan.topology, Self: n.id, Epoch: e.number, Disk: n.disk.number, AcceptLoss: n.acceptsLoss, Limits: w.plan.limits,
		EarlyRelease: w.plan.early>>(n.id%64)&1 == 1,
		Seed:         w.rng.Uint64(), Observer: replica.Observer{Applied: n.observe},
	}, st, n.clock.local(w.now))
	w.stepping = ""
	if err != nil {
		w.fail("replay", "%s cannot be started from its own disk: %v", n.name, err)
	}
	n.core = c
	n.setVotes(c.Status().Joining == nil)
	w.trace.note("boot", n.id, "epoch %d, commit %d, checkpoint %d, %d entries, promised %s",
		e.number, st.Commit, st.CheckpointIndex, len(st.Entries), st.Promised)
}

// dropVolatile discards everything that is queued, waiting or scheduled.
func (n *node) dropVolatile() {
	n.session++
	n.dropWaiters()
	n.events, n.waiting = nil, nil
	n.queued, n.wake, n.wakeSet, n.stalledUntil = false, 0, 0, 0
	n.duel = nil
	n.durable = 0
}

// breakCalls notifies waiting clients that their connection broke. Some of them are
// not notified.
func (n *node) breakCalls() {
	open := n.openCalls
	n.openCalls, n.localReads = nil, nil
	for _, s := range open {
		if d, ok := n.w.net.clientDelay(n); ok && n.w.chance(0.8) {
			n.w.after(d, func() { s.client.broken(s) })
		}
	}
}

// crash models kill -9 or a loss of power: memory and unsynced writes are lost.
func (n *node) crash() {
	w := n.w
	if !n.up {
		return
	}
	w.trace.note("crash", n.id, "%d writes under way", len(n.disk.unsynced))
	n.up, n.live, n.core = false, false, nil
	n.process++
	n.dropVolatile()
	n.disk.crash()
	w.nodeLost(n, true)
	n.breakCalls()
	silent := w.chance(0.3) // the whole machine fails, so its connections are not reset
	for _, m := range w.nodes {
		if m != n {
			w.net.connection[w.net.link(n.id, m.id)]++
			w.net.connection[w.net.link(m.id, n.id)]++
			if !silent {
				w.net.notifyReset(m, n.id)
			}
		}
	}
}

// restart starts a crashed node. Its clock may have been changed meanwhile.
func (n *node) restart() {
	if n.up {
		return
	}
	if n.w.faulty && n.w.chance(n.w.plan.clockJump) {
		n.clock.offset = n.w.plan.newClock(n.w.rng).offset
	}
	n.w.cov.add("fault", "restart")
	if n.epoch != n.w.epoch {
		n.reset(n.w.epoch)
		return
	}
	n.boot(n.w.epoch)
}

// reset replaces the complete state of a node by an empty bank of a new epoch.
func (n *node) reset(e *epoch) {
	n.w.trace.note("reset", n.id, "to epoch %d", e.number)
	n.newDisk(e)
	n.found()
	n.acceptsLoss, n.oldDisk = false, nil
	n.breakCalls()
	n.boot(e)
}

// setLive connects or disconnects the node. Queued messages are lost in both cases.
func (n *node) setLive(live bool) {
	if !n.up || n.live == live {
		return
	}
	n.w.trace.note("live", n.id, "%v", live)
	n.events, n.waiting = nil, nil
	n.session++
	n.queued, n.wake, n.wakeSet = false, 0, 0
	n.live = live
	if !live {
		n.breakCalls()
		n.dropWaiters()
		n.w.nodeLost(n, false)
	}
	// The event that a write is on disk comes from the node itself, so it is
	// repeated.
	if n.durable > 0 {
		n.events = append(n.events, replica.Event{Kind: replica.EventDurable, Write: n.durable})
	}
	n.events = append(n.events, replica.Event{Kind: replica.EventSetLive, Live: live})
	n.stalledUntil = 0
	n.step()
}

// enqueue adds an event and schedules a step.
func (n *node) enqueue(e replica.Event) {
	n.events = append(n.events, e)
	n.schedule()
}

func (n *node) schedule() {
	if n.queued {
		return
	}
	n.queued = true
	at := max(n.w.now+ids.Time(n.w.upTo(20*microsecond)), n.stalledUntil)
	session := n.session
	n.w.at(at, func() {
		if n.session == session {
			n.step()
		}
	})
}

// step passes all queued events to the core and executes its effects.
func (n *node) step() {
	w := n.w
	if w.now < n.stalledUntil && n.queued {
		n.queued = false
		n.schedule()
		return
	}
	w.steps++
	if w.steps > maxSteps {
		w.fail("liveness", "%d steps: the cores do not come to rest", w.steps)
	}
	if pending := len(w.queue) + len(n.events); pending > maxPending {
		w.fail("bounded", "%d events are pending: messages multiply", pending)
	}
	n.steps++
	n.queued, n.observed = false, false
	now := n.clock.local(w.now)
	n.readLocally(now)
	events := n.events
	n.events = nil
	for i := range events {
		if events[i].Kind == replica.EventMessage {
			n.heard[events[i].From-1] = w.now
		}
	}
	w.stepping = n.name
	n.core.Step(now, events)
	effects := n.core.Effects()
	if effects.Loss != nil {
		n.lossSettled(effects.Loss)
	}
	n.setVotes(!effects.Joining)
	n.writes.step(now, n.durable, effects.Write)
	n.check(effects)
	n.countLogCoverage(events, effects)
	n.execute(effects)
	w.stepping = ""
}

// execute executes the effects of a step.
func (n *node) execute(f *replica.Effects) {
	w := n.w
	if len(f.Records) > 0 {
		process := n.process
		for i := range f.Records {
			switch r := &f.Records[i]; r.Kind {
			case paxos.RecordPiece:
				if r.First == 0 {
					n.pieces[r.Commit] = nil
				}
				n.pieces[r.Commit] = append(n.pieces[r.Commit], r.Data...)
				n.works(len(r.Data))
			case paxos.RecordCheckpoint:
				n.works(len(n.pieces[r.Commit]))
				n.epoch.model.checkpoint(n.cluster, n.name, r.Commit, n.pieces[r.Commit])
				if r.Last > 1 {
					w.cov.add("bound", "a checkpoint in several pieces")
				}
				maps.DeleteFunc(n.pieces, func(index uint64, _ []byte) bool { return index <= r.Commit })
			}
		}
		written := n.disk.write(f.Write, f.Records, func(number uint64) {
			if n.process == process {
				n.written(number)
			}
		})
		w.trace.add("write", n.id, 0, written, f.Write)
	}
	for _, a := range f.Answers {
		if a.Call >= localReadCalls {
			n.checkLocalRead(&a)
			continue
		}
		n.answer(a)
	}
	n.setWake(f.Wake)
	if !n.live {
		return // a disconnected node sends nothing
	}
	for _, s := range f.Sends {
		if s.After > n.durable {
			n.waiting = append(n.waiting, s)
			continue
		}
		if n.transmit(s) {
			return
		}
	}
}

// works lets the time pass that it takes to encode or install a part of a checkpoint.
func (n *node) works(bytes int) {
	if took := ids.Duration(bytes) * n.w.plan.work; took > 0 {
		n.stalledUntil = max(n.stalledUntil, n.w.now) + ids.Time(took)
		n.w.cov.add("bound", "a checkpoint that takes time")
	}
}

// transmit sends a message. It returns true if the node was to crash at that
// moment.
func (n *node) transmit(s replica.Send) bool {
	n.checkPersisted(s.Message)
	n.checkWaitDie(s.Message)
	if n.duels(s) {
		return true
	}
	n.w.net.send(n, s.To, s.Message)
	return n.w.sent(n, s.To, s.Message)
}

// written is called when a write is on disk.
func (n *node) written(number uint64) {
	n.durable = max(n.durable, number)
	n.w.trace.add("durable", n.id, 0, nil, number)
	n.enqueue(replica.Event{Kind: replica.EventDurable, Write: number})
	held := n.waiting
	n.waiting = nil
	for i, s := range held {
		if s.After > n.durable {
			n.waiting = append(n.waiting, held[i])
			continue
		}
		if n.transmit(s) {
			return
		}
	}
}

// setWake schedules the next step that no event causes.
func (n *node) setWake(local ids.Time) {
	n.wake = 0
	if local == 0 {
		return
	}
	// If the wake-up is in the past, the step follows a little later, so that
	// virtual time advances.
	local = min(local, n.clock.local(n.w.now)+ids.Time(3600*second))
	n.wake = max(n.clock.world(local), n.w.now+ids.Time(microsecond))
	n.armWake()
}

func (n *node) armWake() {
	if n.wakeSet != 0 && n.wakeSet <= n.wake {
		return
	}
	n.wakeSet = n.wake
	at, session := n.wake, n.session
	n.w.at(at, func() {
		if n.session != session || n.wakeSet != at {
			return
		}
		n.wakeSet = 0
		switch {
		case n.wake == 0:
		case n.wake > n.w.now:
			n.armWake()
		case n.w.now < n.stalledUntil:
			n.schedule()
		default:
			n.step()
		}
	})
}

// rejoin restarts the node and connects it after a short time.
func (n *node) rejoin() {
	if n.up {
		return
	}
	n.restart()
	session := n.session
	wait := ids.Duration(0)
	if n.w.chance(0.5) {
		wait = n.w.upTo(300 * millisecond)
	}
	n.w.after(wait, func() {
		if n.session == session {
			n.setLive(true)
			n.w.net.repeatRecent(n)
		}
	})
}

func entryName(e *bank.Entry) string {
	switch {
	case e.Kind == bank.KindMove && e.Phase == bank.PhaseNone:
		return "move"
	case e.Kind == bank.KindMove:
		return "move " + e.Role.String() + " " + e.Phase.String()
	case e.Kind == bank.KindTombstone:
		return "tombstone"
	case e.Kind == bank.KindEnd:
		return "END"
	case e.Kind == bank.KindBounds:
		return "BOUNDS"
	case e.Kind != bank.KindTransfer:
		return "housekeeping"
	case e.Phase == bank.PhaseNone:
		return "intra"
	}
	return e.Role.String() + " " + e.Phase.String()
}
