package diagnosis

import (
	"fmt"
	"slices"

	"paxbank/client/input/faults"
	"paxbank/client/input/outcome"
	"paxbank/client/record"
	"paxbank/client/support/textfmt"
)

// This file has tests for the circumstances that tell how a mistake came about. Say a transfer was applied twice. If
// claimSentAgain holds for it, the mistake may be named more precisely, as "a transfer that was sent again is applied
// twice", and the report adds "it was sent again". forms.go pairs each such mistake with its test.
//
// claims_midflight.go has the tests that apply only to sets which inject faults while requests are under way.

// claim tests whether the transfer at a position was in some circumstance. If the record shows that, it returns the
// words that say so in a report. Otherwise it returns "".
type claim func(e *evidence, call int) string

// claimSenderHasReceiver holds if a node of the sender's cluster lists the receiver, although that item belongs to
// another cluster. The cluster has then executed the whole transfer by itself.
func claimSenderHasReceiver(e *evidence, call int) string {
	c := &e.call(call).Command
	own, _ := e.index.OwnerAtCall(c.From, call)
	other := e.receiverCluster(call)
	for _, n := range e.index.NodesOfCluster[own] {
		if balance, listed := n.Balances[c.To]; listed && own != other {
			return fmt.Sprintf("%s has item %d with %d, but it belongs to %s", n.ID, c.To, balance, e.clusterID(other))
		}
	}
	return ""
}

// claimNeverHadMajority holds if a cluster of a transfer had no majority from the transfer to the end of the set. Its
// words give the reason, such as "n2 n3 of c1 are down". It never holds after mid-flight faults.
func claimNeverHadMajority(e *evidence, call int) string {
	if e.hasMidflightFaults() {
		return ""
	}

	// The timeline says, for each stretch between two fault commands, which clusters had a majority.
	majoritiesSince := e.timeline.Quorum[e.index.BatchOfCall(call):]
	for _, cluster := range e.clustersOfCall(call) {
		hadMajority := slices.ContainsFunc(majoritiesSince, func(byCluster []bool) bool { return byCluster[cluster] })
		if !hadMajority {
			return whyNoMajority(e, cluster, call)
		}
	}
	return ""
}

// claimSentAgain holds if a transfer was sent more than once, in a set with at most one round of mid-flight faults.
func claimSentAgain(e *evidence, call int) string {
	// Attempts does not count the sends after a final outcome.
	resentLater := e.hasMidflightFaults() && slices.Contains(e.set.Midflight.Resent, call)
	sentAgain := e.call(call).Attempts > 1 || resentLater
	return textfmt.If(sentAgain && hasOneRoundOfFaults(e), "it was sent again")
}

// claimMayHaveAbortedFirst holds if a fault was in effect while a transfer between clusters was under way. The bank may
// then have aborted a first attempt, and have committed a second.
func claimMayHaveAbortedFirst(e *evidence, call int) string {
	c := e.call(call)
	return textfmt.If(c.Kind == record.CrossCall && e.index.FaultDuring(c.Start, c.End),
		"a first attempt may have been aborted")
}

// claimAnsweredWhileCutOff holds if a node has answered "committed" while it was cut off from the majority of its
// cluster. It never holds after mid-flight faults.
func claimAnsweredWhileCutOff(e *evidence, call int) string {
	c := e.call(call)
	cutOff := !e.hasMidflightFaults() && e.timeline.CutOff[e.index.BatchOfCall(call)][c.Node]
	committed := c.Outcome == outcome.Committed && !c.Resolved // and said so at once, not when it was asked later
	return textfmt.If(cutOff && committed, "%s answered while it was cut off from its majority", c.Node)
}

// claimNodeFailedLater holds if the sender's cluster may have gone through its log again after a transfer: a node was
// lost or came back, or another node took the lead. It needs a set with at most one round of mid-flight faults.
func claimNodeFailedLater(e *evidence, call int) string {
	if !hasOneRoundOfFaults(e) {
		return ""
	}

	c := e.call(call)
	cluster, _ := e.index.OwnerAtCall(c.Command.From, call)
	nodesChanged := e.timeline.ChangedAfter(e.index.Topology.Clusters[cluster].Nodes, e.index.BatchOfCall(call))
	if nodesChanged || nodeAffectedAfter(e, c, failsOrRecovers) != "" {
		return fmt.Sprintf("a node of %s was lost or came back after it was sent", e.clusterID(cluster))
	}
	if next := laterLeader(e, c); next != "" {
		return next + " led afterwards"
	}

	// A later send may have been answered by the node that took over.
	mayHaveTakenOver := c.Node != "" && e.index.FaultDuring(c.Start, c.End) && !e.hadLedBefore(c)
	return textfmt.If(mayHaveTakenOver, "%s may have taken over meanwhile", c.Node)
}

// laterLeader returns the live node that leads the cluster of a call's node at the end of the set. It returns "" if
// that is the same node, or not known.
func laterLeader(e *evidence, c *record.Call) string {
	cluster, known := e.index.ClusterOfNode[c.Node]
	if !known {
		return ""
	}
	for _, n := range e.index.NodesOfCluster[cluster] {
		leads := n.Ready || n.Leader == n.ID
		if leads && e.index.LiveAndConnected(n.ID) && n.ID != c.Node {
			return n.ID
		}
	}
	return ""
}

// failsOrRecovers reports whether an event stops or starts nodes.
func failsOrRecovers(event *record.Event) bool {
	return faults.Does(event.CommandKind(), faults.Switches)
}

// isRestart reports whether the nodes of an event have started again from their disks.
func isRestart(event *record.Event) bool {
	return faults.Does(event.CommandKind(), faults.Starts) && faults.Does(event.CommandKind(), faults.EndsProcess)
}

// nodeAffectedAfter returns the first node of the sender's cluster that an event of some kind, such as a restart, has
// affected since a transfer was sent. It returns "" if there is none, or if the set has no faults during requests.
func nodeAffectedAfter(e *evidence, c *record.Call, isOfKind func(*record.Event) bool) string {
	for _, event := range e.set.Events {
		if !e.hasMidflightFaults() || !isOfKind(&event) || event.At < c.Start {
			continue
		}
		for _, id := range event.Nodes {
			if isOfSendersCluster(e, id, c) {
				return id
			}
		}
	}
	return ""
}

// isOfSendersCluster reports whether a node belongs to the cluster of a transfer's sender.
func isOfSendersCluster(e *evidence, node string, c *record.Call) bool {
	senders, exists := e.index.OwnerAtEnd(c.Command.From)
	own, known := e.index.ClusterOfNode[node]
	return exists && known && own == senders
}
