package traffic

import "slices"

// The shares of the requests in a stream.
const (
	hotShare    = .25 // transfers between hot items
	resendShare = .15
	readShare   = .5
	directShare = .15 // transfers to the old leader of a cluster with a fault
)

// burst starts transfers ever faster. When it ends, a quick bank has one at each step of its protocol, and so has a bank
// that takes half a second for a transfer.
func (s *script) burst() {
	s.stream(5, 50)
	s.stream(8, 15)
	s.senders = append(s.senders, s.stream(28, 5)...)
}

// stream starts a transfer every so many milliseconds, and some reads and resends. It returns the senders.
func (s *script) stream(transfers, gap int) (senders []int64) {
	for range transfers {
		senders = append(senders, s.startTransfer())
		if s.chance(resendShare) {
			s.add("Resend within 2s")
		}
		if s.chance(readShare) {
			s.startRead()
		}
		s.add("Wait(%dms)", gap)
	}
	return senders
}

func (s *script) startTransfer() (sender int64) {
	among := s.size
	if s.chance(hotShare) {
		among = s.hot
	}
	home, away, sender, receiver := s.drawItems(among)
	away.latest = receiver
	home.latest = sender
	amount := s.drawAmount(sender, receiver)
	options := pick(s, "", " by B", " by C")
	if home.disturbed && s.chance(directShare) {
		options += " at " + home.id + ".leader"
	}
	deadline := pick(s, "500ms", "2s", "4s")
	s.add("Start(%s, %s, %d)%s within %s", s.bank.ItemName(sender), s.bank.ItemName(receiver), amount, options, deadline)
	return sender
}

// startRead reads what has just changed, often at a node that may not know of it.
func (s *script) startRead() {
	home := pick(s, s.shards...)
	item := pick(s, home.latest, home.item(s.pool, s.rng.IntN(s.hot)))
	at := ""
	if home.disturbed && home.nodes > 1 {
		leader := " at " + home.id + ".leader"
		at = pick(s, "", leader, leader, " at "+home.id+".follower1")
	}
	s.add("Start(%s)%s within 1s", s.bank.ItemName(item), at)
}

// resendAll asks for all outcomes again. That would execute a transfer that the bank has lost, so reads come first.
func (s *script) resendAll() {
	slices.Sort(s.senders)
	for _, item := range slices.Compact(s.senders) {
		s.add("Start(%s)", s.bank.ItemName(item))
	}
	s.add(idle)
	s.add("Resend(*)")
	s.add(idle)
}

// demandWithin adds a transfer in each cluster that the bank must execute. No stream locks its items.
func (s *script) demandWithin() {
	for _, one := range s.shards {
		s.demand(one, 0, one, 1)
	}
}

// demandAcross does the same from each cluster to the next.
func (s *script) demandAcross() {
	for i, one := range s.shards {
		next := s.shards[(i+1)%len(s.shards)]
		s.demand(one, 2, next, 3)
	}
}

// demandedItems is how many items of a cluster's first pool one round of demands takes.
const demandedItems = 6

// demand adds a transfer that the bank must execute, between the items at two places in the first pools of two clusters. It
// returns the sender. From version 3 on, a transfer that the set has had already moves on to the next free items.
func (s *script) demand(home *shard, from int, away *shard, to int) (sender int64) {
	var next transfer
	for skipped := 0; skipped < s.size; skipped += demandedItems {
		next = transfer{home.item(0, from+skipped), away.item(0, to+skipped), 1}
		if s.version < 3 || !s.sent[next] {
			break
		}
	}

	s.sent[next] = true
	if next.sender != next.receiver {
		s.add("(%s, %s, 1)", s.bank.ItemName(next.sender), s.bank.ItemName(next.receiver))
	}
	return next.sender
}
