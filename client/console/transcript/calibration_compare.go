package transcript

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/internal/topology"
)

// Defect says why a description does not work, and which of its fields is wrong.
type Defect struct {
	// Field is "" if that is not known. From Compare it is only a suspicion.
	Field  string `json:"field"`
	Reason string `json:"reason"`
	// Works is the field with a value that makes the calibration pass, in YAML, or "".
	Works string `json:"works,omitzero"`
	// Exit is how a process has ended, if that is the reason.
	Exit string `json:"exit,omitzero"`
}

func (f *Defect) String() string {
	switch {
	case f.Field == "":
		return f.Reason
	case f.Works != "":
		return fmt.Sprintf("check `%s`: it works with `%s`. Without that change: %s", f.Field, f.Works, f.Reason)
	}
	return fmt.Sprintf("check `%s`: %s", f.Field, f.Reason)
}

// Comparison is what was read of a set of the calibration.
type Comparison struct {
	Read, Right int     // balances on live nodes
	Defect      *Defect // nil if the description works, even if the bank has some balances wrong
	// Mistake is what the bank does with each transfer, if that explains all its wrong balances.
	Mistake string
	// Unexplained: a balance is neither the initial nor the right one.
	Unexplained bool
}

// Compare compares what a description reads of set i with its balances.
func (c *Calibration) Compare(d *Console, i int, parts []Part) Comparison {
	r := c.read(d, i, parts)
	result := Comparison{Read: r.read, Right: r.right, Unexplained: r.wrong != nil || r.stray != nil}

	// Misnamed nodes come first, since they make all other evidence unreliable.
	if result.Defect = c.misnamed(d, r.set, parts, &r.shown); result.Defect != nil {
		return result
	}

	// If one mistake of the bank explains every balance, the description has read them rightly.
	if r.stray == nil && r.incomplete() == nil {
		result.Mistake = mistakeOf(r.set, c.Topology, r.shown.Balances)
	}
	if result.Mistake == "" {
		result.Defect = r.defect()
	}
	return result
}

// calibrationReading is what a description has read after one set of a calibration.
type calibrationReading struct {
	calibration *Calibration
	console     *Console
	set         *testset.Set
	parts       []Part
	shown       Shown
	want        map[int64]int64 // by item of the set

	read, right int                // balances of these items on live nodes
	nodes       map[int64][]string // on which each item was read
	rightItems  map[int64]bool     // that are right on some node

	wrong *record.Printed // the first such balance that is neither right nor the initial one, or nil
	stray *record.Printed // the first changed balance of an item that no set so far has named, or nil
}

func (c *Calibration) read(d *Console, i int, parts []Part) *calibrationReading {
	t, set := c.Topology, &c.Sets[i]
	r := &calibrationReading{
		calibration: c, console: d, set: set, parts: parts,
		shown: d.ReadSet(parts, set, t), want: serialBalances(set, t),
		nodes: map[int64][]string{}, rightItems: map[int64]bool{},
	}
	for _, b := range r.shown.Balances {
		want, ofSet := r.want[b.Item]
		changed := b.Balance != t.Balance(b.Item)
		if !ofSet && changed && !namesItem(c.Sets[:i], t, b.Item) {
			r.stray = cmp.Or(r.stray, &b)
		}
		if isDown := b.Node != "" && !set.StartsLive(b.Node); !ofSet || isDown {
			continue
		}

		r.read++
		r.nodes[b.Item] = append(r.nodes[b.Item], b.Node)
		if b.Balance == want {
			r.right++
			r.rightItems[b.Item] = true
		} else if changed {
			r.wrong = cmp.Or(r.wrong, &b)
		}
	}
	return r
}

func namesItem(sets []testset.Set, t *topology.Topology, item int64) bool {
	return slices.ContainsFunc(sets, func(s testset.Set) bool { return slices.Contains(Items(&s, t), item) })
}

// defect returns the likeliest defect of the description, or nil. The cases go from having read nothing to having read
// nearly all, and each assumes that those above it do not hold.
func (r *calibrationReading) defect() *Defect {
	bank := r.calibration.Topology
	// A faulty bank may get some items wrong. If most are, other numbers have more likely been taken for balances.
	mostlyWrong := 2*len(r.rightItems) < len(r.want) && r.wrong != nil

	switch {
	case r.shown.mixing.ownerless != nil && r.incomplete() != nil:
		return defectIn("ask", "%s, but %s; print one table at a time", r.console.howItAsks(), MixedTables)
	case r.read == 0:
		return defectIn("ask", "%s, but found none in %q", r.console.howItAsks(), r.shown.End)
	case mostlyWrong:
		b := r.wrong
		return defectIn("balance", "item %s must be %d, but paxbank read %d from %q", bank.ItemName(b.Item), r.want[b.Item], b.Balance, b.Text)
	case len(r.rightItems) == 0: // so all balances are the initial ones
		return r.nothingChanged()
	case r.stray != nil && namesItem(r.calibration.Sets, bank, r.stray.Item): // the program is one set ahead
		return defectIn("first_set", "item %s has changed, so the program has already run the following set", bank.ItemName(r.stray.Item))
	case r.stray != nil:
		b := r.stray
		return defectIn("balance", "no transfer has changed item %s, but paxbank read %d for it from %q", bank.ItemName(b.Item), b.Balance, b.Text)
	}
	return r.incomplete()
}

func defectIn(field, format string, args ...any) *Defect {
	return &Defect{Field: field, Reason: fmt.Sprintf(format, args...)}
}

// nothingChanged blames the servers if the client has mentioned a transfer, since the set has begun then. Otherwise it
// blames the command that should have run the set.
func (r *calibrationReading) nothingChanged() *Defect {
	unchanged := r.console.howItRuns(r.set.Number) + ", but " + r.set.Commands[0].Text + " changed no balance"
	if lines := said(r.parts, r.set, r.console.names(r.calibration.Topology)); lines != nil {
		return defectIn("servers", "%s; the program printed %q", unchanged, lines[0].Text)
	}
	if answer := r.console.Answer(r.parts); answer != "" {
		return defectIn("next", "%s; the program answered %q", unchanged, answer)
	}
	return defectIn("next", "%s", unchanged)
}

// incomplete reports an item that was read on no majority of its nodes. One silent node may be the bank's fault.
func (r *calibrationReading) incomplete() *Defect {
	bank := r.calibration.Topology
	for _, item := range slices.Sorted(maps.Keys(r.want)) {
		owner, _ := bank.Items.Cluster(item)
		nodes := r.nodes[item]
		onMajority := 2*len(nodes) > len(bank.Clusters[owner].Nodes)
		switch {
		case nodes == nil:
			return defectIn("ask", "%s, but found none of item %s", r.console.howItAsks(), bank.ItemName(item))
		case !onMajority && !r.console.OneReplica:
			return defectIn("replicas", "the program shows item %s only on %s; `replicas: one` accepts that", bank.ItemName(item), strings.Join(nodes, " "))
		}
	}
	return nil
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

// howItRuns says what paxbank has done to run a set of the calibration, since that may be a wrong guess.
func (c *Console) howItRuns(set int) string {
	switch {
	case c.Type != nil:
		return "paxbank typed the transfers as " + c.Type[testset.Transfer].spelled()
	case c.SkipNext || c.RunsFirst && set == 1:
		return "paxbank expected the first set to run without a command"
	}
	lines := c.NextLines()
	lines = lines[slices.Index(lines, firstSetMark)+1:]
	return fmt.Sprintf("paxbank typed %s to run set %d", lines.spelled(), set)
}

// howItAsks says where paxbank has looked for the balances.
func (c *Console) howItAsks() string {
	lines := Command(slices.Concat(c.Ask...))
	if len(lines) == 0 || lines.Unasked() {
		return "paxbank expected the program to print balances without a command"
	}
	return "paxbank typed " + lines.spelled() + " to print balances"
}

// spelled returns the lines of a command for a message: `2`, `{item}`.
func (c Command) spelled() string {
	var lines []string
	for _, line := range c {
		lines = append(lines, "`"+cmp.Or(line, enter)+"`")
	}
	return strings.Join(lines, ", ")
}
