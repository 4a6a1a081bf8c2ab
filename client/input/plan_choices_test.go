package input_test

import (
	"cmp"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"paxbank/client/input/course"
	"paxbank/client/input/plan"
	"paxbank/internal/testenv"
)

// The bank of a test set, and who chose it: flags, then the course, then a topology file, then
// the built-in bank.
func TestWhoChooses(t *testing.T) {
	const (
		courseFile = "bank: {clusters: 2, items: 400}\ntopologies: {2: {clusters: 4}}\nsets: kept\norder: serial\n"
		topology   = "clusters: [{nodes: [n1, n2, n3], first_item: 1, last_item: 50}]\n"
	)
	yes, no, items, clusters := true, false, int64(800), 5
	for name, c := range map[string]struct {
		files map[string]string
		o     plan.Options
		want  string // the bank, or the begin of an error
	}{
		"nothing": {nil, plan.Options{}, "Default bank: 3 clusters of 3 nodes, items 1–9000 with a balance of 10, reset before each set"},
		"console beside": {map[string]string{"t.yaml": "start: ./bank\n"}, plan.Options{},
			"Default bank: 3 clusters of 3 nodes, items 1–9000 with a balance of 10, reset before each set"},
		"course beside": {map[string]string{"t.course.yaml": courseFile}, plan.Options{},
			"Bank (t.course.yaml): 2 clusters of 3 nodes, items 1–400 with a balance of 10; set 2: 4 clusters of 3 nodes, items 1–400 with a balance of 10; balances kept from set to set"},
		"one set": {map[string]string{"t.course.yaml": courseFile}, plan.Options{Sets: "2"}, "Bank (t.course.yaml): 4 clusters of 3 nodes, items 1–400 with a balance of 10, balances kept from set to set"},
		"flags before the course": {map[string]string{"t.course.yaml": courseFile}, plan.Options{Bank: course.Bank{Items: &items, Clusters: &clusters}, KeepState: &no},
			"Bank (--clusters, --items, --no-keep-state, t.course.yaml): 5 clusters of 3 nodes, items 1–800 with a balance of 10, reset before each set"},
		"named course": {map[string]string{"t.course.yaml": "nonsense"}, plan.Options{Course: "sbu-2024-3"}, "Bank (sbu-2024-3): 3 clusters of 3 nodes, items 1–3000 with a balance of 10, balances kept from set to set"},
		"in braces":    {nil, plan.Options{Course: "{bank: {items: 90}}"}, "Bank (--course): 3 clusters of 3 nodes, items 1–90 with a balance of 10, reset before each set"},
		"topology beside": {map[string]string{"t.yaml": topology}, plan.Options{KeepState: &yes},
			"Bank (--keep-state, t.yaml): 1 cluster of 3 nodes, items 1–50 with a balance of 10, balances kept from set to set"},
		"topology and course": {map[string]string{"t.yaml": topology, "t.course.yaml": courseFile}, plan.Options{},
			"the course t.course.yaml and the topology file t.yaml both describe the bank of t.csv: remove one of them, or choose the file with --topology t.yaml"},
		"topology and a course without a bank": {map[string]string{"t.yaml": topology, "t.course.yaml": "stuck_after: 90s\n"}, plan.Options{},
			"Bank (t.yaml): 1 cluster of 3 nodes, items 1–50 with a balance of 10, reset before each set"},
		"chosen topology and course": {map[string]string{"t.yaml": topology, "t.course.yaml": courseFile}, plan.Options{Topology: []string{"t.yaml"}},
			"Bank (t.yaml): 1 cluster of 3 nodes, items 1–50 with a balance of 10, balances kept from set to set"},
		"two topologies":   {map[string]string{"t.yaml": topology, "t.topology.yaml": topology}, plan.Options{}, "t.yaml and t.topology.yaml both describe the bank of t.csv: remove one of them"},
		"unknown course":   {nil, plan.Options{Course: "sbu"}, "course sbu cannot be read: no such file or directory; shipped courses are sbu-2024-1, "},
		"wrong course":     {map[string]string{"t.course.yaml": "bank: {}\nitem: 3"}, plan.Options{}, `t.course.yaml:2: the course has no field "item"`},
		"Byzantine course": {nil, plan.Options{Course: "sbu-2025-2"}, "sbu-2025-2: this course is about another protocol"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			files := map[string]string{"t.csv": "1,(1),\n2,(2),\n"}
			maps.Copy(files, c.files)
			for name, text := range files {
				if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
					t.Fatal(err)
				}
			}
			p, err := c.o.Read("t.csv")
			switch {
			case err != nil && !strings.HasPrefix(err.Error(), c.want), err == nil && p.Bank != c.want:
				t.Errorf("got %v, %v\nwant %s", p, err, c.want)
			case err == nil && p.KeepState != strings.Contains(c.want, "kept"):
				t.Errorf("KeepState is %t", p.KeepState)
			case err == nil && strings.HasPrefix(c.want, "Bank (t.course.yaml)") && p.Order != "serial":
				t.Errorf("the order is %q", p.Order)
			}
		})
	}
}

// Sets with the same bank run on the same nodes.
func TestSameBank(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.WriteFile("t.csv", []byte("1,(1),\n2,(2),\n3,(3),\n4,(4),\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	p, err := (&plan.Options{Course: "{topologies: {2: {clusters: 5}, 3: {clusters: 5}, 4: {clusters: 3}}}"}).Read("t.csv")
	if err != nil {
		t.Fatal(err)
	}
	on := p.Sets
	if on[1].Topology != on[2].Topology || on[0].Topology != on[3].Topology || on[0].Topology == on[1].Topology {
		t.Errorf("the banks are %s", p.Bank)
	}
}

// Errors that another bank explains are reported once. A command line is named as soon as no
// others are left.
func TestErrorsBesideTheBank(t *testing.T) {
	t.Chdir(t.TempDir())
	read := func(text string) error {
		if err := os.WriteFile("t.csv", []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		_, err := (&plan.Options{}).Read("t.csv")
		return err
	}
	const beyond = "1,\"(1, 10000, 2)\",\n,\"(1, 10001, 2)\",\n"
	want := `t.csv:1:8: (1, 10000, 2): unknown item 10000 (items are 1 to 9000)
t.csv:3:10: (1, 2, 0): amount 0 is not positive (amounts start at 1)`
	if err := read(beyond + ",\"(1, 2, 0)\",\n"); err == nil || err.Error() != want {
		t.Errorf("got %v", err)
	}
	err := read(beyond)
	want = `t.csv:1:8: (1, 10000, 2): unknown item 10000 (items are 1 to 9000)
if t.csv is right, it is for another bank than this one (the default). Choose:
  3 clusters of 3 nodes, items 1–12000 with a balance of 10, reset before each set:
    paxbank run t.csv --items 12000`
	if err == nil || err.Error() != want {
		t.Errorf("got %v", err)
	}
}

// Nobody reads the warnings of an unattended run, so they are errors there.
func TestUnattended(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.WriteFile("t.csv", []byte("1,\"(1, 1500, 2)\",\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	p, err := (&plan.Options{}).Read("t.csv")
	if err != nil || len(p.Warnings) != 1 || p.Warned != 1 || !strings.HasSuffix(p.Warnings[0], "If that is its bank:\n    paxbank run t.csv --items 3000") {
		t.Errorf("got %v, %v", p, err)
	}
	_, err = (&plan.Options{Unattended: true}).Read("t.csv")
	want := `t.csv:1:1: with 9000 items no transfer is between clusters; with 3000 there would be some
t.csv may be for another bank than this one (the default). Choose:
  the course sbu-2024-3, 3 clusters of 3 nodes, items 1–3000 with a balance of 10, balances kept from set to set:
    paxbank run t.csv --course sbu-2024-3
  3 clusters of 3 nodes, items 1–3000 with a balance of 10, reset before each set:
    paxbank run t.csv --items 3000
  this bank, if it is meant:
    paxbank run t.csv --items 9000`
	if err == nil || err.Error() != want {
		t.Errorf("got %v", err)
	}
	items := int64(9000)
	if _, err := (&plan.Options{Unattended: true, Bank: course.Bank{Items: &items}}).Read("t.csv"); err != nil {
		t.Errorf("when it is meant: %v", err)
	}
}

// The need for --fault kill belongs to the test set, also under another course.
func TestFaultBesideTheTestSet(t *testing.T) {
	t.Chdir(t.TempDir())
	testenv.WriteFiles(t, ".", map[string]string{
		"t.csv": "1,(1),\n", "t.course.yaml": "fault: kill\n", "plain.csv": "1,(1),\n",
		"own.csv": "1,(1),\n", "own.course.yaml": "fault: kill\n", "own.yaml": "clusters: [{nodes: [n1], first_item: 1, last_item: 9}]\n",
	})
	for _, c := range []struct{ path, course, want string }{{"t.csv", "", "kill"}, {"t.csv", "sbu-2025-3", "kill"}, {"own.csv", "", "kill"}, {"plain.csv", "", ""}} {
		p, err := (&plan.Options{Course: c.course}).Read(c.path)
		if err != nil || p.Fault != c.want {
			t.Errorf("%+v: got %v, %v", c, p, err)
		}
	}
}

func TestTheBankOfTheExpectedFile(t *testing.T) {
	const (
		comment  = "# For the bank: --clusters 4 --nodes-per-cluster 3 --items 2000 --initial-balance 100 --keep-state\n"
		usual    = "# For the bank: --clusters 3 --nodes-per-cluster 3 --items 9000 --initial-balance 10 --no-keep-state\n"
		recorded = "4 clusters of 3 nodes, items 1–2000 with a balance of 100, "
	)
	overdrafts := "1,\"(1, 2, 11)\",\n" + strings.Repeat(",\"(3, 3001, 20)\",\n", 5)
	for name, c := range map[string]struct {
		sets, comment string
		o             plan.Options
		want, warning string // want is the bank, or the whole error
	}{
		"nothing else": {sets: "1,F(c4.leader),\n", want: "Bank (t.expected.csv): " + recorded + "balances kept from set to set"},
		"for expect":   {o: plan.Options{SkipExpected: true}, want: "Bank (t.expected.csv): " + recorded + "balances kept from set to set"},
		"a course without a bank": {o: plan.Options{Course: "{order: serial}"},
			want: "Bank (--course, t.expected.csv): " + recorded + "balances kept from set to set"},
		"a flag": {o: plan.Options{KeepState: new(false)}, warning: "written with --keep-state, but is now used with --no-keep-state.",
			want: "Bank (--no-keep-state, t.expected.csv): " + recorded + "reset before each set"},
		"a course with a bank": {o: plan.Options{Course: "{bank: {clusters: 4}, sets: kept}"}, warning: "with --items 2000 --initial-balance 100, but is now used with --items 9000 --initial-balance 10.",
			want: "Bank (--course): 4 clusters of 3 nodes, items 1–9000 with a balance of 10, balances kept from set to set"},
		"a new bank": {o: plan.Options{SkipExpected: true, ReplacesBank: true},
			want: "Default bank: 3 clusters of 3 nodes, items 1–9000 with a balance of 10, reset before each set"},
		"no guess against it": {sets: overdrafts, comment: usual, o: plan.Options{Unattended: true},
			want: "Bank (t.expected.csv): 3 clusters of 3 nodes, items 1–9000 with a balance of 10, reset before each set"},
		"an item beyond it": {sets: "1,(2500),\n",
			want: "t.csv:1:4: (2500): unknown item 2500 (items are 1 to 2000)\nthe bank (t.expected.csv) has " + recorded + "balances kept from set to set.\n" +
				"  If the test set needs another bank, rewrite its expected file with other\n  numbers for --clusters, --nodes-per-cluster or --items:\n" +
				"    paxbank expect t.csv --update --clusters 4 --nodes-per-cluster 3 --items 2000 --initial-balance 100 --keep-state --new-bank"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			testenv.WriteFiles(t, ".", map[string]string{
				"t.csv": cmp.Or(c.sets, "1,(1),\n"), "t.expected.csv": "1,balance,9,10,1\n" + cmp.Or(c.comment, comment),
			})
			p, err := c.o.Read("t.csv")
			if err != nil {
				if err.Error() != c.want {
					t.Errorf("got %v\nwant %s", err, c.want)
				}
				return
			}
			warnings := strings.Join(p.Warnings, "\n")
			if p.Bank != c.want || !strings.Contains(warnings, c.warning) || (warnings == "") != (c.warning == "") {
				t.Errorf("got %s, with the warnings %q\nwant %s, with %q", p.Bank, warnings, c.want, c.warning)
			}

			// A reduced or generated set has no expected file beside it.
			testenv.WriteFiles(t, ".", map[string]string{"other.csv": cmp.Or(c.sets, "1,(1),\n")})
			other, err := c.o.Elsewhere(p, 1).Read("other.csv")
			if err != nil || other.Sets[0].Topology.Hash() != p.Sets[0].Topology.Hash() || other.KeepState != p.KeepState {
				t.Errorf("another file gets %v, %v", other, err)
			}
		})
	}
}

func TestARecordThatGivesNoBank(t *testing.T) {
	const (
		ofAllSets = "--no-keep-state (layout 354fd2a7 of my--own.yaml)"
		ofOneSet  = "--clusters 3 --nodes-per-cluster 3 --items 9000 --initial-balance 10 (layout 354fd2a7 of 2=my.yaml)"
	)
	anew := plan.Options{SkipExpected: true, ReplacesBank: true}
	for _, c := range []struct {
		record  string
		o       plan.Options
		refusal string // a part of the error, or "" for none
	}{
		{ofAllSets, plan.Options{}, "my--own.yaml described when it was written.\n  To use that bank, give the --topology"},
		{ofAllSets, plan.Options{Unattended: true}, "give the section the `topology:`"},
		{ofAllSets, plan.Options{Sets: "1", Course: "{order: serial}"}, "my--own.yaml"},
		{ofAllSets, plan.Options{Topology: []string{"my.yaml"}}, ""},
		{ofAllSets, plan.Options{Bank: course.Bank{Clusters: new(1)}}, ""},
		{ofAllSets, anew, ""},
		{ofOneSet, plan.Options{}, "2=my.yaml"},
		{ofOneSet, plan.Options{Sets: "1"}, ""},

		{"--clusters two --items 90", plan.Options{}, `"--clusters two" in the comment`},
		{"--clusters 2.5", plan.Options{}, `"--clusters 2.5" in the comment`},
		{"--clusters --items 90", plan.Options{SkipExpected: true}, `"--clusters" in the comment`},
		{"--cluster 2", plan.Options{Unattended: true}, `"--cluster 2" in the comment`},
		{"(layout of my.yaml)", plan.Options{}, `"(layout of my.yaml)" in the comment`},
		{"--clusters two", anew, ""},
		{"--clusters=2 --order free --no-keep-state,,,,", plan.Options{}, ""},
	} {
		t.Chdir(t.TempDir())
		testenv.WriteFiles(t, ".", map[string]string{
			"t.csv": "1,(1),\n2,(2),\n", "t.expected.csv": "1,balance,9,10,1\n# For the bank: " + c.record + "\n",
			"my.yaml": "clusters: [{nodes: [n1], first_item: 1, last_item: 9}]\n",
		})
		_, err := c.o.Read("t.csv")
		if (err != nil) != (c.refusal != "") || err != nil && !strings.Contains(err.Error(), c.refusal) {
			t.Errorf("%s with %v: got %v, want %q", c.record, c.o.Args(), err, c.refusal)
		}
	}
}

func TestTheBankOfASecondDownloadIsNotPassedOver(t *testing.T) {
	for beside, refused := range map[string]bool{"t.course (1).yaml": true, "t.course.yaml": true, "t (1).course.yaml": false, "u.course.yaml": false} {
		dir := t.TempDir()
		testenv.WriteFiles(t, dir, map[string]string{"t (1).csv": "1,(1)\n", beside: "bank: {clusters: 1}\n"})
		if _, err := new(plan.Options).Read(filepath.Join(dir, "t (1).csv")); (err != nil) != refused || refused && !strings.Contains(err.Error(), beside) {
			t.Errorf("beside %s: %v", beside, err)
		}
	}
}
