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

// This file has the claims that the special forms of mistakes rest on.

func (s *causeSearch) listedBySender(i int) string {
	c := &s.Set.Calls[i].Command
	own, _ := s.OwnerAtCall(c.From, i)
	other, _ := s.OwnerAtCall(c.To, i)
	for _, n := range s.NodesOfCluster[own] {
		if balance, has := n.Balances[c.To]; has && own != other {
			return fmt.Sprintf("%s has item %d with %d, but it belongs to %s", n.ID, c.To, balance, s.Topology.Clusters[other].ID)
		}
	}
	return ""
}

// withoutMajority claims that a cluster of a transfer lacked one from its batch to the end of the set.
func (s *causeSearch) withoutMajority(i int) string {
	for _, item := range s.Set.Calls[i].Command.Items() {
		c, ok := s.OwnerAtCall(item, i)
		if ok && !s.interrupted() && !slices.ContainsFunc(s.time.Quorum[s.BatchOfCall(i):], func(quorum []bool) bool { return quorum[c] }) {
			return s.minority(item, i)
		}
	}
	return ""
}

func (s *causeSearch) sentAgain(i int) string {
	resent := s.interrupted() && slices.Contains(s.Set.Midflight.Resent, i) // Attempts lacks sends after a final outcome
	return sentence.Claimed((s.Set.Calls[i].Attempts > 1 || resent) && s.oneSituation(), "it was sent again")
}

// mayHaveAbortedFirst claims that a committed transfer can have been prepared more than once.
func (s *causeSearch) mayHaveAbortedFirst(i int) string {
	c := &s.Set.Calls[i]
	return sentence.Claimed(c.Kind == "cross" && s.FaultDuring(c.Start, c.End), "a first attempt may have been aborted")
}

// answeredApart claims that the node which answered had no majority of its own. It may still have asked a leader.
func (s *causeSearch) answeredApart(i int) string {
	c := &s.Set.Calls[i]
	apart := !s.interrupted() && s.time.CutOff[s.BatchOfCall(i)][c.Node]
	return sentence.Claimed(apart && c.Outcome == outcome.Committed && !c.Resolved, "%s answered while it was cut off from its majority", c.Node)
}

// failureFollowed claims that the sender's cluster had a reason to go through its log again.
func (s *causeSearch) failureFollowed(i int) string {
	c := &s.Set.Calls[i]
	own, _ := s.OwnerAtCall(c.Command.From, i)
	cluster := &s.Topology.Clusters[own]
	switch {
	case !s.oneSituation():
		return ""
	case s.time.ChangedAfter(cluster.Nodes, s.BatchOfCall(i)) || s.struckAfter(c, switches) != "":
		return fmt.Sprintf("a node of %s was lost or came back after it was sent", cluster.ID)
	case s.successor(c) != "":
		return s.successor(c) + " led afterwards"
	}
	// A later send may have been answered by the node that took over.
	tookOver := c.Node != "" && s.FaultDuring(c.Start, c.End) && !s.ledBefore(c)
	return sentence.Claimed(tookOver, "%s may have taken over meanwhile", c.Node)
}

// inFlight limits a claim to sets with one mid-flight situation. Among more faults, some would fit any transfer.
func inFlight(about func(*causeSearch, *record.Call) string) claim {
	return func(s *causeSearch, i int) string {
		if !s.interrupted() || !s.oneSituation() {
			return ""
		}
		return about(s, &s.Set.Calls[i])
	}
}

// answeredEarly claims that a node was deposed, and that it had or may have had no majority when it answered.
func (s *causeSearch) answeredEarly(c *record.Call) string {
	switch next := s.successor(c); {
	case next == "":
	case s.IsolatedDuring(c.Node, c.Start, c.End):
		return fmt.Sprintf("%s answered while its messages reached no majority of its cluster, and %s led afterwards", c.Node, next)
	case c.Kind == "cross" && s.KilledWhileIsolated(c.Command.From, c) == c.Node || s.rivalled(c):
		return s.missedByFollower(c)
	}
	return ""
}

// missedByFollower claims that a transfer did not reach all nodes, and that another node led afterwards.
func (s *causeSearch) missedByFollower(c *record.Call) string {
	next, held := s.successor(c), slices.ContainsFunc(s.Set.Midflight.Holds, func(h record.Hold) bool {
		within := h.To == "" || s.ClusterOfNode[h.To] == s.ClusterOfNode[c.Node]
		return h.From == c.Node && within && time.Duration(h.Start) <= c.End && c.Start <= time.Duration(h.End)
	})
	dropped := next != "" && onnodes.LoggedChanges(s.Node(next), c.Command.From)[indexed.RequestOf(c)] == nil
	return sentence.Claimed(dropped && held && !s.IsolatedDuring(c.Node, c.Start, c.End), "messages of %s were held meanwhile, and %s led afterwards", c.Node, next)
}

func (s *causeSearch) onlyOnDisks(c *record.Call) string {
	restarted := s.struckAfter(c, restarts)
	return sentence.Claimed(restarted != "" && s.missedByFollower(c) != "", "%s restarted", restarted)
}

// committedByCoordinator claims that a fault can have kept the participant from committing, and no log says that it did.
func (s *causeSearch) committedByCoordinator(c *record.Call) string {
	return sentence.Claimed(s.noCommitLogged(c) != "" && s.FaultDuring(c.Start, s.Set.Ended), "item %d ends with the debit", c.Command.From)
}

func (s *causeSearch) abortedByCoordinator(c *record.Call) string {
	return sentence.Claimed(c.Kind == "cross" && !s.logsCommit(c, c.Command.From), "item %d ends without the debit", c.Command.From)
}

func (s *causeSearch) noCommitLogged(c *record.Call) string {
	return sentence.Claimed(c.Kind == "cross" && !s.logsCommit(c, c.Command.To), "the participant has not reported a commit")
}

// prepareWithoutMajority claims that a participant was killed, and was mute already when the prepare could first reach
// it. If it became mute later, a majority may have had the prepare.
func (s *causeSearch) prepareWithoutMajority(c *record.Call) string {
	node, arrival := s.KilledWhileIsolated(c.Command.To, c), c.Start
	for _, h := range s.Set.Midflight.Holds {
		if s.reaches(h.From, &c.Command) && h.To == node && time.Duration(h.Start) <= c.Start {
			arrival = max(arrival, time.Duration(h.End))
		}
	}
	return sentence.Claimed(s.IsolatedDuring(node, arrival, arrival), "no majority had the prepare of %s when it failed", node)
}

// successor returns another live node that the cluster of a call's node takes for its leader at the end, or "".
func (s *causeSearch) successor(c *record.Call) string {
	cluster, known := s.ClusterOfNode[c.Node]
	for _, n := range s.NodesOfCluster[cluster] {
		if known && s.LiveAndConnected(n.ID) && (n.Ready || n.Leader == n.ID) && n.ID != c.Node {
			return n.ID
		}
	}
	return ""
}

func switches(e *record.Event) bool { return faults.Does(e.CommandKind(), faults.Switches) }

// restarts reports whether the nodes of an event have started from their disks.
func restarts(e *record.Event) bool {
	return faults.Does(e.CommandKind(), faults.Starts) && faults.Does(e.CommandKind(), faults.EndsProcess)
}

// struckAfter returns a node of the sender's cluster that a command of a mid-flight set has named since the start of a
// call, or "".
func (s *causeSearch) struckAfter(c *record.Call, strikes func(*record.Event) bool) string {
	for _, e := range s.Set.Events {
		for _, id := range e.Nodes {
			if s.interrupted() && strikes(&e) && e.At >= c.Start && s.reaches(id, &c.Command) {
				return id
			}
		}
	}
	return ""
}

// rivalled reports whether another node of the cluster committed a transfer while a call was under way.
func (s *causeSearch) rivalled(c *record.Call) bool {
	return slices.ContainsFunc(s.Set.Calls, func(other record.Call) bool {
		overlaps := other.Start < c.End && c.Start < other.End
		return s.reaches(other.Node, &c.Command) && other.Node != c.Node && other.Outcome == outcome.Committed && overlaps
	})
}
