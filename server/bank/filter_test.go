package bank

import (
	"hash/crc32"
	"testing"

	"paxbank/internal/testenv"
)

func filtered(sessions uint32) Entry {
	e := bounds(sessions, 2*sessions, 100)
	e.FilterPages = MaxFilterPages
	return e
}

func TestMillionClientsWithoutSince(t *testing.T) {
	testenv.Long(t)
	const clients, remembered = 1_000_000, 131_072
	for _, step := range []uint64{1, 1 << 40} { // ids that differ only in low, or in high bits
		l := newLog(t)
		l.s = New([]Range{{1, 10}}, func(int64) int64 { return clients })
		l.apply(filtered(remembered), EffectApplied)
		for i := uint64(1); i <= clients; i++ {
			l.apply(of(i*step, 1, 0), EffectApplied)
		}
		if err := l.s.Restore(l.s.AppendCheckpoint(nil)); err != nil {
			t.Fatal(err)
		}
		for i := uint64(1); i <= clients; i++ {
			if got := l.s.Forgets(i*step, 0); got != (i <= clients-remembered) {
				t.Fatalf("client %d: forgotten is %t", i, got)
			}
		}
	}
}

func TestFilterHasClientsFromBeforeTheBounds(t *testing.T) {
	l := newLog(t)
	l.apply(of(1, 1, 0), EffectApplied)
	l.apply(of(2, 1, 0), EffectApplied)
	l.apply(filtered(1), EffectApplied)
	l.apply(of(1, 1, 0), EffectForgotten)
	l.apply(of(3, 1, 0), EffectApplied)
	l.apply(filtered(1), EffectApplied) // of another leader
	l.apply(of(2, 1, 0), EffectForgotten)
	// Stored filters are worthless if the bits of a client change.
	if got, want := crc32.ChecksumIEEE(l.s.AppendCheckpoint(nil)), uint32(0x13686384); got != want {
		t.Errorf("the checkpoint has the checksum %#x, want %#x", got, want)
	}
}

func TestNoFilterAfterAClientWasForgotten(t *testing.T) {
	l := newLog(t)
	l.apply(bounds(1, 2, 100), EffectApplied)
	l.apply(of(1, 1, 0), EffectApplied)
	l.apply(of(2, 1, 0), EffectApplied)
	l.apply(filtered(1), EffectApplied)
	l.apply(of(1, 1, 0), EffectForgotten)
}
