package bank

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"paxbank/server/ids"
)

// A checkpoint is the complete state after one entry. Equal states have equal encodings.
// The epoch and the item map are not included: they belong to the node's identity,
// which is stored separately.
//
// It consists of pages: the head, the balances of pageItems items each, the transactions
// of two-phase commit, and the sessions in sessionPages parts. A large state takes too long
// to encode at once, so BeginCheckpoint copies only the small parts. The other pages are
// encoded one after the other while further entries are applied; an entry that is about to
// change a page encodes that one first. So the result is the state at the beginning.
//
// Version 1 has no bounds of sessions, and version 2 no moved items, which follow the
// sessions in movedPages parts. Version 3 has no filter of forgotten clients, which comes
// last. The lowest version that suffices is written, so that servers
// that do not know the rest can read them.
const (
	version1 = 1
	version2 = 2
	version3 = 3
	version4 = 4
	// checkpointVersion is the highest version that is read.
	checkpointVersion = version4
	// pageItems is small, because a step can change thousands of random items of a large
	// state, and encodes a page for each of them.
	pageItems = 64
	// maxTake is the most that is read at once.
	maxTake = 9 * pageItems
	// outcomeSize: timestamp, outcome and transfer.
	outcomeSize = 8 + 1 + 24
	// preparedSize, at most: index, origin, the two balances of the undo record, and P.
	preparedSize = 8 + 10 + 16 + Size
	// decisionSize: transaction, participant and its seq.
	decisionSize = txnSize + 2 + 8
)

// snapshot is a checkpoint that is being encoded.
type snapshot struct {
	pages [][]byte // encoded and not taken yet
	done  []bool   // encoded
	next  int      // the next page to take
}

func (s *State) version() byte {
	switch {
	case s.clients.filter.pages != nil:
		return version4
	case s.moved.used:
		return version3
	case s.clients.bounded():
		return version2
	}
	return version1
}

// The numbers of pages: 0 is the head, and the balances follow.
func (s *State) transactionPage() int { return 1 + s.balancePages }
func (s *State) movedPage() int       { return 2 + s.balancePages + sessionPages }
func (s *State) filterPage() int      { return s.movedPage() + movedPages }

func (s *State) pageCount() int {
	if s.version() >= version3 {
		return s.filterPage() + len(s.clients.filter.pages)
	}
	return s.movedPage()
}

// before encodes a page that is about to change, if that has not happened yet.
func (s *State) before(page int) {
	if c := s.snapshot; !c.done[page] {
		c.done[page], c.pages[page] = true, s.appendPage(nil, page)
	}
}

// beforeSession is called before a session changes, or the set of sessions.
func (s *State) beforeSession(client uint64) {
	if s.snapshot != nil {
		s.before(s.transactionPage() + 1 + int(client%sessionPages))
	}
}

// beforeBalance is called before a balance changes.
func (s *State) beforeBalance(sp *span, i int64) {
	if s.snapshot != nil {
		s.before(sp.page + int(i/pageItems))
	}
}

// beforeMoved is called before a moved item changes, or the set of them. A checkpoint that
// was begun before any item moved has no pages for them.
func (s *State) beforeMoved(item int64) {
	if c := s.snapshot; c != nil && len(c.done) > s.movedPage() {
		s.before(s.movedPage() + int(uint64(item)%movedPages))
	}
}

// BeginCheckpoint begins a checkpoint of the current state. It replaces one in progress.
func (s *State) BeginCheckpoint() {
	s.snapshot = &snapshot{pages: make([][]byte, s.pageCount()), done: make([]bool, s.pageCount())}
	s.before(0)
	s.before(s.transactionPage())
}

// NextPiece returns the next part of the checkpoint, of at least size bytes unless it is
// the last. A page is never split. REQUIRES: BeginCheckpoint was called, and last was not
// returned since.
func (s *State) NextPiece(piece []byte, size int) (_ []byte, last bool) {
	c := s.snapshot
	piece = slices.Grow(piece, size+maxTake) // mostly, a page of balances exceeds size last
	for end := len(piece) + size; c.next < len(c.done) && len(piece) < end; c.next++ {
		if c.done[c.next] {
			piece = append(piece, c.pages[c.next]...)
			c.pages[c.next] = nil
		} else {
			c.done[c.next] = true
			piece = s.appendPage(piece, c.next)
		}
	}
	if last = c.next == len(c.done); last {
		s.snapshot = nil
	}
	return piece, last
}

func (s *State) appendPage(b []byte, page int) []byte {
	switch small := s.transactionPage(); {
	case page == 0:
		return s.appendHead(b)
	case page < small:
		return s.appendBalances(b, page)
	case page == small:
		return s.appendTransactions(b)
	case page < s.movedPage():
		return s.appendSessions(b, page-small-1)
	case page >= s.filterPage():
		return s.clients.filter.appendPage(b, page-s.filterPage())
	default:
		return s.appendMoved(b, page-s.movedPage())
	}
}

func (s *State) appendHead(b []byte) []byte {
	b = append(b, s.version())
	b = order.AppendUint64(b, s.applied)
	b = order.AppendUint64(b, s.view.Counter)
	b = order.AppendUint16(b, uint16(s.view.Node))
	b = order.AppendUint64(b, s.checksum)
	if c := &s.clients; s.version() > version1 {
		b = order.AppendUint32(b, c.bounds.Sessions)
		b = order.AppendUint32(b, c.bounds.Outcomes)
		b = order.AppendUint32(b, c.bounds.PerClient)
		b = order.AppendUint64(b, c.forgotten)
		b = order.AppendUint64(b, c.uses)
	}
	if s.version() == version4 {
		used := byte(0)
		if s.moved.used {
			used = 1
		}
		b = append(s.clients.filter.appendHead(b), used)
	}
	if s.moved.used {
		b = order.AppendUint32(b, uint32(s.moved.count))
	}
	return order.AppendUint32(b, uint32(len(s.spans)))
}

func (s *State) appendBalances(b []byte, page int) []byte {
	n, _ := slices.BinarySearchFunc(s.spans, page, func(sp span, page int) int { return cmp.Compare(sp.page, page+1) })
	sp := &s.spans[n-1] // the last one that does not begin after the page
	from := (page - sp.page) * pageItems
	if from == 0 {
		b = order.AppendUint64(b, uint64(sp.first))
		b = order.AppendUint64(b, uint64(len(sp.balances)))
	}
	last := min(from+pageItems, len(sp.balances))
	modified := sp.modified[from:last]
	for i, balance := range sp.balances[from:last] {
		m := byte(0)
		if modified[i] {
			m = 1
		}
		b = append(order.AppendUint64(b, uint64(balance)), m)
	}
	return b
}

// appendTransactions appends what is prepared and decided, and the number of sessions.
func (s *State) appendTransactions(b []byte) []byte {
	b = slices.Grow(b, 12+s.prepared.Len()*preparedSize+s.decided.Len()*decisionSize)
	b = order.AppendUint32(b, uint32(s.prepared.Len()))
	for _, seq := range s.PreparedSeqs() {
		p := s.prepared.Get(seq)
		b = order.AppendUint64(b, p.Index)
		b = order.AppendUint64(b, p.Origin.Counter)
		b = order.AppendUint16(b, uint16(p.Origin.Node))
		b = order.AppendUint64(b, uint64(p.undo.Before))
		b = order.AppendUint64(b, uint64(p.undo.After))
		if b = p.Append(b); s.version() > version1 && p.Since == 0 {
			b = order.AppendUint64(b, 0) // all have the same size
		}
	}
	b = order.AppendUint32(b, uint32(s.decided.Len()))
	for _, d := range s.Decisions() {
		b = appendTxn(b, d.Txn)
		b = order.AppendUint16(b, uint16(d.Peer))
		b = order.AppendUint64(b, d.PeerSeq)
	}
	return order.AppendUint32(b, uint32(s.clients.count))
}

func (s *State) appendSessions(b []byte, page int) []byte {
	sessions := s.clients.pages[page]
	if len(sessions) == 0 {
		return b // most pages of a small bank: sorting nothing allocates all the same
	}
	var timestamps []uint64 // reused
	for _, client := range slices.Sorted(maps.Keys(sessions)) {
		ses := sessions[client]
		b = order.AppendUint64(b, client)
		b = order.AppendUint64(b, ses.lowWaterMark)
		if s.clients.bounded() {
			b = order.AppendUint64(b, ses.since)
			b = order.AppendUint64(b, ses.used)
		}
		b = order.AppendUint32(b, uint32(ses.outcomes.Len()))
		// A busy client has thousands of outcomes, which would be copied with every growth.
		b = slices.Grow(b, ses.outcomes.Len()*outcomeSize)
		timestamps = slices.AppendSeq(slices.Grow(timestamps[:0], ses.outcomes.Len()), ses.outcomes.Keys())
		slices.Sort(timestamps)
		for _, ts := range timestamps {
			c := ses.outcomes.Get(ts)
			b = order.AppendUint64(b, ts)
			b = append(b, byte(c.outcome))
			b = order.AppendUint64(b, uint64(c.transfer.From))
			b = order.AppendUint64(b, uint64(c.transfer.To))
			b = order.AppendUint64(b, uint64(c.transfer.Amount))
		}
	}
	return b
}

func (s *State) appendMoved(b []byte, page int) []byte {
	moved := s.moved.pages[page]
	for _, item := range slices.Sorted(maps.Keys(moved)) {
		m := moved[item]
		here := byte(0)
		if m.here {
			here = 1
		}
		b = append(order.AppendUint64(b, uint64(item)), here)
		b = order.AppendUint16(b, uint16(m.cluster))
		b = order.AppendUint32(b, m.version)
		b = order.AppendUint64(b, uint64(m.balance))
		b = order.AppendUint32(b, uint32(len(m.held)))
		for _, v := range m.held {
			b = order.AppendUint32(b, v)
		}
	}
	return b
}

var errShort = errors.New("checkpoint ends early")

// reader reads fixed-width numbers from the parts of a checkpoint. After the first error
// it returns zeros.
type reader struct {
	b    []byte   // the rest of the current part
	more [][]byte // the parts after it
	left int      // bytes in all of them
	err  error
}

func newReader(parts [][]byte) *reader {
	r := &reader{more: parts}
	for _, part := range parts {
		r.left += len(part)
	}
	return r
}

func (r *reader) take(n int) []byte {
	if r.err != nil || n < 0 || n > r.left {
		r.err = errShort
		return make([]byte, min(max(n, 0), maxTake))
	}
	r.left -= n
	if n <= len(r.b) {
		p := r.b[:n]
		r.b = r.b[n:]
		return p
	}
	p := make([]byte, 0, n)
	for len(p) < n {
		if len(r.b) == 0 {
			r.b, r.more = r.more[0], r.more[1:]
		}
		k := min(n-len(p), len(r.b))
		p, r.b = append(p, r.b[:k]...), r.b[k:]
	}
	return p
}

func (r *reader) u8() byte    { return r.take(1)[0] }
func (r *reader) u16() uint16 { return order.Uint16(r.take(2)) }
func (r *reader) u32() uint32 { return order.Uint32(r.take(4)) }
func (r *reader) u64() uint64 { return order.Uint64(r.take(8)) }

// count validates that n elements of at least size bytes can follow.
func (r *reader) count(n uint64, size int) int {
	if r.err == nil && n > uint64(r.left/size) {
		r.err = errShort
	}
	if r.err != nil {
		return 0
	}
	return int(n)
}

func (r *reader) ballot() ids.Ballot {
	return ids.Ballot{Counter: r.u64(), Node: ids.Node(r.u16())}
}

// Restore replaces s by the state in a checkpoint, which may be in any number of parts. It
// must have the same ranges of items as s. If Restore fails, s is unchanged.
func (s *State) Restore(checkpoint ...[]byte) error {
	r := newReader(checkpoint)
	version := r.u8()
	if r.err == nil && (version < version1 || version > checkpointVersion) {
		return fmt.Errorf("checkpoint has version %d, this server reads up to %d", version, checkpointVersion)
	}
	n := New(nil, nil)
	n.applied = r.u64()
	n.view = r.ballot()
	n.checksum = r.u64()
	entry := entrySize
	if version > version1 {
		n.clients.bounds = Bounds{Sessions: r.u32(), Outcomes: r.u32(), PerClient: r.u32()}
		n.clients.forgotten, n.clients.uses = r.u64(), r.u64()
		entry = Size
		if r.err == nil && version == version2 && !n.clients.bounded() {
			return errors.New("checkpoint has no bounds")
		}
	}
	moved := uint32(0)
	if n.moved.used = version == version3; version == version4 {
		n.clients.filter.readHead(r)
		n.moved.used = r.u8() == 1
	}
	if n.moved.used {
		moved = r.u32()
	}
	for range r.count(uint64(r.u32()), 16) {
		first := int64(r.u64())
		sp := newSpan(first, r.count(r.u64(), 9))
		for from := 0; from < len(sp.balances); from += pageItems {
			last := min(from+pageItems, len(sp.balances))
			page, modified := r.take(9*(last-from)), sp.modified[from:last]
			for i := range modified {
				sp.balances[from+i] = int64(order.Uint64(page[9*i:]))
				modified[i] = page[9*i+8] == 1
			}
		}
		n.addSpan(sp)
	}
	if r.err == nil && !slices.EqualFunc(n.spans, s.spans, func(a, b span) bool {
		return a.first == b.first && len(a.balances) == len(b.balances)
	}) {
		return errors.New("checkpoint has other ranges of items")
	}
	if err := n.readTransactions(r, entry); err != nil {
		return err
	}
	n.readSessions(r)
	n.readMoved(r, moved)
	n.clients.filter.readPages(r)
	if err := n.linkPrepared(); r.err == nil && err != nil {
		return err
	}
	if r.err == nil && r.left > 0 {
		r.err = fmt.Errorf("checkpoint has %d bytes too many", r.left)
	}
	if r.err != nil {
		return r.err
	}
	*s = *n
	return nil
}

func (s *State) readTransactions(r *reader, entry int) error {
	for range r.count(uint64(r.u32()), entry) {
		index, origin := r.u64(), r.ballot()
		u := Undo{Before: int64(r.u64()), After: int64(r.u64())}
		p := &Entry{}
		if err := p.Decode(index, origin, r.take(entry)); r.err == nil && err != nil {
			return err
		}
		u.Item = p.Item()
		if p.Role != RoleParticipant {
			s.coordinated.Set(p.Txn.Request, p.Seq)
		}
		s.keepPrepared(p, u)
	}
	for range r.count(uint64(r.u32()), decisionSize) {
		var d Decision
		decodeTxn(&d.Txn, r.take(txnSize))
		d.Peer, d.PeerSeq = ids.Cluster(r.u16()), r.u64()
		s.decided.Set(d.Txn, delivery{d.Peer, d.PeerSeq})
	}
	return nil
}

func (s *State) readSessions(r *reader) {
	c := &s.clients
	var list []*session
	for range r.count(uint64(r.u32()), 20) {
		ses := &session{client: r.u64(), lowWaterMark: r.u64()}
		if c.bounded() {
			ses.since, ses.used = r.u64(), r.u64()
		}
		n := r.count(uint64(r.u32()), outcomeSize)
		ses.outcomes = newOutcomes()
		for range n {
			ts := r.u64()
			o := cached{outcome: Outcome(r.u8())}
			o.transfer = ids.Transfer{From: int64(r.u64()), To: int64(r.u64()), Amount: int64(r.u64())}
			ses.setOutcome(ts, o)
		}
		if c.get(ses.client) != nil {
			r.err = cmp.Or(r.err, fmt.Errorf("checkpoint has client %d twice", ses.client))
			return
		}
		c.add(ses)
		c.outcomes += ses.outcomes.Len()
		list = append(list, ses)
	}
	for request := range s.coordinated.Keys() {
		if ses := c.get(request.Client); ses != nil {
			ses.prepared++
		} else {
			r.err = cmp.Or(r.err, fmt.Errorf("checkpoint has a transaction of client %d prepared, but not its session", request.Client))
		}
	}
	if c.bounded() {
		slices.SortFunc(list, func(a, b *session) int {
			return cmp.Or(cmp.Compare(a.used, b.used), cmp.Compare(a.client, b.client))
		})
		for _, ses := range list {
			c.link(ses)
		}
	}
}

func (s *State) readMoved(r *reader, count uint32) {
	for range r.count(uint64(count), 27) {
		m := &movedItem{item: int64(r.u64())}
		m.here, m.cluster, m.version, m.balance = r.u8() == 1, ids.Cluster(r.u16()), r.u32(), int64(r.u64())
		for range r.count(uint64(r.u32()), 4) {
			m.held = append(m.held, r.u32())
		}
		if r.err != nil || s.moved.get(m.item) != nil {
			r.err = cmp.Or(r.err, fmt.Errorf("checkpoint has the moved item %d twice", m.item))
			return
		}
		s.moved.add(m)
	}
}

// linkPrepared marks the items of prepared transactions as undecided or arriving.
func (s *State) linkPrepared() error {
	for _, seq := range s.PreparedSeqs() {
		p := s.prepared.Get(seq)
		if p.Kind == KindMove && p.Role == RoleParticipant {
			s.arrive(p.Item(), seq)
			continue
		}
		if _, here := s.Version(p.Item()); !here {
			return fmt.Errorf("checkpoint has item %d prepared, but not its balance", p.Item())
		}
		s.setUndecided(p.Item(), seq)
	}
	return nil
}
