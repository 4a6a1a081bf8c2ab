package course

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"paxbank/client/input/testset"
	"paxbank/internal/topology"
)

func TestParse(t *testing.T) {
	c, err := Parse("lab.course.yaml", []byte(`# our lab
bank: {clusters: 3, nodes_per_cluster: 3, items: 3000, initial_balance: 100}
topologies: {15: {clusters: 5, nodes_per_cluster: 5}}
sets: kept
columns: [note, set, commands, live, contacts, note]
order: free
semantics: strict
min_committed: 40%
lock_aborts: False
`))
	if err != nil {
		t.Fatal(err)
	}
	fifteen := 15
	for set, want := range map[*int]string{nil: "3 clusters of 3 nodes, items 1–3000 with a balance of 100", &fifteen: "5 clusters of 5 nodes, items 1–3000 with a balance of 100"} {
		top, err := c.Topology(set, Bank{})
		if err != nil || Describe(top) != want {
			t.Errorf("got %v, %v, want %s", top, err, want)
		}
	}
	if c.Rules.MinCommitted != 40 || !c.Rules.NoLockAborts || c.Sets != Kept || c.Order != "free" || c.Semantics != "strict" || len(c.Layout().Columns) != 6 || c.Layout().One {
		t.Errorf("got %+v", c)
	}
}

func TestParseErrors(t *testing.T) {
	for text, want := range map[string]string{
		"":                                  "f:1: the file is empty",
		"bank: {}\nbnak: {}":                `f:2: the course has no field "bnak"; it may have bank, topologies, item_names, sets, columns, order, semantics`,
		"bank:\n  cluster: 3":               `f:2: bank has no field "cluster"; it may have clusters, nodes_per_cluster, items, initial_balance`,
		"bank: {clusters: three}":           `f:1: clusters must be a whole number from 1 to 1000, got "three"`,
		"bank: {items: 2}":                  "f:1: 2 items are not enough for 3 clusters",
		"topologies: {last: {items: 9}}":    `f:1: topologies: "last" is not a set number`,
		"\nsets: keep":                      `f:2: sets must be one of fresh, kept, one, got "keep"`,
		"columns: [set, live]":              "f:1: columns: there is no column of commands",
		"columns: [commands, lives]":        `f:1: columns: "lives" is none of set, commands, live, failed, contacts, note, byzantine`,
		"columns: [commands, commands]":     "f:1: columns: commands is listed twice",
		"item_names: A-J-K":                 `f:1: item_names: "A-J-K" is not a range such as A-J or S1-S5; write a list such as [ann, bob]`,
		"item_names: J-A":                   `f:1: item_names: "J-A" is not a range of up to 10000 names`,
		"item_names: [ann, 7]":              `f:1: item_names: "7" cannot be the name of an item`,
		"item_names: [ann, ann, b]":         "f:1: item_names: ann is listed twice",
		"item_names: A-J\nbank: {items: 3}": "f:1: 3 items cannot have 10 names",
		"min_committed: 0.5":                `f:1: min_committed: "0.5" is not a share from 0% to 100%`,
		"min_committed: 101%":               `f:1: min_committed: "101%" is not a share`,
		"order: any":                        "f:1: order must be one of conflict, free, serial",
		"sets: one\nsets: kept":             "f:2: the course has sets twice",
	} {
		if _, err := Parse("f", []byte(text)); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%q: got %v, want %s", text, err, want)
		}
	}
}

// Every shipped course can be used, or is refused as another protocol.
func TestShipped(t *testing.T) {
	got := map[string]string{}
	for _, name := range Names() {
		data, ok := Shipped(name)
		if !ok {
			t.Fatalf("%s is missing", name)
		}
		c, err := Parse(name, data)
		if err != nil {
			t.Fatal(err)
		}
		top, err := c.Topology(nil, Bank{})
		if err != nil {
			t.Fatal(err)
		}
		got[name] = Describe(top) + ", " + c.Sets
		if c.Byzantine() {
			got[name] = "Byzantine"
		}
	}
	want := map[string]string{
		"sbu-2024-1": "1 cluster of 5 nodes, items S1–S5 with a balance of 100, kept", "sbu-2024-3": "3 clusters of 3 nodes, items 1–3000 with a balance of 10, kept", "sbu-2024-4": "Byzantine",
		"sbu-2025-1": "1 cluster of 5 nodes, items A–J with a balance of 10, kept", "sbu-2025-2": "Byzantine", "sbu-2025-3": "3 clusters of 3 nodes, items 1–9000 with a balance of 10, fresh",
		"ucsb-271-2025": "3 clusters of 3 nodes, items 1–3000 with a balance of 10, one",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

// FuzzParse checks that a course that is accepted is still the same when it is written in one
// line, and that errors have a line.
func FuzzParse(f *testing.F) {
	for _, name := range Names() {
		data, _ := Shipped(name)
		f.Add(string(data))
	}
	f.Add("topologies: {15: {clusters: 5}}\nitem_names: [ann, N, Y, null]\ncolumns: [set, commands]\norder: free\nsemantics: strict")
	f.Add("item_names: é-ê")
	f.Add("bank: &b {items: 9}\ntopologies: {1: *b}")
	f.Fuzz(func(t *testing.T, text string) {
		c, err := Parse("f", []byte(text))
		if err != nil {
			if !strings.HasPrefix(err.Error(), "f:") {
				t.Fatalf("the error has no line: %v", err)
			}
			return
		}
		again, err := Parse("f", []byte(c.Inline()))
		if err != nil {
			t.Fatalf("%s: %v", c.Inline(), err)
		}
		if a, b := c.Inline(), again.Inline(); a != b {
			t.Fatalf("%s became %s", a, b)
		}
	})
}

// The course decides how rows without a header are read.
func TestLayout(t *testing.T) {
	for _, c := range []struct{ course, text, want string }{
		{"columns: [note, set, live, commands]", "easy,1,\"[n1, n2]\",\"(1, 2, 3)\"\n,,,(7)\n", "1: (1, 2, 3) (7) on [n1 n2]"},
		{"columns: [set, commands, live, contacts]", "1,\"(1, 2, 3)\",\"[n1, n2]\",n2\n,(7),,\n", "1: (1, 2, 3) (7) on [n1 n2]"},
		{"sets: one", "(1, 2, 3)\n\n(7)\n", "1: (1, 2, 3) (7) on []"},
		{"sets: one", "1,2,3\n\n7,8,9\n", "1: (1, 2, 3) (7, 8, 9) on []"},
	} {
		rules, err := Parse("f", []byte(c.course))
		if err != nil {
			t.Fatal(err)
		}
		file, err := rules.Layout().Parse("t.csv", []byte(c.text))
		if err != nil {
			t.Errorf("%s: %v", c.course, err)
			continue
		}
		var commands []string
		for _, cmd := range file.Sets[0].Commands {
			commands = append(commands, cmd.Text)
		}
		got := "1: " + strings.Join(commands, " ") + " on [" + strings.Join(file.Sets[0].Live, " ") + "]"
		if got != c.want || len(file.Sets) != 1 {
			t.Errorf("%s: got %s, want %s", c.course, got, c.want)
		}
		for _, w := range file.Warnings {
			if !strings.Contains(w, "write the parentheses") && !strings.Contains(w, "further column") {
				t.Errorf("%s: %s", c.course, w)
			}
		}
	}
}

// Numbers that a flag or a course gives are not doubted, even if they look odd.
func TestSaid(t *testing.T) {
	file, err := testset.Parse("t.csv", []byte("1,\"(1, 1500, 3)\",,\"[n1, n4, n7]\"\n"))
	if err != nil {
		t.Fatal(err)
	}
	on := topology.Default()
	q := &Question{File: file, Sets: []*testset.Set{&file.Sets[0]}, Course: &Course{}, On: func(int) *topology.Topology { return on }}
	m := Examine(q)
	if m == nil || m.Warning || len(m.Answers) != 1 || m.Answers[0].Bank.inline() != "{items: 3000}" {
		t.Fatalf("got %+v", m)
	}
	items := int64(9000)
	q.Flags = Bank{Items: &items}
	if m := Examine(q); m != nil {
		t.Errorf("with --items 9000: %+v", m)
	}
	q.Flags, q.Course = Bank{}, &Course{Bank: Bank{Items: &items}}
	if m := Examine(q); m != nil {
		t.Errorf("with a course of 9000 items: %+v", m)
	}
}

func TestOnlyOrdinaryOverdraftsSuggestARicherBank(t *testing.T) {
	for command, misfit := range map[string]bool{"(1, 3001, 20)": true, "Start(1, 3001, 20)": false} {
		file, err := testset.Parse("t.csv", []byte(`1,"`+strings.Repeat(command+"; ", 4)+command+`"`))
		if err != nil {
			t.Fatal(err)
		}
		on := topology.Default()
		q := &Question{File: file, Sets: []*testset.Set{&file.Sets[0]}, Course: &Course{}, On: func(int) *topology.Topology { return on }}
		if m := Examine(q); (m != nil) != misfit {
			t.Errorf("%s: %+v", command, m)
		}
	}
}
