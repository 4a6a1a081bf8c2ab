package transcript

import (
	"fmt"
	"maps"
	"slices"

	"paxbank/client/input/testset"
	"paxbank/client/judge"
	"paxbank/client/judge/oracle"
	"paxbank/client/judge/result"
	"paxbank/client/record"
)

// A number that looks like a wrong balance may be something else, as the 14 of "n3: 14 UNAVAILABLE" is. So a set fails only
// by balances whose line pattern is proven, by the set itself or by a calibration. Other wrong balances are suspects, and a set
// whose verdict rests on them is unknown.

// LinePatterns says of some line patterns whether they show balances. Nothing is known of the others. It is never changed in place.
type LinePatterns map[string]bool

// With returns these line patterns and some more. What is known already stays.
func (f LinePatterns) With(more LinePatterns) LinePatterns {
	all := LinePatterns{}
	maps.Copy(all, more)
	maps.Copy(all, f)
	return all
}

func (f LinePatterns) refutes(linePattern lazyLinePattern) bool {
	if len(f) == 0 {
		return false
	}
	shows, known := f[linePattern()]
	return known && !shows
}

// WithLinePatterns returns the description with what more is known of its line patterns. Numbers in a refuted line pattern are not read.
func (c *Console) WithLinePatterns(more LinePatterns) *Console {
	d := *c
	d.LinePatterns = c.LinePatterns.With(more)
	return &d
}

// Reading is the record of a set with the line patterns of its balances. Only a proven line pattern can cost points.
type Reading struct {
	Record record.Set

	console   *Console
	shown     Shown
	predicted *oracle.Expectation // or nil
	again     func(*Console) *Reading
}

// WithLinePatterns returns the reading with what more is known of its line patterns. Its balances stay.
func (r *Reading) WithLinePatterns(more LinePatterns) *Reading {
	next := *r
	next.console = r.console.WithLinePatterns(more)
	return &next
}

// possible reports whether the set can leave a printed balance on its node. With anywhere, any node of the cluster will do.
func (r *Reading) possible(b *record.Printed, anywhere bool) bool {
	if r.predicted == nil {
		return false
	}
	t := r.Record.Topology
	owner, _ := t.Items.Cluster(b.Item)
	for _, n := range t.Clusters[owner].Nodes {
		allowed, known := r.predicted.Balance(n.ID, b.Item)
		own := n.ID == b.Node
		fits := known && allowed.Contains(b.Balance) && (own || anywhere || b.Node == "")
		isOpen := !known && own && !anywhere
		if fits || isOpen {
			return true
		}
	}
	return false
}

// Proves returns the line patterns that the set has shown to be those of balances. A status code can equal one balance by
// chance, so a line pattern must show two different right ones, of which one has changed.
func (r *Reading) Proves() LinePatterns {
	type tally struct {
		values       map[int64]bool
		changed      bool
		right, wrong int
	}
	set, t := &r.Record, r.Record.Topology
	mistaken := set.StartBalances == nil && mistakeOf(&set.Set, t, set.Console.Balances) != ""
	tallies, blind := map[string]*tally{}, blindBalances(set)
	for i := range set.Console.Balances {
		b := &set.Console.Balances[i]
		linePattern := r.shown.linePatternOf(b)
		if tallies[linePattern] == nil {
			tallies[linePattern] = &tally{values: map[int64]bool{}}
		}
		count, changed := tallies[linePattern], b.Balance != t.Balance(b.Item)
		explained := !changed || mistaken || r.possible(b, true) || b.Balance == blind[b.Item] // by a right or a faulty bank
		if !explained {
			count.wrong++
			continue
		}
		count.right++
		count.values[b.Balance] = true
		count.changed = count.changed || changed
	}

	proven := LinePatterns{}
	for linePattern, count := range tallies {
		if count.changed && len(count.values) > 1 && count.right >= count.wrong {
			proven[linePattern] = true
		}
	}
	return proven
}

// blindBalances returns what a bank has that executes every transfer, also without the money or a majority.
func blindBalances(set *record.Set) map[int64]int64 {
	balances := map[int64]int64{}
	for _, b := range set.Console.Balances {
		balances[b.Item] = set.StartBalance(b.Item)
	}
	for _, c := range set.Set.Commands {
		if c.Kind == testset.Transfer {
			balances[c.From] -= c.Amount
			balances[c.To] += c.Amount
		}
	}
	return balances
}

// Suspects returns the balances that may have been misread, with their line patterns: the wrong ones whose line pattern is not
// proven, and those that were concluded from a table that was not all understood.
func (r *Reading) Suspects() []record.Printed {
	proven := r.console.LinePatterns.With(r.Proves()).With(LinePatterns{understood: true})
	var wrong, concluded, others []record.Printed
	anyWrong := false
	for _, b := range r.Record.Console.Balances {
		isWrong := !r.possible(&b, false)
		anyWrong = anyWrong || isWrong
		b.LinePattern = r.shown.linePatternOf(&b)
		switch {
		case proven[b.LinePattern]:
		case isWrong:
			wrong = append(wrong, b)
		case IsOmission(b.LinePattern):
			concluded = append(concluded, b)
		default:
			others = append(others, b)
		}
	}
	// Each balance can be possible by itself, and all together not.
	if !anyWrong && others != nil && judge.Read(&r.Record, nil).Verdict == result.Fail {
		wrong = others
	}
	return append(wrong, concluded...)
}

// Without returns the reading in which the line patterns of some balances are not read.
func (r *Reading) Without(suspects []record.Printed) *Reading {
	refuted := LinePatterns{}
	for _, b := range suspects {
		refuted[b.LinePattern] = false
	}
	return r.again(r.console.WithLinePatterns(refuted))
}

// maxUnproven is the number of line patterns that a record keeps for staff to decide.
const maxUnproven = 10

// Doubted returns the record of a set whose verdict rests on suspects. It is unknown, and quotes the first.
func (r *Reading) Doubted(suspects []record.Printed) record.Set {
	set := r.Without(suspects).Record
	c := set.Console
	for _, b := range suspects {
		listed := slices.ContainsFunc(c.Unproven, func(o record.Printed) bool { return o.LinePattern == b.LinePattern })
		if !listed && len(c.Unproven) < maxUnproven {
			c.Unproven = append(c.Unproven, b)
		}
	}
	b := &suspects[0]
	format := "it is not known whether %d is a balance in %s: %s"
	if IsOmission(b.LinePattern) {
		format = "it is not known whether a missing item has %d, since paxbank understood only a part of its table; %s: %s"
	}
	c.Doubt = fmt.Sprintf(format, b.Balance, b.Where(), b.Text)
	return set
}

// Proves returns the line patterns that have shown the balances of set i, if the description has passed it.
func (c *Calibration) Proves(d *Console, i int, parts []Part) LinePatterns {
	set, t := &c.Sets[i], c.Topology
	compared := c.Compare(d, i, parts)
	if compared.Defect != nil {
		return nil
	}
	want, shown := serialBalances(set, t), d.ReadSet(parts, set, t)
	proven, misled := LinePatterns{}, map[string]bool{}
	for _, b := range shown.Balances {
		balance, wanted := want[b.Item]
		switch changed := b.Balance != t.Balance(b.Item); {
		case !wanted || !changed:
		case b.Balance == balance || compared.Mistake != "":
			proven[shown.linePatternOf(&b)] = true
		default:
			misled[shown.linePatternOf(&b)] = true
		}
	}

	// A few wrong balances are the bank's. If most are wrong, their line patterns have more likely been misread.
	mostlyWrong := compared.Right*2 < compared.Read
	maps.DeleteFunc(proven, func(linePattern string, _ bool) bool { return misled[linePattern] && mostlyWrong })
	for _, linePattern := range shown.omissions { // no balance was missing from these tables
		if compared.Right == compared.Read || compared.Mistake != "" {
			proven[linePattern] = true
		}
	}
	return proven
}

// WithNodesDown returns the first set of the calibration without some nodes, as far as their clusters keep a
// majority. It returns nil if the description cannot fail any of them.
func (c *Calibration) WithNodesDown(d *Console, nodes []string) *Calibration {
	if !c.canFail(d) {
		return nil
	}
	other, down := *c, map[string]bool{}
	lost := map[int]int{}
	for _, id := range nodes {
		_, k, exists := c.Topology.Lookup(id)
		if exists && !down[id] && 2*(lost[k]+1) < len(c.Topology.Clusters[k].Nodes) {
			down[id] = true
			lost[k]++
		}
	}
	if len(down) == 0 {
		return nil
	}
	other.Sets = slices.Clone(c.Sets)
	for _, n := range c.Topology.Nodes() {
		if !down[n.ID] {
			other.Sets[0].Live = append(other.Sets[0].Live, n.ID)
		}
	}
	return &other
}

func (c *Calibration) canFail(d *Console) bool {
	return d.Type == nil && c.dialect.ListsNodes() || d.Type[testset.Fail] != nil
}

// Refutes returns the line patterns in which failed nodes show one number for different items, which is the balance of at
// most one of them. Such a node has not answered. parts are those of the first set.
func (c *Calibration) Refutes(d *Console, parts []Part) LinePatterns {
	set, t := &c.Sets[0], c.Topology
	shown := d.ReadSet(parts, set, t)
	byLinePattern := map[string][]record.Printed{}
	for _, b := range shown.Balances {
		linePattern := shown.linePatternOf(&b)
		byLinePattern[linePattern] = append(byLinePattern[linePattern], b)
	}
	refuted := LinePatterns{}
	for linePattern, all := range byLinePattern {
		first := all[0]
		mayBeBalance := func(b record.Printed) bool {
			return set.StartsLive(b.Node) || b.Balance != first.Balance || b.Balance == t.Balance(b.Item)
		}
		severalItems := slices.ContainsFunc(all, func(b record.Printed) bool { return b.Item != first.Item })
		if severalItems && !slices.ContainsFunc(all, mayBeBalance) {
			refuted[linePattern] = false
		}
	}
	return refuted
}
