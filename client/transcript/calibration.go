package transcript

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"paxbank/client/internal/reading/dialect"
	"paxbank/client/record"
	"paxbank/client/testset"
	"paxbank/internal/topology"
)

// Calibration is a test set that any working bank gets right: all nodes are live, and each transfer
// has its own items within one cluster. The amounts differ, so a balance says whose it is. If its
// balances are not read, the description is in doubt and not the bank.
type Calibration struct {
	Topology *topology.Topology
	Sets     []testset.Set
	Keep     bool // balances are kept from set to set
	dialect  dialect.Dialect
	spare    int64 // an item that no transfer names, or 0
}

// NewCalibration returns the calibration for a test set, which was parsed from data.
func NewCalibration(file *testset.File, data []byte, t *topology.Topology, keep bool) (*Calibration, error) {
	const clusters = 3 // enough to tell the numbers of nodes from their positions
	d := dialectOf(file, data)
	c := &Calibration{Topology: t, Keep: keep, dialect: d, Sets: []testset.Set{{Number: 1}, {Number: 2}}}
	if !d.Numbered {
		c.Sets = c.Sets[:1]
	}
	amounts := []int64{3, 7, 4, 8, 6, 9}
	for k, r := range t.Items.Ranges[:min(clusters, len(t.Items.Ranges))] {
		from := r.First
		if r.Last-r.First > 500 { // away from the numbers of nodes and from balances
			from += 410
		}
		for i := range c.Sets {
			if amount := min(amounts[2*k+i], t.Balance(from)); from < r.Last && amount > 0 {
				c.Sets[i].Commands = append(c.Sets[i].Commands, dialect.Transfer(t, from, from+1, amount))
			}
			from += 2
		}
		if from <= r.Last {
			c.spare = from
		}
	}
	if c.Sets = slices.DeleteFunc(c.Sets, func(s testset.Set) bool { return s.Commands == nil }); len(c.Sets) == 0 {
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
	if d.RunsInCopy() && !d.NeverPauses() {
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

// Fault says why a description does not work, and which of its fields is wrong.
type Fault struct {
	// Field is "" if that is not known. From Compare it is only a suspicion.
	Field  string `json:"field"`
	Reason string `json:"reason"`
	// Works is the field with a value that makes the calibration pass, in YAML, or "".
	Works string `json:"works,omitzero"`
}

func (f *Fault) String() string {
	switch {
	case f.Field == "":
		return "no field is known to be wrong: " + f.Reason
	case f.Works != "":
		return fmt.Sprintf("check `%s`: it works with `%s`. As it is: %s", f.Field, f.Works, f.Reason)
	}
	return fmt.Sprintf("check `%s`: %s", f.Field, f.Reason)
}

// Comparison is what was read of a set of the calibration.
type Comparison struct {
	Read, Right int    // balances on live nodes
	Fault       *Fault // nil if the description works, even if the bank has some balances wrong
	// Mistake is what the bank does with each transfer, if that explains all its wrong balances.
	Mistake string
	// Unexplained: a balance is neither the initial nor the right one.
	Unexplained bool
}

// Compare compares what a description reads of set i with its balances.
func (c *Calibration) Compare(d *Console, i int, parts []Part) (result Comparison) {
	t, set := c.Topology, &c.Sets[i]
	want, shown := serialBalances(set, t), d.ReadSet(parts, set, t)
	nodes, right := map[int64][]string{}, map[int64]bool{}
	named := func(sets []testset.Set, item int64) bool {
		return slices.ContainsFunc(sets, func(s testset.Set) bool { return slices.Contains(Items(&s, t), item) })
	}
	var wrong, stray *record.Printed
	for _, b := range shown.Balances {
		balance, wanted := want[b.Item]
		if !wanted {
			if b.Balance != t.Balance(b.Item) && !named(c.Sets[:i], b.Item) {
				stray = cmp.Or(stray, &b)
			}
			continue
		}
		if b.Node != "" && !set.StartsLive(b.Node) {
			continue
		}
		result.Read, nodes[b.Item] = result.Read+1, append(nodes[b.Item], b.Node)
		if b.Balance == balance {
			result.Right, right[b.Item] = result.Right+1, true
		} else if b.Balance != t.Balance(b.Item) {
			wrong = cmp.Or(wrong, &b)
		}
	}
	result.Unexplained = wrong != nil || stray != nil
	if stray == nil && c.incomplete(d, want, nodes) == nil {
		result.Mistake = mistakeOf(set, t, shown.Balances)
	}
	misnamed := c.misnamed(d, set, parts, &shown)
	switch {
	case misnamed != nil:
		result.Fault, result.Mistake = misnamed, ""
	case result.Mistake != "":
	case result.Read == 0:
		result.Fault = &Fault{Field: "ask", Reason: fmt.Sprintf("no balance of the set is in the answer %q", shown.End)}
	case 2*len(right) < len(want) && wrong != nil:
		result.Fault = &Fault{Field: "balance", Reason: fmt.Sprintf("item %s must be %d, and %d was read from %q", t.ItemName(wrong.Item), want[wrong.Item], wrong.Balance, wrong.Text)}
	case len(right) == 0:
		result.Fault = c.nothingChanged(i, parts)
		if answer := d.Answer(parts); answer != "" && result.Fault.Field == "next" {
			result.Fault.Reason += fmt.Sprintf("; the program answered %q", answer)
		}
	case stray != nil && named(c.Sets, stray.Item):
		result.Fault = &Fault{Field: "first_set", Reason: fmt.Sprintf("item %s of the next set has changed too", t.ItemName(stray.Item))}
	case stray != nil:
		result.Fault = &Fault{Field: "balance", Reason: fmt.Sprintf("no transfer names item %s, and %d was read for it from %q", t.ItemName(stray.Item), stray.Balance, stray.Text)}
	default:
		result.Fault = c.incomplete(d, want, nodes)
	}
	return result
}

// Shows reports whether the answers have a new balance of set i, in a form that is understood or not. The set has
// run then, and it is the reading that may be at fault.
func (c *Calibration) Shows(d *Console, i int, parts []Part) bool {
	want, one := serialBalances(&c.Sets[i], c.Topology), *d
	one.OneReplica = true
	isNew := func(b record.Printed) bool {
		return b.Balance == want[b.Item] && b.Balance != c.Topology.Balance(b.Item) && b.Balance != 0
	}
	return slices.ContainsFunc(one.Read(parts, c.Topology).Balances, isNew) || derivePatterns(d, c.Topology, parts, want) != nil
}

func (c *Calibration) nothingChanged(i int, parts []Part) *Fault {
	f := &Fault{Field: "next", Reason: fmt.Sprintf("%s changed no balance", c.Sets[i].Commands[0].Text)}
	if lines := said(parts, &c.Sets[i], c.Topology); lines != nil {
		f.Field, f.Reason = "servers", f.Reason+fmt.Sprintf("; the program printed %q", lines[0].Text)
	}
	return f
}

// incomplete reports an item that was read on no majority of its nodes. One silent node may be the
// bank's fault.
func (c *Calibration) incomplete(d *Console, want map[int64]int64, nodes map[int64][]string) *Fault {
	for _, item := range slices.Sorted(maps.Keys(want)) {
		owner, _ := c.Topology.Items.Cluster(item)
		switch name := c.Topology.ItemName(item); {
		case nodes[item] == nil:
			return &Fault{Field: "ask", Reason: "no answer has item " + name}
		case !d.OneReplica && 2*len(nodes[item]) <= len(c.Topology.Clusters[owner].Nodes):
			return &Fault{Field: "replicas", Reason: fmt.Sprintf("item %s was read only on %s", name, strings.Join(nodes[item], " "))}
		}
	}
	return nil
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
