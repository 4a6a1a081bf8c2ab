package internal_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"paxbank/internal/topology"
)

func named(names map[int64]string) *topology.Topology {
	return &topology.Topology{
		Clusters:  []topology.Cluster{{ID: "c1", Nodes: []topology.Node{{ID: "n1"}}}},
		Items:     topology.ItemMap{Version: 1, Ranges: []topology.Range{{First: 1, Last: 9}}},
		ItemNames: names,
	}
}

func TestItemNames(t *testing.T) {
	top := named(map[int64]string{1: "A", 2: "B"})
	if err := top.Validate(); err != nil {
		t.Fatal(err)
	}
	if got := top.ItemName(2) + top.ItemName(3); got != "B3" {
		t.Errorf("items 2 and 3 have the names %q", got)
	}
	if diff := cmp.Diff(map[string]int64{"A": 1, "B": 2}, top.ItemsByName()); diff != "" {
		t.Error(diff)
	}
	if top.Hash() != named(nil).Hash() {
		t.Error("item names change the fingerprint")
	}
	for want, names := range map[string]map[int64]string{
		"items 1 and 2 are both named A": {1: "A", 2: "A"},
		"no cluster owns that item":      {10: "A"},
		`"7" cannot be the name`:         {1: "7"},
	} {
		if err := named(names).Validate(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v: got %v, want %s", names, err, want)
		}
	}
}

// Names of nodes and clusters are used in paths, so a topology with a name that leads
// out of a run directory is refused, whatever its source.
func TestNamesThatArePaths(t *testing.T) {
	long := strings.Repeat("n", 64)
	for name, ok := range map[string]bool{
		"n1": true, "node-a.example_3": true, "7": true, long: true, "_x": true, "c..d": true,
		"": false, "../../evil": false, "..": false, ".": false, ".ssh": false, "-rf": false, "a/b": false, `a\b`: false,
		"/etc/passwd": false, "a b": false, "a\x00": false, "a\n": false, "é": false, "a:b": false, "{id}": false, long + "n": false,
	} {
		if topology.ValidName(name) != ok {
			t.Errorf("ValidName(%q) is %t", name, !ok)
		}
		node, cluster := named(nil), named(nil)
		node.Clusters[0].Nodes[0].ID = name
		cluster.Clusters[0].ID = name
		for what, top := range map[string]*topology.Topology{"node": node, "cluster": cluster} {
			if err := top.Validate(); (err == nil) != ok {
				t.Errorf("%s %q: %v", what, name, err)
			} else if err != nil && name != "" && !strings.Contains(err.Error(), "do not begin with - or .") {
				t.Errorf("%s %q: %v does not name the valid characters", what, name, err)
			}
		}
	}
	top := named(nil)
	top.Clusters[0].Nodes = []topology.Node{{ID: "n1"}, {ID: "N1"}}
	if err := top.Validate(); err == nil || !strings.Contains(err.Error(), "node n1 and node N1 differ only in upper and lower case") {
		t.Errorf("n1 and N1: %v", err)
	}
}
