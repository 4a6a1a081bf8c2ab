package bank

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"paxbank/internal/testenv"
	"paxbank/server/ids"
	"paxbank/server/internal/ringmap"
)

// of returns a transfer of any client.
func of(client, ts, since uint64) Entry {
	e := intra(ts, 1, 2, 1)
	e.Txn.Client, e.Since = client, since
	return e
}

func bounds(sessions, outcomes, perClient uint32) Entry {
	return Entry{Kind: KindBounds, Bounds: Bounds{sessions, outcomes, perClient}}
}

// TestForgottenClientsStayForgotten: the client that was used least recently is forgotten,
// and its old request is never executed again. A new client is known by its since.
func TestForgottenClientsStayForgotten(t *testing.T) {
	l := newLog(t)
	l.apply(of(1, 1, 0), EffectApplied) // index 1
	l.apply(of(2, 1, 0), EffectApplied)
	l.apply(of(1, 2, 0), EffectApplied)
	l.apply(bounds(2, 100, 100), EffectApplied) // index 4; the order from before does not count
	l.apply(of(1, 3, 0), EffectApplied)
	l.apply(of(3, 1, 4), EffectApplied) // forgets client 2
	l.apply(of(2, 1, 0), EffectForgotten)
	l.apply(of(2, 1, 3), EffectForgotten)
	l.apply(Entry{Kind: KindTombstone, Txn: ids.Txn{Request: ids.Request{Client: 2, Timestamp: 1}}}, EffectForgotten)
	l.apply(of(1, 3, 0), EffectDuplicate) // it has its session
	l.apply(of(4, 1, 5), EffectApplied)   // forgets client 3
	l.apply(of(5, 1, 1<<40), EffectSinceAhead)
	l.apply(of(3, 1, 4), EffectForgotten)
	l.balance(1, 10-6)
	if sessions, outcomes := l.s.Sessions(); sessions != 2 || outcomes != 4 {
		t.Errorf("%d sessions with %d outcomes, want clients 1 and 4 with 4", sessions, outcomes)
	}
}

// TestPreparedClientStays: if the session of a prepared transaction were forgotten, its C
// would create one that has forgotten the client's other requests.
func TestPreparedClientStays(t *testing.T) {
	l := newLog(t)
	l.apply(bounds(1, 100, 100), EffectApplied)
	l.apply(of(7, 1, 0), EffectApplied)
	l.apply(cross(PhasePrepare, RoleCoordinator, 0, txn(2, 1), 5, 99, 4), EffectPrepared)
	seq := l.s.Applied()
	l.apply(of(8, 1, 1), EffectApplied)
	l.apply(of(9, 1, 2), EffectApplied)
	l.apply(cross(PhaseCommit, RoleCoordinator, seq, txn(2, 1), 5, 99, 4), EffectApplied)
	l.apply(of(7, 1, 0), EffectDuplicate)
	l.outcome(2, OutcomeCommitted)
}

// TestBusyClientKeepsItsLatestOutcomes: a client that never says what it no longer needs
// loses its oldest outcomes, not its session.
func TestBusyClientKeepsItsLatestOutcomes(t *testing.T) {
	l := newLog(t)
	l.apply(bounds(10, 100, 4), EffectApplied)
	for ts := uint64(1); ts <= 6; ts++ {
		l.apply(of(7, ts, 0), EffectApplied)
	}
	if _, outcomes := l.s.Sessions(); outcomes != 4 {
		t.Errorf("%d outcomes, want 4", outcomes)
	}
	l.apply(of(7, 2, 0), EffectTooOld)
	l.apply(of(7, 3, 0), EffectDuplicate)
}

// TestCheckpointInPieces: whatever is applied while a checkpoint is encoded, its bytes are
// those of the state at the beginning, and the restored state has every field of that.
func TestCheckpointInPieces(t *testing.T) {
	for seed := range uint64(15) {
		rng := rand.New(rand.NewPCG(seed, 1))
		items := int64(1000)
		s := New([]Range{{1, items}, {items + 10, items + 20}}, func(int64) int64 { return 100 })
		apply := func() {
			e := Entry{Index: s.Applied() + 1, Origin: ballot1}
			client := rng.Uint64N(3000)
			if s.Bounds() == (Bounds{}) && rng.IntN(400) == 0 {
				e.Kind, e.Bounds = KindBounds, Bounds{Sessions: 200, Outcomes: 300, PerClient: 5}
				e.FilterPages = uint32(seed % 3 * 20)
			} else {
				from := 1 + rng.Int64N(items)
				e.Kind, e.Seq = KindTransfer, e.Index
				e.Txn = ids.Txn{Request: ids.Request{Client: client, Timestamp: 1 + rng.Uint64N(8)}, Ballot: ballot1, Number: uint32(e.Index)}
				e.Transfer = ids.Transfer{From: from, To: from%items + 1, Amount: 1}
				e.DoneBelow = rng.Uint64N(4)
				if seqs := s.PreparedSeqs(); len(seqs) > 0 && rng.IntN(4) == 0 {
					p := s.Prepared(seqs[0])
					e = Entry{Index: e.Index, Origin: ballot1, Kind: KindTransfer, Phase: Phase(2 + rng.IntN(2)), Role: p.Role, Seq: p.Seq, Txn: p.Txn}
				} else if s.undecided(e.Transfer.From) != 0 || s.undecided(e.Transfer.To) != 0 {
					return
				} else if rng.IntN(5) == 0 {
					e.Phase, e.Role = PhasePrepare, RoleCoordinator
				}
			}
			s.Apply(&e)
		}
		for range 600 {
			apply()
		}
		want := s.AppendCheckpoint(nil)
		before := New([]Range{{1, items}, {items + 10, items + 20}}, func(int64) int64 { return 0 })
		if err := before.Restore(inParts(rng, want)...); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		if diff := cmp.Diff(s, before, cmp.AllowUnexported(State{}, span{}, movedItems{}, movedItem{}, transaction{}, delivery{}), cmpopts.EquateEmpty(),
			cmpopts.IgnoreFields(State{}, "unused"), byContents[uint64, *transaction](),
			byContents[ids.Request, uint64](), byContents[ids.Txn, delivery](),
			cmp.Transformer("order", func(c sessions) string { return fmt.Sprint(orderOf(&c)) })); diff != "" {
			t.Fatalf("seed %d: restored state: -saved +restored\n%s", seed, diff)
		}
		s.BeginCheckpoint()
		var got []byte
		for last := false; !last; {
			for range rng.IntN(30) {
				apply()
			}
			var piece []byte
			piece, last = s.NextPiece(nil, 1+rng.IntN(20_000))
			got = append(got, piece...)
		}
		if !bytes.Equal(got, want) {
			t.Fatalf("seed %d: %d bytes, want the %d of the state at the beginning", seed, len(got), len(want))
		}
	}
}

// A prepared session that eviction passes over counts as used again. A checkpoint that began
// before must not see that.
func TestSparedSessionDuringACheckpoint(t *testing.T) {
	testenv.Long(t)
	l := newLog(t)
	l.apply(bounds(1, 100, 100), EffectApplied)
	l.apply(cross(PhasePrepare, RoleCoordinator, 0, txn(2, 1), 5, 99, 4), EffectPrepared)
	want := l.s.AppendCheckpoint(nil)
	l.s.BeginCheckpoint()
	l.apply(of(8, 1, 1), EffectApplied)
	if got, last := l.s.NextPiece(nil, 1<<30); !last || !bytes.Equal(got, want) {
		t.Errorf("the checkpoint is not that of the state at its beginning (complete: %t)", last)
	}
}

// inParts cuts a checkpoint into parts of random sizes, some of them empty.
func inParts(rng *rand.Rand, b []byte) (parts [][]byte) {
	for len(b) > 0 {
		n := min(rng.IntN(1+rng.IntN(5000)), len(b))
		parts, b = append(parts, b[:n]), b[n:]
	}
	return parts
}

// orderOf lists the clients of a bounded state, least recently used first, with all that is
// remembered of them.
func orderOf(c *sessions) []string {
	var list []string
	add := func(s *session) {
		list = append(list, fmt.Sprint(s.client, s.lowWaterMark, s.since, s.used, s.prepared, plainMap(s.outcomes)))
	}
	if c.bounded() {
		for s := c.oldest; s != nil; s = s.newer {
			add(s)
		}
	} else {
		for _, s := range c.all() {
			add(s)
		}
	}
	return append(list, fmt.Sprint(c.count, c.outcomes, c.bounds, c.forgotten, c.uses))
}

// TestOneShotClients: clients that send one request each do not fill the memory.
func TestOneShotClients(t *testing.T) {
	s := New([]Range{{1, 10}}, func(int64) int64 { return 1 << 40 })
	b := bounds(20_000, 30_000, 1000)
	b.Index, b.Origin = 1, ballot1
	s.Apply(&b)
	for i := uint64(2); i < 200_000; i++ {
		e := of(i*0x9E3779B97F4A7C15, 1, i-1)
		e.Index, e.Origin, e.Seq = i, ballot1, i
		if got := s.Apply(&e); got != EffectApplied {
			t.Fatalf("client %d: %s", i, got)
		}
	}
	if sessions, outcomes := s.Sessions(); sessions != 20_000 || outcomes != 20_000 {
		t.Errorf("%d sessions with %d outcomes are remembered, want 20000", sessions, outcomes)
	}
}

// TestNewClientAfterBounds: the first bounds forget clients at once. One that knows the index
// of that entry is new. If it were refused, the index would never grow, and no client could
// ever come again.
func TestNewClientAfterBounds(t *testing.T) {
	l := newLog(t)
	for client := uint64(1); client <= 5; client++ {
		l.apply(of(client, 1, 0), EffectApplied)
	}
	l.apply(bounds(2, 100, 100), EffectApplied) // index 6
	l.apply(of(1, 1, 4), EffectForgotten)
	l.apply(of(9, 1, 6), EffectApplied)
}

func plainMap[K comparable, V any](m ringmap.Map[K, V]) map[K]V {
	plain := map[K]V{}
	for key := range m.Keys() {
		plain[key] = m.Get(key)
	}
	return plain
}

func byContents[K comparable, V any]() cmp.Option { return cmp.Transformer("contents", plainMap[K, V]) }
