package bank

import (
	"cmp"
	"maps"
	"slices"

	"paxbank/server/ids"
	"paxbank/server/internal/ringmap"
)

// A bank has more clients over time than it can remember. Bounds limit the sessions and
// their outcomes: the session that was used least recently is forgotten. All replicas
// forget the same at the same entry, because the log decides.
//
// A forgotten client must not execute an old request again. So requests carry since: the
// commit index that the client saw in this cluster before its first request. The state
// keeps the highest since of any forgotten session. A client without a session is new only
// if its since is above that; otherwise its requests are void. Clients that send no since are
// looked up in a filter instead (filter.go).

// Bounds limit what the state remembers of clients. The zero value does not limit it.
type Bounds struct {
	Sessions  uint32
	Outcomes  uint32 // of all sessions
	PerClient uint32 // outcomes of one session
}

// cached is an outcome that a session remembers, with the contents of its request.
// The transfer of a tombstone is zero.
type cached struct {
	outcome  Outcome
	transfer ids.Transfer
}

type session struct {
	client       uint64
	lowWaterMark uint64
	outcomes     ringmap.Map[uint64, cached] // by timestamp
	latest       uint64                      // no outcome has a higher timestamp
	prepared     int                         // prepared transactions of which this cluster is coordinator

	// With bounds only:
	since        uint64
	used         uint64 // order of the last use
	older, newer *session
}

func newOutcomes() ringmap.Map[uint64, cached] { return ringmap.New[uint64, cached](ringmap.Identity) }

// outcome returns the cached outcome of a request. Most requests are new, and looking for
// them would miss the processor's cache.
func (ses *session) outcome(timestamp uint64) (c cached, known bool) {
	if timestamp > ses.latest {
		return cached{}, false
	}
	return ses.outcomes.Lookup(timestamp)
}

func (ses *session) setOutcome(timestamp uint64, c cached) {
	ses.outcomes.Set(timestamp, c)
	ses.latest = max(ses.latest, timestamp)
}

func (ses *session) discardBelow(timestamp uint64) {
	for ts := range ses.outcomes.Keys() {
		if ts < timestamp {
			ses.outcomes.Delete(ts)
		}
	}
}

// sessionPages is the number of parts in which sessions are encoded, by client. They are
// small, because a step can change the sessions of hundreds of clients, and encodes a page
// for each of them.
const sessionPages = 8192

type sessions struct {
	pages    [sessionPages]map[uint64]*session
	count    int
	outcomes int
	// lastAdded has the newest session of each page, or nil. Most pages have only that one, and the way to it through a
	// map misses the processor's cache twice more.
	lastAdded [sessionPages]*session

	bounds         Bounds
	forgotten      uint64 // highest since of a forgotten session; 0: none was forgotten
	uses           uint64 // number of uses since there are bounds
	oldest, newest *session
	filter         filter
}

func (c *sessions) get(client uint64) *session {
	page := client % sessionPages
	if ses := c.lastAdded[page]; ses != nil && ses.client == client {
		return ses
	}
	return c.pages[page][client]
}

func (c *sessions) bounded() bool { return c.bounds != Bounds{} }

// all returns all sessions, ordered by client.
func (c *sessions) all() []*session {
	list := make([]*session, 0, c.count)
	for _, page := range c.pages {
		list = slices.AppendSeq(list, maps.Values(page))
	}
	slices.SortFunc(list, func(a, b *session) int { return cmp.Compare(a.client, b.client) })
	return list
}

func (c *sessions) add(ses *session) {
	page := &c.pages[ses.client%sessionPages]
	if *page == nil {
		*page = map[uint64]*session{}
	}
	(*page)[ses.client] = ses
	c.lastAdded[ses.client%sessionPages] = ses
	c.count++
}

// use makes a session the most recently used one.
func (c *sessions) use(ses *session) {
	c.unlink(ses)
	c.uses++
	ses.used = c.uses
	c.link(ses)
}

func (c *sessions) link(ses *session) {
	if ses.older = c.newest; c.newest != nil {
		c.newest.newer = ses
	} else {
		c.oldest = ses
	}
	c.newest = ses
}

func (c *sessions) unlink(ses *session) {
	switch {
	case ses.older != nil:
		ses.older.newer = ses.newer
	case c.oldest == ses:
		c.oldest = ses.newer
	}
	switch {
	case ses.newer != nil:
		ses.newer.older = ses.older
	case c.newest == ses:
		c.newest = ses.older
	}
	ses.older, ses.newer = nil, nil
}

// Bounds returns the bounds in force.
func (s *State) Bounds() Bounds { return s.clients.bounds }

// Sessions returns the number of sessions and of their outcomes.
func (s *State) Sessions() (count, outcomes int) { return s.clients.count, s.clients.outcomes }

// Forgets reports whether a request is void because its client may have been forgotten.
func (s *State) Forgets(client, since uint64) bool {
	c := &s.clients
	if since == 0 && c.filter.pages != nil {
		return c.get(client) == nil && c.filter.contains(client)
	}
	return c.forgotten != 0 && since <= c.forgotten && c.get(client) == nil
}

// session returns the session of a client, and creates it if necessary.
func (s *State) session(client, since uint64) *session {
	s.beforeSession(client)
	ses := s.clients.get(client)
	if ses == nil {
		ses = &session{client: client, outcomes: newOutcomes(), since: since}
		s.clients.add(ses)
	}
	if s.clients.bounded() {
		s.clients.use(ses)
	}
	return ses
}

// setBounds applies a KindBounds entry. Sessions from before have no order, so they are
// ordered by client. Their clients' since is not known, but below the index before this
// one. It must not be this index itself: a client that sees it now is new.
func (s *State) setBounds(e *Entry) {
	c := &s.clients
	if !c.bounded() {
		for _, ses := range c.all() {
			s.beforeSession(ses.client)
			ses.since = e.Index - 1
			c.use(ses)
		}
	}
	if e.FilterPages != 0 && s.CanFilter() {
		c.filter = newFilter(e.Index, e.FilterPages)
	}
	c.bounds = e.Bounds
	s.forgetOldest(nil)
}

// forgetOldest forgets sessions until the bounds are kept. Sessions with a prepared
// transaction stay: a new session with only the outcome of that one would have forgotten the
// others. current is the session in use.
func (s *State) forgetOldest(current *session) {
	c := &s.clients
	if !c.bounded() {
		return
	}
	if current != nil && current.outcomes.Len() > int(c.bounds.PerClient) {
		timestamps := slices.Sorted(current.outcomes.Keys())
		s.raiseLowWaterMark(current, timestamps[len(timestamps)/16]+1)
	}
	last := c.newest // a session that stays is used again, and each is looked at once
	for ses := c.oldest; ses != nil && (c.count > int(c.bounds.Sessions) || c.outcomes > int(c.bounds.Outcomes)); {
		next := ses.newer
		s.beforeSession(ses.client)
		if ses == current || ses.prepared > 0 {
			c.use(ses)
		} else {
			s.forget(ses)
		}
		if ses == last {
			return
		}
		ses = next
	}
}

func (s *State) forget(ses *session) {
	c := &s.clients
	c.unlink(ses)
	delete(c.pages[ses.client%sessionPages], ses.client)
	c.lastAdded[ses.client%sessionPages] = nil
	s.addToFilter(ses)
	c.count--
	c.outcomes -= ses.outcomes.Len()
	c.forgotten = max(c.forgotten, ses.since, 1) // 0 would mean that none was forgotten
	s.mix(ses.client, c.forgotten)
}

// Outcome returns the cached outcome of req and the contents that it belongs to,
// which are zero for a tombstone.
func (s *State) Outcome(req ids.Request) (Outcome, ids.Transfer, bool) {
	if ses := s.clients.get(req.Client); ses != nil {
		if c, ok := ses.outcome(req.Timestamp); ok {
			return c.outcome, c.transfer, true
		}
	}
	return OutcomeNone, ids.Transfer{}, false
}

// LowWaterMark returns the timestamp below which the outcomes of a client are
// discarded.
func (s *State) LowWaterMark(client uint64) uint64 {
	if ses := s.clients.get(client); ses != nil {
		return ses.lowWaterMark
	}
	return 0
}

// raiseLowWaterMark discards the outcomes below a timestamp. REQUIRES: beforeSession was
// called for the client.
func (s *State) raiseLowWaterMark(ses *session, mark uint64) {
	if mark <= ses.lowWaterMark {
		return
	}
	before := ses.outcomes.Len()
	if mark-ses.lowWaterMark <= uint64(before) {
		for ts := ses.lowWaterMark; ts < mark; ts++ {
			ses.outcomes.Delete(ts)
		}
	} else {
		ses.discardBelow(mark)
	}
	s.clients.outcomes -= before - ses.outcomes.Len()
	ses.lowWaterMark = mark
	s.mix(ses.client, mark)
}

// remember caches the outcome of a request, unless the client has declared that it
// no longer needs it. REQUIRES: beforeSession was called for the client.
func (s *State) remember(ses *session, e *Entry, o Outcome) {
	if e.Txn.Timestamp < ses.lowWaterMark {
		return
	}
	ses.setOutcome(e.Txn.Timestamp, cached{outcome: o, transfer: e.contents()})
	s.clients.outcomes++
}
