package runner

import (
	"slices"

	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// frozenNode returns the entry of heldLinks that stands for a frozen node.
func frozenNode(id string) link { return link{from: id} }

// isFrozenNode reports whether an entry of heldLinks stands for a frozen node, and not for a real link.
func (l link) isFrozenNode() bool { return l.to == "" }

// heldLinks knows the links on which the proxy holds messages back, and records from when to when it does so. The
// record lists a frozen node in the same way, as a link without a receiver, so frozen nodes are kept here too.
type heldLinks struct {
	// freezer is nil if paxbank cannot freeze the nodes.
	freezer freezer

	nodes      *nodeStates
	proxy      *proxy
	record     *recorder
	responsive *responsiveNodes
	phase      *midflightPhase

	// active maps each link that is held now to its position in the record's list of holds.
	active map[link]int
}

// isHeld reports whether messages on a link are held back now.
func (h *heldLinks) isHeld(l link) bool {
	_, isActive := h.active[l]
	return isActive
}

// isEmpty reports whether no link is held and no node is frozen.
func (h *heldLinks) isEmpty() bool { return len(h.active) == 0 }

// noteHeld records that some links are held, or nodes are frozen, from now on.
func (h *heldLinks) noteHeld(links ...link) {
	h.phase.hasFaults = true
	details := h.record.set.Midflight

	for _, l := range links {
		if h.isHeld(l) {
			continue
		}
		h.active[l] = len(details.Holds)
		details.Holds = append(details.Holds, record.Hold{From: l.from, To: l.to})

		// The nodes of this cluster may now miss entries, just like nodes that have been away.
		cluster := h.nodes.clusterOf[l.from]
		if l.isFrozenNode() || cluster == h.nodes.clusterOf[l.to] {
			h.nodes.markBehind(h.nodes.liveIn(cluster)...)
		}
	}
}

// releaseAll delivers all held messages, and thaws all frozen nodes.
func (h *heldLinks) releaseAll() {
	h.release(func(link) bool { return true })
}

// release ends the holds that match. The held messages are delivered, and frozen nodes go on.
func (h *heldLinks) release(matches func(link) bool) {
	h.end(matches, func(l link) { h.proxy.links.Release(l.from, l.to) })
}

// drop ends the holds that match. The held messages are lost, and frozen nodes go on.
func (h *heldLinks) drop(matches func(link) bool) {
	h.end(matches, func(l link) { h.proxy.links.Drop(l.from, l.to) })
}

// end ends the holds that match, in the order in which they began. It thaws a frozen node, and calls endInProxy for a
// link.
func (h *heldLinks) end(matches func(link) bool, endInProxy func(link)) {
	now := record.Duration(h.record.clock.now())
	holds := h.record.set.Midflight.Holds

	for i := range holds {
		l := link{from: holds[i].From, to: holds[i].To}
		isActive := h.isHeld(l) && h.active[l] == i // the same link may have been held and released before
		if !isActive || !matches(l) {
			continue
		}

		holds[i].End = now
		delete(h.active, l)
		if l.isFrozenNode() {
			h.nodes.markThawed(l.from)
			_ = h.freezer.Freeze(l.from, false) // this fails only if the process has ended
		} else {
			endInProxy(l)
		}
	}
}

// reachesMajority reports whether a node runs, and the holds still let it exchange messages with a majority of its
// cluster. If not, the node cannot lead, whatever it believes.
func (h *heldLinks) reachesMajority(id string) bool {
	running := h.responsive.notFrozen()
	members := h.nodes.membersOf(h.nodes.clusterOf[id])

	reached := lists.Filtered(members, func(peer string) bool {
		isHeld := h.isHeld(link{from: id, to: peer}) || h.isHeld(link{from: peer, to: id})
		return !isHeld && slices.Contains(running, peer)
	})
	return slices.Contains(running, id) && len(reached) > len(members)/2
}
