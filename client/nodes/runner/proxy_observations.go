package runner

import (
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/client/support/lists"
	"paxbank/internal/topology"
	"paxbank/internal/trace"
)

// The nodes send their messages to each other through paxbank's proxy, which can record and block them. This file turns
// what the proxy has seen into evidence for the judge.

// recordObservations adds to the record of a set what the proxy has seen: whether the failed nodes were really cut off,
// and how many nodes had heard of each transfer when it was answered.
func (p *proxy) recordObservations(set *record.Set, isWholeFirstSet bool) {
	set.Enforcement = p.describeBlocking()

	// If the nodes have opened a port that the proxy does not forward, their calls to it were refused. The runner then
	// forwards that port, and may repeat the set (late_ports.go).
	p.missedPort = p.lacksPort()
	if !p.inUse {
		return
	}

	p.recording = p.links.Recorded()

	// A missing port would explain why no message came through, as would a set that was cut short.
	if isWholeFirstSet && !p.missedPort && p.isBypassed() {
		p.notice("No node has connected to another one at the address that Configure gave it, " +
			"so no messages are recorded.")
	}

	// The judge fails a transfer that was answered before a majority had heard of it. So if there is such a transfer,
	// tell the judge whether the recording may lack messages.
	messages := p.recording.Passes
	allReachedMajority := countInformedNodes(set, messages)
	if !allReachedMajority {
		set.Unseen, set.SocketsUnknown = p.whyMessagesMayBeUnseen()
	}
}

// countInformedNodes sets Call.Reached for the committed transfers of a set: the number of nodes that can have heard of
// the transfer, by the recorded messages, before it was answered. It skips transfers that were sent again or whose
// outcome was learned late, and reports whether a majority had heard of each of the others.
func countInformedNodes(set *record.Set, messages []trace.Pass) (allReachedMajority bool) {
	allReachedMajority = true
	flow := trace.NewFlow(messages)

	for i := range set.Calls {
		call := &set.Calls[i]
		_, cluster, knownNode := set.Topology.Lookup(call.Node)
		committedTransfer := call.Command.Kind == testset.Transfer && call.Outcome == outcome.Committed

		// If several nodes were asked, or the outcome was learned only later (Resolved), it is not known at which of
		// them the transfer began.
		askedOneNode := knownNode && call.Attempts == 1 && !call.Resolved
		if !committedTransfer || !askedOneNode {
			continue
		}

		members := topology.IDs(set.Topology.Clusters[cluster].Nodes)
		majority := len(members)/2 + 1
		sent := (call.Start - set.Started).Microseconds()
		answered := (call.End - set.Started).Microseconds() + 1 // rounded up

		call.Reached = flow.Reached(call.Node, members, sent, answered, majority)
		allReachedMajority = allReachedMajority && call.Reached >= majority
	}
	return allReachedMajority
}

// whyMessagesMayBeUnseen says why the recording may lack messages between the nodes. It returns "" if it has them all.
// socketsUnknown says that the reason is the operating system, and not the bank.
func (p *proxy) whyMessagesMayBeUnseen() (why string, socketsUnknown bool) {
	if p.recording.Incomplete {
		return "more passed between the nodes than is recorded", false
	}
	if p.describeBypasses == nil {
		return "the nodes were not started by this program, which therefore does not know their connections", false
	}

	why, hasLooked := p.describeBypasses()
	return clipText(why), !hasLooked
}

// describeBlocking says whether the proxy has really kept all messages from the failed nodes of the set, and if not,
// why. It returns nil if no node was failed.
func (p *proxy) describeBlocking() *record.Enforcement {
	unusedInLongSet := !p.inUse && p.links != nil // only a long set leaves an existing proxy unused
	hadUnreadableMessages := p.inUse && p.links.Leaked()
	notBlocked := func(why string) *record.Enforcement { return &record.Enforcement{Why: why} }

	switch {
	case !p.someNodeWasDownInSet:
		return nil
	case unusedInLongSet:
		return notBlocked("the set is so long that the messages between nodes do not pass through paxbank")
	case !p.inUse:
		return notBlocked("the messages between nodes do not pass through paxbank")
	case hadUnreadableMessages:
		return notBlocked("the nodes use TLS or another protocol than gRPC, " +
			"whose messages cannot be taken out one by one")
	case p.isBypassed():
		return notBlocked("the nodes do not use the addresses that Configure gave them")
	case p.describeBypasses == nil: // nothing can be checked of nodes that paxbank has not started
		return &record.Enforcement{Enforced: true}
	}

	// The links were blocked, but the nodes may have had connections past them.
	bypasses, _ := p.describeBypasses()
	whyNotCertain := clipText(bypasses)
	if whyNotCertain != "" {
		return &record.Enforcement{Cut: true, Why: whyNotCertain} // blocked, but not certainly enforced
	}
	return &record.Enforcement{Enforced: true}
}

// Passes returns the messages that passed between the nodes during the last set, whose record is given. It leaves out
// those before from, which counts from the start of the run. The error says why the messages are not known.
func (r *Runner) Passes(set *record.Set, from time.Duration) ([]trace.Pass, error) {
	// Messages are recorded under the same condition under which they can be held: the nodes use the proxy.
	if err := r.proxy.checkCanHold(); err != nil {
		return nil, err
	}

	// Clusters of one node may have no reason to send any message.
	hasReplicas := len(r.nodes.ids) > len(set.Topology.Clusters)
	if hasReplicas && !r.proxy.hasCarriedMessages() {
		return nil, cannotHoldError(proxyBypassed)
	}

	earliest := (from - set.Started).Microseconds()
	isWanted := func(message trace.Pass) bool { return message.Time >= earliest }
	return lists.Filtered(r.proxy.recording.Passes, isWanted), nil
}
