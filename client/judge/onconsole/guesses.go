package onconsole

import (
	"cmp"
	"fmt"
	"slices"

	"paxbank/client/judge/oracle"
	"paxbank/client/support/lists"
)

// This file guesses what has happened to the nodes of one cluster, where the output of a console does not say. Two
// things are open.
//
// The first is which node the command LF has stopped, since it stops whichever node leads. For example, a set has a
// transfer, LF, and a second transfer. n2 and n3 print the same balances, and n1 prints others. The guess that LF
// stopped n2 has a conflict, because n1 and n3 would both be up to date. The guess that it stopped n1 has none.
//
// The second is whether a node that came back had to catch up. It has to only once its cluster commits something. So a
// guess may say that the cluster has been idle since the node's return. Time is counted in batches, which are the
// commands between two faults.

// clusterGuess is the part of a hypothesis that concerns one cluster.
type clusterGuess struct {
	// scenario says which nodes were live when, and which batches each has applied.
	scenario oracle.Scenario
	// idleFrom is the batch from which the cluster has committed nothing, or neverIdle.
	idleFrom int

	// What speaks against the guess, among the nodes that it takes to be up to date:
	conflicts   int // balances on which two such nodes disagree
	silentNodes int // nodes that show no balance
}

// plausibleGuesses returns the guesses for a cluster that have no conflict, those with the fewest silent nodes first.
// The result always includes a guess in which the cluster is never idle. If all such guesses have conflicts, the best
// of them comes last, so that a failure can be reported under an ordinary assumption.
func plausibleGuesses(ev *Evidence, cluster int) []clusterGuess {
	guesses := allGuesses(ev, cluster)
	slices.SortStableFunc(guesses, func(a, b clusterGuess) int {
		return cmp.Or(a.conflicts-b.conflicts, a.silentNodes-b.silentNodes)
	})
	withoutConflict := lists.Filtered(guesses, func(guess clusterGuess) bool { return guess.conflicts == 0 })

	isNeverIdle := func(guess clusterGuess) bool { return guess.idleFrom == neverIdle }
	bestNeverIdle := guesses[slices.IndexFunc(guesses, isNeverIdle)]
	if bestNeverIdle.conflicts > 0 {
		return append(withoutConflict, bestNeverIdle)
	}
	return withoutConflict
}

// allGuesses returns a guess for each scenario of a cluster and each batch from which it may be idle, without
// duplicates.
func allGuesses(ev *Evidence, cluster int) (guesses []clusterGuess) {
	seen := map[string]bool{}
	for _, scenario := range ev.Oracle.Scenarios(cluster) {
		for _, idleFrom := range possibleIdleTimes(scenario) {
			guess := clusterGuess{scenario: withReturnedNodesCaughtUp(scenario, idleFrom), idleFrom: idleFrom}
			if key := fmt.Sprint(guess.scenario, idleFrom); !seen[key] {
				seen[key] = true
				guess.conflicts, guess.silentNodes = countObjections(ev, cluster, guess.scenario)
				guesses = append(guesses, guess)
			}
		}
	}
	return guesses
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

// withReturnedNodesCaughtUp returns a copy of a scenario in which the nodes that came back before the batch idleFrom
// have caught up.
func withReturnedNodesCaughtUp(scenario oracle.Scenario, idleFrom int) oracle.Scenario {
	scenario.Replicas = slices.Clone(scenario.Replicas)
	for i := range scenario.Replicas {
		replica := &scenario.Replicas[i]
		if cameBack := replica.Returned > 0; cameBack && replica.Returned < idleFrom {
			replica.After = replica.Until // it must have all the batches that it can have
			replica.Inherited = false     // it no longer shows the state of an earlier set
		}
	}
	return scenario
}

// countObjections looks at the nodes that must be up to date in a scenario. It counts their balances that differ from
// the first one printed for the same item, and the nodes that have printed nothing.
func countObjections(ev *Evidence, cluster int, scenario oracle.Scenario) (conflicts, silentNodes int) {
	firstShown := map[int64]int64{} // by item
	for _, replica := range lists.Filtered(scenario.Replicas, ev.MustBeUpToDate) {
		if len(ev.printedBy[replica.ID]) == 0 {
			silentNodes++
		}

		for _, printed := range ev.printedBy[replica.ID] {
			first, shownBefore := firstShown[printed.Item]
			if !shownBefore {
				firstShown[printed.Item] = printed.Balance
				continue
			}
			if first != printed.Balance && canBeJudgedOn(ev, &Replica{replica, cluster}, printed.Item) {
				conflicts++
			}
		}
	}
	return conflicts, silentNodes
}
