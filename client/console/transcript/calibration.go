package transcript

import (
	"errors"
	"slices"

	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/internal/topology"
)

// Calibration is a test set that any working bank gets right: all nodes are live, and each transfer
// has its own items within one cluster. The amounts differ, so a balance says whose it is. If its
// balances are not read, the description is in doubt and not the bank.
type Calibration struct {
	Topology *topology.Topology
	Sets     []testset.Set
	Keep     bool // balances are kept from set to set
	dialect  testset.Dialect
	spare    int64 // an item that no transfer names, or 0
}

// calibrationAmounts has, for each cluster that takes part, the amount of its transfer in the first and the second set.
// They are below the usual initial balance of 10. Three clusters are enough to tell the numbers of nodes from their
// positions in a cluster.
var calibrationAmounts = [][2]int64{{3, 7}, {4, 8}, {6, 9}}

// NewCalibration returns the calibration for a test set, which was parsed from data.
func NewCalibration(file *testset.File, data []byte, t *topology.Topology, keep bool) (*Calibration, error) {
	d := dialectOf(file, data)
	c := &Calibration{Topology: t, Keep: keep, dialect: d, Sets: []testset.Set{{Number: 1}, {Number: 2}}}
	if !d.Numbered { // such a file has one set
		c.Sets = c.Sets[:1]
	}

	for k, items := range t.Items.Ranges[:min(len(calibrationAmounts), len(t.Items.Ranges))] {
		from := items.First
		if hasRoom := items.Last-items.First > 500; hasRoom {
			from += 410 // item 411 cannot be taken for a node or a balance, as item 1 can
		}
		for i := range c.Sets {
			amount := min(calibrationAmounts[k][i], t.Balance(from))
			if from < items.Last && amount > 0 {
				c.Sets[i].Commands = append(c.Sets[i].Commands, testset.NewTransfer(t, from, from+1, amount))
			}
			from += 2
		}
		if from <= items.Last {
			c.spare = from
		}
	}

	c.Sets = slices.DeleteFunc(c.Sets, func(s testset.Set) bool { return s.Commands == nil })
	if len(c.Sets) == 0 {
		return nil, errors.New("the bank has no two items for a transfer within a cluster")
	}
	return c, nil
}

// Asked returns the items to ask for after set i. Two of the first set show whether the program resets its bank.
func (c *Calibration) Asked(i int) []int64 {
	return Items(&testset.Set{Commands: slices.Concat(c.Sets[i].Commands, c.Sets[0].Commands[:1])}, c.Topology)
}

// File returns the calibration in the dialect of the course, as a run would give it to the program.
func (c *Calibration) File(d *Console) []byte {
	if d.RunsWholeFile() && !c.Keep {
		return c.dialect.Write(c.Sets[:1], c.Topology)
	}
	file := c.dialect.Write(c.Sets, c.Topology)
	if d.RunsInCopy() && !d.NeverPauses() { // it might end after its last set, before it can be asked
		return c.dialect.Pad(file, len(c.Sets)+1, c.Topology)
	}
	return file
}

// FileOf is File with another set in place of the calibration's.
func (c *Calibration) FileOf(d *Console, set *testset.Set) []byte {
	other := *c
	other.Sets = []testset.Set{{Number: 1, Commands: set.Commands}}
	return other.File(d)
}

// Involving returns the calibration with a first set of one transfer, from the first of some items. A program that lists
// only the items of its transfers then shows that one.
func (c *Calibration) Involving(items []int64) *Calibration {
	if len(items) == 0 {
		return c
	}
	t, from := c.Topology, items[0]
	cluster, _ := t.Items.Cluster(from)
	to := t.Items.Ranges[cluster].Last
	if to == from {
		to = t.Items.Ranges[cluster].First
	}

	other := *c
	other.Sets = slices.Clone(c.Sets)
	other.Sets[0].Commands = []testset.Command{testset.NewTransfer(t, from, to, 1)}
	return &other
}

// OfOtherStart returns the first balance that a new bank has neither before nor after a set of the calibration, or nil.
func (c *Calibration) OfOtherStart(balances []record.Printed, set *testset.Set) *record.Printed {
	after := serialBalances(set, c.Topology)
	for i, b := range balances {
		final, isOfSet := after[b.Item]
		isAsAfter := isOfSet && b.Balance == final
		if b.Balance != c.Topology.Balance(b.Item) && !isAsAfter {
			return &balances[i]
		}
	}
	return nil
}

// Needed returns how many sets confirm a description. A program that is restarted for each set never
// runs a second one.
func (c *Calibration) Needed(d *Console) int {
	if d.RestartEachSet && !c.Keep {
		return 1
	}
	return len(c.Sets)
}

// serialBalances returns the balances of a set's items after its transfers, in order and on a new bank.
func serialBalances(set *testset.Set, t *topology.Topology) map[int64]int64 {
	balances := map[int64]int64{}
	for _, item := range Items(set, t) {
		balances[item] = t.Balance(item)
	}
	for _, c := range set.Commands {
		if c.Kind == testset.Transfer && balances[c.From] >= c.Amount {
			balances[c.From] -= c.Amount
			balances[c.To] += c.Amount
		}
	}
	return balances
}

// ShowsItRan reports whether a record shows by itself that its set was run and its balances are read
// rightly: they have changed, mostly by amounts of the set, or the program says why they have not.
func ShowsItRan(r *record.Set) bool {
	type change struct{ item, by int64 }
	possible := map[change]bool{}
	for _, c := range r.Set.Commands {
		possible[change{c.From, -c.Amount}], possible[change{c.To, c.Amount}] = true, true
	}

	explained, other, named := 0, 0, Items(&r.Set, r.Topology)
	for _, b := range r.Console.Balances {
		switch start := r.StartBalance(b.Item); {
		case b.Balance == start:
		case r.StartBalances == nil && !slices.Contains(named, b.Item): // more likely some other number
			return false
		case possible[change{b.Item, b.Balance - start}]:
			explained++
		default:
			other++
		}
	}

	refused := slices.ContainsFunc(r.Console.Said, func(s record.Said) bool { return outcomeOf(s.Text).WithoutEffect() })
	return explained >= other && (explained > 0 || refused && r.Console.Read > 0)
}
