package causes

import (
	"fmt"
	"slices"
	"time"

	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/onnodes"
	"paxbank/client/internal/judge/sentence"
	"paxbank/client/internal/reading/faults"
	"paxbank/client/outcome"
	"paxbank/client/record"
)

// This file has the claims: tests for circumstances that tell how a mistake came about. Say a transfer was applied
// twice. If claimSentAgain holds for it, the mistake may be named more precisely, as "a transfer that was sent again is
// applied twice". Such a narrower mistake is a special form; forms.go pairs each form with its claim.
//
// Many claims are about mid-flight sets, which inject faults while requests are under way: they kill nodes, or hold
// their messages back. One round of such faults, up to the command that ends them, is called a situation. A call of the
// kind "cross" is a transfer between clusters.

// claim is a circumstance that a special form of a mistake rests on. It returns the sentence that says so about a
// transfer, or "" if the record does not show the circumstance.
type claim func(e *evidence, call int) string

// claimSenderHasReceiver returns a sentence with the node and the balance, if a node of the sender's cluster lists the
// receiver of a transfer although that item belongs to another cluster. Otherwise it returns "".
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

// claimNeverHadMajority returns why a cluster of a transfer had no majority, such as "n2 n3 of c1 are down", if it had
// none from the transfer to the end of the set. Otherwise, and for a set with faults during requests, it returns "".
func claimNeverHadMajority(e *evidence, call int) string {
	if e.midflight() {
		return ""
	}
	since := e.timeline.Quorum[e.index.BatchOfCall(call):]
	for _, cluster := range e.clustersOfCall(call) {
		if !slices.ContainsFunc(since, func(quorum []bool) bool { return quorum[cluster] }) {
			return whyNoMajority(e, cluster, call)
		}
	}
	return ""
}

// claimSentAgain returns "it was sent again" if a transfer was sent more than once, and otherwise "". It also returns
// "" if the set has several separate rounds of faults during requests.
func claimSentAgain(e *evidence, call int) string {
	// Attempts does not count the sends after a final outcome.
	resentLater := e.midflight() && slices.Contains(e.set.Midflight.Resent, call)
	sentAgain := e.call(call).Attempts > 1 || resentLater
	return sentence.If(sentAgain && hasOneSituation(e), "it was sent again")
}

// claimMayHaveAbortedFirst returns "a first attempt may have been aborted" if a call is a transfer between clusters and
// a fault was in effect while it was under way. Otherwise it returns "".
func claimMayHaveAbortedFirst(e *evidence, call int) string {
	c := e.call(call)
	return sentence.If(c.Kind == "cross" && e.index.FaultDuring(c.Start, c.End),
		"a first attempt may have been aborted")
}

// claimAnsweredWhileCutOff returns a sentence that says so if a node answered "committed" while it was cut off from the
// majority of its cluster. Otherwise, and for a set with faults during requests, it returns "".
func claimAnsweredWhileCutOff(e *evidence, call int) string {
	c := e.call(call)
	cutOff := !e.midflight() && e.timeline.CutOff[e.index.BatchOfCall(call)][c.Node]
	committed := c.Outcome == outcome.Committed && !c.Resolved
	return sentence.If(cutOff && committed, "%s answered while it was cut off from its majority", c.Node)
}

// claimFailureFollowed returns a sentence about why the sender's cluster may have gone through its log again after a
// transfer: a node was lost or came back, or another node took or may have taken the lead. It returns "" if none of
// that happened, or if the set has several separate rounds of faults during requests.
func claimFailureFollowed(e *evidence, call int) string {
	if !hasOneSituation(e) {
		return ""
	}

	c := e.call(call)
	cluster, _ := e.index.OwnerAtCall(c.Command.From, call)
	nodesChanged := e.timeline.ChangedAfter(e.index.Topology.Clusters[cluster].Nodes, e.index.BatchOfCall(call))
	if nodesChanged || nodeStruckAfter(e, c, failsOrRecovers) != "" {
		return fmt.Sprintf("a node of %s was lost or came back after it was sent", e.clusterID(cluster))
	}
	if next := laterLeader(e, c); next != "" {
		return next + " led afterwards"
	}

	// A later send may have been answered by the node that took over.
	mayHaveTakenOver := c.Node != "" && e.index.FaultDuring(c.Start, c.End) && !e.hadLedBefore(c)
	return sentence.If(mayHaveTakenOver, "%s may have taken over meanwhile", c.Node)
}

// inOneSituation wraps a function that describes a circumstance of a call. The wrapper returns "" unless the set has
// faults during requests, and all of them begin before any are ended. Among more rounds of faults, some would fit any
// transfer.
func inOneSituation(about func(*evidence, *record.Call) string) claim {
	return func(e *evidence, call int) string {
		if !e.midflight() || !hasOneSituation(e) {
			return ""
		}
		return about(e, e.call(call))
	}
}

// hasOneSituation reports whether a set has at most one round of faults during requests: no command holds messages or
// kills a process after earlier such faults have been ended. It is true for a set without faults during requests.
func hasOneSituation(e *evidence) bool {
	if !e.midflight() {
		return true
	}

	begun := false
	ended := false
	for _, c := range e.set.Set.Commands {
		isFault := faults.Does(c.Kind, faults.Holds|faults.EndsProcess)
		if isFault && ended {
			return false
		}
		begun = begun || isFault
		if begun && c.EndsFaults() {
			ended = true
		}
	}
	return true
}

// claimAnsweredEarly returns a sentence that says that the node which answered a transfer had or may have had no
// majority then, and that another node led afterwards. It returns "" if the record does not show both.
func claimAnsweredEarly(e *evidence, c *record.Call) string {
	next := laterLeader(e, c)
	if next == "" {
		return ""
	}
	if e.index.IsolatedDuring(c.Node, c.Start, c.End) {
		const format = "%s answered while its messages reached no majority of its cluster, and %s led afterwards"
		return fmt.Sprintf(format, c.Node, next)
	}

	killedWhileIsolated := c.Kind == "cross" && e.index.KilledWhileIsolated(c.Command.From, c) == c.Node
	if killedWhileIsolated || otherNodeCommittedMeanwhile(e, c) {
		return claimMissedByNextLeader(e, c)
	}
	return ""
}

// claimMissedByNextLeader returns a sentence that says so if messages of the node that answered a transfer were held
// meanwhile, and another node that lacks the transfer in its log leads at the end. Otherwise it returns "", as it does
// if the answering node reached no majority at all.
func claimMissedByNextLeader(e *evidence, c *record.Call) string {
	next := laterLeader(e, c)
	if next == "" || e.index.IsolatedDuring(c.Node, c.Start, c.End) {
		return ""
	}

	wasHeld := slices.ContainsFunc(e.set.Midflight.Holds, func(hold record.Hold) bool {
		withinCluster := hold.To == "" || e.clusterOf(hold.To) == e.clusterOf(c.Node)
		meanwhile := time.Duration(hold.Start) <= c.End && c.Start <= time.Duration(hold.End)
		return hold.From == c.Node && withinCluster && meanwhile
	})
	nextLacksIt := onnodes.LoggedChanges(e.index.Node(next), c.Command.From)[indexed.RequestOf(c)] == nil
	return sentence.If(wasHeld && nextLacksIt, "messages of %s were held meanwhile, and %s led afterwards",
		c.Node, next)
}

// claimOnlyOnDisks looks for a sign that a lost transfer could have survived only on the disks of some nodes: a node of
// the sender's cluster has restarted since it was sent, and the next leader has missed it because the test set delayed
// messages. It returns the words for the evidence, such as "n2 restarted", or "" if there is no such sign.
func claimOnlyOnDisks(e *evidence, c *record.Call) string {
	restarted := nodeStruckAfter(e, c, isRestart)
	return sentence.If(restarted != "" && claimMissedByNextLeader(e, c) != "", "%s restarted", restarted)
}

// claimOnlyCoordinatorCommitted returns "item 1 ends with the debit" for a transfer between clusters if no log of the
// receiver's cluster has its commit, and a fault was in effect at some time since it was sent. Otherwise it returns "".
func claimOnlyCoordinatorCommitted(e *evidence, c *record.Call) string {
	hindered := claimParticipantLoggedNoCommit(e, c) != "" && e.index.FaultDuring(c.Start, e.set.Ended)
	return sentence.If(hindered, "item %d ends with the debit", c.Command.From)
}

// claimCoordinatorAborted returns "item 1 ends without the debit" for a transfer between clusters if no log of the
// sender's cluster has its commit. Otherwise it returns "".
func claimCoordinatorAborted(e *evidence, c *record.Call) string {
	aborted := c.Kind == "cross" && !e.logShowsCommit(c, c.Command.From)
	return sentence.If(aborted, "item %d ends without the debit", c.Command.From)
}

// claimParticipantLoggedNoCommit returns "the participant has not reported a commit" for a transfer between clusters if
// no log of the receiver's cluster has its commit. Otherwise it returns "".
func claimParticipantLoggedNoCommit(e *evidence, c *record.Call) string {
	notLogged := c.Kind == "cross" && !e.logShowsCommit(c, c.Command.To)
	return sentence.If(notLogged, "the participant has not reported a commit")
}

// claimPrepareWithoutMajority returns a sentence that says that no majority had the prepare of a transfer, if a node of
// the receiver's cluster was killed, and was isolated already when the prepare could first reach it. Otherwise it
// returns "".
func claimPrepareWithoutMajority(e *evidence, c *record.Call) string {
	node := e.index.KilledWhileIsolated(c.Command.To, c)
	arrival := c.Start // when the prepare could first reach the node: at once, or when the holds on it ended
	for _, hold := range e.set.Midflight.Holds {
		if isOfSendersCluster(e, hold.From, c) && hold.To == node && time.Duration(hold.Start) <= c.Start {
			arrival = max(arrival, time.Duration(hold.End))
		}
	}
	return sentence.If(e.index.IsolatedDuring(node, arrival, arrival),
		"no majority had the prepare of %s when it failed", node)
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

// nodeStruckAfter returns the first node of the sender's cluster that an event of some kind, such as a restart, has
// affected since a transfer was sent. It returns "" if there is none, or if the set has no faults during requests.
func nodeStruckAfter(e *evidence, c *record.Call, isOfKind func(*record.Event) bool) string {
	for _, event := range e.set.Events {
		if !e.midflight() || !isOfKind(&event) || event.At < c.Start {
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

// otherNodeCommittedMeanwhile reports whether another node of the sender's cluster has committed a transfer while a
// call was under way.
func otherNodeCommittedMeanwhile(e *evidence, c *record.Call) bool {
	return slices.ContainsFunc(e.set.Calls, func(other record.Call) bool {
		overlaps := other.Start < c.End && c.Start < other.End
		return overlaps && other.Outcome == outcome.Committed && other.Node != c.Node &&
			isOfSendersCluster(e, other.Node, c)
	})
}

// isOfSendersCluster reports whether a node belongs to the cluster of a transfer's sender.
func isOfSendersCluster(e *evidence, node string, c *record.Call) bool {
	senders, exists := e.index.OwnerAtEnd(c.Command.From)
	own, known := e.index.ClusterOfNode[node]
	return exists && known && own == senders
}
