package ringmap

import (
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
)

func TestAgreesWithAMap(t *testing.T) {
	for name, stride := range map[string]uint64{"consecutive": 1, "sparse": 6, "all in one slot": 1 << 40} {
		t.Run(name, func(t *testing.T) {
			rng := rand.New(rand.NewPCG(1, stride))
			m, want, most := New[uint64, int](Identity), map[uint64]int{}, 0
			for step := range 20_000 {
				key := stride * uint64(step/20+rng.IntN(200))
				got, found := m.Lookup(key)
				if value, ok := want[key]; got != value || found != ok || m.Len() != len(want) {
					t.Fatalf("step %d: key %d has %d, %t among %d; want %d, %t among %d", step, key, got, found, m.Len(), value, ok, len(want))
				}
				if rng.IntN(2) == 0 {
					m.Set(key, step)
					want[key] = step
				} else {
					m.Delete(key)
					delete(want, key)
				}
				most = max(most, len(want))
			}
			if !slices.Equal(slices.Sorted(m.Keys()), slices.Sorted(maps.Keys(want))) {
				t.Error("the keys differ")
			}
			if len(m.ring) > 8*most {
				t.Errorf("%d slots for at most %d keys", len(m.ring), most)
			}
			for key := range m.Keys() {
				m.Delete(key)
			}
			if m.Len() != 0 {
				t.Errorf("%d keys are left", m.Len())
			}
		})
	}
}

func TestSlidingWindowStaysInTheRing(t *testing.T) {
	m := New[uint64, bool](Identity)
	for key := range uint64(10_000) {
		m.Set(key, true)
		m.Delete(key - 100)
	}
	if len(m.ring) != 128 || len(m.overflow) != 0 {
		t.Errorf("%d slots and %d keys outside, want 128 and none", len(m.ring), len(m.overflow))
	}
}
