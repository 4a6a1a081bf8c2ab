package course

import (
	"cmp"
	"maps"
	"slices"

	"paxbank/client/input/testset"
	"paxbank/internal/topology"
)

// evidence is what a test set tells about the bank that it was written for.
type evidence struct {
	sets    []setEvidence
	node    int      // highest number of a node
	item    int64    // highest number of an item
	names   []string // of items, sorted
	crosses bool     // a transfer is between clusters
	// first: all items belong to the first cluster.
	first     bool
	transfers int
	// broke and broke10 are the transfers without enough money, with the initial balance and
	// with ten times as much.
	broke, broke10 int
}

type setEvidence struct {
	number   int
	node     int // highest number of a node in the set
	live     []int
	contacts []int // ascending
	set      *testset.Set
}

// maxSample is the number of commands after which balances are no longer simulated.
const maxSample = 100_000

// gather reads the sets once. on has the topology of each of them.
func gather(f *testset.File, sets []*testset.Set, on func(set int) *topology.Topology, kept bool) *evidence {
	e := &evidence{first: true}
	named := map[string]bool{}
	var now, rich *purses
	seen := 0
	for _, set := range sets {
		t := on(set.Number)
		overdrawsOnPurpose := set.Midflight() // its requests compete for the same money
		s := setEvidence{number: set.Number, live: numbers(set.Live), contacts: numbers(set.Contacts), set: set}
		slices.Sort(s.contacts)
		s.node = slices.Max(slices.Concat(s.live, s.contacts, []int{0}))
		if now == nil || !kept {
			now, rich = newPurses(t, 1), newPurses(t, 10)
		}
		f.Each(set, func(c *testset.Command) {
			seen++
			if c.Marker() {
				s.node = max(s.node, testset.NodeNumber(c.Node))
				return
			}
			from, to := c.Names()
			for _, name := range []string{from, to} {
				if name != "" && len(named) < maxNames {
					named[name] = true
				}
			}
			a, b := c.From, c.To
			if c.Kind != testset.Transfer {
				a, b = c.Item, c.Item
			}
			e.item = max(e.item, a, b)
			one, _ := t.Items.Cluster(a)
			two, _ := t.Items.Cluster(b)
			e.crosses = e.crosses || one != two
			e.first = e.first && one == 0 && two == 0
			if c.Kind != testset.Transfer || seen > maxSample {
				return
			}
			e.transfers++
			if overdrawsOnPurpose {
				return
			}
			if !now.pay(from, to, c) {
				e.broke++
			}
			if !rich.pay(from, to, c) {
				e.broke10++
			}
		})
		e.node = max(e.node, s.node)
		e.sets = append(e.sets, s)
	}
	e.names = slices.SortedFunc(maps.Keys(named), func(a, b string) int { return cmp.Or(cmp.Compare(len(a), len(b)), cmp.Compare(a, b)) })
	return e
}

// numbers returns the numbers of nodes such as n3.
func numbers(nodes []string) []int {
	var all []int
	for _, n := range nodes {
		if number := testset.NodeNumber(n); number > 0 {
			all = append(all, number)
		}
	}
	return all
}

// account is an item by number or by name.
type account struct {
	item int64
	name string
}

// purses has the balances that changed.
type purses struct {
	t      *topology.Topology
	factor int64
	now    map[account]int64
}

func newPurses(t *topology.Topology, factor int64) *purses {
	return &purses{t, factor, map[account]int64{}}
}

func (p *purses) balance(a account) int64 {
	if v, changed := p.now[a]; changed {
		return v
	}
	return p.factor * p.t.Balance(a.item)
}

// pay transfers money and reports whether there was enough. Failed nodes are not considered.
func (p *purses) pay(from, to string, c *testset.Command) bool {
	a, b := account{c.From, from}, account{c.To, to}
	if p.balance(a) < c.Amount {
		return false
	}
	p.now[a] = p.balance(a) - c.Amount
	p.now[b] = p.balance(b) + c.Amount
	return true
}
