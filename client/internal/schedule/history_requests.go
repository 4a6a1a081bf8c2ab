package schedule

// addRequests starts a few requests at once.
func (h *history) addRequests(s *shard) {
	for range pick(h, 1, 2, 2, 4) {
		switch {
		case h.chance(h.reads):
			h.add(read(h.someItem(s)) + h.at(s) + h.deadline())
		case !h.sent || !h.chance(h.resends):
			h.add(h.transfer(s, h.receiving(s), h.tenths) + h.at(s) + h.deadline())
		case h.forgets || h.chance(.5):
			h.add("Resend" + h.deadline())
		default:
			h.add("Resend(" + s.cluster + ")" + h.at(s) + h.deadline())
		}
	}
}

// addUse lets the leader answer a transfer, and then asks all nodes for a balance that it has changed. Only a read
// that begins after an answer can be stale.
func (h *history) addUse(s *shard) {
	to := pick(h, s, h.receiving(s))
	h.add(h.transfer(s, to, h.tenths[:2])+" at "+h.leading(s)+" within 1s", "Wait(answer) within 150ms")
	if !h.chance(2 * h.reads) {
		return
	}
	item := pick(h, to.used...)
	for _, i := range h.rng.Perm(to.nodes)[:min(to.nodes, maxReaders)] {
		h.add(read(item) + " at " + to.ids[i] + " within 1s")
	}
}

// maxReaders keeps the histories of large clusters short.
const maxReaders = 5

// addDoomed gives transfers to a leader that cannot commit them.
func (h *history) addDoomed(s *shard) {
	for range pick(h, 0, 0, 1, 2, 5) {
		h.add(h.transfer(s, h.receiving(s), h.tenths) + " at " + h.leading(s) + h.deadline())
	}
}

func (h *history) deadline() string { return " within " + pick(h, "600ms", "1s", "3s", "5s") }

// receiving returns the cluster of a transfer's receiver.
func (h *history) receiving(from *shard) *shard {
	if len(h.shards) > 1 && h.chance(.7*h.cross) {
		return pick(h, without(h.shards, from)...)
	}
	return from
}

// someItem prefers the items that were used last.
func (h *history) someItem(s *shard) string { return pick(h, pick(h, s.items, s.items, s.used)...) }

func (h *history) transfer(from, to *shard, tenths []int64) string {
	sender, receiver := h.someItem(from), h.someItem(to)
	if sender == receiver {
		receiver = pick(h, without(to.items, sender)...)
	}
	h.sent = true
	to.used = nil
	from.used = []string{sender}
	to.used = append(to.used, receiver)
	return start(sender, receiver, max(from.balance/10, 1)*pick(h, tenths...)) + pick(h, h.clients...)
}

// at returns the option that sends a request once to some node, or "". A client that retries can repair
// what a fault has left.
func (h *history) at(s *shard) string {
	if !h.chance(h.direct) {
		return ""
	}
	return " at " + pick(h, s.leader(), h.leading(s), h.leading(s), pick(h, s.ids...))
}
