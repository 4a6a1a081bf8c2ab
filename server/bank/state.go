package bank

import (
	"math"
	"slices"

	"paxbank/server/ids"
	"paxbank/server/internal/freelist"
	"paxbank/server/internal/ringmap"
)

// Undo is the undo record of a transaction in this cluster: the balance of the item
// before the change, and the balance that an abort must find.
type Undo struct {
	Item, Before, After int64
}

// transaction is what every replica keeps of a transaction from its P to its decision.
type transaction struct {
	undo Undo
	Entry
}

// Decision is a transaction that this cluster has committed as coordinator and that
// its participant has not acknowledged yet.
type Decision struct {
	Txn     ids.Txn
	Peer    ids.Cluster
	PeerSeq uint64
}

// delivery is a Decision without its transaction.
type delivery struct {
	peer    ids.Cluster
	peerSeq uint64
}

// span contains the balances of a contiguous range of items.
type span struct {
	first     int64
	page      int // of a checkpoint, with the first balances
	balances  []int64
	modified  []bool
	undecided []uint64 // seq of the prepared transaction that changed the item; 0: none
}

func newSpan(first int64, size int) span {
	return span{first: first, balances: make([]int64, size), modified: make([]bool, size), undecided: make([]uint64, size)}
}

// State is the replicated state of one cluster.
type State struct {
	applied     uint64
	view        ids.Ballot                        // highest VIEW applied; earlier origins are fenced
	spans       []span                            // ascending
	prepared    ringmap.Map[uint64, *transaction] // by seq
	coordinated ringmap.Map[ids.Request, uint64]
	decided     ringmap.Map[ids.Txn, delivery]
	clients     sessions
	moved       movedItems
	checksum    uint64 // over all effects

	unused       freelist.List[transaction] // for prepared
	balancePages int                        // pages of balances in a checkpoint
	snapshot     *snapshot                  // the checkpoint that is being encoded; nil: none
}

// Range is a range of items, including both ends.
type Range struct{ First, Last int64 }

// New returns the state before the first entry. The ranges ascend without overlap,
// and initial returns the initial balance of an item.
func New(ranges []Range, initial func(item int64) int64) *State {
	s := &State{
		prepared:    ringmap.New[uint64, *transaction](ringmap.Identity),
		coordinated: ringmap.ByRequest[uint64](),
		decided:     ringmap.ByTxn[delivery](),
	}
	for _, r := range ranges {
		sp := newSpan(r.First, int(r.Last-r.First+1))
		for i := range sp.balances {
			sp.balances[i] = initial(r.First + int64(i))
		}
		s.addSpan(sp)
	}
	return s
}

func (s *State) addSpan(sp span) {
	sp.page = 1 + s.balancePages
	s.balancePages += max((len(sp.balances)+pageItems-1)/pageItems, 1)
	s.spans = append(s.spans, sp)
}

// locate returns the span and position of an item, or a nil span.
func (s *State) locate(item int64) (sp *span, i int64) {
	spans := s.spans
	for len(spans) > 1 { // most clusters have one span
		if half := len(spans) / 2; item < spans[half].first {
			spans = spans[:half]
		} else {
			spans = spans[half:]
		}
	}
	if len(spans) == 0 || uint64(item-spans[0].first) >= uint64(len(spans[0].balances)) {
		return nil, 0
	}
	return &spans[0], item - spans[0].first
}

// Balance returns the current balance of an item, including undecided changes.
func (s *State) Balance(item int64) (balance int64, ok bool) {
	if m := s.moved.get(item); m != nil {
		return m.balance, m.here
	}
	sp, i := s.locate(item)
	if sp == nil {
		return 0, false
	}
	return sp.balances[i], true
}

// Decided returns the balance of an item without the effect of an undecided transaction,
// whose seq is returned too; 0 if there is none. here is false for an item of another cluster,
// also while it is arriving.
func (s *State) Decided(item int64) (balance int64, undecided uint64, here bool) {
	if seq := s.undecided(item); seq != 0 {
		return s.prepared.Get(seq).undo.Before, seq, true
	}
	balance, here = s.Balance(item)
	return balance, s.moved.arriving[item], here
}

// Each calls f for every item in order. modified reports whether its balance was
// ever changed, or the item has moved.
func (s *State) Each(f func(item, balance int64, modified bool)) {
	moved := s.moved.all()
	movedBelow := func(item int64) {
		for ; len(moved) > 0 && moved[0].item < item; moved = moved[1:] {
			if m := moved[0]; m.here {
				f(m.item, m.balance, true)
			}
		}
	}
	for n := range s.spans {
		sp := &s.spans[n]
		for i, b := range sp.balances {
			item := sp.first + int64(i)
			movedBelow(item)
			if len(moved) == 0 || moved[0].item != item {
				f(item, b, sp.modified[i])
			}
		}
	}
	movedBelow(math.MaxInt64)
}

func (s *State) set(index uint64, item, balance int64) {
	if balance < 0 {
		panic(ids.Violated("no overdraft", index, "item %d would become %d", item, balance))
	}
	s.mix(uint64(item), uint64(balance))
	if m := s.moved.get(item); m != nil && m.here {
		s.beforeMoved(item)
		m.balance = balance
		return
	}
	sp, i := s.locate(item)
	if sp == nil {
		panic(ids.Violated("items", index, "item %d does not belong to this cluster", item))
	}
	s.beforeBalance(sp, i)
	sp.balances[i] = balance
	sp.modified[i] = true
}

func (s *State) mustBalance(index uint64, item int64) int64 {
	b, ok := s.Balance(item)
	if !ok {
		panic(ids.Violated("items", index, "item %d does not belong to this cluster", item))
	}
	return b
}

// mix folds two words into the checksum: FNV-1a on words, with an additional
// multiplication so that the high bits affect the low ones.
func (s *State) mix(a, b uint64) {
	const prime = 0x9E3779B97F4A7C15
	h := (s.checksum ^ a) * prime
	h ^= h >> 29
	h = (h ^ b) * prime
	s.checksum = h ^ h>>32
}

// Applied returns the index of the last entry applied.
func (s *State) Applied() uint64 { return s.applied }

// Checksum returns a checksum over all effects so far. Replicas that have applied
// the same entries have the same one.
func (s *State) Checksum() uint64 { return s.checksum }

// Counts returns the number of undo records, of prepared transactions and of
// decisions to be delivered.
func (s *State) Counts() (undo, prepared, decided int) {
	return s.prepared.Len(), s.prepared.Len(), s.decided.Len()
}

// Undo returns the undo record of the transaction prepared at seq.
func (s *State) Undo(seq uint64) (Undo, bool) {
	if p := s.prepared.Get(seq); p != nil {
		return p.undo, true
	}
	return Undo{}, false
}

// participates reports whether this cluster has txn prepared at seq, as participant.
func (s *State) participates(txn ids.Txn, seq uint64) bool {
	if seq == 0 {
		return false
	}
	p := s.prepared.Get(seq)
	return p != nil && p.Txn == txn && p.Role == RoleParticipant
}

// Prepared returns a copy of the P at seq if it is undecided, or nil.
func (s *State) Prepared(seq uint64) *Entry {
	if p := s.prepared.Get(seq); p != nil {
		return new(p.Entry)
	}
	return nil
}

// PreparedSeqs returns the sequence numbers of all prepared transactions,
// ascending.
func (s *State) PreparedSeqs() []uint64 { return slices.Sorted(s.prepared.Keys()) }

// CoordinatorPrepared returns the P that this cluster has prepared as coordinator
// of req, or nil.
func (s *State) CoordinatorPrepared(req ids.Request) *Entry {
	if seq, ok := s.coordinated.Lookup(req); ok {
		return s.Prepared(seq)
	}
	return nil
}

// Decision returns the decision of txn if it is still to be delivered.
func (s *State) Decision(txn ids.Txn) (Decision, bool) {
	d, ok := s.decided.Lookup(txn)
	if !ok {
		return Decision{}, false
	}
	return Decision{Txn: txn, Peer: d.peer, PeerSeq: d.peerSeq}, true
}

// Decisions returns all decisions to be delivered, in a deterministic order.
func (s *State) Decisions() []Decision {
	var all []Decision
	for _, txn := range slices.SortedFunc(s.decided.Keys(), ids.Txn.Compare) {
		d, _ := s.Decision(txn)
		all = append(all, d)
	}
	return all
}

// advance checks that entries are applied in order.
func (s *State) advance(index uint64) {
	if index != s.applied+1 {
		panic(ids.Violated("in-order apply", index, "applied up to %d", s.applied))
	}
	s.applied = index
}

// Skip applies a NO-OP.
func (s *State) Skip(index uint64) {
	s.advance(index)
	s.mix(index, 0)
}

// ApplyView raises the fence: from here on, entries first proposed at a lower
// ballot are void.
func (s *State) ApplyView(index uint64, ballot ids.Ballot) {
	s.advance(index)
	if s.view.Less(ballot) {
		s.view = ballot
	}
	s.mix(index, ballot.Counter<<16|uint64(ballot.Node))
}

// Apply applies one entry. The caller may reuse it afterwards.
func (s *State) Apply(e *Entry) Effect {
	s.advance(e.Index)
	effect := s.apply(e)
	s.mix(e.Index, uint64(effect))
	return effect
}

func (s *State) apply(e *Entry) Effect {
	if e.Origin.Less(s.view) {
		return EffectFenced
	}
	switch {
	case e.Kind == KindEnd:
		for _, t := range e.Ended {
			s.decided.Delete(t)
		}
		return EffectApplied
	case e.Kind == KindBounds:
		s.setBounds(e)
		return EffectApplied
	case e.Phase == PhaseCommit || e.Phase == PhaseAbort:
		return s.applyDecision(e)
	case e.Phase == PhasePrepare && e.Role == RoleParticipant:
		if e.Kind == KindMove {
			return s.applyArrival(e)
		}
		return s.applyParticipantPrepare(e)
	}
	return s.applyFirst(e)
}

// applyFirst applies the first entry of a request: an intra-shard transfer, a
// coordinator's P or a tombstone.
func (s *State) applyFirst(e *Entry) Effect {
	if s.clients.bounded() && e.Since >= e.Index {
		return EffectSinceAhead
	}
	if s.Forgets(e.Txn.Client, e.Since) {
		return EffectForgotten
	}
	ses := s.session(e.Txn.Client, e.Since)
	s.raiseLowWaterMark(ses, e.DoneBelow)
	if e.Txn.Timestamp < ses.lowWaterMark {
		return EffectTooOld
	}
	if _, known := ses.outcome(e.Txn.Timestamp); known {
		return EffectDuplicate
	}
	if ses.prepared > 0 {
		if _, other := s.coordinated.Lookup(e.Txn.Request); other {
			return EffectDuplicate
		}
	}
	effect := s.execute(e, ses)
	s.forgetOldest(ses)
	return effect
}

// execute applies the first entry of a request that was not executed before.
func (s *State) execute(e *Entry, ses *session) Effect {
	if (s.moved.used || e.Kind == KindMove) && !s.present(e) {
		return EffectMoved
	}
	switch {
	case e.Kind == KindTombstone:
		s.remember(ses, e, OutcomeAborted)
		return EffectApplied
	case e.Kind == KindMove && e.Phase == PhaseNone:
		s.moved.used = true
		s.remember(ses, e, OutcomeCommitted)
		return EffectApplied
	}
	t := e.Transfer
	from := s.mustBalance(e.Index, t.From)
	if e.Kind == KindMove {
		s.moved.used = true
		t.Amount = 0
	}
	if from < t.Amount {
		s.remember(ses, e, OutcomeInsufficientFunds)
		return EffectInsufficientFunds
	}
	if e.Phase == PhasePrepare {
		s.prepare(e, t.From, from, from-t.Amount)
		s.coordinated.Set(e.Txn.Request, e.Seq)
		ses.prepared++
		return EffectPrepared
	}
	to := s.mustBalance(e.Index, t.To)
	if to > math.MaxInt64-t.Amount {
		s.remember(ses, e, OutcomeInvalid)
		return EffectInvalid
	}
	s.checkIsolation(e, t.From)
	s.checkIsolation(e, t.To)
	s.set(e.Index, t.From, from-t.Amount)
	s.set(e.Index, t.To, to+t.Amount)
	s.remember(ses, e, OutcomeCommitted)
	return EffectApplied
}

func (s *State) applyParticipantPrepare(e *Entry) Effect {
	if s.participates(e.Txn, s.undecided(e.Transfer.To)) {
		return EffectDuplicate
	}
	to, here := s.Balance(e.Transfer.To)
	if !here {
		return EffectMoved
	}
	if to > math.MaxInt64-e.Transfer.Amount {
		return EffectOverflow
	}
	s.prepare(e, e.Transfer.To, to, to+e.Transfer.Amount)
	return EffectPrepared
}

// checkIsolation panics if an undecided transaction has changed the item.
func (s *State) checkIsolation(e *Entry, item int64) {
	if seq := s.undecided(item); seq != 0 {
		panic(ids.Violated("isolation", e.Index, "item %d is undecided (%s) when %s is applied", item, s.prepared.Get(seq).Txn, e))
	}
}

// undecided returns the seq of the prepared transaction that changed the item, or
// 0.
func (s *State) undecided(item int64) uint64 {
	if m := s.moved.get(item); m != nil {
		return m.undecided
	}
	if sp, i := s.locate(item); sp != nil {
		return sp.undecided[i]
	}
	return 0
}

// setUndecided records the prepared transaction that has changed the item; 0 clears
// it.
func (s *State) setUndecided(item int64, seq uint64) {
	if m := s.moved.get(item); m != nil {
		m.undecided = seq
		return
	}
	sp, i := s.locate(item)
	sp.undecided[i] = seq
}

// prepare writes the undo record of P and changes the balance. A move only freezes it.
func (s *State) prepare(e *Entry, item, before, after int64) {
	s.checkIsolation(e, item)
	s.keepPrepared(e, Undo{Item: item, Before: before, After: after})
	s.setUndecided(item, e.Seq)
	if after != before {
		s.set(e.Index, item, after)
	}
}

// keepPrepared stores a copy of a P and its undo record until its decision.
func (s *State) keepPrepared(e *Entry, u Undo) {
	p := s.unused.Get()
	p.Entry, p.undo = *e, u
	p.Ended = nil
	s.prepared.Set(e.Seq, p)
}

func (s *State) applyDecision(e *Entry) Effect {
	p := s.prepared.Get(e.Seq)
	if p == nil || p.Txn != e.Txn || p.Role != e.Role {
		return EffectUnmatched
	}
	if p.Kind == KindMove && p.Role == RoleParticipant {
		s.endArrival(e, &p.Entry)
	} else {
		if e.Phase == PhaseAbort {
			s.rollBack(e, &p.Entry, p.undo)
		}
		s.setUndecided(p.undo.Item, 0)
		if p.Kind == KindMove && e.Phase == PhaseCommit {
			s.depart(&p.Entry)
		}
	}
	s.prepared.Delete(e.Seq)
	defer s.unused.Put(p)
	if p.Role == RoleParticipant {
		return EffectApplied
	}
	s.coordinated.Delete(p.Txn.Request)
	ses := s.session(p.Txn.Client, p.Since)
	ses.prepared--
	if e.Phase == PhaseCommit {
		s.decided.Set(p.Txn, delivery{p.Peer, e.PeerSeq})
		s.remember(ses, &p.Entry, OutcomeCommitted)
	}
	s.forgetOldest(ses)
	return EffectApplied
}

// rollBack restores the before-image of an aborted transaction.
func (s *State) rollBack(e, p *Entry, u Undo) {
	if b := s.mustBalance(e.Index, u.Item); b != u.After {
		panic(ids.Violated("isolation", e.Index, "item %d is %d, not the after-image %d of %s", u.Item, b, u.After, p))
	}
	if u.Before != u.After {
		s.set(e.Index, u.Item, u.Before)
	}
}
