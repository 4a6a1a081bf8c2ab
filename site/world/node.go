package world

import (
	"fmt"

	"paxbank/internal/trace"
	"paxbank/server/ids"
	"paxbank/server/paxos"
	"paxbank/server/replica"
	"paxbank/server/tracing"
)

// node is a node with its machine. Package service does the same with real disks and links.
type node struct {
	w       *world
	id      ids.Node
	name    string
	cluster int
	core    *replica.Replica

	live bool
	// connected increases when the node is connected or disconnected: what was under way
	// before is lost.
	connected int
	durable   uint64
	delayed   []replica.Send // they wait for a write
	wake      ids.Time       // when the core has to be called without an event; 0: not at all
	calls     map[uint64]func(reply)
	crashed   string // why it has stopped

	recorder *tracing.Recorder
	changes  []trace.Event // connected or disconnected without a command
}

// limits are those of a real node, except that a leader does not save messages: with so few
// transfers nothing is gained by it, and the picture is easier to read.
func limits() replica.Limits {
	l := replica.DefaultLimits()
	l.ThriftyDelay, l.CommitNotifyDelay, l.BatchDelay = 0, 0, 0
	return l
}

func newNode(w *world, id ids.Node, cluster int) (*node, error) {
	n := &node{w: w, id: id, name: w.names[id], cluster: cluster, calls: map[uint64]func(reply){}}
	disk := uint64(id)
	stable, err := paxos.Replay([]paxos.Record{paxos.Founder(paxos.Disk{Node: id, Number: disk})})
	if err != nil {
		return nil, err
	}
	n.core, err = replica.New(replica.Config{Topology: w.topology, Self: id, Epoch: 1, Disk: disk, Limits: limits(), Seed: uint64(id)}, stable, w.now)
	return n, err
}

// record begins to record what the node does.
func (n *node) record() {
	n.recorder = tracing.New(tracing.Config{Names: n.w.names, Balance: n.core.Balance})
	n.core.Observe(n.recorder.Observer())
}

// step passes events to the core and executes its effects.
func (n *node) step(events ...replica.Event) {
	if n.crashed != "" {
		return
	}
	defer func() {
		// A core that finds its own state violated stops its process.
		if p := recover(); p != nil {
			if p == errEndless {
				panic(p)
			}
			n.crashed = fmt.Sprint(p)
			n.disconnect()
		}
	}()
	now := n.w.now
	if n.recorder != nil {
		n.recorder.Step(now, events)
	}
	n.core.Step(now, events)
	out := n.core.Effects()
	if n.recorder != nil {
		n.recorder.Effects(now, out)
	}
	if write := out.Write; write != 0 {
		n.w.after(diskDelay, func() { n.written(write) })
	}
	n.wakeAt(out.Wake)
	for i := range out.Answers {
		a := out.Answers[i]
		if done := n.calls[a.Call]; done != nil {
			delete(n.calls, a.Call)
			n.w.after(clientDelay, func() { done(reply{kind: answered, answer: a}) })
		}
	}
	n.send(out.Sends)
}

// send sends the messages that rely on no write, or on one that is on disk.
func (n *node) send(sends []replica.Send) {
	if !n.live {
		return
	}
	var ready []replica.Send
	for _, s := range sends {
		if s.After > n.durable {
			n.delayed = append(n.delayed, s)
		} else {
			ready = append(ready, s)
		}
	}
	if n.recorder != nil {
		n.recorder.Sent(n.w.now, ready)
	}
	for _, s := range ready {
		n.w.send(n, s)
	}
}

func (n *node) written(write uint64) {
	if n.crashed != "" {
		return
	}
	n.durable = write
	if n.recorder != nil {
		n.recorder.Durable(n.w.now, write)
	}
	delayed := n.delayed
	n.delayed = nil
	n.send(delayed)
	n.step(replica.Event{Kind: replica.EventDurable, Write: write})
}

func (n *node) wakeAt(t ids.Time) {
	if n.wake = t; t == 0 {
		return
	}
	n.w.at(max(t, n.w.now+ids.Time(microsecond)), func() {
		if n.wake == t {
			n.step()
		}
	})
}

// setLive connects or disconnects the node. Its state stays.
func (n *node) setLive(live bool) {
	if n.live == live || n.crashed != "" {
		return
	}
	if !live {
		n.disconnect()
	} else {
		n.connected++
		n.live = true
	}
	n.step(replica.Event{Kind: replica.EventSetLive, Live: live})
}

// disconnect breaks all connections. The other ends notice.
func (n *node) disconnect() {
	n.live, n.delayed = false, nil
	n.connected++
	calls := n.calls
	n.calls = map[uint64]func(reply){}
	for _, call := range sortedKeys(calls) {
		done := calls[call]
		n.w.after(clientDelay, func() { done(reply{kind: broken}) })
	}
	for _, peer := range n.w.clusters[n.cluster] {
		if peer == n || n.w.cuts.Cut(n.name, peer.name) {
			continue
		}
		session := peer.connected
		n.w.after(nearDelay, func() {
			if peer.connected == session {
				peer.reset(n)
			}
		})
	}
}

// reset tells the node that its connection with another one of its cluster broke.
func (n *node) reset(peer *node) {
	if n.live && n.cluster == peer.cluster {
		n.step(replica.Event{Kind: replica.EventPeerReset, From: peer.id})
	}
}

// fault is a Fault that happens now. It reports whether that has changed anything.
func (n *node) fault(live bool) bool {
	if n.live == live || n.crashed != "" {
		return false
	}
	if n.recorder != nil {
		n.changes = append(n.changes, trace.Event{Time: int64(n.w.now) / 1000, Kind: trace.Live, On: live})
	}
	n.setLive(live)
	return true
}
