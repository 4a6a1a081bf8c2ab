package onconsole

import (
	"math"
	"slices"

	"paxbank/client/judge/oracle"
	"paxbank/client/support/lists"
)

// This file has the hypotheses under which the output of a console is judged. The command LF stops whichever node
// leads, and the output need not say which one that was. Each possibility is a hypothesis.
//
// For example, a set has a transfer, LF, and a second transfer. Fault commands divide a set into batches, so this one
// has two. Under the hypothesis that LF stopped n1, that node has applied at most batch 1, while n2 and n3 must have
// both.

// Hypothesis settles what a console's output leaves open about the nodes: which of them LF has stopped, and whether a
// node that came back had to catch up.
type Hypothesis struct {
	// Replicas has all nodes, and for each cluster one more replica with the ID unnamedNode.
	Replicas []Replica

	scenarios []oracle.Scenario // by cluster: which nodes are live in which batch
	// idleFrom has, by cluster, the batch from which it has committed nothing, or neverIdle. A node that came back
	// since then need not have caught up.
	idleFrom []int
}

// neverIdle says that a cluster may commit until the end of the set.
const neverIdle = math.MaxInt

// Replica says how much of a set one node has applied: at least the batches up to After, and at most those up to Until.
// If Inherited is true, it may still show the state of an earlier set.
type Replica struct {
	oracle.Replica
	Cluster int
}

// Hypotheses yields each combination of guesses, one for each cluster, about which nodes a leader failure (LF) has
// stopped and whether nodes that came back had to catch up. It skips most guesses that the printed balances rule out,
// and begins with the likely ones.
func (ev *Evidence) Hypotheses(yield func(*Hypothesis) bool) {
	var guesses [][]clusterGuess // by cluster
	for cluster := range ev.Set.Topology.Clusters {
		guesses = append(guesses, plausibleGuesses(ev, cluster))
	}

	choice := make([]int, len(guesses)) // by cluster: the position of its guess
	for {
		hypothesis := &Hypothesis{}
		for cluster := range guesses {
			hypothesis.addCluster(cluster, &guesses[cluster][choice[cluster]])
		}
		if !yield(hypothesis) || !lists.NextCombination(choice, guesses) {
			return
		}
	}
}

// addCluster appends the guess for the next cluster, and the replicas that follow from it.
func (h *Hypothesis) addCluster(cluster int, guess *clusterGuess) {
	h.scenarios = append(h.scenarios, guess.scenario)
	h.idleFrom = append(h.idleFrom, guess.idleFrom)

	// Balances that are printed without a node's name are taken to be from the live node that has come furthest.
	unnamed := oracle.Replica{ID: unnamedNode, Live: true}
	for _, replica := range guess.scenario.Replicas {
		h.Replicas = append(h.Replicas, Replica{replica, cluster})

		unnamed.Until = max(unnamed.Until, replica.Until)
		if isFurthestSoFar := replica.After >= unnamed.After; replica.Live && isFurthestSoFar {
			unnamed.After = replica.After
			unnamed.Inherited = replica.Inherited
		}
	}
	h.Replicas = append(h.Replicas, Replica{unnamed, cluster})
}

// certainlyHoldsItem reports whether a replica certainly has an item. That is in doubt if the item may have moved.
func certainlyHoldsItem(ev *Evidence, replica *Replica, item int64) bool {
	return ev.Oracle.Holds(replica.Cluster, replica.Replica, item)
}

// upToDateReplicas returns the replicas that must have applied the whole set under a hypothesis.
func upToDateReplicas(ev *Evidence, h *Hypothesis) []Replica {
	return lists.Filtered(h.Replicas, func(replica Replica) bool { return ev.MustBeUpToDate(replica.Replica) })
}

// canBeJudgedOn reports whether an item's balance on a replica can be judged: the replica has the item, and its balance
// at the start is known.
func canBeJudgedOn(ev *Evidence, replica *Replica, item int64) bool {
	return certainlyHoldsItem(ev, replica, item) && !ev.UnknownStart[item]
}

// nodesThatMustShow returns the nodes that must show the final balance of an item under a hypothesis. These are the
// live nodes of its cluster that have applied as much as any node can have.
func nodesThatMustShow(ev *Evidence, h *Hypothesis, item int64) (nodes []string) {
	cluster, known := ev.Oracle.Cluster(item)
	if !known {
		return nil
	}

	replicas := h.scenarios[cluster].Replicas
	furthest := slices.MaxFunc(replicas, func(a, b oracle.Replica) int { return a.Until - b.Until }).Until
	for _, replica := range replicas {
		mustHaveAll := replica.After == furthest
		if replica.Live && mustHaveAll && ev.Oracle.Holds(cluster, replica, item) {
			nodes = append(nodes, replica.ID)
		}
	}
	return nodes
}

// accessIn says whether it is certain, possible or ruled out that both clusters of the transfer at a position have a
// majority and reach each other in a batch. The hypothesis says which nodes are live then.
func accessIn(ev *Evidence, h *Hypothesis, position, batch int) oracle.Access {
	transfer := &ev.Commands[position]
	return ev.Oracle.Access(h.scenarios, transfer.From, transfer.To, batch)
}

// mayCommitLater reports whether the transfer at a position may have lacked a majority when it was sent, or is left
// from an earlier set. It may then commit whenever there is a majority: its client sends it again, or a new leader
// finds it.
func mayCommitLater(ev *Evidence, h *Hypothesis, position int) bool {
	return ev.isFromEarlierSet(position) || !accessIn(ev, h, position, ev.BatchOf(position)).Certain
}

// isIdleIn reports whether a hypothesis says that a cluster of the transfer at a position commits nothing in a batch.
func isIdleIn(ev *Evidence, h *Hypothesis, position, batch int) bool {
	transfer := &ev.Commands[position]
	return slices.ContainsFunc([]int64{transfer.From, transfer.To}, func(item int64) bool {
		cluster, known := ev.Oracle.Cluster(item)
		return known && h.idleFrom[cluster] <= batch
	})
}
