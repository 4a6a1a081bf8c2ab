package variant

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/console/transcript"
	"paxbank/client/input/plan"
	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/internal/topology"
)

// ForConsole is newVariant for a program that reads the test set itself. It gets the file with other items.
// The sets keep their order, since programs count them.
func ForConsole(p *plan.Plan, seed uint64) (*Variant, error) {
	d, random := New(p, false, 0), rand.New(rand.NewPCG(seed, 0))
	pinned, byTopology := onlyExpected(p), map[*topology.Topology]*permutation{}
	// Commands know their columns in the file as it was read, and not in the mended one.
	read := slices.IndexFunc(p.Inputs, func(in plan.Input) bool { return in.Name == plan.TestSetInput })
	lines := strings.SplitAfter(string(p.Inputs[read].Data), "\n")
	for i := range p.Sets {
		set := &p.Sets[i]
		if byTopology[set.Topology] == nil {
			byTopology[set.Topology] = permuteAlike(set.Topology, pinned, random)
		}
		perm := byTopology[set.Topology]
		d.Renamed[set.Number], d.Plan.Sets[i] = perm, perm.set(set)
		for _, c := range slices.Backward(set.Commands) { // a longer number moves what follows it
			if !perm.rewrite(lines, &c) {
				return nil, fmt.Errorf("%s:%d: the items of %s are not written plainly; save the file as UTF-8, with commands such as (1, 2, 3)", p.Path, c.Line, c.Text)
			}
		}
	}
	d.Plan.Inputs = append(slices.Clone(p.Inputs), plan.Input{Name: plan.GivenInput, Data: []byte(strings.Join(lines, ""))})
	return d, nil
}

// onlyExpected returns the items whose balance is expected in a set that does not name them. A console is asked
// for them as the expected file has them, so they keep their numbers.
func onlyExpected(p *plan.Plan) map[int64]bool {
	items := map[int64]bool{}
	for _, set := range p.Sets {
		named := transcript.Items(&set.Set, set.Topology)
		for i := range p.Expected {
			e := &p.Expected[i]
			if _, found := slices.BinarySearch(named, e.Item); !found && e.Check == testset.CheckBalance && e.Applies(set.Number) {
				items[e.Item] = true
			}
		}
	}
	return items
}

// permuteAlike exchanges only items with the same cluster and initial balance, since a console has its bank built in.
func permuteAlike(t *topology.Topology, pinned map[int64]bool, random *rand.Rand) *permutation {
	type class struct {
		cluster int
		balance int64
		named   bool
	}
	p, classes := &permutation{topology: t, Forward: map[int64]int64{}, inverse: map[int64]int64{}}, map[class][]int64{}
	for _, r := range t.Items.Ranges {
		for item := r.First; item <= r.Last; item++ {
			if p.Forward[item], p.inverse[item] = item, item; !pinned[item] {
				c := class{r.Cluster, t.Balance(item), t.ItemNames[item] != ""}
				classes[c] = append(classes[c], item)
			}
		}
	}
	for _, alike := range slices.SortedFunc(maps.Values(classes), func(a, b []int64) int { return cmp.Compare(a[0], b[0]) }) {
		for i, k := range random.Perm(len(alike)) {
			p.Forward[alike[i]], p.inverse[alike[k]] = alike[k], alike[i]
		}
	}
	return p
}

var itemWord = regexp.MustCompile(`[\pL\pN_]+`)

// rewrite replaces the items of a command in the lines of its file, and reports whether it found them.
func (p *permutation) rewrite(lines []string, c *testset.Command) bool {
	items := c.Items()
	if items == nil || c.Line < 1 || c.Line > len(lines) {
		return items == nil
	}
	line, start, column := lines[c.Line-1], 0, 0
	for start = range line {
		if column++; column >= c.Column {
			break
		}
	}
	lines[c.Line-1] = line[:start] + itemWord.ReplaceAllStringFunc(line[start:], func(word string) string {
		if len(items) == 0 {
			return word
		}
		item := items[0]
		if n, err := strconv.ParseInt(word, 10, 64); err == nil && n == item {
			word, items = strconv.FormatInt(p.Forward[item], 10), items[1:]
		} else if strings.EqualFold(word, p.topology.ItemName(item)) {
			word, items = p.topology.ItemName(p.Forward[item]), items[1:]
		}
		return word
	})
	return len(items) == 0
}

// console restores the items in what a console showed. The quoted lines stay as they were printed.
func (p *permutation) console(c *record.Console) *record.Console {
	out := *c
	out.Balances, out.Unread = slices.Clone(c.Balances), slices.Clone(c.Unread)
	out.Unproven = slices.Clone(c.Unproven)
	for _, list := range [][]record.Printed{out.Balances, out.Unread, out.Unproven} {
		for i := range list {
			list[i].Item = rename(p.inverse, list[i].Item)
		}
	}
	return &out
}
