package plan

import (
	"paxbank/client/input/course"
	"paxbank/client/input/testset"
)

// Bank are the flags that choose a topology for commands without a test set.
type Bank struct {
	Topology        string `placeholder:"FILE" help:"Topology file (YAML)."`
	Clusters        *int   `placeholder:"N" help:"Number of clusters (default 3)."`
	NodesPerCluster *int   `placeholder:"N" help:"Nodes in a cluster (default 3)."`
	Items           *int64 `placeholder:"N" help:"Number of items (default 9000)."`
	InitialBalance  *int64 `placeholder:"N" help:"Initial balance of every item."`
}

// Options returns the flags as a command with a test set has them.
func (b *Bank) Options() Options {
	o := Options{Bank: course.Bank{Clusters: b.Clusters, NodesPerCluster: b.NodesPerCluster, Items: b.Items, InitialBalance: b.InitialBalance}}
	if b.Topology != "" {
		o.Topology = []string{b.Topology}
	}
	return o
}

// Blank returns the plan of a command without a test set: one empty set, whose bank, course and rules are chosen as
// Read chooses them. The numbers in own come after the flags and before the course.
func (s *Options) Blank(own course.Bank) (*Plan, error) {
	p := &Plan{File: &testset.File{}}
	c, err := s.choices(p, own)
	if err != nil {
		return nil, err
	}
	p.Sets = []Set{{Topology: c.common}}
	return p, nil
}
