package report

import (
	"cmp"
	"fmt"
	"io"
	"slices"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/client/support/textfmt"
)

// Reshard is what a PrintReshard did.
type Reshard struct {
	Line    int    `json:"line"`
	Node    string `json:"node,omitempty"` // that made the plan
	Message string `json:"message,omitempty"`
	// Moved are the items that have moved, ascending.
	Moved []MovedItem `json:"moved"`
}

// MovedItem is an item that has moved between two clusters.
type MovedItem struct {
	Item int64  `json:"item"`
	From string `json:"from"`
	To   string `json:"to"`
}

// reshardsOf returns what every executed PrintReshard of a set did.
func reshardsOf(set *record.Set) (list []Reshard) {
	if len(set.Reshards) == 0 {
		return nil
	}
	owners := set.Owners()
	for at := range set.Set.Commands {
		c := &set.Set.Commands[at]
		if c.Kind != testset.Reshard || len(list) == len(set.Reshards) {
			continue
		}
		r := &set.Reshards[len(list)]
		out := Reshard{Line: c.Line, Node: r.Node, Message: r.Message, Moved: []MovedItem{}}
		for i := range r.Moves {
			m := &r.Moves[i].Command
			if from, ok := owners.At(m.Item, at); ok && r.Moves[i].Outcome == outcome.Committed {
				out.Moved = append(out.Moved, MovedItem{m.Item, set.Topology.Clusters[from].ID, m.Cluster})
			}
		}
		slices.SortFunc(out.Moved, func(a, b MovedItem) int { return cmp.Compare(a.Item, b.Item) })
		list = append(list, out)
	}
	return list
}

// lines returns the output of a PrintReshard: a line for each item that has moved, such as
// (2007, c1, c2), at most limit, or why there is none.
func (r *Reshard) lines(set *record.Set, limit int) (lines []string) {
	for i, m := range r.Moved {
		if i == limit {
			return append(lines, fmt.Sprintf("… %s", textfmt.Count(len(r.Moved)-i, "more item")))
		}
		lines = append(lines, fmt.Sprintf("(%s, %s, %s)", set.Topology.ItemName(m.Item), m.From, m.To))
	}
	if len(lines) == 0 {
		lines = []string{"no item has moved: " + orDash(r.Message)}
	}
	return lines
}

// PrintReshards prints what every PrintReshard of the set moved.
func PrintReshards(w io.Writer, set *record.Set, opts Options) error {
	p := &printer{w: w}
	list := reshardsOf(set)
	for i := range list {
		if len(list) > 1 {
			p.title("PrintReshard, line %d", list[i].Line)
		} else {
			p.title("PrintReshard")
		}
		for _, line := range list[i].lines(set, opts.maxItems()) {
			p.text("", 0, 2, line)
		}
	}
	return p.err
}
