package onconsole

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/witness"
	"paxbank/client/oracle"
)

// A console is a student's own program, which runs a test set by itself and prints balances. The command LF stops
// whichever node leads, and the output need not say which one that was. This file lists the possibilities, so that each
// can be tested against the balances.
//
// A batch is the commands between two faults. An oracle.Scenario is one way in which the nodes of a cluster can have
// been live. It has an oracle.Replica for each node, with these fields:
//   - After: the node has applied at least the batches up to this one.
//   - Until: it has applied at most the batches up to this one.
//   - Returned: the batch in which it came back from a failure, or 0.
//   - Inherited: it may still show a state of an earlier set.
//
// A node is current if it must have applied all batches.

//
// For example, a set has a transfer, LF, and a second transfer. If n2 and n3 print the same balances and n1 prints
// others, the guess that LF stopped n2 has a conflict, because n1 and n3 would both be current. The guess that it
// stopped n1 has none.
//
// A node that comes back has to catch up only once its cluster commits something. So a guess also says from which batch
// on the cluster has been idle.

// Hypothesis settles what a console's output leaves open about the nodes: which of them LF has stopped, and whether a
// node that came back had to catch up.
type Hypothesis struct {
	// Replicas has all nodes, and for each cluster one more replica that stands for a node without a name.
	Replicas []Replica

	scenarios []oracle.Scenario // by cluster: which nodes are live in which batch
	idleFrom  []int             // by cluster: the batch from which it has committed nothing, or neverIdle
}

// neverIdle says that a cluster may commit until the end of the set.
const neverIdle = math.MaxInt

// Replica says how much of a set one node has applied. The ID "" stands for whichever node of the cluster a console
// shows without naming it.
type Replica struct {
	oracle.Replica
	Cluster int
}

// An observation is a balance or several that the console has printed, and that an execution must explain. That of a
// read has the position of its command as its ID. That of a replica's final balances has a negative ID: -1 for the
// first replica, -2 for the second.

// observationID returns the ID for observations of the replica at a position of Hypothesis.Replicas.
func observationID(replica int) int { return -1 - replica }

// isOfReplica reports whether an observation has the final balances of a replica, and not an answer.
func isOfReplica(observation *witness.Observation) bool { return observation.ID < 0 }

// ReplicaOf returns the replica whose final balances an observation has. The observation must not be an answer.
func (h *Hypothesis) ReplicaOf(observation *witness.Observation) *Replica {
	return &h.Replicas[-1-observation.ID]
}

// Hypotheses yields each combination of guesses, one for each cluster, about which nodes a leader failure (LF) has
// stopped and whether nodes that came back had to catch up. It skips most guesses that the printed balances rule out,
// and begins with the likely ones.
func (ev *Evidence) Hypotheses(yield func(*Hypothesis) bool) {
	var guesses [][]clusterGuess
	for cluster := range ev.Set.Topology.Clusters {
		guesses = append(guesses, guessesFor(ev, cluster))
	}

	choice := make([]int, len(guesses)) // by cluster: the position of its guess
	for {
		hypothesis := &Hypothesis{}
		for cluster := range guesses {
			hypothesis.add(cluster, &guesses[cluster][choice[cluster]])
		}
		if !yield(hypothesis) || !lists.NextCombination(choice, guesses) {
			return
		}
	}
}

// add appends the guess about which nodes of the next cluster were live when, and those nodes. It also appends a
// nameless replica for balances printed without a node, which counts as the live node that has come furthest.
func (h *Hypothesis) add(cluster int, guess *clusterGuess) {
	h.scenarios = append(h.scenarios, guess.scenario)
	h.idleFrom = append(h.idleFrom, guess.idleFrom)

	// A node without a name is taken to be the live node that has come furthest.
	unnamed := oracle.Replica{Live: true}
	for _, replica := range guess.scenario.Replicas {
		h.Replicas = append(h.Replicas, Replica{replica, cluster})

		unnamed.Until = max(unnamed.Until, replica.Until)
		if replica.Live && replica.After >= unnamed.After {
			unnamed.After = replica.After
			unnamed.Inherited = replica.Inherited
		}
	}
	h.Replicas = append(h.Replicas, Replica{unnamed, cluster})
}

// clusterGuess is the part of a hypothesis that concerns one cluster.
type clusterGuess struct {
	scenario oracle.Scenario
	// idleFrom is the batch from which the cluster has committed nothing, or neverIdle. A node that came back since
	// then need not have caught up.
	idleFrom int

	// What speaks against the guess, among the nodes that it takes to be current:
	conflicts   int // balances on which two such nodes disagree
	silentNodes int // nodes that show no balance
}

// guessesFor returns guesses about which nodes of a cluster were stopped, and from when it committed nothing. It keeps
// those under which the up-to-date nodes print equal balances, those with the fewest silent nodes first. If every guess
// in which the cluster keeps committing has a conflict, the best of these is appended, so that the ordinary case is
// always among the guesses and the result is never empty.
func guessesFor(ev *Evidence, cluster int) []clusterGuess {
	var guesses []clusterGuess
	seen := map[string]bool{}
	for _, scenario := range ev.Oracle.Scenarios(cluster) {
		for _, idleFrom := range possibleIdleTimes(scenario) {
			guess := newGuess(ev, cluster, scenario, idleFrom)
			if key := fmt.Sprint(guess.scenario, idleFrom); !seen[key] {
				seen[key] = true
				guesses = append(guesses, guess)
			}
		}
	}
	slices.SortStableFunc(guesses, func(a, b clusterGuess) int {
		return cmp.Or(a.conflicts-b.conflicts, a.silentNodes-b.silentNodes)
	})

	agreeing := lists.Filtered(guesses, func(guess clusterGuess) bool { return guess.conflicts == 0 })
	plainest := guesses[slices.IndexFunc(guesses, func(guess clusterGuess) bool { return guess.idleFrom == neverIdle })]
	if plainest.conflicts > 0 {
		return append(agreeing, plainest)
	}
	return agreeing
}

// possibleIdleTimes returns the batches from which a cluster may be assumed to have committed nothing: neverIdle, and
// each batch in which a node of the scenario has come back.
func possibleIdleTimes(scenario oracle.Scenario) []int {
	batches := []int{neverIdle}
	for _, replica := range scenario.Replicas {
		if replica.Returned > 0 {
			batches = lists.Including(batches, replica.Returned)
		}
	}
	return batches
}

// newGuess returns the guess that a cluster's nodes were live as a scenario says, and that it has committed nothing
// from the batch idleFrom on. It counts the nodes that must then be up to date but print nothing, and the balances on
// which such nodes disagree.
func newGuess(ev *Evidence, cluster int, scenario oracle.Scenario, idleFrom int) clusterGuess {
	scenario.Replicas = slices.Clone(scenario.Replicas)
	guess := clusterGuess{scenario: scenario, idleFrom: idleFrom}

	firstShown := map[int64]int64{} // by item
	for i := range scenario.Replicas {
		replica := &scenario.Replicas[i]
		if hasCaughtUp := 0 < replica.Returned && replica.Returned < idleFrom; hasCaughtUp {
			replica.After = replica.Until
			replica.Inherited = false
		}
		if !ev.MustBeUpToDate(*replica) {
			continue
		}

		if len(ev.byNode[replica.ID]) == 0 {
			guess.silentNodes++
		}
		for _, printed := range ev.byNode[replica.ID] {
			first, shownBefore := firstShown[printed.Item]
			if !shownBefore {
				firstShown[printed.Item] = printed.Balance
			} else if first != printed.Balance && isJudgedOn(ev, &Replica{*replica, cluster}, printed.Item) {
				guess.conflicts++
			}
		}
	}
	return guess
}

// holdsItem reports whether a replica certainly has an item. That is in doubt if the item may have moved.
func holdsItem(ev *Evidence, replica *Replica, item int64) bool {
	return ev.Oracle.Holds(replica.Cluster, replica.Replica, item)
}

// isJudgedOn reports whether an item's balance on a replica can be judged: the replica has the item, and its balance at
// the start is known.
func isJudgedOn(ev *Evidence, replica *Replica, item int64) bool {
	return holdsItem(ev, replica, item) && !ev.UnknownStart[item]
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
		if replica.Live && replica.After == furthest && ev.Oracle.Holds(cluster, replica, item) {
			nodes = append(nodes, replica.ID)
		}
	}
	return nodes
}

// accessIn returns whether it is certain, possible or ruled out that both clusters of the transfer at a position have a
// majority and reach each other in a batch. The hypothesis says which nodes are live then.
func accessIn(ev *Evidence, h *Hypothesis, command, batch int) oracle.Access {
	transfer := &ev.Commands[command]
	return ev.Oracle.Access(h.scenarios, transfer.From, transfer.To, batch)
}

// mayCommitLater reports whether the transfer at a position may have lacked a majority when it was sent, or is left
// from an earlier set. It may then commit whenever there is a majority: its client sends it again, or a new leader
// finds it.
func mayCommitLater(ev *Evidence, h *Hypothesis, command int) bool {
	return ev.isFromEarlierSet(command) || !accessIn(ev, h, command, ev.BatchOf(command)).Certain
}

// isIdleIn reports whether a hypothesis says that a cluster of the transfer at a position commits nothing in a batch.
func isIdleIn(ev *Evidence, h *Hypothesis, command, batch int) bool {
	transfer := &ev.Commands[command]
	return slices.ContainsFunc([]int64{transfer.From, transfer.To}, func(item int64) bool {
		cluster, known := ev.Oracle.Cluster(item)
		return known && h.idleFrom[cluster] <= batch
	})
}
