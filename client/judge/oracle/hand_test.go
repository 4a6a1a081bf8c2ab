package oracle

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/internal/topology"
)

const testsets = "../../../testsets"

func load(t testing.TB, name string) *testset.File {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(testsets, name))
	if err != nil {
		t.Fatal(err)
	}
	file, err := testset.Parse(name, data)
	if err != nil {
		t.Fatal(err)
	}
	top := bankOf(t, name)
	for i := range file.Sets {
		if errs := file.Check(&file.Sets[i], top); len(errs) > 0 {
			t.Fatal(errs)
		}
	}
	return file
}

func rows(t testing.TB, name string) []testset.Expectation {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(testsets, name))
	if err != nil {
		t.Fatal(err)
	}
	out, err := testset.ParseExpected(name, data)
	if err != nil {
		t.Fatal(err)
	}
	return out
}

// bankOf returns the topology of a test set of the repository.
func bankOf(t testing.TB, name string) *topology.Topology {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(testsets, strings.TrimSuffix(name, ".csv")+".yaml"))
	if os.IsNotExist(err) {
		return topology.Default()
	}
	if err != nil {
		t.Fatal(err)
	}
	top, err := topology.ParseYAML(name, data)
	if err != nil {
		t.Fatal(err)
	}
	return top
}

func expect(t testing.TB, set *testset.Set, top *topology.Topology, opt Options) *Expectation {
	t.Helper()
	e, err := Expect(set, top, opt)
	if err != nil {
		t.Fatal(err)
	}
	return e
}

// The predictions for the test sets of the repository are unique and equal the expected
// files, which a model derived from the rules without it.
func TestHandDerivedFiles(t *testing.T) {
	for _, name := range []string{"course.csv", "walkthrough.csv", "shape-4x5.csv", "shape-1x1.csv", "bulk-30000.csv", "partitions.csv", "resharding.csv", "levels.csv"} {
		t.Run(name, func(t *testing.T) {
			file, top := load(t, name), bankOf(t, name)
			expected := rows(t, strings.TrimSuffix(name, ".csv")+".expected.csv")
			compared := 0
			for i := range file.Sets {
				set := &file.Sets[i]
				e := expect(t, set, top, Options{})
				for k := range set.Commands {
					if _, ok := e.Commands[k].Must(); !ok && !set.Commands[k].Marker() && !set.Commands[k].Level.Local() {
						t.Errorf("set %d, line %d: %s is open: %v (%s)", set.Number, set.Commands[k].Line, set.Commands[k].Text, e.Commands[k].Outcomes, e.Why(k))
					}
				}
				for j := range expected {
					if row := &expected[j]; row.Applies(set.Number) {
						compared += agrees(t, e, set, new(row.Under(set, top, nil)))
					}
				}
			}
			if compared < len(expected)/2 {
				t.Errorf("only %d of %d rows were compared", compared, len(expected))
			}
		})
	}
}

// agrees compares a row of an expected file with the prediction: every allowed
// result must satisfy the row, unless it depends on the node that the second LF failed.
// It returns the number of comparisons.
func agrees(t *testing.T, e *Expectation, set *testset.Set, row *testset.Expectation) int {
	t.Helper()
	n := 0
	where := fmt.Sprintf("set %d: %s %s", set.Number, row.Check, row.Target)
	switch row.Check {
	case testset.CheckOutcome, testset.CheckValue:
		for k, c := range set.Commands {
			if !row.Matches(c) {
				continue
			}
			n++
			x := &e.Commands[k]
			if row.Check == testset.CheckOutcome && slices.ContainsFunc(x.Outcomes, func(o outcome.Outcome) bool { return !row.HoldsOutcome(o) }) {
				t.Errorf("%s: expected %s, the oracle says %v (%s)", where, row.Expected, x.Outcomes, e.Why(k))
			}
			must, _ := x.Must()
			if row.Check == testset.CheckValue && (must != outcome.Value || x.Values.List == nil || slices.ContainsFunc(x.Values.List, func(v int64) bool { return !row.Holds(float64(v)) })) {
				t.Errorf("%s: expected %s, the oracle says %v", where, row.Expected, x.Values)
			}
		}
	case testset.CheckBalance:
		cluster, sure := e.Cluster(row.Item)
		if !sure { // PrintReshard may have moved it anywhere
			if v, known := e.anywhere(row.Item); !known || !row.Holds(float64(v.Lo)) || !row.Holds(float64(v.Hi)) {
				t.Errorf("%s: expected %s, the oracle says %v", where, row.Expected, v)
			}
			return 1
		}
		for _, node := range e.topology.Clusters[cluster].Nodes {
			live, sure := e.Live(node.ID)
			if row.Node != "" && row.Node != node.ID || row.Node == "" && !(live && sure && !e.Behind(node.ID)) {
				continue
			}
			n++
			v, known := e.Balance(node.ID, row.Item)
			if known && e.Behind(node.ID) && row.Holds(float64(v.Lo)) && row.Holds(float64(v.Hi)) {
				continue // it has everything, or what it had before, or something in between
			}
			if single, ok := v.Single(); !known || !ok || !row.Holds(float64(single)) {
				if known && !ok && slices.ContainsFunc(v.List, func(b int64) bool { return row.Holds(float64(b)) }) && !sure {
					continue
				}
				t.Errorf("%s on %s: expected %s, the oracle says %v (%s)", where, node.ID, row.Expected, v, e.WhyBalance(node.ID))
			}
		}
	}
	return n
}

// The CSV output is a valid expected file for its test set.
func TestCSVReadsBack(t *testing.T) {
	for _, name := range []string{"course.csv", "walkthrough.csv", "shape-4x5.csv", "shape-1x1.csv", "partitions.csv", "resharding.csv", "levels.csv"} {
		file, top := load(t, name), bankOf(t, name)
		var out strings.Builder
		for i := range file.Sets {
			out.WriteString(expect(t, &file.Sets[i], top, Options{}).CSV(i == 0))
		}
		back, err := testset.ParseExpected("e.csv", []byte(out.String()))
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		for _, e := range file.CheckExpected("e.csv", back, func(int) *topology.Topology { return top }) {
			t.Errorf("%s: %v", name, e)
		}
		if len(back) < 5 {
			t.Errorf("%s: only %d rows", name, len(back))
		}
		for i := range file.Sets {
			e := expect(t, &file.Sets[i], top, Options{})
			for j := range back {
				if back[j].Applies(file.Sets[i].Number) {
					agrees(t, e, &file.Sets[i], new(back[j].Under(&file.Sets[i], top, nil)))
				}
			}
		}
	}
}
