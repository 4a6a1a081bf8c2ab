package diagnosis

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/support/lists"
	"paxbank/client/support/textfmt"
)

// This file puts into words why an answer is wrong, as in "insufficient funds, but item 1 had 10". Such a sentence is
// the evidence that a report gives for a mistake. The balances and the right answers in it come from the describer's
// model, which is a replay of the set.

// proveByAnswer returns as evidence a call whose wrong answer is blamed on an explanation's mistake, with what speaks
// against the answer. The proof is empty if there is no such call.
func (d *describer) proveByAnswer(expl *explanation) proof {
	// The report also prints a statement on each wrong item. Prefer a call that these mark, so that the two agree.
	e := d.evidence
	candidates := slices.Concat(markedCalls(e, e.statements...), expl.calls)
	at := slices.IndexFunc(candidates, func(call int) bool { return d.theory.mistakeOfAnswer[call] == expl.mistake })
	if at < 0 {
		return proof{}
	}

	call := candidates[at]
	shown := proof{call: call, text: d.whyWrong(expl, call)}
	shown.statement = e.statements.clearest(func(s *result.Statement) bool {
		return slices.Contains(markedCalls(e, *s), call)
	})

	// The answer of a node with wrong balances shows that something went wrong earlier, and not where.
	if c := e.call(call); len(expl.nodeErrors[c.Node]) > 0 && expl.mistake != failureIgnored {
		shown.call = noCall
		shown.text = fmt.Sprintf("at line %d %s: %s", c.Command.Line, c.Command.InWords(), shown.text)
	}
	return shown
}

// answerInWords returns the outcome of a call as a cause gives it: "insufficient funds" or "no answer".
func answerInWords(c *record.Call) string {
	switch {
	case c.Outcome != outcome.Unknown && c.Outcome != "":
		return strings.ReplaceAll(string(c.Outcome), "_", " ")
	case c.Node != "":
		return "no clear answer"
	}
	return "no answer"
}

// whyWrong returns the answer to a call, and what speaks against it. expl names the mistake behind the answer.
func (d *describer) whyWrong(expl *explanation, call int) string {
	c := d.evidence.call(call)
	switch {
	case c.Errored && c.Outcome != outcome.Committed: // the bank's own words come first
		return "error from " + textfmt.Excerpt(c.Message)
	case c.Kind == record.MoveCall && c.Message != "" && c.Outcome.Definite():
		return fmt.Sprintf("%s, with the message %q", answerInWords(c), textfmt.Excerpt(c.Message))
	case c.Kind == record.MoveCall && c.Message != "":
		return answerInWords(c) + ": " + textfmt.Excerpt(c.Message)
	case c.Outcome == outcome.Value:
		return d.whyValueIsWrong(call)
	case c.Outcome == outcome.Committed:
		return d.whyCommitIsWrong(call)
	}
	return d.whyRefusalIsWrong(expl, call)
}

// whyValueIsWrong returns the value that a read has returned, and what speaks against it.
func (d *describer) whyValueIsWrong(call int) string {
	e := d.evidence
	c := e.call(call)
	returned := fmt.Sprintf("%s returned %d", c.Node, c.Value)
	clusters := e.clustersOfCall(call)
	if clusters != nil && !e.preconditionsOf(call).ownMajority && !c.Command.Level.Local() {
		return returned + ", but " + whyNoMajority(e, clusters[0], call)
	}

	// If the last commit before the read has left the right balance, name that transfer.
	right := d.model.rightAnswer(call).value
	commits := lists.Filtered(e.transfersOf(c.Command.Item), func(earlier int) bool {
		return earlier < call && e.call(earlier).Outcome == outcome.Committed
	})
	if len(commits) > 0 {
		if last := commits[len(commits)-1]; d.model.balanceAfter(c.Command.Item, last+1) == right {
			transfer := &e.call(last).Command
			return fmt.Sprintf("%s, but line %d %s left %d", returned, transfer.Line, transfer.Text, right)
		}
	}
	return fmt.Sprintf("%s, expected %d", returned, right)
}

// whyCommitIsWrong says why a transfer should not have committed.
func (d *describer) whyCommitIsWrong(call int) string {
	e := d.evidence
	conditions := e.preconditionsOf(call)
	switch {
	case !conditions.valid:
		return "committed, but the transfer is invalid"
	case !conditions.ownMajority:
		return "committed, but " + whyNoMajority(e, e.clustersOfCall(call)[0], call)
	case !conditions.otherMajority:
		return "committed, but " + whyNoMajority(e, e.receiverCluster(call), call)
	}
	return d.overdraftText(call)
}

// overdraftText says that a transfer has committed although its sender had too little.
func (d *describer) overdraftText(call int) string {
	return fmt.Sprintf("committed, but item %d had only %d",
		d.evidence.call(call).Command.From, d.model.senderBalance(call))
}

// whyRefusalIsWrong returns the answer to a call that was refused or got no answer, and what speaks against it. expl
// names the mistake behind the answer, which decides what is worth saying.
func (d *describer) whyRefusalIsWrong(expl *explanation, call int) string {
	e := d.evidence
	c := e.call(call)
	conditions := e.preconditionsOf(call)
	answer := answerInWords(c)

	aboutMoney := c.Outcome == outcome.InsufficientFunds && conditions.valid && conditions.ownMajority
	mistakesOfClusters := []*mistake{noLeader, noNewLeader, lateLeader, unavailableWithMajority, eventualReadRefused}
	aboutCluster := slices.Contains(mistakesOfClusters, expl.mistake)

	switch {
	case expl.mistake == refusesWholeBalance || aboutMoney:
		return fmt.Sprintf("%s, but item %d had %d", answer, c.Command.From, d.model.senderBalance(call))

	case expl.mistake == asksOnlyFirstNode:
		objection := cmp.Or(whyFirstNodeIsNoLeader(e, call), whichNodesAreLive(e, e.receiverCluster(call), call))
		return answerWithMessage(c) + ", but " + objection

	case aboutCluster && conditions.valid:
		cluster, wasLeaderless := expl.leaderless[call]
		if !wasLeaderless {
			cluster = e.clustersOfCall(call)[0] // the cluster that the call was sent to
		}
		return answer + ", but " + whichNodesAreLive(e, cluster, call)

	case expl.mistake == noAnswer:
		return describeSilence(c) + noteOnOtherCalls(e, call)

	case e.index.TimedOut(c) && c.Message != "":
		return answer + ": " + c.Message
	}
	return d.contrastWithRightAnswer(call)
}

// answerWithMessage returns the outcome of a call, and the bank's message if there is one: "aborted (no vote)".
func answerWithMessage(c *record.Call) string {
	return answerInWords(c) + textfmt.InBrackets(textfmt.Excerpt(c.Message))
}

// contrastWithRightAnswer returns the answer to a call, and what a right bank would have done: "unavailable, expected
// 7".
func (d *describer) contrastWithRightAnswer(call int) string {
	c := d.evidence.call(call)
	switch right := d.model.rightAnswer(call); right.outcome {
	case outcome.Committed:
		return answerWithMessage(c) + ", but " + d.whyShouldCommit(call) + noteOnLateAbort(d.evidence, call)
	case outcome.Value:
		return fmt.Sprintf("%s, expected %d", answerInWords(c), right.value)
	default:
		return fmt.Sprintf("%s, expected %s", answerInWords(c), strings.ReplaceAll(string(right.outcome), "_", " "))
	}
}

// whyShouldCommit says why a transfer should have committed: "item 1 had 10, majorities were live". If no other
// transfer used its items meanwhile, it says that too.
func (d *describer) whyShouldCommit(call int) string {
	e := d.evidence
	live := "all nodes of the clusters involved"
	for _, cluster := range e.clustersOfCall(call) {
		if _, down := liveAndDown(e, cluster, call); down != nil {
			live = "majorities"
		}
	}

	text := fmt.Sprintf("item %d had %d, %s were live", e.call(call).Command.From, d.model.senderBalance(call), live)
	return text + textfmt.If(!e.wasContended(call), " and no other transfer used these items meanwhile")
}

// lateAbort is the time from which an abort may have come from a timeout. It decides only about a note.
const lateAbort = 200 * time.Millisecond

// noteOnLateAbort says how long an abort across clusters took and how many transfers were under way, if it came late.
// Otherwise it returns "".
func noteOnLateAbort(e *evidence, call int) string {
	c := e.call(call)
	if c.Kind != record.CrossCall || c.Outcome != outcome.Aborted || c.Latency() < lateAbort {
		return ""
	}

	underWay := len(e.callsWhere(func(other int) bool {
		o := e.call(other)
		return o.Kind != record.ReadCall && o.Start < c.End && c.Start < o.End
	}))
	note := fmt.Sprintf("; the abort came after %.1f s, with %s under way", c.Latency().Seconds(), textfmt.Count(underWay, "transfer"))
	if underWay == 1 {
		return note + ": the coordinator's timeout may have expired"
	}
	return note + ": the coordinator's timeout may be too short for that load"
}

// wasRefusedUntilDeadline reports whether a call that has timed out was refused each time, and never left unanswered.
func wasRefusedUntilDeadline(c *record.Call) bool {
	return c.Outcome.WithoutEffect() && c.Unanswered == ""
}

// describeSilence says how a call has gone without a timely answer: "no answer from n1", or "unavailable after 5.0 s".
func describeSilence(c *record.Call) string {
	seconds := c.Latency().Seconds()
	message := textfmt.InBrackets(textfmt.Excerpt(c.Message))
	silentNode := c.Unanswered
	switch {
	case wasRefusedUntilDeadline(c):
		return fmt.Sprintf("%s after %.1f s%s", answerInWords(c), seconds, message)
	case silentNode != "" && c.Outcome.Definite(): // it was sent again, or its outcome was asked for
		return fmt.Sprintf("no answer from %s, and %s after %.1f s", silentNode, answerInWords(c), seconds)
	case silentNode != "":
		return "no answer from " + silentNode
	case c.Node != "": // the node has answered that it does not know
		return fmt.Sprintf("no answer for %.1f s%s", seconds, message)
	}
	return fmt.Sprintf("no answer for %.1f s", seconds)
}

// noteOnOtherCalls says what became of the calls beside one that has timed out: "; 9 other commands took at most 3 ms".
// If they were fast, the machine is not the reason for a timeout. Those that hung too, or were never sent, come first.
func noteOnOtherCalls(e *evidence, call int) string {
	var late, withheld, inTime int
	longest := time.Duration(0)
	for other := range e.set.Calls {
		switch c := e.call(other); {
		case other == call:
		case c.Withheld():
			withheld++
		case e.index.TimedOut(c) || c.Unanswered != "":
			late++
		default:
			inTime++
			longest = max(longest, c.Latency())
		}
	}

	roundedUp := longest.Milliseconds() + 1
	if late+withheld == 0 {
		return textfmt.If(inTime > 0, "; %s took at most %d ms", textfmt.Count(inTime, "other command"), roundedUp)
	}
	return textfmt.If(late > 0, "; %s timed out too", textfmt.Count(late, "other command")) +
		textfmt.If(withheld > 0, "; %s not sent", textfmt.Count(withheld, "command was", "commands were")) +
		textfmt.If(inTime > 0, "; %d took at most %d ms", inTime, roundedUp)
}

// whyFirstNodeIsNoLeader says what shows that the first node of a receiver's cluster did not lead it when a transfer
// was sent: "n5 leads c2, not n4". It returns "" if nothing does.
func whyFirstNodeIsNoLeader(e *evidence, call int) string {
	cluster := e.receiverCluster(call)
	first := e.firstNodeOf(cluster)

	// Collect the nodes that have answered as its leader between the same two fault commands.
	var leaders []string
	for other := range e.set.Calls {
		c := e.call(other)
		sameBatch := e.index.BatchOfCall(other) == e.index.BatchOfCall(call)
		if sameBatch && answeredAsLeader(c) && e.clusterOf(c.Node) == cluster {
			leaders = lists.Including(leaders, c.Node)
		}
	}
	if len(leaders) == 1 && leaders[0] != first {
		return fmt.Sprintf("%s leads %s, not %s", leaders[0], e.clusterID(cluster), first)
	}
	return textfmt.If(!e.wasLive(first, call), "%s has a majority without %s", e.clusterID(cluster), first)
}

// liveAndDown divides the nodes of a cluster by their state when a call was made. A node that its majority does not
// reach counts as down.
func liveAndDown(e *evidence, cluster, call int) (live, down []string) {
	for _, n := range e.index.Topology.Clusters[cluster].Nodes {
		if e.wasLive(n.ID, call) {
			live = append(live, n.ID)
		} else {
			down = append(down, n.ID)
		}
	}
	return live, down
}

// whichNodesAreLive says which nodes of a cluster were live when a call was made: "n2 n3 of c1 are live".
func whichNodesAreLive(e *evidence, cluster, call int) string {
	live, _ := liveAndDown(e, cluster, call)
	return nodesAre(live, e.clusterID(cluster), "live")
}

// whyNoMajority says why a cluster had no majority when a call was made: "n2 n3 of c1 are down".
func whyNoMajority(e *evidence, cluster, call int) string {
	live, down := liveAndDown(e, cluster, call)
	if len(live) > len(down) {
		return fmt.Sprintf("a partition leaves %s without a majority", e.clusterID(cluster))
	}
	return nodesAre(down, e.clusterID(cluster), "down")
}

// nodesAre returns the sentence that some nodes of a cluster are in a state: "n2 of c1 is down".
func nodesAre(nodes []string, cluster, state string) string {
	verb := "is"
	if len(nodes) > 1 {
		verb = "are"
	}
	return fmt.Sprintf("%s of %s %s %s", cmp.Or(strings.Join(nodes, " "), "no node"), cluster, verb, state)
}
