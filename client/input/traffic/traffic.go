// Package traffic generates sets in which faults strike a stream of transfers. Under a network delay some transfer is at
// each step of the protocol when a fault comes, so these sets need no aim, and know nothing of a bank's messages.
//
// A set depends only on its arguments. Stored grades rest on the sets, so a change needs a new version, and a file
// keeps the sets of its own.
//
// A transfer stays within a group of three to six items, and its amount differs, where possible, from the earlier
// transfers of those items. So each group has a serial order of its own, and a wrong balance has few explanations.
package traffic

import (
	"fmt"
	"math/rand/v2"
	"strings"

	"paxbank/internal/topology"
)

// Delay is that of the messages between nodes, unless the user chooses another. It is twice the shortest gap between two
// transfers.
const Delay = "10ms"

const (
	// maxClusters take part in a set. With more, fewer transfers would meet each fault.
	maxClusters = 3
	// latestVersion repeats no transfer if it can. Version 2 has the groups and amounts of groups.go, and version 1 draws both
	// freely.
	latestVersion = 3
	// pools are those of two rounds, and of the transfers that the bank must execute.
	pools = 3
	// cycle is the number of kinds of set.
	cycle = 4
	idle  = "Wait(idle)"
)

// shard is a cluster that a set uses.
type shard struct {
	id       string
	nodes    int
	items    []int64
	poolSize int
	// latest is the item of this cluster that the latest transfer has named.
	latest    int64
	disturbed bool // by a fault that has not ended long ago
}

func (s *shard) survivesOne() bool { return s.nodes >= 3 }

// item returns the nth item of a pool. In a small cluster the pools overlap.
func (s *shard) item(pool, nth int) int64 { return s.items[(pool*s.poolSize+nth)%len(s.items)] }

// script is a set while it is drawn.
type script struct {
	layout
	version  int
	used     map[use]int
	sent     map[transfer]bool
	bank     *topology.Topology
	rng      *rand.Rand
	shards   []*shard
	deck     []fault
	pool     int     // of the present round
	senders  []int64 // of the transfers that a fault has met
	commands []string
}

// Possible reports whether a bank has the two items that a transfer needs.
func Possible(bank *topology.Topology) bool { return bank.ItemCount() >= 2 }

// Set returns the title and the commands of a set, whose numbers begin at 1. restarts adds faults that need a disk.
// REQUIRES: Possible(bank).
func Set(bank *topology.Topology, seed uint64, number int, restarts bool) (title string, commands []string) {
	return (&Recipe{Seed: seed, Restarts: restarts, Version: latestVersion}).set(bank, number)
}

func (r *Recipe) set(bank *topology.Topology, number int) (title string, commands []string) {
	s := &script{bank: bank, version: r.Version, used: map[use]int{}, sent: map[transfer]bool{}, rng: rand.New(rand.NewPCG(r.Seed, uint64(number)))}
	s.chooseShards()
	s.deck = deckOf(r.Seed, number, r.Restarts)
	s.demandWithin()
	switch number % cycle {
	case 1:
		title = "faults under traffic, then leaders die"
		s.round(s.deal(), usualPace)
		s.round(s.deal(death, death), usualPace)
		s.resendAll()
	case 2:
		title = "faults under traffic, then new leaders fail too"
		s.round(s.deal(), usualPace)
		s.round(s.deal(rematch), usualPace)
		s.resendAll()
	case 3: // without old resends, so the bank is told that it may forget outcomes
		title = "majorities go on serving"
		s.serveUnderCuts()
		s.round(s.deal(), usualPace)
	default:
		title = "long faults under traffic"
		s.round(s.deal(silence), longPace)
		s.resendAll()
	}
	s.demandWithin()
	s.demandAcross()
	return title, s.commands
}

func (s *script) chooseShards() {
	s.layout = layouts[maxClusters]
	if s.version > 1 {
		s.layout = layouts[min(len(s.bank.Clusters), maxClusters)]
	}
	for _, c := range s.rng.Perm(len(s.bank.Clusters)) {
		one := &shard{id: s.bank.Clusters[c].ID, nodes: len(s.bank.Clusters[c].Nodes), poolSize: s.size}
		for item := range s.bank.Items.Of(c) {
			one.items, one.latest = append(one.items, item), item
			if len(one.items) == pools*s.size {
				break
			}
		}
		if one.items != nil && len(s.shards) < maxClusters {
			s.shards = append(s.shards, one)
		}
	}
}

func (s *script) add(format string, args ...any) {
	s.commands = append(s.commands, fmt.Sprintf(format, args...))
}

func (s *script) chance(p float64) bool { return s.rng.Float64() < p }

func pick[T any](s *script, from ...T) T { return from[s.rng.IntN(len(from))] }

// others lists the clusters beside one.
func (s *script) others(one *shard) string {
	var ids []string
	for _, other := range s.shards {
		if other != one {
			ids = append(ids, other.id)
		}
	}
	return strings.Join(ids, ", ")
}
