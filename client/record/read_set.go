package record

import (
	"errors"
	"fmt"
	"slices"

	"paxbank/client/input/testset"
)

// line reads one line of the set.
func (s *openSet) line(line *historyLine) error {
	switch line.head.Type {
	case typeCommand:
		return readFrequent(line, func(l commandLine) error {
			s.set.Set.Commands = append(s.set.Set.Commands, l.Command)
			return hasOp(&l.Command)
		})
	case typeCall:
		return readFrequent(line, func(l callLine) error {
			s.calls.expect(len(s.set.Set.Commands))
			s.calls.add(l.Number, l.call())
			return hasOp(&l.Command)
		})
	case typeEvent:
		return read(line, func(l *eventLine) error {
			s.events.add(l.Number, l.event())
			return nil
		})
	case typeProblem:
		return read(line, func(l *problemLine) error {
			s.set.Problems = append(s.set.Problems, l.Problem)
			return nil
		})
	case typeLog:
		return readFrequent(line, func(l logLine) error { return pool(&s.rows, l.Row, l.LogRow) })
	case typeStatus:
		return readFrequent(line, func(l statusLine) error { return pool(&s.statuses, l.Row, l.StatusRow) })
	case typeBalances:
		return read(line, func(l *balancesLine) error {
			s.set.Nodes = append(s.set.Nodes, Node{ID: l.Node, Live: l.Text != downText, Balances: l.Balances, Err: l.Message})
			return nil
		})
	case typeNode:
		return read(line, s.node)
	case typeAudit:
		return read(line, func(l *auditLine) error {
			s.set.Audit = append(s.set.Audit, l.read())
			return nil
		})
	case typeView:
		return read(line, s.view)
	}
	return fmt.Errorf("lines of type %q are unknown to this program", line.head.Type)
}

// hasOp returns an error for a command that does not say what it is.
func hasOp(c *testset.Command) error {
	if c.Kind == 0 {
		return errors.New("a command without op")
	}
	return nil
}

// numbered are values and their places in a list, from 1. The file has calls and events in
// the order of time instead.
type numbered[V any] struct {
	numbers []int
	values  []V
}

// expect makes room for so many values in all. Calls are too large to copy whenever their list grows.
func (n *numbered[V]) expect(total int) {
	n.values = slices.Grow(n.values, max(0, total-len(n.values)))
}

func (n *numbered[V]) add(number int, value V) {
	n.numbers, n.values = append(n.numbers, number), append(n.values, value)
}

// ordered returns the values in the order of their numbers. No number may be missing.
func (n *numbered[V]) ordered(kind string) ([]V, error) {
	for i, number := range slices.Sorted(slices.Values(n.numbers)) {
		if number != i+1 {
			return nil, fmt.Errorf("there are %d lines of type %s, and none of them is number %d, or two are the same", len(n.values), kind, i+1)
		}
	}

	// Each exchange puts one value into its place.
	for i := range n.values {
		for place := n.numbers[i] - 1; place != i; place = n.numbers[i] - 1 {
			n.values[i], n.values[place] = n.values[place], n.values[i]
			n.numbers[i], n.numbers[place] = n.numbers[place], n.numbers[i]
		}
	}
	return slices.Clip(n.values), nil
}

// result returns the set, now that all its lines were read.
func (s *openSet) result() (Set, error) {
	if s.set.Topology == nil {
		return s.set, errors.New("it has no topology")
	}
	var err error
	if s.set.Calls, err = s.calls.ordered(typeCall); err == nil {
		s.set.Events, err = s.events.ordered(typeEvent)
	}
	deriveKinds(&s.set)
	deriveReasons(&s.set)
	deriveDoubts(&s.set)
	return s.set, err
}

// pool adds a row; rows come in the order of their numbers.
func pool[R any](rows *[]R, number int, row R) error {
	if number != len(*rows)+1 {
		return fmt.Errorf("row %d follows row %d", number, len(*rows))
	}
	*rows = append(*rows, row)
	return nil
}

func (s *openSet) node(l *nodeLine) error {
	last := len(s.set.Nodes) - 1
	if last < 0 || s.set.Nodes[last].ID != l.Node {
		return fmt.Errorf("node %s: its balances do not stand before it", l.Node)
	}
	n := &s.set.Nodes[last]
	l.into(n)
	var err error
	if n.Log, err = take(s.rows, l.Log); err == nil {
		n.Statuses, err = take(s.statuses, l.Statuses)
	}
	if err != nil {
		return fmt.Errorf("node %s: %w", l.Node, err)
	}
	return nil
}

func (s *openSet) view(l *viewLine) error {
	entries, err := take(s.rows, l.Entries)
	if err != nil {
		return fmt.Errorf("view %s of %s: %w", l.Ballot, l.Cluster, err)
	}
	s.set.Views = append(s.set.Views, View{Cluster: l.Cluster, Ballot: l.Ballot, Leader: l.Leader, FirstIndex: l.FirstIndex,
		CommitIndex: l.CommitIndex, Entries: entries, SeenBy: l.SeenBy})
	return nil
}

// take returns the rows that s names. Where they are one run of the pool, they
// are not copied.
func take[R any](rows []R, s spans) ([]R, error) {
	var out []R
	for _, span := range s {
		first, last := span[0], span[1]
		if first < 1 || last < first || last > len(rows) {
			return nil, fmt.Errorf("there are no rows %d to %d before it", first, last)
		}
		if len(s) == 1 {
			return slices.Clip(rows[first-1 : last]), nil
		}
		out = append(out, rows[first-1:last]...)
	}
	return out, nil
}
