package testset

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"paxbank/client/input/rowkind"
	"paxbank/internal/topology"
)

// CheckExpected checks an expected file against its test set and the topologies of the
// sets. It reports rows for unknown sets, targets that match no command, and unknown items,
// nodes and clusters: with a misspelt target, no run could get the points. on returns the
// topology of a set, or nil if the set does not run; its items and nodes are not checked
// then.
//
// CheckExpected has to be called before a run is checked, because it also resolves names,
// as Check does for commands.
func (f *File) CheckExpected(name string, expected []Expectation, on func(set int) *topology.Topology) []Error {
	diag := diagnostics{file: filepath.Base(name)}
	x := f.index(expected, on)
	for i := range expected {
		if at, why := x.resolve(&expected[i]); why != "" {
			diag.Error(at, "%s", why)
		}
	}
	return diag.errors
}

// resolve finds the target of a row in the test set. If it is not there, resolve says why, and where in the row.
func (x *expectedIndex) resolve(e *Expectation) (at place, why string) {
	sets := x.sets
	if !e.AllSets {
		sets = x.byNumber[e.Set]
	}

	matched := false
	var topologies []*topology.Topology // of the sets that e applies to, without duplicates
	unknown := false                    // a set of e does not run
	for _, s := range sets {
		matched = matched || s.matches(e)
		if s.topology == nil {
			unknown = true
		} else if !slices.Contains(topologies, s.topology) {
			topologies = append(topologies, s.topology)
		}
	}

	at = place{Line: e.TargetRow, Column: e.TargetColumn}
	ofCommands := e.form().NamesCommands()
	switch {
	case !e.AllSets && len(sets) == 0:
		return place{Line: e.Line, Column: e.Column}, fmt.Sprintf("the test set has no set %d", e.Set)
	case ofCommands && !matched:
		return at, e.unmatched()
	}
	if why = e.checkTarget(x, topologies); unknown { // the target may exist in a set that does not run
		why = ""
	}
	return at, why
}

// expectedIndex finds sets and commands for the rows of an expected file.
type expectedIndex struct {
	sets     []*indexedSet
	moves    bool // items move to other clusters
	byNumber map[int][]*indexedSet
	// resolvers by topology. They are copied before use, as they keep state.
	resolvers map[*topology.Topology]resolver
}

// indexedSet contains the kinds of commands of a set, by text and by line for the targets
// in the expected file. topology is nil if the set does not run.
type indexedSet struct {
	topology *topology.Topology
	all      kinds
	byText   map[string]kinds
	byLine   []lineKinds // ascending
	// places are those of the commands with one text, in file order, if a target such as (1)#2 counts them.
	places map[string][]place
}

type lineKinds struct {
	line int
	kinds
}

// kinds of commands, without fault commands.
type kinds struct{ transfer, read bool }

func (k kinds) or(other kinds) kinds {
	return kinds{k.transfer || other.transfer, k.read || other.read}
}

func (f *File) index(expected []Expectation, on func(set int) *topology.Topology) *expectedIndex {
	texts, counted := map[string]bool{}, map[string]bool{}
	var lines []int
	for i := range expected {
		switch e := &expected[i]; {
		case e.TargetNth > 0:
			counted[e.commandText()] = true
		case e.TargetLine > 0:
			lines = append(lines, e.TargetLine)
		default:
			texts[e.Target] = true
		}
	}
	slices.Sort(lines)
	x := &expectedIndex{byNumber: map[int][]*indexedSet{}, resolvers: map[*topology.Topology]resolver{}}
	for i := range f.Sets {
		s := &indexedSet{topology: on(f.Sets[i].Number), byText: map[string]kinds{}, places: map[string][]place{}}
		f.Each(&f.Sets[i], func(c *Command) {
			k := kinds{c.Kind == Transfer, c.Kind == Read}
			x.moves = x.moves || c.Kind.MovesItems()
			if c.Marker() {
				return
			}
			s.all = s.all.or(k)
			k.transfer = k.transfer || c.Kind == Move // a target of its own, and not part of *
			if texts[c.Text] {
				s.byText[c.Text] = s.byText[c.Text].or(k)
			}
			if counted[c.Text] {
				s.places[c.Text] = append(s.places[c.Text], place{Line: c.Line, Column: c.Column})
			}
			if n := len(s.byLine); n > 0 && s.byLine[n-1].line == c.Line {
				s.byLine[n-1].kinds = s.byLine[n-1].or(k)
			} else if _, named := slices.BinarySearch(lines, c.Line); named {
				s.byLine = append(s.byLine, lineKinds{c.Line, k})
			}
		})
		if _, known := x.resolvers[s.topology]; !known && s.topology != nil {
			x.resolvers[s.topology] = *newResolver(s.topology)
		}
		x.sets, x.byNumber[f.Sets[i].Number] = append(x.sets, s), append(x.byNumber[f.Sets[i].Number], s)
	}
	return x
}

// matches reports whether e matches a command of the set. It gives a target such as (1)#2 its place.
func (s *indexedSet) matches(e *Expectation) bool {
	var k kinds
	switch {
	case e.TargetAll:
		k = s.all
		k.read = k.read && e.namesReads()
	case e.TargetNth > 0:
		places := s.places[e.commandText()]
		if e.TargetNth > len(places) {
			return false
		}
		e.TargetLine, e.commandColumn = places[e.TargetNth-1].Line, places[e.TargetNth-1].Column
		return true
	case e.TargetLine > 0:
		if at, found := slices.BinarySearchFunc(s.byLine, e.TargetLine, func(l lineKinds, line int) int { return l.line - line }); found {
			k = s.byLine[at].kinds
		}
	default:
		k = s.byText[e.Target]
	}
	return k.read || k.transfer && !e.namesReads()
}

// checkTarget returns why no topology has the target, or "" if one has it: a row for all
// sets need not apply to each of them.
func (e *Expectation) checkTarget(x *expectedIndex, topologies []*topology.Topology) (why string) {
	item, fits := int64(0), false
	for _, t := range topologies {
		if miss := e.missing(x.resolvers[t], x.moves); miss != "" {
			why = cmp.Or(why, miss)
			continue
		}
		if fits && e.Item != item {
			return fmt.Sprintf("item %s is %d in one set and %d in another (write a row for each set)", e.itemName, item, e.Item)
		}
		item, fits = e.Item, true
	}
	if fits {
		e.Item = item
		return ""
	}
	return why
}

func (e *Expectation) unmatched() string {
	set := fmt.Sprintf("set %d has no", e.Set)
	if e.AllSets {
		set = "no set has a"
	}
	switch {
	case e.TargetAll && e.namesReads():
		return set + " read"
	case e.TargetAll:
		return set + " transfer"
	case e.TargetLine > 0 && e.namesReads():
		return fmt.Sprintf("%s read in line %d of the test set", set, e.TargetLine)
	case e.TargetLine > 0:
		return fmt.Sprintf("%s transfer or read in line %d of the test set", set, e.TargetLine)
	}
	return set + " command " + e.Target
}

// missing returns which part of the target does not exist in the resolver's topology; ""
// if all exist. moves: any node may have any item at the end.
func (e *Expectation) missing(items resolver, moves bool) string {
	t := items.t
	switch e.form() {
	case rowkind.Item:
		if known, why := items.resolve(e.itemName, &e.Item); !known {
			return why
		}
		owner, _ := t.Items.Cluster(e.Item)
		if e.Node == "" {
			return ""
		}
		if assumed := holders(e.Node, t, new(Set).rolesUnder(t, nil)); len(assumed) == 1 {
			e.role, e.Node = e.Node, assumed[0]
		}
		id, ok := nodeName(e.Node, t)
		if !ok {
			return unknownNode(e.Node, t)
		}
		if _, c, _ := t.Lookup(id); c != owner && !moves {
			replicas := topology.IDs(t.Clusters[owner].Nodes)
			return "node " + id + " does not store item " + e.itemText() + " (" + strings.Join(replicas, ", ") + " do)"
		}
		if id != e.Node {
			e.Node, e.Target = id, e.itemText()+"@"+id
		}
	case rowkind.Cluster:
		id, ok := clusterName(e.Target, t)
		if e.Target != "" && !ok {
			return "unknown cluster " + e.Target + " (clusters are " + clusterList(t) + ")"
		}
		e.Target = id
	}
	return ""
}

func (e *Expectation) itemText() string {
	item, _, _ := strings.Cut(e.Target, "@")
	return item
}

// Matches reports whether an outcome or value expectation applies to c.
func (e *Expectation) Matches(c Command) bool {
	switch {
	case c.Marker(), c.WarmUp, e.namesReads() && c.Kind != Read:
		return false
	case e.TargetAll:
		return e.namesReads() || c.Kind == Transfer
	case e.TargetNth > 0:
		return c.Line == e.TargetLine && c.Column == e.commandColumn
	case e.TargetLine > 0:
		return c.Line == e.TargetLine
	}
	return c.Text == e.Target
}

// findNth gives a target such as (1)#2 its place. It serves programs that judge the rows of a prediction without
// CheckExpected, which does the same for all rows in one pass.
func (e *Expectation) findNth(s *Set) {
	text, seen := e.commandText(), 0
	for i := range s.Commands {
		c := &s.Commands[i]
		if c.Text != text || c.WarmUp {
			continue
		}
		if seen++; seen == e.TargetNth {
			e.TargetLine, e.commandColumn = c.Line, c.Column
			return
		}
	}
}

// commandText returns the target without its number: (1) for (1)#2.
func (e *Expectation) commandText() string {
	text, _, _ := strings.Cut(e.Target, "#")
	return text
}

// Targets returns the name of each command in an expected file. Where the set has a command more than once, the name
// counts them, as in (1)#2. Unlike a line number, such a name survives edits elsewhere in the file.
func (s *Set) Targets() []string {
	total, seen := map[string]int{}, map[string]int{}
	for i := range s.Commands {
		total[s.Commands[i].Text]++
	}

	names := make([]string, len(s.Commands))
	for i := range s.Commands {
		text := s.Commands[i].Text
		names[i] = text
		if seen[text]++; total[text] > 1 {
			names[i] = fmt.Sprintf("%s#%d", text, seen[text])
		}
	}
	return names
}
