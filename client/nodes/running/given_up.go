package running

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"paxbank/client/nodes/readiness"
)

// timeToHang is how long a call that is made again gets to reach the place at which it hangs.
const timeToHang = 400 * time.Millisecond

// givenUpCalls has, for each node and method, the last call that paxbank has ended without an answer. gRPC then cancels
// the call's task in the node, and with it the stack that shows the hang. So these calls are open again while the nodes
// print their stacks. The zero value is ready to use.
type givenUpCalls struct {
	hasAny atomic.Bool // spares the calls of a healthy bank the lock
	mu     sync.Mutex
	repeat map[callee]func(context.Context)
}

type callee struct{ address, method string }

// intercept is the interceptor of paxbank's connections.
func (g *givenUpCalls) intercept(
	ctx context.Context, method string, request, reply any, conn *grpc.ClientConn, invoke grpc.UnaryInvoker, options ...grpc.CallOption,
) error {
	err := invoke(ctx, method, request, reply, conn, options...)
	if err == nil && !g.hasAny.Load() {
		return nil
	}

	var repeat func(context.Context)
	answer, isMessage := reply.(proto.Message)
	if code := status.Code(err); isMessage && (code == codes.DeadlineExceeded || code == codes.Canceled) {
		repeat = func(ctx context.Context) {
			_ = invoke(ctx, method, request, answer.ProtoReflect().New().Interface(), conn) // only its stack matters
		}
	}
	g.note(callee{conn.Target(), method}, repeat)
	return err
}

// note takes the end of a call. repeat is nil if it was not given up.
func (g *givenUpCalls) note(to callee, repeat func(context.Context)) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.repeat == nil {
		g.repeat = map[callee]func(context.Context){}
	}
	if g.repeat[to] = repeat; repeat == nil {
		delete(g.repeat, to)
	}
	g.hasAny.Store(len(g.repeat) > 0)
}

// reopen makes the calls again, and returns when they have had the time to hang. They stay open until end is called.
func (g *givenUpCalls) reopen(ctx context.Context) (end func()) {
	g.mu.Lock()
	calls := g.repeat
	g.repeat = nil
	g.mu.Unlock()

	ctx, cancel := context.WithCancel(ctx)
	var open sync.WaitGroup
	for _, repeat := range calls {
		open.Go(func() { repeat(ctx) })
	}
	if len(calls) > 0 {
		readiness.Pause(ctx, timeToHang)
	}
	return func() {
		cancel()
		open.Wait()
	}
}
