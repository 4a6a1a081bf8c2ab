package onconsole

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/witness"
	"paxbank/client/oracle"
	"paxbank/client/testset"
)

// Hypothesis settles what a record leaves open about the nodes: which of them LF failed, and whether those
// that came back had to catch up.
type Hypothesis struct {
	scenarios []oracle.Scenario // by cluster
	idleFrom  []int             // by cluster, as in a guess
	Replicas  []Replica
}

// Replica is a node or, with the ID "", whichever node of the cluster a console shows without its name.
type Replica struct {
	oracle.Replica
	Cluster int
}

// ReplicaOf returns whose balances an observation with a negative ID has.
func (h *Hypothesis) ReplicaOf(o *witness.Observation) *Replica { return &h.Replicas[-1-o.ID] }

// idle reports whether a cluster of a transfer is taken to commit nothing in a batch.
func (h *Hypothesis) idle(e *oracle.Expectation, c *testset.Command, batch int) bool {
	return slices.ContainsFunc([]int64{c.From, c.To}, func(item int64) bool {
		home, ok := e.Cluster(item)
		return ok && h.idleFrom[home] <= batch
	})
}

// guess is the part of a hypothesis about one cluster.
type guess struct {
	oracle.Scenario
	// idleFrom is the batch from which the cluster committed nothing, so that nodes which came back since
	// may lag.
	idleFrom int
	// Of the nodes that must be current: balances that differ from another's, and nodes that show none.
	conflicts, silent int
}

// Hypotheses yields all that the balances do not rule out at a glance, the likely ones first.
func (v *Evidence) Hypotheses(yield func(*Hypothesis) bool) {
	guesses := make([][]guess, len(v.Set.Topology.Clusters))
	for c := range guesses {
		guesses[c] = v.guesses(c)
	}
	for at := make([]int, len(guesses)); ; {
		h := &Hypothesis{}
		for c := range guesses {
			h.add(c, &guesses[c][at[c]])
		}
		if !yield(h) || !lists.NextCombination(at, guesses) {
			return
		}
	}
}

func (h *Hypothesis) add(cluster int, g *guess) {
	h.scenarios, h.idleFrom = append(h.scenarios, g.Scenario), append(h.idleFrom, g.idleFrom)
	unnamed := oracle.Replica{Live: true}
	for _, r := range g.Replicas {
		h.Replicas = append(h.Replicas, Replica{r, cluster})
		if unnamed.Until = max(unnamed.Until, r.Until); r.Live && r.After >= unnamed.After {
			unnamed.After, unnamed.Inherited = r.After, r.Inherited
		}
	}
	h.Replicas = append(h.Replicas, Replica{unnamed, cluster})
}

// guesses returns those for a cluster under which the current nodes agree, and the best of the others, which
// may explain a failure best.
func (v *Evidence) guesses(cluster int) (list []guess) {
	seen := map[string]bool{}
	for _, s := range v.Oracle.Scenarios(cluster) {
		limits := []int{math.MaxInt}
		for _, r := range s.Replicas {
			if r.Returned > 0 && !slices.Contains(limits, r.Returned) {
				limits = append(limits, r.Returned)
			}
		}
		for _, idleFrom := range limits {
			g := v.guess(cluster, s, idleFrom)
			if key := fmt.Sprint(g.Scenario, idleFrom); !seen[key] {
				seen[key], list = true, append(list, g)
			}
		}
	}
	slices.SortStableFunc(list, func(a, b guess) int { return cmp.Or(a.conflicts-b.conflicts, a.silent-b.silent) })
	agreeing := slices.DeleteFunc(slices.Clone(list), func(g guess) bool { return g.conflicts > 0 })
	if plain := list[slices.IndexFunc(list, func(g guess) bool { return g.idleFrom == math.MaxInt })]; plain.conflicts > 0 {
		return append(agreeing, plain)
	}
	return agreeing
}

func (v *Evidence) guess(cluster int, s oracle.Scenario, idleFrom int) guess {
	g, shown := guess{Scenario: s, idleFrom: idleFrom}, map[int64]int64{}
	g.Replicas = slices.Clone(s.Replicas)
	for i := range g.Replicas {
		r := &g.Replicas[i]
		if r.Returned > 0 && r.Returned < idleFrom {
			r.After, r.Inherited = r.Until, false
		}
		if !v.Current(*r) {
			continue
		}
		if len(v.byNode[r.ID]) == 0 {
			g.silent++
		}
		for _, b := range v.byNode[r.ID] {
			if other, ok := shown[b.Item]; !ok {
				shown[b.Item] = b.Balance
			} else if other != b.Balance && v.Oracle.Holds(cluster, *r, b.Item) && !v.UnknownStart[b.Item] {
				g.conflicts++
			}
		}
	}
	return g
}
