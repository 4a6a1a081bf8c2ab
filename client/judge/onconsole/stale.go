package onconsole

import (
	"slices"

	"paxbank/client/record"
	"paxbank/internal/topology"
)

// This file decides whether a node may rightly show a balance from an earlier set. That can be so if a console keeps
// its balances from set to set, and the node has missed transfers.
//
// For example, item 1 went from 10 to 7 in set 1 while n3 was down. If n3 is still down in set 2, it may show 10. The
// record has this in Console.Stale: by node and item, the range of balances that the node may start with.

// mayBeFromEarlierSet reports whether a replica may rightly show a printed balance from before the set.
func mayBeFromEarlierSet(ev *Evidence, replica *Replica, printed *record.Printed) bool {
	console := ev.Set.Console
	if console.Stale == nil { // the record does not say what the nodes had
		return replica.Inherited
	}

	// Faults divide a set into batches. The replica has applied at least replica.After of them, and at most
	// replica.Until.
	mustHaveCaughtUp := replica.After > 0
	balancesDoNotFitTogether := slices.Contains(console.NeverHad, replica.ID)
	if mustHaveCaughtUp || balancesDoNotFitTogether {
		return false
	}

	item, balance := printed.Item, printed.Balance
	if wasDownThroughout := !replica.Live && replica.Until == 0; wasDownThroughout {
		return ev.MayBeStale(replica.ID, item, balance)
	}

	// A node that began the set behind may have been stopped halfway through catching up.
	_, beganBehind := console.Stale[replica.ID]
	stoppedHalfway := beganBehind && isDownAtEnd(ev, replica) && wasReachableInMissedSets(ev, item, balance)

	// It may also have kept its old balance, or have copied one from a peer that lags too.
	mayHaveBegunBehind := beganBehind || replica.ID == unnamedNode
	hasOldBalance := mayHaveBegunBehind && mayBeStaleInCluster(ev, replica.Cluster, item, balance)
	return stoppedHalfway || hasOldBalance
}

// isDownAtEnd reports whether a replica is down after the last command of the set. That includes a stopped leader which
// the console is assumed to restart afterwards, just before it prints the balances.
func isDownAtEnd(ev *Evidence, replica *Replica) bool {
	returnsAfterSet := ev.leadersBackAfter > 0 && replica.Returned > ev.leadersBackAfter
	return !replica.Live || returnsAfterSet
}

// wasReachableInMissedSets reports whether a balance is within the range that the record gives for an item during the
// earlier sets which a lagging node has missed. It is false if those sets did not change the item.
func wasReachableInMissedSets(ev *Evidence, item, balance int64) bool {
	passed, changed := ev.Set.Console.Passed[item]
	return changed && rangeIncludes(passed, balance)
}

// mayBeStaleInCluster reports whether any node of a cluster can still have this balance for an item from an earlier
// set.
func mayBeStaleInCluster(ev *Evidence, cluster int, item, balance int64) bool {
	return slices.ContainsFunc(ev.Set.Topology.Clusters[cluster].Nodes, func(node topology.Node) bool {
		return ev.MayBeStale(node.ID, item, balance)
	})
}
