package transcript

import (
	"cmp"
	"slices"
	"strings"

	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/internal/topology"
)

// Shown is what was read of a set.
type Shown struct {
	Balances []record.Printed // the last of each item on each node, in the order of their lines
	// Unread are the lines with a number in the place of a balance that is none, such as 8.5.
	Unread []record.Printed
	Views  []record.View
	// End is the end of the text that was not understood, or else of all.
	End string

	foreign      []record.Printed // on nodes outside the cluster of their item
	linePatterns map[place]lazyLinePattern
	omissions    []string                   // the line patterns of items that listings lack, or would lack
	differing    map[int64][]record.Printed // see sheet.differingReplicas
	mixing       mixing
}

func (s *Shown) linePatternOf(b *record.Printed) string {
	return s.linePatterns[place{b.Node, b.Item}]()
}

// Read finds the balances and views that the parts of a set show. If some parts are answers to
// `ask`, balances come from these alone.
func (c *Console) Read(parts []Part, t *topology.Topology) Shown {
	return c.ReadSet(parts, &testset.Set{}, t)
}

// ReadSet is Read for a known set: its items count as unchanged where a listing lacks them.
func (c *Console) ReadSet(parts []Part, set *testset.Set, t *topology.Topology) Shown {
	return c.readSet(parts, set, t, nil)
}

// readSet takes the balances that differed from the initial ones at the start of the set.
func (c *Console) readSet(parts []Part, set *testset.Set, t *topology.Topology, start map[int64]int64) Shown {
	names := newNames(c, t, set, parts)
	zeros := omittedZerosIn(parts)
	views := &viewReader{names: names, console: c}
	listings := newListings(c, names)
	sheet := newSheet(names)

	anyAsked := slices.ContainsFunc(parts, func(p Part) bool { return p.Asked })
	var lastText, firstFruitless string
	for i := range parts {
		p := &parts[i]
		counts := p.Asked || !anyAsked
		if !counts && c.view == nil {
			continue
		}

		found := newPartReader(c, names, p, zeros, listings, views).read(counts)
		if !counts {
			continue
		}
		listings.noteKept(sheet.keep(p, found))

		text := c.withoutPrompt(p.Text)
		lastText = cmp.Or(text, lastText)
		if len(found) == 0 && p.Item != "" {
			firstFruitless = cmp.Or(firstFruitless, text)
		}
	}
	omissions := listings.complete(sheet, unchangedAtStart(Items(set, t), start, t))

	shown := sheet.shown(set)
	shown.Views, shown.omissions = views.views, omissions
	shown.End = End(cmp.Or(strings.Join(sheet.unreadLines, "\n"), firstFruitless, lastText))
	return shown
}

// unchangedAtStart leaves out the items that an earlier set has changed. A listing of "changed" items may or may not
// include these, so nothing follows if it lacks them.
func unchangedAtStart(items []int64, start map[int64]int64, t *topology.Topology) []int64 {
	return slices.DeleteFunc(items, func(item int64) bool {
		balance, known := start[item]
		return known && balance != t.Balance(item)
	})
}

// Items returns the items of the bank that a set names, in ascending order.
func Items(set *testset.Set, t *topology.Topology) (items []int64) {
	for _, c := range set.Commands {
		if c.Kind != testset.Move {
			items = append(items, c.Items()...)
		}
	}
	slices.Sort(items)
	return slices.DeleteFunc(slices.Compact(items), func(item int64) bool {
		_, owned := t.Items.Cluster(item)
		return !owned
	})
}

// MovesItems reports whether a set may move items to other clusters.
func MovesItems(set *testset.Set) bool {
	return slices.ContainsFunc(set.Commands, func(c testset.Command) bool { return c.Kind.MovesItems() })
}
