package grpcopts

import (
	"slices"
	"sync"
)

// Pool is a mem.BufferPool for outgoing messages. gRPC's own pool clears every buffer, and
// that is a whole megabyte for any message above 32 KiB.
type Pool struct{ pool sync.Pool }

// Empty returns a buffer to append at least size bytes to.
func (p *Pool) Empty(size int) *[]byte {
	b, ok := p.pool.Get().(*[]byte)
	if !ok {
		b = new([]byte)
	}
	*b = slices.Grow((*b)[:0], size)
	return b
}

// Get returns a buffer with any contents.
func (p *Pool) Get(length int) *[]byte {
	b := p.Empty(length)
	*b = (*b)[:length]
	return b
}

// Put takes a buffer back.
func (p *Pool) Put(b *[]byte) { p.pool.Put(b) }
