package replica

import (
	"math/rand/v2"
	"testing"

	"paxbank/internal/topology"
	"paxbank/server/bank"
	"paxbank/server/ids"
	"paxbank/server/paxos"
)

// BenchmarkSubmit measures what a leader without followers does for 64 intra-shard
// transfers that arrive together, from admission to answer. Divide by 64 for the
// cost of one.
func BenchmarkSubmit(b *testing.B) {
	topo, err := topology.Uniform(1, 1, 9000, 1_000_000_000)
	if err != nil {
		b.Fatal(err)
	}
	r, err := New(Config{Topology: topo, Self: 1, Epoch: 1, Disk: 1, Limits: DefaultLimits(), Seed: 1},
		paxos.Stable{Founders: []paxos.Disk{{Node: 1, Number: 1}}}, 1)
	if err != nil {
		b.Fatal(err)
	}
	now := ids.Time(1)
	step := func(events ...Event) int {
		answers := 0
		for {
			now++
			r.Step(now, events)
			f := r.Effects()
			if answers += len(f.Answers); f.Write == 0 {
				return answers
			}
			events = []Event{{Kind: EventDurable, Write: f.Write}}
		}
	}
	step(Event{Kind: EventSetLive, Live: true})
	events := make([]Event, 64)
	next := uint64(0)
	b.ReportAllocs()
	for b.Loop() {
		for i := range events {
			next++
			from := int64(next%9000) + 1
			events[i] = Event{Kind: EventSubmit, Call: next, Request: ids.Request{Client: 1, Timestamp: next}, DoneBelow: next,
				Transfer: ids.Transfer{From: from, To: from%9000 + 1, Amount: 1}, Deadline: now + ids.Time(Second)}
		}
		if n := step(events...); n != len(events) {
			b.Fatalf("%d of %d transfers were answered", n, len(events))
		}
	}
}

// BenchmarkCrossShard measures what nine replicas together do for one cross-shard transfer,
// with 4,096 in flight on 9,000 items. Every message and write takes 10 ms of virtual time.
func BenchmarkCrossShard(b *testing.B) {
	const perCluster, inFlight, clients = 3000, 4096, 16
	w := newWorld(b, 3, 3, 3*perCluster, func(topo *topology.Topology, lim *Limits) {
		topo.InitialBalance, *lim = 1<<40, DefaultLimits()
	})
	rng := rand.New(rand.NewPCG(1, 2))
	var inboxes, next [10][]Event
	sent, answered, messages := uint64(0), uint64(0), 0
	b.ReportAllocs()
	b.ResetTimer()
	for ; answered < uint64(b.N); w.now += ids.Time(10 * Millisecond) {
		for ; sent < answered+inFlight; sent++ {
			from := rng.Int64N(3)
			to, leader, timestamp := (from+1+rng.Int64N(2))%3, 3*from+1, 1+sent/clients
			inboxes[leader] = append(inboxes[leader], Event{Kind: EventSubmit, Call: sent, Deadline: w.now + ids.Time(5*Second),
				Request: ids.Request{Client: 1 + sent%clients, Timestamp: timestamp}, DoneBelow: timestamp - min(timestamp, inFlight),
				Transfer: ids.Transfer{From: from*perCluster + 1 + rng.Int64N(perCluster), To: to*perCluster + 1 + rng.Int64N(perCluster), Amount: 1}})
		}
		for n := ids.Node(1); n <= 9; n++ {
			r := w.nodes[n].r
			r.Step(w.now, inboxes[n])
			inboxes[n] = inboxes[n][:0]
			out := r.Effects()
			for _, s := range out.Sends {
				next[s.To] = append(next[s.To], Event{Kind: EventMessage, From: n, Message: s.Message})
			}
			if out.Write != 0 {
				next[n] = append(next[n], Event{Kind: EventDurable, Write: out.Write})
			}
			for _, a := range out.Answers {
				if a.Outcome != bank.OutcomeCommitted {
					b.Fatalf("%s: %s", a.Outcome, a.Message)
				}
			}
			answered, messages = answered+uint64(len(out.Answers)), messages+len(out.Sends)
		}
		inboxes, next = next, inboxes
	}
	b.ReportMetric(float64(messages)/float64(answered), "messages/op")
}
