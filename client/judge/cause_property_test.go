package judge

import (
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"
)

var modelRecords = flag.Int("records", 300, "records of the model bank whose causes are checked")

// untrue returns what a cause names that is not true of the model's bug, or "".
func (m *model) untrue(c *Cause) string {
	isTrue := func(name string) bool {
		return slices.Contains(m.names, name)
	}
	general := slices.Contains(vague, c.Name) || c.Name == "replicas-differ"
	switch {
	case c.Line != 0 && !slices.Contains(m.lines, c.Line):
		return "line"
	case slices.ContainsFunc(c.Nodes, func(id string) bool { return !slices.Contains(m.culprit, id) }):
		return "node"
	case !isTrue(c.Name) && !slices.Contains(vague, c.Name):
		return "mistake"
	case general && c.Suspects != nil && !slices.ContainsFunc(c.Suspects, isTrue):
		return "list of suspects"
	}
	return ""
}

func (m *model) String() string {
	var text strings.Builder
	for i, row := range m.rows {
		fmt.Fprintf(&text, "\n  %2d %s", i+1, row)
		for _, c := range m.set.Calls {
			if c.Command.Line == i+1 {
				fmt.Fprintf(&text, " %s %s %d", c.Node, c.Outcome, c.Value)
			}
		}
	}
	return text.String()
}

func TestModelWithoutABugPasses(t *testing.T) {
	for seed := range uint64(60) {
		m := newModel(t, seed, nil)
		if v := Judge(m.set, nil); v.Verdict != Pass {
			t.Fatalf("seed %d: %q%s", seed, bad(v), m)
		}
	}
}

// leavesItsStatement reports whether the first cause names a line, and the clearest statement marks only others.
func leavesItsStatement(v *SetVerdict) bool {
	if v.Causes[0].Line == 0 || v.Statements == nil || v.Statements[0].Marks == nil {
		return false
	}
	return !slices.ContainsFunc(v.Statements[0].Marks, func(m Mark) bool { return m.Line == v.Causes[0].Line })
}

// No cause names a wrong node, line or mistake, and most name the right line or node.
func TestCausesOfAModelBankAreTrue(t *testing.T) {
	records := *modelRecords
	failed, located, wrong := 0, 0, 0
	for seed := uint64(0); failed < records; seed++ {
		m := newModel(t, seed, &modelBugs[seed%uint64(len(modelBugs))])
		v := Judge(m.set, nil)
		if v.Verdict == Pass { // the bug found no request to hit, or has left no trace
			continue
		}
		failed++
		if len(v.Causes) > 0 && (v.Causes[0].Line != 0 || len(v.Causes[0].Nodes) > 0) {
			located++
		}
		if len(v.Causes) == 1 && leavesItsStatement(&v) {
			t.Errorf("seed %d: the cause names line %d, and the statement %+v%s", seed, v.Causes[0].Line, v.Statements[0].Marks, m)
		}
		for i := range v.Causes {
			c := &v.Causes[i]
			if what := m.untrue(c); what != "" {
				if wrong++; wrong <= 4 {
					t.Errorf("seed %d: a wrong %s for %s in lines %v on %v: %+v%s", seed, what, m.bug.names[0], m.lines, m.culprit, *c, m)
				}
				break
			}
		}
	}
	t.Logf("%d records: %d with a wrong cause, %d with a line or node", records, wrong, located)
	if located < records*80/100 {
		t.Errorf("only %d of %d causes name a line or node", located, records)
	}
}

// In these records, only the state of a failed node as a whole is impossible.
func TestAFailedNodeWithAnImpossibleStateGetsAStatement(t *testing.T) {
	for _, seed := range []uint64{6376, 9910} {
		m := newModel(t, seed, &modelBugs[seed%uint64(len(modelBugs))])
		v := Judge(m.set, nil)
		if len(v.Statements) == 0 || !slices.Contains(m.lines, v.Causes[0].Line) {
			t.Errorf("seed %d: %+v, with %d statements%s", seed, v.Causes, len(v.Statements), m)
		}
	}
}

// In these records, a wrong explanation fits by a rare coincidence.
func TestCoincidencesOfAModelBank(t *testing.T) {
	for _, seed := range []uint64{
		4684, 15259, 15991, 18211, 27217, 34569, 53295, 56893, 63726, 66541, 87260, 99563, 120004, 129953,
		5007041, 5063487, 5100271, 5106509, 9021421,
	} {
		m := newModel(t, seed, &modelBugs[seed%uint64(len(modelBugs))])
		causes := Judge(m.set, nil).Causes
		if len(causes) == 0 || slices.ContainsFunc(causes, func(c Cause) bool { return m.untrue(&c) != "" }) {
			t.Errorf("seed %d: %+v%s", seed, causes, m)
		}
	}
}
