package service

import (
	"fmt"
	"net"
	"runtime"
	"sync"
	"sync/atomic"
	"time"
	"weak"

	"golang.org/x/net/netutil"
	"google.golang.org/grpc"
	"google.golang.org/grpc/experimental"
	"google.golang.org/grpc/mem"

	"paxbank/internal/grpcopts"
	"paxbank/server/transport"
)

// The bounds of what all callers together can make a node store.
const (
	// maxConnections is the number of connections at once. More wait until one ends.
	maxConnections = 1024
	// maxConnectionCalls is the number of calls in progress on one connection. More wait
	// in the client.
	maxConnectionCalls = 4096
	// maxRequestMemory bounds the bytes of requests that have arrived and are not yet
	// decoded. Above it nothing is read from any connection. Incomplete requests could
	// then wait for each other, so after requestMemoryTimeout a connection that has more
	// to read is closed.
	maxRequestMemory     = 512 << 20
	requestMemoryTimeout = 2 * time.Second
	requestMemoryPoll    = 5 * time.Millisecond
)

// ServerOptions returns the options of a gRPC server that serves a node.
func ServerOptions() []grpc.ServerOption {
	return append(transport.ServerOptions(), grpc.MaxConcurrentStreams(maxConnectionCalls), experimental.BufferPool(requestBuffers))
}

// Listen limits the number of a listener's connections and the memory of the requests
// that arrive over them.
func Listen(l net.Listener) net.Listener {
	return netutil.LimitListener(&boundedListener{l, requestBuffers}, maxConnections)
}

// requestBuffers contains the buffers of all requests of this process.
var requestBuffers = newCountingPool(maxRequestMemory, requestMemoryTimeout)

// countingPool counts the bytes of its buffers in use. gRPC does not return the buffers
// of cancelled calls but leaves them to the garbage collector, so the pool looks for
// collected buffers when the limit seems to be reached.
type countingPool struct {
	mem.BufferPool
	limit   int64
	timeout time.Duration
	held    atomic.Int64

	mu    sync.Mutex
	inUse map[weak.Pointer[[]byte]]int64

	sweeping sync.Mutex
}

func newCountingPool(limit int64, timeout time.Duration) *countingPool {
	return &countingPool{BufferPool: mem.DefaultBufferPool(), limit: limit, timeout: timeout, inUse: map[weak.Pointer[[]byte]]int64{}}
}

// Get implements mem.BufferPool.
func (p *countingPool) Get(length int) *[]byte {
	b := p.BufferPool.Get(length)
	size := int64(cap(*b))
	p.mu.Lock()
	p.inUse[weak.Make(b)] = size
	p.mu.Unlock()
	p.held.Add(size)
	return b
}

// Put implements mem.BufferPool.
func (p *countingPool) Put(b *[]byte) {
	w := weak.Make(b)
	p.mu.Lock()
	size := p.inUse[w]
	delete(p.inUse, w)
	p.mu.Unlock()
	p.held.Add(-size)
	p.BufferPool.Put(b)
}

// sweep subtracts the buffers that were garbage-collected.
func (p *countingPool) sweep() {
	if !p.sweeping.TryLock() {
		return // another connection is sweeping
	}
	defer p.sweeping.Unlock()
	runtime.GC()
	p.mu.Lock()
	defer p.mu.Unlock()
	for w, size := range p.inUse {
		if w.Value() == nil {
			delete(p.inUse, w)
			p.held.Add(-size)
		}
	}
}

// waitForCapacity waits until the buffers in use are below the limit.
func (p *countingPool) waitForCapacity() error {
	if p.held.Load() < p.limit {
		return nil
	}
	p.sweep()
	tick := time.NewTicker(requestMemoryPoll)
	defer tick.Stop()
	for start := time.Now(); time.Since(start) < p.timeout; <-tick.C {
		if p.held.Load() < p.limit {
			return nil
		}
	}
	return fmt.Errorf("timed out after %v waiting for memory for requests", p.timeout)
}

type boundedListener struct {
	net.Listener
	pool *countingPool
}

// Accept implements net.Listener.
func (l *boundedListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	grpcopts.CloseWhenDead(conn) // gRPC sets no options on a connection that is wrapped
	return &boundedConn{conn, l.pool}, nil
}

type boundedConn struct {
	net.Conn
	pool *countingPool
}

func (c *boundedConn) Read(b []byte) (int, error) {
	if err := c.pool.waitForCapacity(); err != nil {
		return 0, err
	}
	return c.Conn.Read(b)
}
