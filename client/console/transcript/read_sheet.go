package transcript

import (
	"maps"
	"slices"

	"paxbank/client/input/faults"
	"paxbank/client/input/testset"
	"paxbank/client/record"
)

// place is an item on a node. The node is "" if the program names none.
type place struct {
	node string
	item int64
}

// sheet collects the balances of all parts of a set. Of two for the same place, the later one counts.
type sheet struct {
	names *names

	balances     map[place]record.Printed
	linePatterns map[place]lazyLinePattern
	answered     map[place]bool // the balance is from the answer about its item, and not from a table
	// byPosition has the items whose replicas have no names.
	byPosition map[int64]bool

	unread      map[place]record.Printed // the last number for the place cannot be used
	unreadLines []string                 // the first lines with such a number
	foreign     []record.Printed         // on nodes outside the cluster of their item
	mixing      mixing
}

func newSheet(n *names) *sheet {
	return &sheet{
		names: n, balances: map[place]record.Printed{}, linePatterns: map[place]lazyLinePattern{},
		answered: map[place]bool{}, byPosition: map[int64]bool{}, unread: map[place]record.Printed{},
	}
}

// keep enters what was found in a part. It returns the balances that it has accepted.
func (s *sheet) keep(p *Part, found []foundBalance) (kept []foundBalance) {
	// What a node's process prints is about that node, whatever it calls itself, unless it lists several nodes.
	listsSeveral := slices.ContainsFunc(found, func(b foundBalance) bool { return b.printed.Node != found[0].printed.Node })
	for _, b := range found {
		if p.Process != "" && !listsSeveral {
			b.printed.Node = p.Process
		}
		s.mixing.note(b)
		at := place{b.printed.Node, b.printed.Item}
		isAnswered := s.answered[at] || at.node == "" && s.byPosition[at.item]
		isLateMessage := b.asked != 0 && at.item != b.asked && isAnswered // such as the result of a read

		switch {
		case !s.names.holds(at.node, at.item):
			s.foreign = append(s.foreign, b.printed)
		case isLateMessage:
		case b.whole && !b.mixed:
			if b.printed.ByPosition {
				s.byPosition[at.item] = true
				delete(s.balances, place{item: at.item})
			}
			s.put(b.printed, b.linePattern)
			s.answered[at] = at.item == b.asked
			delete(s.unread, at)
			kept = append(kept, b)
		default:
			s.withdraw(b.printed)
			if len(s.unreadLines) < endLines && !slices.Contains(s.unreadLines, b.printed.Text) {
				s.unreadLines = append(s.unreadLines, b.printed.Text)
			}
		}
	}
	return kept
}

func (s *sheet) put(b record.Printed, linePattern lazyLinePattern) {
	at := place{b.Node, b.Item}
	s.balances[at], s.linePatterns[at] = b, linePattern
}

// withdraw makes the balance of a place unknown, because of a line that was printed about it.
func (s *sheet) withdraw(line record.Printed) {
	at := place{line.Node, line.Item}
	line.Balance = 0
	s.unread[at] = line
	delete(s.balances, at)
}

// shown returns the balances in the order of their lines.
func (s *sheet) shown(set *testset.Set) Shown {
	byLine := func(a, b record.Printed) int { return a.Compare(&b) }
	return Shown{
		Balances:     withoutErrorValues(slices.SortedFunc(maps.Values(s.balances), byLine), set),
		Unread:       slices.SortedFunc(maps.Values(s.unread), byLine),
		foreign:      s.foreign,
		linePatterns: s.linePatterns,
		mixing:       s.mixing,
		differing:    s.differingReplicas(),
	}
}

// withoutErrorValues drops the balances of failed nodes that show -1 for every item, or 0 for every
// one of several. Clients print these when a node does not answer.
func withoutErrorValues(balances []record.Printed, set *testset.Set) []record.Printed {
	values, atEnd := map[string][]int64{}, faults.Ordered(set)
	for _, b := range balances {
		values[b.Node] = append(values[b.Node], b.Balance)
	}
	silent := map[string]bool{}
	for node, v := range values {
		down := node != "" && !atEnd.Live(node)
		silent[node] = down && slices.Min(v) == slices.Max(v) && (v[0] == -1 || v[0] == 0 && len(v) > 1)
	}
	return slices.DeleteFunc(balances, func(b record.Printed) bool { return silent[b.Node] })
}
