package links

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"paxbank/internal/ports"
	"paxbank/internal/topology"
)

const (
	// MaxNodes is the largest bank with links. Every pair of nodes has two listeners.
	MaxNodes = 50
	// maxConnections of one link are open at a time. Each takes two file descriptors.
	maxConnections = 1000
	// dialTimeout bounds connecting to a node on this machine.
	dialTimeout = 5 * time.Second
	// acceptPause follows an error of accept, such as too many open files.
	acceptPause = 20 * time.Millisecond
)

// Options of New. The zero value is ready to use.
type Options struct {
	// Listen returns the listener of a link. nil: a free port of 127.0.0.1.
	Listen func(from, to string) (net.Listener, error)
	// Messages: also record what messages say, not only when something passes.
	Messages bool
	// Opaque: with Messages, also record the size of each piece of another protocol than gRPC, without a method.
	Opaque bool
	// Only selects the links that are made. nil: all.
	Only func(from, to string) bool
	// Reset: a cut link resets a connection as soon as something is sent on it, like a process that has
	// crashed. HTTP/2 is still swallowed, since gRPC would back off for seconds.
	Reset bool
}

// Fault is a cut, through which From cannot call To, and the reason for it. A link may have several.
type Fault struct {
	From, To string
	Reason   string
}

// Links are the links of a bank. All methods may be called concurrently.
type Links struct {
	topology *topology.Topology
	options  Options
	done     context.Context // until Close
	cancel   context.CancelFunc
	wg       sync.WaitGroup
	recorder recorder
	leaked   atomic.Bool

	mu     sync.Mutex
	nodes  map[string]string // id → address
	links  map[pair]*link
	faults []Fault
	gates  map[pair]*gate // by direction
	failed map[string]bool
	// offsets of the further ports that are linked too; see MirrorPorts.
	offsets []int
	missed  []int // offsets that were seen, and are not linked yet
}

type pair struct{ from, to string }

// link forwards the connections that one node opens to another.
type link struct {
	pair

	// These are guarded by Links.mu.
	listeners []net.Listener // the first is the one that nodes are told
	conns     map[*conn]bool
	cut       bool
	opened    int
	latency   time.Duration // their part that is no fault
}

// Possible reports why nodes at the addresses of a topology cannot have links, or nil.
func Possible(t *topology.Topology) error {
	nodes := t.Nodes()
	if len(nodes) > MaxNodes {
		return fmt.Errorf("a bank with links has up to %d nodes, and this one has %d", MaxNodes, len(nodes))
	}
	for _, n := range nodes {
		if strings.HasPrefix(n.Address, "unix:") {
			continue
		}
		host, _, err := net.SplitHostPort(n.Address)
		if err != nil {
			return fmt.Errorf("node %s: %w", n.ID, err)
		}
		if ip, err := netip.ParseAddr(host); host != "localhost" && (err != nil || !ip.IsLoopback()) {
			return fmt.Errorf("node %s is at %s and may be on another machine, from which links on 127.0.0.1 cannot be reached", n.ID, n.Address)
		}
	}
	return nil
}

// New listens for every pair of nodes of t, which have addresses.
func New(t *topology.Topology, o Options) (*Links, error) {
	if err := Possible(t); err != nil {
		return nil, err
	}
	if o.Listen == nil {
		o.Listen = func(string, string) (net.Listener, error) { return net.Listen("tcp", "127.0.0.1:0") }
	}
	l := &Links{topology: t, options: o, nodes: map[string]string{}, links: map[pair]*link{}, gates: map[pair]*gate{}, failed: map[string]bool{}}
	l.recorder.messages, l.recorder.opaque = o.Messages, o.Opaque
	l.done, l.cancel = context.WithCancel(context.Background())
	nodes := t.Nodes()
	for _, n := range nodes {
		l.nodes[n.ID] = n.Address
	}
	for _, from := range nodes {
		for _, to := range nodes {
			if from.ID == to.ID || o.Only != nil && !o.Only(from.ID, to.ID) {
				continue
			}
			listener, err := o.Listen(from.ID, to.ID)
			if err != nil {
				l.Close()
				return nil, fmt.Errorf("listening for what %s sends %s: %w", from.ID, to.ID, err)
			}
			k := &link{pair: pair{from.ID, to.ID}, listeners: []net.Listener{listener}, conns: map[*conn]bool{}}
			l.links[k.pair] = k
			l.wg.Go(func() { l.accept(k, listener, 0) })
		}
	}
	return l, nil
}

// Addresses returns where a node reaches each other node, and its own address.
func (l *Links) Addresses(node string) map[string]string {
	l.mu.Lock()
	defer l.mu.Unlock()
	addresses := map[string]string{node: l.nodes[node]}
	for p, k := range l.links {
		if p.from == node {
			addresses[p.to] = addressOf(k.listeners[0])
		}
	}
	return addresses
}

func addressOf(l net.Listener) string {
	if a := l.Addr(); a.Network() == "unix" {
		return "unix://" + a.String()
	}
	return l.Addr().String()
}

// Topology returns the topology as a node has to be told it, with Addresses(node).
func (l *Links) Topology(node string) *topology.Topology {
	addresses := l.Addresses(node)
	t := *l.topology
	t.Clusters = slices.Clone(t.Clusters)
	for c := range t.Clusters {
		t.Clusters[c].Nodes = slices.Clone(t.Clusters[c].Nodes)
		for i := range t.Clusters[c].Nodes {
			n := &t.Clusters[c].Nodes[i]
			n.Address = addresses[n.ID]
		}
	}
	return &t
}

// Moved tells where a node is reached from now on. The addresses of links stay as they are.
func (l *Links) Moved(node, address string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.nodes[node] = address
}

// Cut keeps a node from calling another one, for a reason, until Heal. What was being written
// at that moment may still arrive.
func (l *Links) Cut(from, to, reason string) {
	l.change(func() { l.faults = append(l.faults, Fault{From: from, To: to, Reason: reason}) })
}

// Heal ends the faults that have this reason, "" being any: all of them, or those of links
// from or to one of the nodes.
func (l *Links) Heal(reason string, nodes ...string) {
	l.change(func() {
		l.faults = slices.DeleteFunc(l.faults, func(f Fault) bool {
			return (reason == "" || f.Reason == reason) &&
				(len(nodes) == 0 || slices.Contains(nodes, f.From) || slices.Contains(nodes, f.To))
		})
	})
}

// Faults returns what is wrong now, in the order in which it was caused.
func (l *Links) Faults() []Fault {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.faults)
}

// change applies a change of the faults to the links.
func (l *Links) change(do func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	do()
	for _, k := range l.links {
		was := k.cut
		k.cut = slices.ContainsFunc(l.faults, func(f Fault) bool { return f.From == k.from && f.To == k.to })
		for c := range k.conns {
			switch {
			case was && !k.cut:
				c.close()
			case k.cut:
				c.severed.Store(true)
			}
			c.out.delay.Store(int64(k.latency))
			c.back.delay.Store(int64(k.latency))
		}
	}
}

// OnlyAnswers reports whether a peer has opened connections to a node, and the node none to the peer.
func (l *Links) OnlyAnswers(node, peer string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	used := func(k *link) bool { return k != nil && k.opened > 0 }
	return used(l.links[pair{peer, node}]) && !used(l.links[pair{node, peer}])
}

// Unused returns the nodes that have never opened a connection through their links, although
// they have peers, sorted by name. They reach each other in another way, or not at all.
func (l *Links) Unused() []string {
	l.mu.Lock()
	defer l.mu.Unlock()
	opened := map[string]int{}
	for p, k := range l.links {
		opened[p.from] += k.opened
	}
	var unused []string
	for id, n := range opened {
		if n == 0 {
			unused = append(unused, id)
		}
	}
	slices.SortFunc(unused, cmp.Compare)
	return unused
}

// Close closes all connections and listeners.
func (l *Links) Close() error {
	l.cancel()
	l.mu.Lock()
	var errs []error
	for _, k := range l.links {
		for _, listener := range k.listeners {
			errs = append(errs, listener.Close())
		}
		for c := range k.conns {
			c.close()
		}
	}
	l.mu.Unlock()
	l.wg.Wait()
	return errors.Join(errs...)
}

// accept takes the connections of a link to the port of a node, or offset above it.
func (l *Links) accept(k *link, listener net.Listener, offset int) {
	for {
		near, err := listener.Accept()
		if l.done.Err() != nil {
			if near != nil {
				near.Close()
			}
			return
		}
		if err != nil {
			select {
			case <-time.After(acceptPause):
				continue
			case <-l.done.Done():
				return
			}
		}
		l.mu.Lock()
		c := newConn(near, newTap(&l.recorder, k.pair), k.latency)
		c.out.gate.Store(l.gates[k.pair])
		c.back.gate.Store(l.gates[pair{k.to, k.from}])
		c.resets, c.shield.leaked, c.shield.streams = l.options.Reset, &l.leaked, map[uint32]*stream{}
		c.shield.up.Store(l.failed[k.from] || l.failed[k.to])
		full := len(k.conns) == maxConnections
		if !full {
			k.conns[c] = true
			k.opened++
			c.severed.Store(k.cut)
		}
		target, closed := ports.Add(l.nodes[k.to], offset), l.done.Err() != nil
		l.mu.Unlock()
		if full || closed {
			c.refuse()
			l.forget(k, c)
			continue
		}
		l.wg.Go(func() {
			defer l.forget(k, c)
			c.run(l.done, target)
		})
	}
}

func (l *Links) forget(k *link, c *conn) {
	c.close()
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(k.conns, c)
}
