package pace

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"

	"paxbank/client/input/testset"
	"paxbank/internal/topology"
)

const (
	// maxPayments is how often a sender pays on average. More would need fewer items, which are slow to ask
	// for, and would make transfers wait for each other's locks.
	maxPayments = 8
	// MaxSize is the most transfers in a set. The judge needs a few seconds for it.
	MaxSize = 50_000
	// maxReads is the most reads for each transfer.
	maxReads = 50
	// maxRedraws bounds the search for a transfer that the set does not have yet.
	maxRedraws = 8
	// probedTransfers is the number of transfers whose senders are watched, besides the last of each cluster. With
	// maxPayments each, one of them is among the last 2 % of a set in three of four runs, in whatever order it runs.
	probedTransfers = 8
)

// Workload returns a function that draws operations on a bank. A read has the receiver 0.
type Workload func(*topology.Topology) (func(*rand.Rand) (from, to int64), error)

// Set is a generated set. Every transfer moves 1, no item both sends and receives, and no sender pays more
// than it has. So all transfers can commit in any order, and none hides another in the balances.
type Set struct {
	testset.Set
	Size int // the number of transfers
	// Probes are a few senders that show how far the set is. The program cannot know most of them.
	Probes []int64
	// Start and Final have the balances of its items before the set, and after all transfers.
	Start, Final map[int64]int64
}

// accounts are the items of one cluster that a set uses.
type accounts struct {
	senders, receivers []int64
	left               []int64 // by sender: its money that no transfer has taken yet
	money              int64   // of all senders
}

// Capacity returns the size of the largest set that the money of a bank allows.
func Capacity(t *topology.Topology) int {
	money := int64(0)
	for k := range t.Clusters {
		money += openAccounts(t, k, MaxSize, 0).money
	}
	return int(min(money, MaxSize))
}

// openAccounts chooses the items of a cluster for so many transfers, from a position on. If money is short, up to
// four fifths of the items send.
func openAccounts(t *topology.Topology, cluster, transfers int, first int64) *accounts {
	n, item := itemsOf(t, cluster)
	a, expected := &accounts{}, int64(0)
	for i := int64(0); i < n*4/5 && (expected < int64(transfers) || i < min(2, n/2)); i++ {
		sender := item((first + i) % n)
		money := t.Balance(sender)
		a.senders, a.left, a.money = append(a.senders, sender), append(a.left, money), a.money+min(money, MaxSize)
		expected += min(max(money*4/5, 1), money, maxPayments)
	}
	for i, senders := int64(0), int64(len(a.senders)); i < min(senders, n-senders); i++ {
		a.receivers = append(a.receivers, item((first+senders+i)%n))
	}
	return a
}

// itemsOf returns the number of a cluster's items, and a function from their positions to the items.
func itemsOf(t *topology.Topology, cluster int) (n int64, item func(int64) int64) {
	own := slices.DeleteFunc(slices.Clone(t.Items.Ranges), func(r topology.Range) bool { return r.Cluster != cluster })
	return t.ClusterSizes()[cluster], func(position int64) int64 {
		i := 0
		for ; position > own[i].Last-own[i].First; i++ {
			position -= own[i].Last - own[i].First + 1
		}
		return own[i].First + position
	}
}

// pay takes 1 from the sender at a position or, if it has run out, from another. REQUIRES: a.money > 0.
func (a *accounts) pay(position int, random *rand.Rand) int {
	if position %= len(a.senders); a.left[position] == 0 {
		position = random.IntN(len(a.senders))
	}
	for a.left[position] == 0 {
		position = (position + 1) % len(a.senders)
	}
	return position
}

// NewSet returns a set of so many transfers, with the reads that the workload has between them. It has fewer
// transfers only if the bank has no more money.
func NewSet(t *topology.Topology, workload Workload, size int, seed uint64) (*Set, error) {
	random := rand.New(rand.NewPCG(seed, uint64(size)))
	// The workload draws from a bank of its own, with an item for each sender.
	drawn, clusters, money := &topology.Topology{Clusters: t.Clusters}, []*accounts(nil), int64(0)
	for k, next := 0, int64(1); k < len(t.Clusters); k++ {
		n, _ := itemsOf(t, k)
		a := openAccounts(t, k, (size+len(t.Clusters)-1)/len(t.Clusters), random.Int64N(max(n, 1)))
		if a.money == 0 {
			return nil, fmt.Errorf("cluster %s has no two items with money for a transfer", t.Clusters[k].ID)
		}
		last := next + max(int64(len(a.senders)), 2) - 1
		drawn.Items.Ranges = append(drawn.Items.Ranges, topology.Range{First: next, Last: last, Cluster: k})
		clusters, money, next = append(clusters, a), money+a.money, last+1
	}
	draw, err := workload(drawn)
	if err != nil {
		return nil, err
	}
	place := func(item int64) (*accounts, int) {
		k, _ := drawn.Items.Cluster(item)
		return clusters[k], int(item - drawn.Items.Ranges[k].First)
	}
	s := &Set{Set: testset.Set{Number: 1}, Start: map[int64]int64{}, Final: map[int64]int64{}}
	used := map[[2]int64]bool{}
	for reads := 0; s.Size < int(min(int64(size), money)); {
		from, to := draw(random)
		own, i := place(from)
		if to == 0 {
			if reads++; reads > maxReads*max(size, 100) {
				return nil, errors.New("the workload has too few transfers: reads leave no trace in the balances, so only transfers are counted")
			}
			if s.Size == 0 { // the row that begins a set has a transfer
				continue
			}
			item := own.receivers[i%len(own.receivers)]
			s.add(t, testset.Command{Kind: testset.Read, Item: item, Text: testset.ReadText(t.ItemName(item), testset.Linearizable)})
			continue
		}
		if own.money == 0 {
			continue
		}
		other, j := place(to)
		i = own.pay(i, random)
		// The outcomes of equal transfers cannot be told apart.
		for redraws := 0; redraws < maxRedraws && used[[2]int64{own.senders[i], other.receivers[j%len(other.receivers)]}]; redraws++ {
			j++
		}
		from, to = own.senders[i], other.receivers[j%len(other.receivers)]
		used[[2]int64{from, to}] = true
		own.left[i]--
		own.money--
		s.add(t, testset.Command{Kind: testset.Transfer, From: from, To: to, Amount: 1, Text: fmt.Sprintf("(%s, %s, 1)", t.ItemName(from), t.ItemName(to))})
	}
	s.chooseProbes(t, random)
	return s, nil
}

func (s *Set) add(t *topology.Topology, c testset.Command) {
	change := func(item, by int64) {
		if _, known := s.Start[item]; !known {
			s.Start[item], s.Final[item] = t.Balance(item), t.Balance(item)
		}
		s.Final[item] += by
	}
	c.Line = len(s.Commands) + 2 // below a header
	if s.Commands = append(s.Commands, c); c.Kind == testset.Read {
		change(c.Item, 0)
		return
	}
	change(c.From, -1)
	change(c.To, 1)
	s.Size++
}

// chooseProbes takes the last sender of each cluster, for programs that keep the order of the file, and
// random ones for all others.
func (s *Set) chooseProbes(t *topology.Topology, random *rand.Rand) {
	var senders []int64
	seen := map[int]bool{}
	for _, c := range slices.Backward(s.Commands) {
		if c.Kind != testset.Transfer {
			continue
		}
		senders = append(senders, c.From)
		if cluster, _ := t.Items.Cluster(c.From); !seen[cluster] {
			seen[cluster], s.Probes = true, append(s.Probes, c.From)
		}
	}
	for range min(probedTransfers, len(senders)) {
		if sender := senders[random.IntN(len(senders))]; !slices.Contains(s.Probes, sender) {
			s.Probes = append(s.Probes, sender)
		}
	}
}
