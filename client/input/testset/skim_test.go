package testset

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"paxbank/internal/testenv"
	"paxbank/internal/topology"
)

// results returns the complete result for a file: errors, warnings, the results of Check and
// the canonical form.
func results(t *testing.T, read func(string, []byte) (*File, error), data []byte) string {
	t.Helper()
	var b bytes.Buffer
	file, err := read("f.csv", data)
	fmt.Fprintln(&b, err, strings.Join(file.Warnings, "\n"), file.Warned)
	for i := range file.Sets {
		s := &file.Sets[i]
		fmt.Fprintln(&b, s.Number, s.Line, s.Len(), file.Check(s, topology.Default()))
	}
	expected, err := ParseExpected("f.expected.csv", []byte("*,outcome,*,committed,1\n1,outcome,line:2,committed,1\n*,value,(7),3,1\n"))
	if err != nil {
		t.Fatal(err)
	}
	fmt.Fprintln(&b, file.CheckExpected("f.expected.csv", expected, func(int) *topology.Topology { return topology.Default() }))
	if err := file.Format(&b); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

// Skim leads to the same results as Parse.
func TestSkim(t *testing.T) {
	testenv.Long(t)
	files := map[string]string{
		"empty": "", "no text": "a\x00b", "orphans": "F(n1)\n1,(2)\n", "named": "1,(A),\n,\"(A, B, 2)\",\n2,(C),\n",
		"other names": "1,F(S2),\"[S1, s2]\"\n,\"lf;F(1,2)\"\n",
		"untidy":      "Title\nSet Number;Transactions;Live Nodes;Contact Nodes\nSet 3;\"(21, 700, 2); (7)\n(8)\";S1 S2 S3;n1\n;-1002;\n;F(n3, n4);\nSet Number;Transactions;Live Nodes;Contact Nodes\n4;(9001);\nx;(1)\n;(2)\n#5;(3)\n4;(7)\n9\n",
		"many sets":   strings.Repeat("7,(1)\n8,(2)\n", 3000),
	}
	paths, err := filepath.Glob("../../../testsets/*.csv")
	if err != nil || len(paths) < 5 {
		t.Fatalf("%d files, %v", len(paths), err)
	}
	for _, path := range paths {
		data, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		files[filepath.Base(path)] = string(data)
	}
	for name, text := range files {
		if diff := cmp.Diff(results(t, Parse, []byte(text)), results(t, Layout{}.Skim, []byte(text))); diff != "" {
			t.Errorf("%s: -read +skimmed\n%s", name, diff)
		}
	}
}

// Of many errors and warnings the first ones are listed, and the others counted.
func TestVeryManyErrors(t *testing.T) {
	_, err := Parse("f.csv", []byte("1,(1)\n"+strings.Repeat(",(x!)\n", 5000)))
	lines := strings.Split(err.Error(), "\n")
	if len(lines) != MaxErrors+1 || !strings.HasPrefix(lines[0], "f.csv:2:") || lines[MaxErrors] != "f.csv:22:3: and 4980 more errors" {
		t.Errorf("%d lines, the last %s", len(lines), lines[len(lines)-1])
	}
	f, err := Parse("f.csv", []byte("1,(1)\n"+strings.Repeat(",-2\n", 5000)))
	if err != nil {
		t.Fatal(err)
	}
	if last := f.Warnings[len(f.Warnings)-1]; f.Warned != 5000 || len(f.Warnings) != MaxWarnings+1 || last != "f.csv:1002:2: warning: and 4000 more warnings" {
		t.Errorf("%d of %d warnings, the last %s", len(f.Warnings), f.Warned, last)
	}
	f, err = Parse("f.csv", []byte("1,(1)\n"+strings.Repeat(",(9001)\n", 5000)))
	if err != nil {
		t.Fatal(err)
	}
	if errs := f.Check(&f.Sets[0], topology.Default()); len(errs) != MaxErrors+1 || errs[MaxErrors].More != 4980 {
		t.Errorf("%d errors, the last stands for %d", len(errs), errs[len(errs)-1].More)
	}
}

func FuzzSkim(f *testing.F) {
	f.Add([]byte("Set,T\n1,\"(1, 2, 3); (4)\"\n,F(n1)\n2,(A)\n"))
	f.Fuzz(func(t *testing.T, data []byte) {
		if diff := cmp.Diff(results(t, Parse, data), results(t, Layout{}.Skim, data)); diff != "" {
			t.Errorf("-read +skimmed\n%s", diff)
		}
	})
}
