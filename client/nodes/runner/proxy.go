package runner

import (
	"cmp"
	"errors"
	"sync/atomic"
	"time"

	"paxbank/client/record"
	"paxbank/internal/links"
)

// maxCommandsOfShortSet separates the sets that test a bank from the long ones that measure its speed.
const maxCommandsOfShortSet = record.TraceLimit

// proxy decides whether the nodes send their messages to each other through paxbank, and remembers what passed.
//
// Through the proxy, paxbank can record, cut, hold and delay these messages. But some banks cannot work with it, for
// example because they take a peer's address for its name. So the proxy counts as unproven until the nodes have once
// elected their leaders through it. Until then it can be removed, unless the run requires it.
type proxy struct {
	// links has one link for each pair of nodes. It is nil if the run has no proxy, or the proxy was removed.
	links *links.Links
	// required says that the run cuts or delays links, so the proxy must not be removed.
	required  bool
	nodeCount int
	// describeBypasses says how the nodes may have talked past the proxy, or returns "". It is nil if paxbank cannot
	// tell.
	describeBypasses func() (why string, hasLooked bool)
	// extraPorts returns the ports on which the nodes listen besides their main ports, as far as they are known.
	extraPorts func() []int
	notice     func(string)

	// inUse says that the nodes were given the proxy's addresses for their peers.
	inUse bool
	// provedToWork says that the nodes have elected their leaders through the proxy.
	provedToWork bool
	// whyRemoved is the reason for which the proxy was removed, or "".
	whyRemoved string

	// watchedLinks are the links that are checked for missing ports during the set, or nil. See late_ports.go.
	watchedLinks atomic.Pointer[links.Links]
	// missedPort says that the nodes opened a port during the set, to which the proxy refused their calls.
	missedPort bool

	// someNodeWasDownInSet says that some node was not live during the present set.
	someNodeWasDownInSet bool
	// recording has the messages that passed during the last set that used the proxy.
	recording links.Recording
	// hasFailedElection says that the proxy was removed in this set, and recording has the election that led to that.
	hasFailedElection bool
}

// newProxy returns a proxy that is not in use yet.
func newProxy(options Options) *proxy {
	p := &proxy{
		links:            options.Links,
		required:         options.Cuts,
		nodeCount:        len(options.Nodes.Topology().Nodes()),
		describeBypasses: options.Elsewhere,
		extraPorts:       func() []int { return nil },
		notice:           options.Events.Notice,
	}

	if processes, knowsPorts := options.Processes.(interface{ FurtherPorts() []int }); knowsPorts {
		p.extraPorts = processes.FurtherPorts
	}
	return p
}

// beginSet forgets what belongs to the set before.
func (p *proxy) beginSet() {
	p.someNodeWasDownInSet = false
	p.hasFailedElection = false
	if p.links != nil {
		p.links.ForgetCalls()
	}
}

// keepFailedElection keeps the messages so far for the trace of the set, before the proxy is removed. If the election
// fails without the proxy too, its votes are what a student needs.
func (p *proxy) keepFailedElection() {
	p.recording = p.links.Recorded()
	p.hasFailedElection = true
}

// decideUse decides whether the nodes talk through the proxy in a set with so many commands, and reports whether that
// is a change. They do if a proxy exists, and either the run requires it or the set is short. A long set measures the
// speed of the bank, which the proxy would lower.
func (p *proxy) decideUse(commands int) (changed bool) {
	wanted := p.required || commands <= maxCommandsOfShortSet
	use := wanted && p.links != nil

	changed = use != p.inUse
	p.inUse = use
	return changed
}

// isUsedButUnproven reports whether the nodes use the proxy, and have not yet shown that they can work with it.
func (p *proxy) isUsedButUnproven() bool { return p.inUse && !p.provedToWork }

// remove makes the nodes talk to each other directly from the next reset on, and tells the user why.
func (p *proxy) remove(why string) {
	p.links = nil
	p.inUse = false
	p.whyRemoved = why
	p.watchedLinks.Store(nil)
	p.notice("Messages between the nodes are not recorded from here on: " + why + ".")
}

// hasCarriedMessages reports whether any node has ever connected to a peer through the proxy.
func (p *proxy) hasCarriedMessages() bool { return len(p.links.Unused()) < p.nodeCount }

// isBypassed reports whether the bank has several nodes, and none of them has ever used the proxy.
func (p *proxy) isBypassed() bool { return p.nodeCount > 1 && !p.hasCarriedMessages() }

// mayHinderNodes reports whether the proxy could be the reason why the nodes do not reach each other. That is so if
// they send through it, or if they listen on extra ports, which the proxy may not have forwarded.
func (p *proxy) mayHinderNodes() bool { return p.hasCarriedMessages() || len(p.extraPorts()) > 0 }

// neverCallsPeer reports whether a node has never called a peer, although the peer has called it.
func (p *proxy) neverCallsPeer(node, peer string) bool { return p.links.OnlyAnswers(node, peer) }

// startRecordingMessages begins to record the messages between the nodes. Their times count from setStart.
func (p *proxy) startRecordingMessages(setStart time.Time) {
	if p.inUse {
		p.links.Record(setStart)
	}
}

// blockMessagesOf stops all messages from and to nodes that are about to fail, until they are unblocked. SetLive(false)
// alone only asks a node to be silent. The block comes first, because a node that is warned could still hand its state
// to a peer.
func (p *proxy) blockMessagesOf(ids []string) {
	for _, id := range ids {
		p.someNodeWasDownInSet = true
		if p.inUse {
			p.links.Fail(id)
		}
	}
}

// unblockMessagesOf lets the messages of some nodes pass again.
func (p *proxy) unblockMessagesOf(ids ...string) {
	if p.links == nil {
		return
	}
	for _, id := range ids {
		p.links.Recover(id)
	}
}

// checkCanCut returns an error if there is no proxy with which to cut links.
func (p *proxy) checkCanCut() error {
	if p.links != nil {
		return nil
	}
	why := cmp.Or(p.whyRemoved, "they do not send through this program")
	return errors.New("the nodes cannot be cut off from each other: " + why)
}

// checkCanHold returns an error if the nodes do not use the proxy, so that their messages cannot be held back.
func (p *proxy) checkCanHold() error {
	if p.inUse {
		return nil
	}
	return cannotHoldError(cmp.Or(p.whyRemoved, "its nodes do not send through this program"))
}

// proxyBypassed is the reason for a cannotHoldError if the nodes ignore the addresses of the proxy.
const proxyBypassed = "no node has connected to another one at the address that Configure gave it"

// cannotHoldError returns the error that says why the messages between the nodes cannot be held back.
func cannotHoldError(why string) error {
	return errors.New("the links of this bank cannot be held: " + why)
}
