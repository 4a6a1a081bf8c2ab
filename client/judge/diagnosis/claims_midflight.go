package diagnosis

import (
	"fmt"
	"slices"
	"time"

	"paxbank/client/input/faults"
	"paxbank/client/input/outcome"
	"paxbank/client/judge/indexed"
	"paxbank/client/judge/onnodes"
	"paxbank/client/record"
	"paxbank/client/support/textfmt"
)

// A mid-flight set injects faults while requests are under way: it kills nodes, or holds their messages back. This file
// has tests for the circumstances that such faults put a transfer in. Say a committed transfer is lost, and the node
// that answered it could reach no majority at the time. Then the mistake is that it has answered too early.
//
// Each test is a claim. If it holds for a transfer, it returns the words that say so in a report, and otherwise "".

// ifOneRoundOfFaults turns a test of this file into a claim, which holds only in a set with mid-flight faults that has
// at most one round of them.
func ifOneRoundOfFaults(test func(*evidence, *record.Call) string) claim {
	return func(e *evidence, call int) string {
		if !e.hasMidflightFaults() || !hasOneRoundOfFaults(e) {
			return ""
		}
		return test(e, e.call(call))
	}
}

// hasOneRoundOfFaults reports whether a set has at most one round of mid-flight faults. A round begins when messages
// are held or a process is killed, and lasts until a command ends the faults. Among several rounds, some circumstance
// would fit any transfer.
func hasOneRoundOfFaults(e *evidence) bool {
	if !e.hasMidflightFaults() {
		return true
	}

	roundHasBegun := false
	roundHasEnded := false
	for _, c := range e.set.Set.Commands {
		isFault := faults.Does(c.Kind, faults.Holds|faults.EndsProcess)
		if isFault && roundHasEnded { // a second round begins
			return false
		}
		roundHasBegun = roundHasBegun || isFault
		if roundHasBegun && c.EndsFaults() {
			roundHasEnded = true
		}
	}
	return true
}

// claimAnsweredEarly holds if the node that answered a transfer may have had no majority then, and another node led
// afterwards.
func claimAnsweredEarly(e *evidence, c *record.Call) string {
	next := laterLeader(e, c)
	if next == "" {
		return ""
	}
	if e.index.IsolatedDuring(c.Node, c.Start, c.End) {
		const format = "%s answered while its messages reached no majority of its cluster, and %s led afterwards"
		return fmt.Sprintf(format, c.Node, next)
	}

	// The node was not isolated while it answered, but there are other signs that it had lost its majority.
	killedWhileIsolated := c.Kind == record.CrossCall && e.index.KilledWhileIsolated(c.Command.From, c) == c.Node
	if killedWhileIsolated || otherNodeCommittedMeanwhile(e, c) {
		return claimMissedByNextLeader(e, c)
	}
	return ""
}

// claimMissedByNextLeader holds if some messages of the node that answered a transfer were held meanwhile, and the
// final leader lacks the transfer in its log. It does not hold if the node reached no majority at all, since the
// mistake is then to have answered.
func claimMissedByNextLeader(e *evidence, c *record.Call) string {
	next := laterLeader(e, c)
	if next == "" || e.index.IsolatedDuring(c.Node, c.Start, c.End) {
		return ""
	}

	wasHeld := slices.ContainsFunc(e.set.Midflight.Holds, func(hold record.Hold) bool {
		wasFrozen := hold.To == "" // then its messages to all nodes were held
		withinCluster := wasFrozen || e.clusterOf(hold.To) == e.clusterOf(c.Node)
		meanwhile := time.Duration(hold.Start) <= c.End && c.Start <= time.Duration(hold.End)
		return hold.From == c.Node && withinCluster && meanwhile
	})
	nextLacksIt := onnodes.LoggedChanges(e.index.Node(next), c.Command.From)[indexed.RequestOf(c)] == nil
	return textfmt.If(wasHeld && nextLacksIt, "messages of %s were held meanwhile, and %s led afterwards",
		c.Node, next)
}

// claimOnlyOnDisks holds if a transfer may have survived only on the disks of some nodes: the next leader has missed
// it, and a node of the sender's cluster has restarted since it was sent.
func claimOnlyOnDisks(e *evidence, c *record.Call) string {
	restarted := nodeAffectedAfter(e, c, isRestart)
	return textfmt.If(restarted != "" && claimMissedByNextLeader(e, c) != "", "%s restarted", restarted)
}

// claimOnlyCoordinatorCommitted holds for a transfer between clusters if no log of the receiver's cluster has its
// commit, and a fault was in effect at some time since it was sent.
func claimOnlyCoordinatorCommitted(e *evidence, c *record.Call) string {
	hindered := claimParticipantLoggedNoCommit(e, c) != "" && e.index.FaultDuring(c.Start, e.set.Ended)
	return textfmt.If(hindered, "item %d ends with the debit", c.Command.From)
}

// claimCoordinatorAborted holds for a transfer between clusters if no log of the sender's cluster has its commit.
func claimCoordinatorAborted(e *evidence, c *record.Call) string {
	aborted := c.Kind == record.CrossCall && !e.logShowsCommit(c, c.Command.From)
	return textfmt.If(aborted, "item %d ends without the debit", c.Command.From)
}

// claimParticipantLoggedNoCommit holds for a transfer between clusters if no log of the receiver's cluster has its
// commit.
func claimParticipantLoggedNoCommit(e *evidence, c *record.Call) string {
	notLogged := c.Kind == record.CrossCall && !e.logShowsCommit(c, c.Command.To)
	return textfmt.If(notLogged, "the participant has not reported a commit")
}

// claimPrepareWithoutMajority holds if a node of the receiver's cluster was killed, and was isolated already when the
// transfer's prepare could first reach it.
func claimPrepareWithoutMajority(e *evidence, c *record.Call) string {
	killed := e.index.KilledWhileIsolated(c.Command.To, c)

	// The prepare could reach the node at once, or else when the coordinator's messages to it were no longer held.
	arrival := c.Start
	for _, hold := range e.set.Midflight.Holds {
		if isOfSendersCluster(e, hold.From, c) && hold.To == killed && time.Duration(hold.Start) <= c.Start {
			arrival = max(arrival, time.Duration(hold.End))
		}
	}

	isolatedAtArrival := e.index.IsolatedDuring(killed, arrival, arrival)
	return textfmt.If(isolatedAtArrival, "no majority had the prepare of %s when it failed", killed)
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
