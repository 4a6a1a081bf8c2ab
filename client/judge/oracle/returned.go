package oracle

import (
	"slices"

	"paxbank/client/input/owners"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/internal/topology"
)

// A node that comes back may catch up by itself, or only with the next entry that its cluster
// commits. With Lenient semantics both are right: until then it may have what it had before.

// Commits says, by cluster, in which batches (from 1) it committed a transfer: true if it certainly
// did, false if it may have.
type Commits []map[int]bool

// CommitsOf derives them from what each transfer of a set came to, or may come to.
func CommitsOf(set *testset.Set, t *topology.Topology, o *owners.Map, committed func(command int) (may, must bool)) Commits {
	commits := make(Commits, len(t.Clusters))
	for c := range commits {
		commits[c] = map[int]bool{}
	}
	batch := 1
	for i := range set.Commands {
		c := &set.Commands[i]
		if c.Marker() {
			batch++
			continue
		}
		may, must := committed(i)
		if c.Kind != testset.Transfer || !may {
			continue
		}
		for _, item := range [...]int64{c.From, c.To} {
			if at, ok := o.At(item, i); ok {
				commits[at][batch] = commits[at][batch] || must
			}
		}
	}
	return commits
}

// Commits returns those that the prediction assumes.
func (e *Expectation) Commits() Commits {
	if e.opt.Commits != nil {
		return e.opt.Commits
	}
	commits := CommitsOf(e.set, e.topology, e.owners, func(i int) (may, must bool) {
		o := e.found[i].outcomes
		return o&committed != 0, o == committed
	})
	for _, batches := range commits {
		for k := 1; k <= e.last && e.opt.Unsupervised; k++ {
			if _, known := batches[k]; !known {
				batches[k] = false // a transfer that was sent again may commit in any batch
			}
		}
	}
	return commits
}

// Late reports whether a live node came back and may still lack what its cluster committed before,
// because nothing was committed since.
func (e *Expectation) Late(node string) bool {
	at, cluster, ok := e.node(node)
	return ok && slices.ContainsFunc(e.clusters[cluster].scenarios, func(w *scenario) bool { return w.live[at] && w.state[at].late })
}

// LateNodes returns the nodes of which Late is true at the end of a set that ran. opt has its Commits.
func LateNodes(set *testset.Set, t *topology.Topology, opt Options) (ids []string) {
	e := begin(set, t, opt, defaultLimits())
	for _, n := range t.Nodes() {
		if e.Late(n.ID) {
			ids = append(ids, n.ID)
		}
	}
	return ids
}

// outdated returns the nodes that may lack something at the end, for Options.Outdated.
func (e *Expectation) outdated() map[string]map[int64]int64 {
	if e.opt.Semantics != setting.Lenient {
		return nil
	}
	nodes, commits := map[string]map[int64]int64{}, e.Commits()
	for c, l := range e.clusters {
		last := 0
		for batch := range commits[c] {
			last = max(last, batch)
		}
		for _, w := range l.scenarios {
			for i, s := range w.state {
				if s.late || s.lo < last {
					nodes[l.names[i]] = nil
				}
			}
		}
	}
	return nodes
}
