// Package course describes the bank on which the test sets of a course run, and how to read
// them. A course file is a few lines of YAML, all of them optional:
//
//	bank: {clusters: 3, nodes_per_cluster: 3, items: 3000, initial_balance: 10}
//	topologies: {15: {clusters: 5, nodes_per_cluster: 5}} # sets with another bank
//	item_names: A-J                                       # items 1 to 10
//	sets: kept                                            # fresh, kept or one
//	columns: [set, commands, live, contacts]              # of files without a header
//	order: conflict
//	semantics: course
//	fault: kill                                           # F and LF must kill nodes
//
// The package also notices test sets that were written for another bank than the one that they
// would run on. It does no I/O; package plan reads the files.
package course

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"paxbank/internal/lazy/regexp"

	"go.yaml.in/yaml/v4"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/internal/topology"
	"paxbank/internal/yamlfile"
)

// Course is the content of a course file. Fields that the file does not have are empty.
type Course struct {
	Bank       Bank
	Topologies map[int]Bank // of single sets
	// ItemNames are the names of items 1, 2, …
	ItemNames []string
	Sets      string // Fresh, Kept or One
	Sheet     string // of test sets that are workbooks
	// Columns are the columns of files without a header; see testset.ColumnNames.
	Columns          []string
	Order, Semantics string // as the flags
	// Fault is kill if the test sets prove nothing with nodes that are only disconnected; else "".
	Fault string
	Rules outcome.Rules
	// Progress is optional if transfers may stay blocked after mid-flight faults; else required or "".
	Progress string
}

// The values of Course.Sets.
const (
	Fresh = "fresh" // every set starts from the initial balances
	Kept  = "kept"  // balances carry over from set to set
	One   = "one"   // there are no set numbers: the file is set 1
)

// Parse reads a course file. The error lists everything that is wrong, with lines.
func Parse(name string, data []byte) (*Course, error) {
	r, c := &yamlfile.Reader{Name: name}, &Course{}
	root := r.Document(data)
	if root == nil {
		return nil, r.Err()
	}
	f := r.Mapping(root, "the course", "bank", "topologies", "item_names", "sets", "columns", "order", "semantics", "fault",
		"lock_aborts", "late_commits", "min_committed", "leader_stops", "execution", "progress", "stuck_after", "sheet", "delay",
		"coordinator")
	c.Bank = readBank(r, f["bank"], "bank")
	r.Pairs(f["topologies"], "topologies", "a mapping of set numbers to banks", func(key, value *yaml.Node) {
		number, err := strconv.Atoi(key.Value)
		if err != nil || number < 0 {
			r.Bad(key.Line, "topologies: %q is not a set number", key.Value)
			return
		}
		if c.Topologies == nil {
			c.Topologies = map[int]Bank{}
		}
		c.Topologies[number] = readBank(r, value, "set "+key.Value)
	})
	if n := f["item_names"]; n != nil {
		names, err := readNames(r, n)
		if err != nil {
			r.Bad(n.Line, "item_names: %v", err)
		}
		c.ItemNames = names
	}
	r.Choice(f, "sets", &c.Sets, Fresh, Kept, One)
	for _, column := range r.List(f["columns"], "columns") {
		if !slices.Contains(testset.ColumnNames, column.Value) {
			r.Bad(column.Line, "columns: %q is none of %s", column.Value, strings.Join(testset.ColumnNames, ", "))
		} else if column.Value != "note" && slices.Contains(c.Columns, column.Value) {
			r.Bad(column.Line, "columns: %s is listed twice", column.Value)
		}
		c.Columns = append(c.Columns, column.Value)
	}
	if len(c.Columns) > 0 && !slices.Contains(c.Columns, "commands") {
		r.Bad(f["columns"].Line, "columns: there is no column of commands")
	}
	r.Choice(f, "order", &c.Order, "conflict", "free", "serial")
	r.Choice(f, "semantics", &c.Semantics, "strict", "course")
	r.Choice(f, "fault", &c.Fault, "kill")
	r.Text(f, "sheet", &c.Sheet)
	c.Rules = readRules(r, f)
	r.Choice(f, "progress", &c.Progress, "required", "optional")
	if err := r.Err(); err != nil {
		return nil, err
	}
	if _, err := c.Topology(nil, Bank{}); err != nil {
		return nil, fmt.Errorf("%s:%d: %w", name, root.Line, err)
	}
	return c, nil
}

func readBank(r *yamlfile.Reader, n *yaml.Node, what string) Bank {
	f := r.Mapping(n, what, "clusters", "nodes_per_cluster", "items", "initial_balance")
	var b Bank
	number := func(key string, least, most int) *int {
		if f[key] == nil {
			return nil
		}
		v := 0
		r.Number(f, key, &v, least, most)
		return &v
	}
	number64 := func(key string, least, most int) *int64 {
		v := number(key, least, most)
		if v == nil {
			return nil
		}
		return new(int64(*v))
	}
	b.Clusters = number("clusters", 1, topology.MaxNodes)
	b.NodesPerCluster = number("nodes_per_cluster", 1, topology.MaxNodes)
	b.Items = number64("items", 1, topology.MaxItems)
	b.InitialBalance = number64("initial_balance", 0, maxBalance)
	return b
}

// maxBalance keeps the sum of all balances within 64 bits.
const maxBalance = 1 << 36

var nameRange = regexp.MustCompile(`^(\p{L}*?)(\p{L}|[0-9]+)\s*(?:-|–|\.\.|…| to )\s*(\p{L}*?)(\p{L}|[0-9]+)$`)

// maxNames is the maximum number of item names.
const maxNames = 10_000

// readNames reads the names of the items 1, 2, …: a range such as A-J or S1-S5, or a list.
func readNames(r *yamlfile.Reader, n *yaml.Node) ([]string, error) {
	if n.Kind != yaml.ScalarNode {
		var names []string
		for _, one := range r.List(n, "item_names") {
			names = append(names, one.Value)
		}
		return names, checkNames(names)
	}
	names, err := namesBetween(n.Value)
	if err == nil {
		err = checkNames(names)
	}
	return names, err
}

// namesBetween returns the names of a range such as A-J or S1-S5.
func namesBetween(text string) ([]string, error) {
	m := nameRange.FindStringSubmatch(strings.TrimSpace(text))
	if m == nil || m[1] != m[3] {
		return nil, fmt.Errorf("%q is not a range such as A-J or S1-S5; write a list such as [ann, bob]", text)
	}
	first, errFirst := strconv.Atoi(m[2])
	last, errLast := strconv.Atoi(m[4])
	format := func(i int) string { return m[1] + strconv.Itoa(i) }
	if errFirst != nil && errLast != nil {
		first, last = int([]rune(m[2])[0]), int([]rune(m[4])[0])
		format = func(i int) string { return m[1] + string(rune(i)) }
	} else if errFirst != nil || errLast != nil {
		first, last = 1, 0
	}
	if last < first || last-first >= maxNames {
		return nil, fmt.Errorf("%q is not a range of up to %d names", text, maxNames)
	}
	var names []string
	for i := first; i <= last; i++ {
		names = append(names, format(i))
	}
	return names, nil
}

func checkNames(names []string) error {
	for i, name := range names {
		if !topology.ValidItemName(name) {
			return fmt.Errorf("%q cannot be the name of an item: names begin with a letter, followed by letters, digits and _", name)
		}
		if slices.Contains(names[:i], name) {
			return fmt.Errorf("%s is listed twice", name)
		}
	}
	return nil
}

// Byzantine reports whether the course is about Byzantine nodes, which is another protocol.
func (c *Course) Byzantine() bool { return slices.Contains(c.Columns, testset.ByzantineColumn) }

// Layout returns how the files of the course are read.
func (c *Course) Layout() testset.Layout {
	return testset.Layout{Columns: c.Columns, One: c.Sets == One}
}

// Topology returns the bank of a set, or that of all other sets if set is nil. first has the
// numbers that come before those of the course.
func (c *Course) Topology(set *int, first Bank) (*topology.Topology, error) {
	b := c.Bank
	if set != nil {
		b = c.Topologies[*set].Over(b)
	}
	return first.Over(b).topology(c.ItemNames)
}
