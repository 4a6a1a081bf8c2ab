package world

import (
	"container/heap"
	"errors"
	"fmt"
	"slices"
	"time"

	"paxbank/client/input/faults"
	"paxbank/client/input/testset"
	"paxbank/internal/topology"
	"paxbank/server/ids"
	"paxbank/server/replica"
)

const (
	microsecond = replica.Millisecond / 1000

	// epoch is the virtual time at which every run begins.
	epoch ids.Time = 1_700_000_000_000_000_000

	// How long everything takes. The parts of a transfer are told apart best if messages
	// take about as long as writes, and those between clusters longer than the others.
	clientDelay  = 700 * microsecond
	nearDelay    = 500 * microsecond
	farDelay     = 1600 * microsecond
	diskDelay    = 300 * microsecond
	betweenCalls = 4000 * microsecond // after an answer, so that followers have applied the entry

	// maxEvents bounds a run: a core that always asks to be woken at once would not end.
	maxEvents = 3_000_000
)

// event is something that happens at a virtual time. Of two at the same time, the one that
// was scheduled first comes first.
type event struct {
	at  ids.Time
	seq uint64
	do  func()
}

type queue []event

func (q queue) Len() int { return len(q) }
func (q queue) Less(i, j int) bool {
	return q[i].at < q[j].at || q[i].at == q[j].at && q[i].seq < q[j].seq
}
func (q queue) Swap(i, j int) { q[i], q[j] = q[j], q[i] }
func (q *queue) Push(x any)   { *q = append(*q, x.(event)) }
func (q *queue) Pop() any {
	old := *q
	last := old[len(old)-1]
	old[len(old)-1] = event{}
	*q = old[:len(old)-1]
	return last
}

// world is a bank in virtual time.
type world struct {
	topology *topology.Topology
	now      ids.Time
	queue    queue
	seq      uint64
	names    []string // of the nodes, by number; "" at 0
	nodes    []*node  // by number - 1
	clusters [][]*node
	cuts     faults.Partition
}

func newWorld(t *topology.Topology) (*world, error) {
	w := &world{topology: t, now: epoch, names: []string{""}}
	for _, n := range t.Nodes() {
		w.names = append(w.names, n.ID)
	}
	number := ids.Node(0)
	for c := range t.Clusters {
		var members []*node
		for range t.Clusters[c].Nodes {
			number++
			n, err := newNode(w, number, c)
			if err != nil {
				return nil, err
			}
			members = append(members, n)
		}
		w.clusters = append(w.clusters, members)
		w.nodes = append(w.nodes, members...)
	}
	return w, nil
}

func (w *world) node(id string) *node {
	if i := slices.Index(w.names, id); i > 0 {
		return w.nodes[i-1]
	}
	return nil
}

// since returns the time since the start of the run.
func (w *world) since() time.Duration { return time.Duration(w.now - epoch) }

// at schedules do. Times are rounded up to microseconds, the unit of traces.
func (w *world) at(t ids.Time, do func()) {
	const unit = ids.Time(microsecond)
	w.seq++
	heap.Push(&w.queue, event{(max(t, w.now) + unit - 1) / unit * unit, w.seq, do})
}

func (w *world) after(d ids.Duration, do func()) { w.at(w.now+ids.Time(d), do) }

// errEndless is the panic of a run that does not end.
var errEndless = errors.New("the nodes do not come to rest")

// until lets time pass until done, or for at most limit. It reports whether done was reached.
func (w *world) until(limit ids.Duration, done func() bool) bool {
	end := w.now + ids.Time(limit)
	for !done() {
		if len(w.queue) == 0 || w.queue[0].at > end {
			w.now = end
			return false
		}
		if w.seq > maxEvents {
			panic(errEndless)
		}
		next := heap.Pop(&w.queue).(event)
		w.now = next.at
		next.do()
	}
	return true
}

// pass lets some time pass.
func (w *world) pass(d ids.Duration) { w.until(d, func() bool { return false }) }

// send delivers a message, unless the link is cut, or one of the nodes fails meanwhile: that
// breaks their connection.
func (w *world) send(from *node, s replica.Send) {
	to := w.nodes[s.To-1]
	delay := nearDelay
	if from.cluster != to.cluster {
		delay = farDelay
	}
	sender, receiver := from.connected, to.connected
	if w.cuts.Cut(from.name, to.name) {
		return
	}
	w.after(delay, func() {
		if to.live && !w.cuts.Cut(from.name, to.name) && from.connected == sender && to.connected == receiver {
			to.step(replica.Event{Kind: replica.EventMessage, From: from.id, Message: s.Message})
		}
	})
}

// change cuts or heals links. Those that work again are new connections.
func (w *world) change(c *testset.Command) {
	before := w.cuts
	w.cuts = w.cuts.After(c)
	for _, from := range w.nodes {
		for _, to := range w.nodes {
			if before.Cut(from.name, to.name) && !w.cuts.Cut(from.name, to.name) {
				w.after(nearDelay, func() { to.reset(from) })
				w.after(nearDelay, func() { from.reset(to) })
			}
		}
	}
}

// look returns what the cut links leave of a cluster.
func (w *world) look(cluster int) faults.View {
	members := w.clusters[cluster]
	names := make([]string, len(members))
	for i, n := range members {
		names[i] = n.name
	}
	return w.cuts.Look(names, func(i int) bool { return members[i].live })
}

// quorum reports whether a majority of a cluster is live and linked.
func (w *world) quorum(cluster int) bool { return len(w.look(cluster).Hubs) > 0 }

// Error is a test set that this package cannot play.
type Error struct {
	Line, Column int
	Text         string
}

func (e *Error) Error() string { return fmt.Sprintf("line %d: %s", e.Line, e.Text) }
