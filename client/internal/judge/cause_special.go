package judge

import (
	"fmt"
	"slices"
	"time"

	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// special is a form of a mistake that says how it came about. That needs a claim which the record supports.
type special struct {
	general, form *mistake
	claim         claim
}

// claim returns its sentence about a call, or "" if the record does not show it.
type claim func(s *causeSearch, call int) string

var specials = []special{
	{notCredited, foreignItem, (*causeSearch).listedBySender},
	{doneAnyway, noMajority, (*causeSearch).withoutMajority},
	{twice, twiceResent, (*causeSearch).sentAgain},
	{twice, twiceReplayed, (*causeSearch).failureFollowed},
	{lost, earlyAnswer, inFlight((*causeSearch).answeredEarly)},
	{lost, memoryLost, inFlight((*causeSearch).onlyOnDisks)},
	{lost, lostByLeader, inFlight((*causeSearch).missedByFollower)},
	{notCredited, halfDone, inFlight((*causeSearch).twoPhases)},
	// No vote is in the record, so these two cannot be told apart.
	{halfDone, earlyVote, inFlight((*causeSearch).prepareWithoutMajority)},
	{halfDone, missingVote, inFlight((*causeSearch).prepareWithoutMajority)},
	{creditedAnyway, earlyCommit, inFlight((*causeSearch).twoPhases)},
	{creditedAnyway, notUndone, inFlight((*causeSearch).noCommitLogged)},
}

// refined returns the most special form of a mistake whose claims hold for all of some calls. If several forms remain,
// they are the suspects. why has the claims.
func (s *causeSearch) refined(m *mistake, calls []int) (form *mistake, suspects []*mistake, why []claim) {
	for _, x := range specials {
		if x.general != m || len(calls) == 0 || slices.ContainsFunc(calls, func(i int) bool { return x.claim(s, i) == "" }) {
			continue
		}
		switch {
		case x.form == twiceReplayed && !s.commitsAfterFailures(): // no transfer has gone right either
			continue
		case x.form == twiceReplayed && len(calls) == 1 && suspects == nil: // one may be a coincidence
			suspects = append(suspects, m)
		}
		suspects, why = append(suspects, x.form), append(why, x.claim)
	}
	if len(suspects) != 1 {
		return m, suspects, why
	}
	form, suspects, more := s.refined(suspects[0], calls)
	return form, suspects, append(why, more...)
}

func (s *causeSearch) listedBySender(i int) string {
	c := &s.set.Calls[i].Command
	own, _ := s.clusterAt(c.From, i)
	other, _ := s.clusterAt(c.To, i)
	for _, n := range s.nodes[own] {
		if balance, has := n.Balances[c.To]; has && own != other {
			return fmt.Sprintf("%s has item %d with %d, but it belongs to %s", n.ID, c.To, balance, s.top.Clusters[other].ID)
		}
	}
	return ""
}

// withoutMajority claims that a cluster of a transfer lacked one from its batch to the end of the set.
func (s *causeSearch) withoutMajority(i int) string {
	for _, item := range itemsOf(&s.set.Calls[i].Command) {
		c, ok := s.clusterAt(item, i)
		if ok && !s.interrupted() && !slices.ContainsFunc(s.time.quorum[s.batchOf(i):], func(quorum []bool) bool { return quorum[c] }) {
			return s.minority(item, i)
		}
	}
	return ""
}

// sentAgain holds only if no restart has made the bank meet the transfer again.
func (s *causeSearch) sentAgain(i int) string {
	c := &s.set.Calls[i]
	again := c.Attempts > 1 || s.resent(i)
	takeover := claimed(s.successor(c) != "", ", and %s took over, which can repeat a transfer too", s.successor(c))
	return claimed(again && s.restartedAfter(c) == "" && s.oneSituation(), "it was sent again%s", takeover)
}

// resent reports whether a Resend has named a call.
func (s *causeSearch) resent(call int) bool {
	return s.interrupted() && slices.Contains(s.set.Midflight.Resent, call)
}

func (s *causeSearch) failureFollowed(i int) string {
	own, _ := s.clusterAt(s.set.Calls[i].Command.From, i)
	cluster := &s.top.Clusters[own]
	return claimed(s.time.changedAfter(cluster.Nodes, s.batchOf(i)), "a node of %s was lost or came back afterwards", cluster.ID)
}

func (s *causeSearch) commitsAfterFailures() bool {
	for i := range s.set.Calls {
		if s.set.Calls[i].Outcome == outcome.Committed && s.failureFollowed(i) == "" {
			return true
		}
	}
	return false
}

func claimed(holds bool, format string, args ...any) string {
	if !holds {
		return ""
	}
	return fmt.Sprintf(format, args...)
}

// inFlight limits a claim to sets with one mid-flight situation. Among more faults, some would fit any transfer.
func inFlight(about func(*causeSearch, *record.Call) string) claim {
	return func(s *causeSearch, i int) string {
		if !s.interrupted() || !s.oneSituation() {
			return ""
		}
		return about(s, &s.set.Calls[i])
	}
}

// answeredEarly claims that a node was deposed, and that it had or may have had no majority when it answered.
func (s *causeSearch) answeredEarly(c *record.Call) string {
	switch next := s.successor(c); {
	case next == "":
	case s.mute(c.Node, c.Start, c.End):
		return fmt.Sprintf("%s answered while its messages reached no majority of its cluster, and %s led afterwards", c.Node, next)
	case c.Kind == "cross" && s.killedMute(c.Command.From, c) == c.Node || s.rivalled(c):
		return s.missedByFollower(c)
	}
	return ""
}

// missedByFollower claims that a transfer did not reach all nodes, and that another node led afterwards.
func (s *causeSearch) missedByFollower(c *record.Call) string {
	next, held := s.successor(c), slices.ContainsFunc(s.set.Midflight.Holds, func(h record.Hold) bool {
		within := h.To == "" || s.clusterOf[h.To] == s.clusterOf[c.Node]
		return h.From == c.Node && within && time.Duration(h.Start) <= c.End && c.Start <= time.Duration(h.End)
	})
	return claimed(next != "" && held && !s.mute(c.Node, c.Start, c.End), "messages of %s were held meanwhile, and %s led afterwards", c.Node, next)
}

func (s *causeSearch) onlyOnDisks(c *record.Call) string {
	restarted := s.restartedAfter(c)
	return claimed(restarted != "" && s.missedByFollower(c) != "", "%s restarted", restarted)
}

func (s *causeSearch) twoPhases(c *record.Call) string {
	debit := map[bool]string{true: "with", false: "without"}[c.Outcome == outcome.Committed || s.logsCommit(c, c.Command.From)]
	return claimed(c.Kind == "cross", "item %d ends %s the debit", c.Command.From, debit)
}

func (s *causeSearch) noCommitLogged(c *record.Call) string {
	return claimed(c.Kind == "cross" && !s.logsCommit(c, c.Command.To), "no log shows a commit")
}

// prepareWithoutMajority claims that a participant was killed, and was mute already when the prepare could first reach
// it. If it became mute later, a majority may have had the prepare.
func (s *causeSearch) prepareWithoutMajority(c *record.Call) string {
	node, arrival := s.killedMute(c.Command.To, c), c.Start
	for _, h := range s.set.Midflight.Holds {
		if s.reaches(h.From, &c.Command) && h.To == node && time.Duration(h.Start) <= c.Start {
			arrival = max(arrival, time.Duration(h.End))
		}
	}
	return claimed(s.mute(node, arrival, arrival), "no majority had the prepare of %s when it failed", node)
}

// successor returns another live node that the cluster of a call's node takes for its leader at the end, or "".
func (s *causeSearch) successor(c *record.Call) string {
	cluster, known := s.clusterOf[c.Node]
	for _, n := range s.nodes[cluster] {
		if known && s.reached(n.ID) && (n.Ready || n.Leader == n.ID) && n.ID != c.Node {
			return n.ID
		}
	}
	return ""
}

// restartedAfter returns a node of the answering cluster that was restarted after the start of a call, or "".
func (s *causeSearch) restartedAfter(c *record.Call) string {
	for _, e := range s.set.Events {
		for _, id := range e.Nodes {
			if e.Kind == record.EventOf(testset.Restart) && e.At >= c.Start && s.clusterOf[id] == s.clusterOf[c.Node] {
				return id
			}
		}
	}
	return ""
}

// rivalled reports whether another node of the cluster committed a transfer while a call was under way.
func (s *causeSearch) rivalled(c *record.Call) bool {
	return slices.ContainsFunc(s.set.Calls, func(other record.Call) bool {
		overlaps := other.Start < c.End && c.Start < other.End
		return s.reaches(other.Node, &c.Command) && other.Node != c.Node && other.Outcome == outcome.Committed && overlaps
	})
}

// mute reports whether, for all of a period, what a node sent reached no majority of its cluster.
func (s *causeSearch) mute(node string, from, until time.Duration) bool {
	cluster, ok := s.clusterOf[node]
	if !ok {
		return false
	}
	nodes, reached := s.top.Clusters[cluster].Nodes, 0
	for _, n := range nodes {
		held := slices.ContainsFunc(s.set.Midflight.Holds, func(h record.Hold) bool {
			isLink := h.From == node && h.To == n.ID
			isFrozen := h.From == n.ID && h.To == ""
			return (isLink || isFrozen) && time.Duration(h.Start) <= from && until <= time.Duration(h.End)
		})
		if n.ID == node || !held && !s.staysDown(n.ID, from, until) {
			reached++
		}
	}
	return reached <= len(nodes)/2
}

// staysDown reports whether a command has failed a node before a period, and none has brought it back during that.
func (s *causeSearch) staysDown(node string, from, until time.Duration) (down bool) {
	for _, e := range s.set.Events {
		if !slices.Contains(e.Nodes, node) {
			continue
		}
		switch e.Kind {
		case record.EventOf(testset.Kill), record.Failed, record.LeaderFailed:
			down = down || e.At <= from
		case record.EventOf(testset.Restart), record.Recovered:
			down = down && e.At > until
		}
	}
	return down
}

// killedMute returns a node of an item's cluster that was killed after the start of a call, while
// it was mute; or "".
func (s *causeSearch) killedMute(item int64, c *record.Call) string {
	home, _ := s.cluster(item)
	for i, e := range s.set.Events {
		if i == 0 || e.Kind != record.EventOf(testset.Kill) || e.At < c.Start {
			continue
		}
		for _, id := range e.Nodes {
			before := s.set.Events[i-1].At // the kill itself ends the holds
			if s.clusterOf[id] == home && s.mute(id, before, before) {
				return id
			}
		}
	}
	return ""
}
