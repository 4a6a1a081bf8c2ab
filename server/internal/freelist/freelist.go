// Package freelist reuses the objects that every transfer needs for a moment. Unlike
// sync.Pool it is deterministic, so the simulator can repeat a use after Put.
package freelist

// maxFree bounds what a list keeps after a burst.
const maxFree = 4096

// List contains unused objects. The zero value is empty.
type List[T any] struct{ free, retired []*T }

// Get returns an object with the zero value.
func (l *List[T]) Get() *T {
	last := len(l.free) - 1
	if last < 0 {
		return new(T)
	}
	p := l.free[last]
	l.free[last], l.free = nil, l.free[:last]
	return p
}

// Put takes an object that nothing refers to any more.
func (l *List[T]) Put(p *T) {
	if len(l.free) < maxFree {
		var zero T
		*p = zero
		l.free = append(l.free, p)
	}
}

// Retire takes an object that only running functions still refer to. It stays as it is
// until Recycle.
func (l *List[T]) Retire(p *T) { l.retired = append(l.retired, p) }

// Recycle puts the retired objects, once those functions have returned.
func (l *List[T]) Recycle() {
	for i, p := range l.retired {
		l.Put(p)
		l.retired[i] = nil
	}
	l.retired = l.retired[:0]
}
