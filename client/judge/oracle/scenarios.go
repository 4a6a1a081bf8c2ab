package oracle

import "fmt"

// Scenario is one way in which the fault commands of a set can have left a cluster. There are several if it
// is not known which nodes LF failed.
type Scenario struct {
	Replicas []Replica
	variant  variant
}

// String describes all that distinguishes a scenario from others.
func (s Scenario) String() string {
	return fmt.Sprint(s.Replicas, s.variant.quorums, s.variant.leaders)
}

// Replica says what a node has applied at the end of a set.
type Replica struct {
	ID   string
	Live bool
	// It has a state from the end of batch After to the end of batch Until; batch 0 is the start.
	After, Until int
	// Inherited: or it has the state that an earlier set left on it.
	Inherited bool
	// Returned is the batch since which a node that may still lag is back in a cluster with a quorum, or 0.
	// It has caught up if the cluster has committed a transfer since.
	Returned int
}

// Batches returns the number of batches: one before each fault command, and one after the last.
func (e *Expectation) Batches() int { return e.last }

// Scenarios returns those of a cluster.
func (e *Expectation) Scenarios(cluster int) (list []Scenario) {
	l := e.clusters[cluster]
	for _, v := range l.variants {
		for _, w := range v.scenarios {
			s := Scenario{variant: v}
			for i, h := range w.state {
				r := Replica{ID: l.names[i], Live: w.live[i] && !w.imprecise, After: h.lo, Until: h.hi, Inherited: h.any}
				if r.Live && h.late && l.cuts.None() {
					r.Returned = h.returned
				}
				s.Replicas = append(s.Replicas, r)
			}
			list = append(list, s)
		}
	}
	return list
}

// Holds reports whether a replica of a cluster certainly has an item, which may have moved.
func (e *Expectation) Holds(cluster int, r Replica, item int64) bool {
	home, ok := e.Cluster(item)
	return ok && home == cluster && !e.absent(item, cluster, replicaState{lo: r.After})
}

// Access says how the clusters of two items can work together in a batch.
type Access struct {
	// Possible and Certain: both may have, and do have, a quorum and reach each other.
	Possible, Certain bool
	Cross             bool    // the items may be in different clusters
	Quorum            [2]bool // the cluster of each item may have one
}

// Access returns that of two items of the bank, with a scenario for each cluster.
func (e *Expectation) Access(scenarios []Scenario, from, to int64, batch int) Access {
	variants := make([]variant, 0, 8)
	for i := range scenarios {
		variants = append(variants, scenarios[i].variant)
	}
	a, span := Access{Certain: true}, e.batches[batch-1]
	for _, own := range e.owners.Possible(from, span.begin, span.end) {
		for _, other := range e.owners.Possible(to, span.begin, span.end) {
			q := variants[own].quorums[batch]
			joint, _ := e.joint(variants, own, other, batch)
			a.Possible = a.Possible || q != noQuorum && joint != noQuorum
			a.Certain = a.Certain && q == hasQuorum && joint == hasQuorum
			a.Cross = a.Cross || own != other
			a.Quorum = [2]bool{a.Quorum[0] || q != noQuorum, a.Quorum[1] || variants[other].quorums[batch] != noQuorum}
		}
	}
	return a
}

// MayBeLocked reports whether transfer i may find an item locked by another command, and give up.
func (e *Expectation) MayBeLocked(i int) bool { return e.found[i].locked }
