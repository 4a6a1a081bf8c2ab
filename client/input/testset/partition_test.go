package testset

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"paxbank/internal/topology"
)

func TestPartitionGroups(t *testing.T) {
	top, err := topology.Uniform(2, 3, 6, 10)
	if err != nil {
		t.Fatal(err)
	}
	for text, want := range map[string][][]string{
		"P(n1 | n2, n3)":     {{"n1"}, {"n2", "n3"}},
		"P(c2 | n1)":         {{"n4", "n5", "n6"}, {"n1"}},
		"P(n1, c1, n1 | c2)": {{"n1", "n2", "n3"}, {"n4", "n5", "n6"}},
		"P(n1 | n5 | *)":     {{"n1"}, {"n5"}, {"n2", "n3", "n4", "n6"}},
		"P(n1, * | n5)":      {{"n1", "n2", "n3", "n4", "n6"}, {"n5"}},
		"P(* > n2)":          {{"n1", "n3", "n4", "n5", "n6"}, {"n2"}},
	} {
		list, err := new(Set).ParseTyped(text, top, nil)
		if err != nil || len(list) != 1 {
			t.Fatalf("%s: %v, %v", text, list, err)
		}
		c := list[0]
		if diff := cmp.Diff(want, c.Groups); diff != "" || c.Text != text || c.OneWay != strings.Contains(text, ">") {
			t.Errorf("%s is read as %s, one way %v (-want +got):\n%s", text, c.Text, c.OneWay, diff)
		}
	}
}

// Nodes have the names of the topology.
func TestPartitionOfNamedNodes(t *testing.T) {
	top, err := topology.ParseYAML("t.yaml", []byte("clusters: [{id: left, nodes: [{id: s1}, {id: s2}, {id: s3}], first_item: 1, last_item: 9}]\ninitial_balance: 1\n"))
	if err != nil {
		t.Fatal(err)
	}
	list, err := new(Set).ParseTyped("P(n1 | 2, s3); H(n1)", top, nil)
	if err != nil {
		t.Fatal(err)
	}
	if got := list[0].Text + " " + list[1].Text; got != "P(s1 | s2, s3) H(s1)" {
		t.Errorf("got %s", got)
	}
}

func TestPartitionOfALargeBank(t *testing.T) {
	top, err := topology.Uniform(17, 3, 51, 10)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := new(Set).ParseTyped("P(c1 | c2)", top, nil); err == nil || !strings.Contains(err.Error(), "up to 50 nodes, and this one has 51") {
		t.Errorf("got %v", err)
	}
}
