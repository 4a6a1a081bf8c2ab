package causes

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/sentence"
	"paxbank/client/outcome"
	"paxbank/client/record"
)

// reply shows an answer that a correct bank would not give, if possible one that a statement marks.
func (s *causeSearch) reply(f *diagnosis) (int, string) {
	wrong := lists.Filtered(slices.Concat(s.markedCalls(s.statements...), f.calls), func(i int) bool { return s.blamed[i] == f })
	if len(wrong) == 0 {
		return -1, ""
	}
	return wrong[0], s.wrongAnswer(f, wrong[0])
}

func (s *causeSearch) wrongAnswer(f *diagnosis, i int) string {
	w := s.asRecorded
	c, p, proper := &s.Set.Calls[i], s.parties(i), w.properAt(i)
	from, to, answer := c.Command.From, c.Command.To, answerOf(c)
	switch {
	case c.Errored && c.Outcome != outcome.Committed: // the bank's own words come first
		return "error from " + sentence.Clip(c.Message)
	case c.Kind == "move" && c.Message != "" && c.Outcome.Definite():
		return fmt.Sprintf("%s, with the message %q", answer, sentence.Clip(c.Message))
	case c.Kind == "move" && c.Message != "":
		return answer + ": " + sentence.Clip(c.Message)
	case c.Outcome == outcome.Value && !p.own && !c.Command.Level.Local():
		return fmt.Sprintf("%s returned %d, but %s", c.Node, c.Value, s.minority(c.Command.Item, i))
	case c.Outcome == outcome.Value:
		return fmt.Sprintf("%s returned %d, %s", c.Node, c.Value, s.lastChange(c.Command.Item, i, proper.value))
	case c.Outcome == outcome.Committed && !p.valid:
		return "committed, but the transfer is invalid"
	case c.Outcome == outcome.Committed && !p.own:
		return "committed, but " + s.minority(from, i)
	case c.Outcome == outcome.Committed && !p.other:
		return "committed, but " + s.minority(to, i)
	case c.Outcome == outcome.Committed && w.balanceAfter(from, i) < c.Command.Amount:
		return fmt.Sprintf("committed, but item %d had only %d", from, w.balanceAfter(from, i))
	case f.mistake == refusesAll || c.Outcome == outcome.InsufficientFunds && p.valid && p.own:
		return fmt.Sprintf("%s, but item %d had %d", answer, from, w.balanceAfter(from, i))
	case f.mistake == nothing && c.Message != "":
		return answer + ": " + c.Message
	case f.mistake == firstNode:
		participant, _ := s.OwnerAtCall(to, i)
		return answer + sentence.InBrackets(sentence.Clip(c.Message)) + ", but " + cmp.Or(s.otherLeader(i), s.majorityOf(participant, i))
	case p.valid && slices.Contains([]*mistake{noLeader, noNewLeader, lateLeader, unavailable, eventualAlone}, f.mistake):
		return answer + ", but " + s.majorityOf(s.idleCluster(f, i), i)
	case f.mistake == silent:
		return s.silence(i)
	}
	if s.TimedOut(&s.Set.Calls[i]) && c.Message != "" {
		return answer + ": " + c.Message
	}
	if proper.outcome == outcome.Committed {
		return answer + sentence.InBrackets(sentence.Clip(c.Message)) + ", but " + s.unhindered(i)
	}
	if proper.outcome == outcome.Value {
		return fmt.Sprintf("%s, expected %d", answer, proper.value)
	}
	return fmt.Sprintf("%s, expected %s", answer, strings.ReplaceAll(string(proper.outcome), "_", " "))
}

// unhindered says why a transfer should have been committed.
func (s *causeSearch) unhindered(i int) string {
	c := &s.Set.Calls[i]
	live := "all nodes of the clusters involved"
	for _, at := range s.clustersAt(i) {
		if _, down := s.liveAt(at, i); down != nil {
			live = "majorities"
		}
	}
	text := fmt.Sprintf("item %d had %d, %s were live", c.Command.From, s.asRecorded.balanceAfter(c.Command.From, i), live)
	return text + sentence.Claimed(!s.contended(i), " and no other transfer used these items meanwhile")
}

// refusedToTheEnd reports whether a call that has timed out had no effect, and no node was silent about it.
func refusedToTheEnd(c *record.Call) bool { return c.Outcome.WithoutEffect() && c.Unanswered == "" }

// silence says who did not answer, and how long the other commands took: if they were fast,
// the machine is not the reason.
func (s *causeSearch) silence(i int) string {
	c := &s.Set.Calls[i]
	text := fmt.Sprintf("no answer for %.1f s", c.Latency().Seconds())
	if c.Node != "" { // it has answered that it does not know
		text += sentence.InBrackets(sentence.Clip(c.Message))
	}
	if refusedToTheEnd(c) {
		text = fmt.Sprintf("%s after %.1f s%s", answerOf(c), c.Latency().Seconds(), sentence.InBrackets(sentence.Clip(c.Message)))
	} else if c.Unanswered != "" {
		text = "no answer from " + c.Unanswered
		if c.Outcome.Definite() { // it was sent again, or resolved
			text += fmt.Sprintf(", and %s after %.1f s", answerOf(c), c.Latency().Seconds())
		}
	}
	others, longest := 0, time.Duration(0)
	for k := range s.Set.Calls {
		if !s.TimedOut(&s.Set.Calls[k]) {
			others++
			longest = max(longest, s.Set.Calls[k].Latency())
		}
	}
	if others == 0 {
		return text
	}
	return fmt.Sprintf("%s; %s took at most %d ms", text, sentence.Counted(others, "other command"), longest.Milliseconds()+1)
}

// otherLeader claims that the first node of a receiver's cluster was not its leader in the batch of a transfer.
func (s *causeSearch) otherLeader(i int) string {
	at, _ := s.OwnerAtCall(s.Set.Calls[i].Command.To, i)
	cluster, first := s.Topology.Clusters[at].ID, s.Topology.Clusters[at].Nodes[0].ID
	var leaders []string
	for k := range s.Set.Calls {
		if c := &s.Set.Calls[k]; s.BatchOfCall(k) == s.BatchOfCall(i) && byLeader(c) && s.ClusterOfNode[c.Node] == at {
			leaders = lists.Merged(leaders, []string{c.Node})
		}
	}
	if len(leaders) == 1 && leaders[0] != first {
		return fmt.Sprintf("%s leads %s, not %s", leaders[0], cluster, first)
	}
	return sentence.Claimed(!s.time.Live[s.BatchOfCall(i)][first], "%s has a majority without %s", cluster, first)
}

// idleCluster returns the cluster that did not execute a call.
func (s *causeSearch) idleCluster(f *diagnosis, i int) int {
	if cluster, found := f.headless[i]; found {
		return cluster
	}
	return s.clustersAt(i)[0]
}

// liveAt divides the nodes of a cluster at the time of a call. One that its majority does not reach counts as down.
func (s *causeSearch) liveAt(cluster, call int) (live, down []string) {
	for _, n := range s.Topology.Clusters[cluster].Nodes {
		if s.time.Live[s.BatchOfCall(call)][n.ID] {
			live = append(live, n.ID)
		} else {
			down = append(down, n.ID)
		}
	}
	return live, down
}

func (s *causeSearch) majorityOf(cluster, i int) string {
	live, _ := s.liveAt(cluster, i)
	return s.nodesAre(live, cluster, "live")
}

func (s *causeSearch) nodesAre(ids []string, cluster int, state string) string {
	verb := "is"
	if len(ids) > 1 {
		verb = "are"
	}
	return fmt.Sprintf("%s of %s %s %s", cmp.Or(strings.Join(ids, " "), "no node"), s.Topology.Clusters[cluster].ID, verb, state)
}

// minority says why a cluster had no majority at the time of a call.
func (s *causeSearch) minority(item int64, i int) string {
	c, ok := s.OwnerAtCall(item, i)
	if !ok {
		return "it has no cluster"
	}
	live, down := s.liveAt(c, i)
	if len(live) > len(down) {
		return fmt.Sprintf("a partition leaves %s without a majority", s.Topology.Clusters[c].ID)
	}
	return s.nodesAre(down, c, "down")
}

// lastChange says what a read before a call should have returned, and since which transfer.
func (s *causeSearch) lastChange(item int64, i int, want int64) string {
	for k := i - 1; k >= 0; k-- {
		c := &s.Set.Calls[k]
		if c.Kind == "read" || !indexed.NamesItem(&c.Command, item) || c.Outcome != outcome.Committed {
			continue
		}
		if s.asRecorded.balanceAfter(item, k+1) == want {
			return fmt.Sprintf("but line %d %s left %d", c.Command.Line, c.Command.Text, want)
		}
		break
	}
	return fmt.Sprintf("expected %d", want)
}
