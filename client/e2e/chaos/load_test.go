package chaos

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/nodes/session"
	"paxbank/internal/serial"
	"paxbank/internal/topology"
)

// The load is limited: the history of every round must be small enough to check, and the
// nodes share the machine with the tests.
const (
	clients = 6
	// callDeadline of a transfer or read is longer than an election.
	callDeadline = 3 * time.Second
	// pace is the time between two calls of a client.
	pace = 4 * time.Millisecond
	// itemsPerCluster are used; the first of each cluster is hot.
	itemsPerCluster = 6
)

// load contains the clients of a run and the history of their calls.
type load struct {
	b        *bank
	topology *topology.Topology // a copy, as b.topo changes when a node gets another address
	sessions []*session.Session
	random   []*rand.Rand // one for each client
	items    []int64
	hot      []int64
	start    time.Time

	mu     sync.Mutex
	ops    []serial.Op
	counts map[string]int
}

func newLoad(b *bank, seed uint64) *load {
	l := &load{b: b, topology: b.topo, start: time.Now(), counts: map[string]int{}}
	for _, r := range b.topo.Items.Ranges {
		l.hot = append(l.hot, r.First)
		for i := range int64(itemsPerCluster) {
			l.items = append(l.items, r.First+i)
		}
	}
	// Half of the clients share connections, as those of the runner do.
	shared := b.connect()
	for i := range clients {
		nodes := shared
		if i%2 == 1 {
			nodes = b.connect()
		}
		l.sessions = append(l.sessions, b.session(nodes))
		l.random = append(l.random, rand.New(rand.NewPCG(seed, uint64(i)+1)))
	}
	return l
}

// run starts the clients. They stop when stop is closed; the returned group is done when
// every call has ended.
func (l *load) run(stop <-chan struct{}) *sync.WaitGroup {
	var wg sync.WaitGroup
	for i := range l.sessions {
		wg.Go(func() {
			ticker := time.NewTicker(pace)
			defer ticker.Stop()
			for {
				select {
				case <-stop:
					return
				case <-l.b.ctx.Done():
					return
				case <-ticker.C:
					l.one(l.sessions[i], l.random[i])
				}
			}
		})
	}
	return &wg
}

// one makes one call: a read, a transfer within a cluster or a cross-shard transfer, with
// random or hot items.
func (l *load) one(s *session.Session, r *rand.Rand) {
	pick := func() int64 {
		if r.IntN(3) == 0 {
			return l.hot[r.IntN(len(l.hot))]
		}
		return l.items[r.IntN(len(l.items))]
	}
	op := serial.Op{From: pick(), Amount: 1 + r.Int64N(4)}
	if r.IntN(5) == 0 {
		op = serial.Op{Read: true, Item: op.From}
	}
	for op.To = pick(); !op.Read && op.To == op.From; {
		op.To = pick()
	}
	op.Call = time.Since(l.start)
	if op.Read {
		op.To = 0
		got := s.Read(l.b.ctx, op.Item, callDeadline)
		op.Return = time.Since(l.start)
		if got.Outcome == outcome.Value {
			op.Outcome, op.Value = serial.Value, got.Value
		}
		l.record(op, "read "+string(got.Outcome))
		return
	}
	got := s.Transfer(l.b.ctx, op.From, op.To, op.Amount, callDeadline)
	op.Return = time.Since(l.start)
	kind := "cross "
	if from, _ := l.topology.Items.Cluster(op.From); from == mustCluster(l.topology, op.To) {
		kind = "intra "
	}
	if got.Outcome == outcome.Unknown {
		// The transfer may still take effect, so resolve it before the next call.
		l.count(kind + "unknown at first")
		got = l.resolve(s, got, op.From)
		op.Return = time.Since(l.start)
	}
	op.Outcome = inHistory(got.Outcome)
	l.record(op, kind+string(got.Outcome))
}

func mustCluster(t *topology.Topology, item int64) int {
	c, ok := t.Items.Cluster(item)
	if !ok {
		panic(fmt.Sprintf("item %d is in no cluster", item))
	}
	return c
}

// resolve repeats Resolve until the outcome of a transfer is known or idleTimeout is over.
func (l *load) resolve(s *session.Session, r session.Result, from int64) session.Result {
	ctx, cancel := context.WithTimeout(l.b.ctx, idleTimeout)
	defer cancel()
	for ctx.Err() == nil && r.Outcome == outcome.Unknown {
		r = s.Resolve(ctx, session.Request{Client: r.Client, Timestamp: r.Timestamp, Epoch: r.Epoch, From: from}, callDeadline)
	}
	return r
}

// inHistory translates the outcome of a transfer for package serial.
func inHistory(o outcome.Outcome) serial.Outcome {
	switch o {
	case outcome.Committed:
		return serial.Committed
	case outcome.InsufficientFunds:
		return serial.InsufficientFunds
	case outcome.Unknown:
		return serial.Indeterminate
	}
	return serial.NoEffect
}

func (l *load) record(op serial.Op, word string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.counts[word]++
	if op.Outcome == 0 {
		return
	}
	op.ID = len(l.ops)
	l.ops = append(l.ops, op)
}

func (l *load) count(word string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.counts[word]++
}

// summary returns the number of calls by kind and outcome.
func (l *load) summary() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	var words []string
	for _, kind := range []string{"intra", "cross", "read"} {
		for _, o := range []string{"committed", "insufficient_funds", "aborted", "unavailable", "unknown at first", "unknown", "invalid", "value"} {
			if n := l.counts[kind+" "+o]; n > 0 {
				words = append(words, fmt.Sprintf("%d %s %s", n, kind, o))
			}
		}
	}
	return strings.Join(words, ", ")
}
