package schedule

import (
	"fmt"
	"math/rand/v2"
	"slices"

	"paxbank/internal/topology"
)

// HistoryKind is the Kind of a schedule that History has drawn.
const HistoryKind = "a history"

const (
	// historyClusters are disturbed at the same time. A history mostly waits for elections, and these overlap.
	historyClusters = 3
	// spareItems let a transfer begin with free locks and a known balance, whatever has happened before.
	spareItems = 6
	idle       = "Wait(idle)"
)

// shard is a cluster that a history uses.
type shard struct {
	side
	ids, items []string
	used       []string // the items of its latest transfer
	fresh      []string // further ones, which no request has named
}

// history is a set while it is drawn.
type history struct {
	rng        *rand.Rand
	restarts   bool
	fatal      bool // its last faults kill leaders for good
	shards     []*shard
	diminished []*shard // have lost a node for good, in a story
	absent     []string // are not live at the start of a story
	mix
	episode
	commands []string
}

// mix is what one history switches on. If every history had all kinds of step, each kind would undo what
// another needs (Groce et al., Swarm Testing, ISSTA 2012).
type mix struct {
	// The shares of transfers across clusters, of requests to a chosen node, of reads and of resends.
	cross, direct, reads, resends float64
	// The shares of rounds that stop transfers and choose nodes by their roles, and that let followers lag first.
	aimed, lagging float64
	// busy scales the number of requests, and healing is the share of faults that end with their round.
	busy, healing float64
	// rematch is the share of first successors that are deposed at once.
	rematch float64
	// lost is the share of holds whose messages never arrive.
	lost    float64
	tenths  []int64  // amounts, in tenths of an initial balance
	clients []string // as options of a request
	faults  []func(*history, *shard)
	outages int // long ones that are left
	// forgets: no old transfer is sent again, so the bank is told that it may forget outcomes.
	forgets bool
}

// episode is the state of a history between two barriers.
type episode struct {
	byRole    bool
	open      []openFault
	stopped   []stoppedTransfer // the latest ones
	elections []func()          // what follows the faults of this round, once all have begun
	succeeded []*shard          // have a successor
	held      bool              // there was a Hold
	sent      bool              // there was a transfer
	within    string            // the deadline of stopped transfers, as an option; "": any
}

// History returns a random set of requests and faults, which ends with an audit. It depends only on its
// arguments. The bank needs a cluster with two items; restarts adds faults that need a disk.
func History(bank *topology.Topology, seed uint64, number int, restarts bool) Schedule {
	return drawHistory(bank, seed, number, restarts).schedule(number)
}

func (h *history) schedule(number int) Schedule {
	return Schedule{Situation: fmt.Sprintf("history %d", number), Kind: HistoryKind, Commands: h.commands}
}

func newHistory(bank *topology.Topology, seed uint64, number int, restarts bool) *history {
	h := &history{rng: rand.New(rand.NewPCG(seed, uint64(number))), restarts: restarts}
	h.chooseShards(bank)
	h.chooseMix()
	return h
}

// drawHistory must not change: stored grades rest on the sets of their seeds. Additions go into Extended.
func drawHistory(bank *topology.Topology, seed uint64, number int, restarts bool) *history {
	h := newHistory(bank, seed, number, restarts)
	if h.chance(.25) {
		h.inSome(1, h.reconnectFollowers)
	}
	h.inSome(2*h.reads, h.addReads)
	rounds := pick(h, 1, 1, 2, 2, 3)
	h.fatal = h.chance(.12) // a node that comes back can finish what the others should have
	for round := range rounds {
		if round > 0 && h.chance(.15) {
			h.endEpisode()
		}
		if h.fatal && round == rounds-1 {
			h.faults, h.rematch = []func(*history, *shard){(*history).killForGood}, 0
		}
		h.addRound()
	}
	h.endEpisode()
	if !h.fatal && h.chance(.35) {
		h.changeLeaders()
	}
	h.addAudit()
	return h
}

func pick[T any](h *history, from ...T) T { return from[h.rng.IntN(len(from))] }

func without[T comparable](list []T, one T) []T {
	return slices.DeleteFunc(slices.Clone(list), func(other T) bool { return other == one })
}

func (h *history) chance(p float64) bool { return h.rng.Float64() < p }

func (h *history) add(commands ...string) { h.commands = append(h.commands, commands...) }

// inSome does something in each cluster with a probability.
func (h *history) inSome(p float64, do func(*shard)) {
	for _, s := range h.shards {
		if h.chance(p) {
			do(s)
		}
	}
}

// chooseShards takes few items of each cluster, so that requests meet.
func (h *history) chooseShards(bank *topology.Topology) {
	for _, c := range h.rng.Perm(len(bank.Clusters)) {
		shared := pick(h, 2, 3, 4)
		items := firstItems(bank, c, shared+spareItems)
		if len(items) < 2 || len(h.shards) == historyClusters {
			continue
		}
		s := &shard{side: sideOf(bank, c, items)}
		s.ids = append(s.ids, topology.IDs(bank.Clusters[c].Nodes)...)
		for _, item := range items {
			s.items = append(s.items, bank.ItemName(item))
		}
		shared = min(shared, len(items))
		s.items, s.fresh = s.items[:shared], s.items[shared:]
		s.used = s.items
		h.shards = append(h.shards, s)
	}
}

func (h *history) chooseMix() {
	h.mix = mix{
		cross:   pick(h, 0, .5, 1, 1),
		direct:  pick(h, .3, .6, .9),
		reads:   pick(h, .1, .2, .4),
		resends: pick(h, 0, .1, .3),
		aimed:   pick(h, .3, .8, 1, 1),
		lagging: pick(h, 0, 0, .3, .8),
		busy:    pick(h, .3, .7, 1),
		healing: pick(h, 0, .5, 1),
		rematch: pick(h, 0, 0, .9),
		lost:    pick(h, .1, .5, .9),
		tenths:  pick(h, []int64{1, 2}, []int64{1, 2, 3, 4}, []int64{1, 4, 7}, []int64{2, 7, 10, 12}),
		clients: []string{"", " by B", " by C"}[:pick(h, 1, 2, 3)],
		outages: pick(h, 0, 0, 0, 0, 1),
		forgets: h.chance(.2),
	}
	for range pick(h, 0, 1, 1, 2, 3) { // with none, messages are only late or lost
		h.faults = append(h.faults, pick(h, faultKinds(h.restarts)...))
	}
}

// addRound lets a fault begin in most clusters while clients work. Some faults last into the next round.
func (h *history) addRound() {
	h.byRole = h.chance(h.aimed) || h.faults == nil
	if h.chance(h.lagging) {
		h.inSome(.7, h.letLag)
		h.inSome(.7, h.addUse)
	}
	if h.byRole {
		h.stopTransfers()
		h.addRivals(pick(h, 0., 1))
		h.inSome(h.busy/2, h.addRequests)
		h.add("Wait(30ms)")
	} else { // the faults come while the requests are under way
		h.inSome(1, h.addRequests)
		h.add(pick(h, "Wait(2ms)", "Wait(10ms)", "Wait(30ms)"))
	}
	if h.faults != nil {
		h.inSome(pick(h, .5, 1, 1), func(s *shard) { pick(h, h.faults...)(h, s) })
	}
	for i := 0; i < len(h.elections); i++ { // one may cause another
		h.elections[i]()
	}
	if h.elections != nil {
		h.addRivals(.7)
	}
	h.addPause()
	h.elections = nil
	h.addRivals(.4)
	h.inSome(h.busy/2, h.addUse)
	h.endFaults(func(f openFault) bool { return h.chance(h.healing) || f.stop && f.in == nil && h.chance(.7) })
	h.inSome(h.busy/2, h.addRequests) // they meet nodes that have not caught up yet
	h.add(pick(h, "Wait(30ms)", "Wait(300ms)"))
}

func (h *history) addPause() {
	switch {
	case h.outages > 0 && len(h.open) > 0 && h.chance(.7):
		h.outages--
		h.add(pick(h, "Wait(4s)", "Wait(7s)", "Wait(11s)")) // longer than the timeouts that banks usually have
	case h.elections == nil || h.chance(.5):
		h.add(pick(h, "Wait(20ms)", "Wait(300ms)", "Wait(800ms)", "Wait(800ms)", "Wait(1.6s)"))
	}
}

// endEpisode ends all faults, and lets the bank come to rest.
func (h *history) endEpisode() {
	if len(h.open) > 0 {
		h.endFaults(func(openFault) bool { return true })
		h.inSome(.5, h.addRequests)
	}
	h.add(idle)
	h.episode = episode{}
}

// changeLeaders lets the audit meet what only followers or disks have.
func (h *history) changeLeaders() {
	var elections []string
	for _, s := range h.shards {
		switch {
		case h.restarts && h.chance(.2):
			h.add("Restart(" + s.cluster + ")")
		case s.survivesOne():
			h.holdLink(s, s.leader()+" | "+s.cluster)
		}
		elections = append(elections, awaitElection(s.cluster))
	}
	h.add(elections...)
	h.endFaults(func(openFault) bool { return true })
}

// addAudit brings hidden damage to light. The run of any set then reads its items.
func (h *history) addAudit() {
	if !h.forgets {
		h.add("Resend(*)")
	}
	if h.commands[len(h.commands)-1] != idle {
		h.add(idle)
	}
	for _, s := range h.shards { // no replica may lag once one of them commits
		h.add(fmt.Sprintf("(%s, %s, 1)", s.item, s.other), fmt.Sprintf("(%s, %s, 2)", s.other, s.item))
	}
}
