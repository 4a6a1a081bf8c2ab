package bank

import (
	"cmp"
	"maps"
	"slices"

	"paxbank/server/ids"
)

// Items move between clusters. An item has version 1 in its first cluster, and one more
// with each move. The source is the coordinator of a move: its C is the moment at which
// the item changes clusters. Until then the item is frozen there, and after it the source
// knows for good where the item went. At the destination the item is arriving from P on,
// and is not served before C.
//
// A request names the version of its sender's item and takes effect only at that version.
// So it can be executed in one cluster's log only, where the client's session protects it.

// movedItem is an item that is not in its first cluster, or was away from it. All others
// are in the spans.
type movedItem struct {
	item      int64
	here      bool
	cluster   ids.Cluster // that the item went to, if it is not here
	version   uint32      // of the item where it is
	held      []uint32    // versions that this cluster had before, ascending
	balance   int64       // if it is here
	undecided uint64      // as in span
}

// movedPages is the number of parts in which moved items are encoded, by item.
const movedPages = 1024

type movedItems struct {
	used     bool // a move has been prepared; the checkpoint has these parts from then on
	pages    [movedPages]map[int64]*movedItem
	count    int
	arriving map[int64]uint64 // item → seq of the participant's P
}

func (m *movedItems) get(item int64) *movedItem {
	if m.count == 0 {
		return nil
	}
	return m.pages[uint64(item)%movedPages][item]
}

func (m *movedItems) add(i *movedItem) {
	page := &m.pages[uint64(i.item)%movedPages]
	if *page == nil {
		*page = map[int64]*movedItem{}
	}
	(*page)[i.item] = i
	m.count++
}

// all returns all moved items in order.
func (m *movedItems) all() []*movedItem {
	if m.count == 0 {
		return nil
	}
	list := make([]*movedItem, 0, m.count)
	for _, page := range m.pages {
		list = slices.AppendSeq(list, maps.Values(page))
	}
	slices.SortFunc(list, func(a, b *movedItem) int { return cmp.Compare(a.item, b.item) })
	return list
}

// change returns a moved item that is about to change, and creates it if necessary.
func (s *State) change(item int64) *movedItem {
	s.beforeMoved(item)
	m := s.moved.get(item)
	if m == nil {
		m = &movedItem{item: item}
		s.moved.add(m)
	}
	return m
}

// Version returns the version at which this cluster has an item.
func (s *State) Version(item int64) (version uint32, here bool) {
	if m := s.moved.get(item); m != nil {
		return m.version, m.here
	}
	sp, _ := s.locate(item)
	return 1, sp != nil
}

// Arriving returns the version of an item that another cluster is giving to this one.
func (s *State) Arriving(item int64) (version uint32, arriving bool) {
	if seq, ok := s.moved.arriving[item]; ok {
		return uint32(s.prepared.Get(seq).Transfer.To), true
	}
	return 0, false
}

// Held reports whether this cluster had an item at a version at which it is no longer.
func (s *State) Held(item int64, version uint32) bool {
	m := s.moved.get(item)
	return m != nil && slices.Contains(m.held, version)
}

// Departed returns the cluster that this one gave an item to, and its version there.
func (s *State) Departed(item int64) (to ids.Cluster, version uint32, ok bool) {
	if m := s.moved.get(item); m != nil && !m.here {
		return m.cluster, m.version, true
	}
	return 0, 0, false
}

// Visited reports whether an item has moved to or from this cluster, or is arriving.
func (s *State) Visited(item int64) bool {
	_, arriving := s.moved.arriving[item]
	return arriving || s.moved.get(item) != nil
}

// EachMoved calls f in order for every item that has moved. to is the cluster that it
// went to if it is not here.
func (s *State) EachMoved(f func(item int64, version uint32, here bool, to ids.Cluster)) {
	for _, m := range s.moved.all() {
		f(m.item, m.version, m.here, m.cluster)
	}
}

// present reports whether the items of a first entry are here, the sender at the version
// that the request names.
func (s *State) present(e *Entry) bool {
	if e.Transfer.From == 0 {
		return true // a tombstone of an older server
	}
	version, here := s.Version(e.Transfer.From)
	if !here || version != e.ItemVersion() {
		return false
	}
	if e.Kind == KindTransfer && e.Phase == PhaseNone {
		_, here = s.Version(e.Transfer.To)
	}
	return here
}

// applyArrival applies the participant's P of a move.
func (s *State) applyArrival(e *Entry) Effect {
	item := e.Transfer.From
	if s.participates(e.Txn, s.moved.arriving[item]) {
		return EffectDuplicate
	}
	if s.Knows(item, uint32(e.Transfer.To)) {
		return EffectMoved
	}
	if seq, ok := s.moved.arriving[item]; ok {
		panic(ids.Violated("isolation", e.Index, "item %d is arriving (%s) when %s is applied", item, s.prepared.Get(seq).Txn, e))
	}
	s.moved.used = true
	s.keepPrepared(e, Undo{Item: item, After: e.Transfer.Amount})
	s.arrive(item, e.Seq)
	return EffectPrepared
}

// Knows reports whether this cluster has seen an item at a version, or at a later one.
func (s *State) Knows(item int64, version uint32) bool {
	known, here := s.Version(item)
	return (here || s.moved.get(item) != nil) && known >= version
}

func (s *State) arrive(item int64, seq uint64) {
	if s.moved.arriving == nil {
		s.moved.arriving = map[int64]uint64{}
	}
	s.moved.arriving[item] = seq
}

// endArrival applies the participant's C or A of a move.
func (s *State) endArrival(e, p *Entry) {
	item := p.Transfer.From
	delete(s.moved.arriving, item)
	if e.Phase == PhaseAbort {
		return
	}
	m := s.change(item)
	m.here, m.version, m.balance = true, uint32(p.Transfer.To), p.Transfer.Amount
	s.mix(uint64(item), uint64(m.version)<<32^uint64(m.balance))
}

// depart applies the source's C of a move.
func (s *State) depart(p *Entry) {
	item := p.Transfer.From
	version, _ := s.Version(item)
	m := s.change(item)
	m.held = append(m.held, version)
	m.here, m.cluster, m.version, m.balance = false, p.Peer, uint32(p.Transfer.To), 0
	s.mix(uint64(item), uint64(m.version)<<16|uint64(m.cluster))
}
