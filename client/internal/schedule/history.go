package schedule

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"paxbank/internal/topology"
)

// HistoryKind is the Kind of a schedule that History has drawn.
const HistoryKind = "a history"

const (
	// A history uses few clusters and items, so that its requests meet.
	historyClusters = 3
	historyItems    = 3
	// maxEpisodes keeps a history short enough to be reduced: every candidate has to run.
	maxEpisodes = 3
	// maxMoves is how often a fault begins or ends in an episode.
	maxMoves = 4
	// longOutage outlasts the timeouts that banks usually have, and the default deadline of a request.
	longOutage = "Wait(7s)"
	idle       = "Wait(idle)"
)

// shard is a cluster that a history uses.
type shard struct {
	side
	ids, items []string
}

// history is a set while it is drawn.
type history struct {
	rng      *rand.Rand
	restarts bool
	shards   []*shard
	mix
	episode
	commands []string
}

// mix is what one history switches on. If every history had all kinds of step, each kind would undo what
// another needs (Groce et al., Swarm Testing, ISSTA 2012).
type mix struct {
	// The shares of transfers across clusters, of requests to a chosen node, of reads and of resends.
	cross, direct, reads, resends float64
	// aimed is the share of episodes that stop a transfer and choose nodes by their roles.
	aimed   float64
	tenths  []int64 // amounts, in tenths of an initial balance
	faults  []func(*history, *shard)
	outages int // long ones that are left
}

// episode is the state of a history between two barriers.
type episode struct {
	byRole    bool
	focus     []*shard // the clusters that get most faults and requests
	open      []openFault
	succeeded []*shard // have a successor
	held      bool     // there was a Hold
	sent      bool     // there was a transfer
}

// History returns a random set of requests and faults, which ends with an audit. It depends only on its
// arguments. The bank needs a cluster with two items; restarts adds faults that need a disk.
func History(bank *topology.Topology, seed uint64, number int, restarts bool) Schedule {
	h := &history{rng: rand.New(rand.NewPCG(seed, uint64(number))), restarts: restarts}
	h.chooseShards(bank)
	h.chooseMix()
	for range 2 + h.rng.IntN(maxEpisodes-1) {
		h.addEpisode()
	}
	h.addAudit()
	return Schedule{Situation: fmt.Sprintf("history %d", number), Kind: HistoryKind, Commands: h.commands}
}

func pick[T any](h *history, from ...T) T { return from[h.rng.IntN(len(from))] }

func (h *history) chance(p float64) bool { return h.rng.Float64() < p }

func (h *history) add(commands ...string) { h.commands = append(h.commands, commands...) }

func (h *history) chooseShards(bank *topology.Topology) {
	wanted := pick(h, 1, 2, 2, historyClusters, historyClusters)
	for _, c := range h.rng.Perm(len(bank.Clusters)) {
		items := firstItems(bank, c, pick(h, 2, 2, historyItems))
		if len(items) < 2 || len(h.shards) == wanted {
			continue
		}
		s := &shard{side: sideOf(bank, c, items)}
		for _, n := range bank.Clusters[c].Nodes {
			s.ids = append(s.ids, n.ID)
		}
		for _, item := range items {
			s.items = append(s.items, bank.ItemName(item))
		}
		h.shards = append(h.shards, s)
	}
}

func (h *history) chooseMix() {
	h.mix = mix{
		cross:   pick(h, .3, .7, .9),
		direct:  pick(h, .1, .4, .8),
		reads:   pick(h, .1, .2, .4),
		resends: pick(h, 0, .1, .3),
		aimed:   pick(h, 0, .7, 1, 1),
		tenths:  pick(h, []int64{1, 2}, []int64{1, 2, 3, 4}, []int64{1, 4, 7}, []int64{2, 7, 10, 12}),
		outages: pick(h, 0, 0, 0, 1),
	}
	for range 1 + h.rng.IntN(3) {
		h.faults = append(h.faults, pick(h, faultKinds(h.restarts)...))
	}
}

// addEpisode lets faults begin and end while clients work, and then lets the bank come to rest.
func (h *history) addEpisode() {
	from := pick(h, h.shards...)
	to := h.receiving(from)
	h.episode = episode{byRole: h.chance(h.aimed), focus: []*shard{from, to}}
	if h.byRole {
		h.stopTransfer(from, to)
	}
	if !h.byRole || h.chance(.6) {
		h.addRequests()
	}
	for move := range 1 + h.rng.IntN(maxMoves) {
		if move > 0 && len(h.open) > 0 && h.chance(.4) {
			h.endFault(h.rng.IntN(len(h.open)))
		} else {
			pick(h, h.faults...)(h, h.someShard())
		}
		if h.chance(.8) {
			h.addRequests()
		}
		h.addPause()
	}
	for len(h.open) > 0 {
		h.endFault(h.rng.IntN(len(h.open)))
	}
	if h.held {
		h.add(pick(h, "Release", "Drop"))
	}
	if h.chance(.6) { // they meet nodes that have not caught up yet
		h.addRequests()
	}
	h.add(idle)
}

func (h *history) addPause() {
	switch {
	case h.outages > 0 && len(h.open) > 0 && h.chance(.5):
		h.outages--
		h.add(longOutage)
	case !h.byRole || h.chance(.2):
		h.add(pick(h, "Wait(20ms)", "Wait(300ms)", "Wait(600ms)", "Wait(1.5s)"))
	}
}

// someShard returns a cluster, mostly one that the episode is about.
func (h *history) someShard() *shard {
	if h.chance(.75) {
		return pick(h, h.focus...)
	}
	return pick(h, h.shards...)
}

// receiving returns the cluster of a transfer's receiver.
func (h *history) receiving(from *shard) *shard {
	if len(h.shards) > 1 && h.chance(h.cross) {
		return pick(h, without(h.shards, from)...)
	}
	return from
}

func without[T comparable](list []T, one T) []T {
	return slices.DeleteFunc(slices.Clone(list), func(other T) bool { return other == one })
}

// addRequests starts a few requests at once.
func (h *history) addRequests() {
	for range pick(h, 1, 2, 3, 5) {
		s := h.someShard()
		within := " within " + pick(h, "600ms", "1s", "3s")
		switch {
		case h.chance(h.reads):
			h.add(read(pick(h, s.items...)) + h.at(s) + within)
		case h.sent && h.chance(h.resends):
			h.add(pick(h, "Resend", "Resend("+s.cluster+")"+h.at(s)) + within)
		default:
			h.add(h.transfer(s, h.receiving(s), pick(h, h.tenths...)) + h.at(s) + within)
		}
	}
	if h.byRole {
		h.add(quiet)
	} else { // the next fault comes while they are under way
		h.add(pick(h, "Wait(2ms)", "Wait(10ms)", quiet))
	}
}

func (h *history) transfer(from, to *shard, tenths int64) string {
	h.sent = true
	sender := pick(h, from.items...)
	return start(sender, pick(h, without(to.items, sender)...), max(from.balance/10, 1)*tenths)
}

// at returns the option that sends a request once to some node, or "". A client that retries can repair
// what a fault has left.
func (h *history) at(s *shard) string {
	if !h.chance(h.direct) {
		return ""
	}
	return " at " + pick(h, s.leader(), h.leading(s), pick(h, s.ids...))
}

// addAudit brings to light what only followers, disks or the table of outcomes have got wrong.
func (h *history) addAudit() {
	var clusters, electors, isolations []string
	for _, s := range h.shards {
		clusters = append(clusters, s.cluster)
		if s.survivesOne() {
			electors = append(electors, s.followers())
			isolations = append(isolations, hold(s.leader()+" | "+s.followers()))
		}
	}
	if h.restarts && h.chance(.5) {
		h.add("Restart("+strings.Join(clusters, ", ")+")", idle)
	} else if electors != nil {
		h.add(isolations...)
		h.add(awaitElection(strings.Join(electors, ", ")), "Drop")
	}
	h.add("Resend(*)", idle)
	h.addTransfers()
	for _, s := range h.shards {
		for _, item := range s.items {
			h.add("(" + item + ")")
		}
	}
}

// addTransfers commits a transfer in each cluster, if one of two items has money. No replica may lag then.
func (h *history) addTransfers() {
	for _, s := range h.shards {
		h.add(fmt.Sprintf("(%s, %s, 1)", s.item, s.other), fmt.Sprintf("(%s, %s, 2)", s.other, s.item))
	}
}
