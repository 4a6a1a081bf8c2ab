package course

import (
	"cmp"
	"fmt"
	"slices"

	"paxbank/internal/topology"
)

// Bank has the numbers of a bank whose clusters have equal sizes. nil means that nothing was
// said. The fields are flags of the commands that take a test set.
type Bank struct {
	Clusters        *int   `placeholder:"N" help:"Number of clusters (default 3)."`
	NodesPerCluster *int   `placeholder:"N" help:"Nodes in a cluster (default 3)."`
	Items           *int64 `placeholder:"N" help:"Number of items (default 9000)."`
	InitialBalance  *int64 `placeholder:"N" help:"Initial balance of every item (default 10)."`
}

// Empty reports whether no number was said.
func (b Bank) Empty() bool { return b == Bank{} }

// Over returns b with the numbers of other where b has none.
func (b Bank) Over(other Bank) Bank {
	return Bank{cmp.Or(b.Clusters, other.Clusters), cmp.Or(b.NodesPerCluster, other.NodesPerCluster), cmp.Or(b.Items, other.Items), cmp.Or(b.InitialBalance, other.InitialBalance)}
}

// value returns what p points to, or the default.
func value[T any](p *T, otherwise T) T { return *cmp.Or(p, &otherwise) }

// The built-in bank.
const (
	defaultClusters, defaultNodes = 3, 3
	defaultItems                  = 9000
)

// OrBuiltIn returns b with the numbers of the built-in bank where b has none.
func (b Bank) OrBuiltIn() Bank {
	return b.Over(Bank{new(defaultClusters), new(defaultNodes), new(int64(defaultItems)), new(int64(topology.DefaultBalance))})
}

// topology returns the bank, with the built-in numbers where nothing was said. If items have
// names, there are as many items as names.
func (b Bank) topology(names []string) (*topology.Topology, error) {
	items := value(b.Items, defaultItems)
	if b.Items == nil && len(names) > 0 {
		items = int64(len(names))
	}
	t, err := topology.Uniform(value(b.Clusters, defaultClusters), value(b.NodesPerCluster, defaultNodes), items, value(b.InitialBalance, topology.DefaultBalance))
	if err != nil {
		return nil, err
	}
	if int64(len(names)) > items {
		return nil, fmt.Errorf("%d items cannot have %d names", items, len(names))
	}
	if len(names) > 0 {
		t.ItemNames = map[int64]string{}
		for i, name := range names {
			t.ItemNames[int64(i)+1] = name
		}
	}
	return t, t.Validate()
}

// Args returns the numbers as flags.
func (b Bank) Args() []string {
	return slices.Concat(flag("--clusters", b.Clusters), flag("--nodes-per-cluster", b.NodesPerCluster),
		flag("--items", b.Items), flag("--initial-balance", b.InitialBalance))
}

func flag[T any](name string, value *T) []string {
	if value == nil {
		return nil
	}
	return []string{name, fmt.Sprint(*value)}
}
