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
	for _, i := range h.rng.Perm(to.nodes)[:min(to.nodes, maxNamed)] {
		h.add(read(item) + " at " + to.ids[i] + " within 1s")
	}
}

// maxNamed bounds the nodes that get a command each. It keeps the histories of large clusters short.
const maxNamed = 5

// addReads asks the leader for the items that requests share.
func (h *history) addReads(s *shard) {
	for _, item := range s.items {
		h.add(read(item) + " at " + h.leading(s) + " within 1s")
	}
	h.add("Wait(answer) within 150ms")
}

// addDoomed gives transfers to a leader that cannot commit them.
func (h *history) addDoomed(s *shard) {
	for range pick(h, 0, 0, 1, 2, 8) {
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

// freshItem mostly returns one that no request has named.
func (h *history) freshItem(s *shard) string {
	if len(s.fresh) == 0 || h.chance(.25) {
		return h.someItem(s)
	}
	return h.spare(s).name
}

// account is an item with its cluster.
type account struct {
	*shard
	name string
}

func (h *history) transfer(from, to *shard, tenths []int64) string {
	return h.pay(account{from, h.someItem(from)}, account{to, h.someItem(to)}, pick(h, tenths...))
}

func (h *history) pay(from, to account, tenths int64) string {
	if from == to {
		to.name = pick(h, without(to.items, from.name)...)
	}
	h.sent = true
	to.used = nil
	from.used = []string{from.name}
	to.used = append(to.used, to.name)
	return start(from.name, to.name, max(from.balance/10, 1)*tenths) + pick(h, h.clients...)
}

// addRivals sends requests for the items of a share of the stopped transfers, which their locks have to keep out.
func (h *history) addRivals(share float64) {
	before := len(h.commands)
	for _, t := range h.stopped {
		if !h.chance(share) {
			continue
		}
		for _, a := range []account{t.from, t.to} {
			other := pick(h, a.shard, pick(h, h.shards...))
			partner := account{other, pick(h, other.items...)}
			options := func(s *shard) string {
				return " at " + h.leading(s) + pick(h, " within 300ms", " within 700ms", h.deadline())
			}
			if h.chance(.6) {
				h.add(read(a.name) + options(a.shard))
			}
			if h.chance(.5) { // all that it has without the transfer, or more
				h.add(h.pay(a, partner, pick(h, int64(10), 10, 11)) + options(a.shard))
			}
			if h.chance(.35) {
				h.add(h.pay(partner, a, h.tenths[0]) + options(other))
			}
		}
	}
	if len(h.commands) > before {
		h.add("Wait(50ms)")
	}
}

// at returns the option that sends a request once to some node, or "". A client that retries can repair
// what a fault has left.
func (h *history) at(s *shard) string {
	if !h.chance(h.direct) {
		return ""
	}
	return " at " + pick(h, s.leader(), h.leading(s), h.leading(s), pick(h, s.ids...))
}
