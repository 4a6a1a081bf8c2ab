// Package ringmap provides a map for keys that mostly count up, such as sequence numbers.
//
// A batch of transfers uses consecutive keys. A hash table scatters them, so that nearly
// every access misses the processor's cache. Here they are neighbours in a ring. A key whose
// slot is taken goes to an ordinary map, so no choice of keys is much slower than that.
package ringmap

import "iter"

// Map maps keys to values. Use New to make one.
type Map[K comparable, V any] struct {
	ordinal  func(K) uint64
	ring     []slot[K, V] // the length is a power of two
	overflow map[K]V
	count    int
}

type slot[K comparable, V any] struct {
	key        K
	used       bool
	overflowed uint32 // keys of this slot in Map.overflow
	value      V
}

// New returns an empty map. Keys that are used together should have consecutive ordinals.
func New[K comparable, V any](ordinal func(K) uint64) Map[K, V] {
	return Map[K, V]{ordinal: ordinal, ring: make([]slot[K, V], 2)}
}

// Identity is the ordinal of a number.
func Identity[K ~int64 | ~uint64](key K) uint64 { return uint64(key) }

func (m *Map[K, V]) slot(key K) *slot[K, V] { return &m.ring[m.ordinal(key)&uint64(len(m.ring)-1)] }

// Len returns the number of keys.
func (m *Map[K, V]) Len() int { return m.count }

// Lookup returns the value of a key, if there is one.
func (m *Map[K, V]) Lookup(key K) (value V, ok bool) {
	switch s := m.slot(key); {
	case s.used && s.key == key:
		return s.value, true
	case s.overflowed > 0:
		value, ok = m.overflow[key]
	}
	return value, ok
}

// Get returns the value of a key, or the zero value.
func (m *Map[K, V]) Get(key K) V {
	value, _ := m.Lookup(key)
	return value
}

// Set sets the value of a key.
func (m *Map[K, V]) Set(key K, value V) {
	s := m.slot(key)
	m.remove(s, key)
	if s.used {
		if m.overflow == nil {
			m.overflow = map[K]V{}
		}
		m.overflow[key] = value
		s.overflowed++
	} else {
		s.key, s.value, s.used = key, value, true
	}
	// Consecutive keys can fill the ring without colliding, so it grows only if many do.
	if m.count++; 8*len(m.overflow) > m.count && 4*m.count > len(m.ring) {
		m.grow()
	}
}

func (m *Map[K, V]) grow() {
	old := *m
	*m = Map[K, V]{ordinal: old.ordinal, ring: make([]slot[K, V], 2*len(old.ring))}
	for key := range old.Keys() {
		m.Set(key, old.Get(key))
	}
}

// Delete removes a key, if it is there.
func (m *Map[K, V]) Delete(key K) { m.remove(m.slot(key), key) }

func (m *Map[K, V]) remove(s *slot[K, V], key K) {
	switch {
	case s.used && s.key == key:
		*s = slot[K, V]{overflowed: s.overflowed}
		m.count--
	case s.overflowed > 0:
		before := len(m.overflow)
		if delete(m.overflow, key); len(m.overflow) < before {
			s.overflowed--
			m.count--
		}
	}
}

// Keys iterates over the keys in no particular order. The caller may delete keys meanwhile,
// but not set any.
func (m *Map[K, V]) Keys() iter.Seq[K] {
	return func(yield func(K) bool) {
		if m.count == 0 {
			return
		}
		for i := range m.ring {
			if s := &m.ring[i]; s.used && !yield(s.key) {
				return
			}
		}
		for key := range m.overflow {
			if !yield(key) {
				return
			}
		}
	}
}
