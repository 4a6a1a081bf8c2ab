package transport

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"strings"
	"syscall"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/status"

	"paxbank/internal/grpcopts"
	"paxbank/proto/peerpb"
)

// The limits of dialling.
const (
	// retryMin and retryMax bound the pause between two attempts to connect. A
	// restarted node must be reached quickly, and a refused connection on the same
	// machine is cheap.
	retryMin = 20 * time.Millisecond
	retryMax = 100 * time.Millisecond
	// connectMin and connectMax bound how long an attempt may take, from looking up the
	// name to the peer's hello. The longest allows for several name servers that are down.
	connectMin = 2 * time.Second
	connectMax = 32 * time.Second
)

// redial is the pause before the next attempt to connect, and how long that may take.
type redial struct{ pause, timeout time.Duration }

// after returns what follows an attempt, which took some time including its stream, if it got one.
func (r redial) after(took time.Duration, connected bool) redial {
	r.pause = min(2*r.pause, retryMax)
	if took > time.Second {
		r.pause = retryMin // no danger of a busy loop
	}
	if connected {
		r.timeout = connectMin
	} else if took >= r.timeout {
		r.timeout = min(2*r.timeout, connectMax)
	}
	return r
}

// dial keeps a stream to the peer open until the link is closed.
func (l *link) dial() {
	next := redial{retryMin, connectMin}
	for l.ctx.Err() == nil {
		start := time.Now()
		err := l.connect(next.timeout)
		if err != nil && l.ctx.Err() == nil {
			l.logFailure(err)
		}
		next = next.after(time.Since(start), err == nil)
		timer := time.NewTimer(next.pause/2 + rand.N(next.pause))
		select {
		case <-timer.C:
		case <-l.ctx.Done():
			timer.Stop()
		}
	}
}

// logFailure says why an attempt to connect has failed.
func (l *link) logFailure(err error) {
	l.t.log.Debug("no connection", "peer", l.peer.ID, "error", err)
	reason := errors.New(status.Convert(err).Message())
	switch status.Code(err) {
	case codes.FailedPrecondition:
		l.t.mismatched.Add(1)
		l.refused(fmt.Errorf("%s (it says: %w)", otherTopology, reason))
	case codes.PermissionDenied, codes.Unauthenticated:
		l.refused(reason)
	default:
		if l.unreachable.lasts(time.Now()) {
			l.t.log.Warn("no connection", "peer", l.peer.ID, "error", reason)
		}
	}
}

// connect opens a connection, exchanges hellos and serves the stream until it breaks.
func (l *link) connect(timeout time.Duration) error {
	conn, err := grpc.NewClient(grpcopts.Target(l.peer.Address), l.dialOptions()...)
	if err != nil {
		return fmt.Errorf("invalid address %s: %w", l.peer.Address, err)
	}
	defer conn.Close()
	ctx, cancel := context.WithCancel(l.ctx)
	defer cancel()
	late := time.AfterFunc(timeout, cancel)
	s, err := l.greet(ctx, peerpb.NewPeerClient(conn))
	if !late.Stop() {
		return fmt.Errorf("timed out after %v waiting for a hello from %s", timeout, l.peer.Address)
	}
	if err != nil {
		return err
	}
	l.unreachable.end()
	l.serve(ctx, s)
	return nil
}

// greet opens a stream and exchanges hellos.
func (l *link) greet(ctx context.Context, client peerpb.PeerClient) (stream, error) {
	s, err := client.Exchange(ctx)
	if err != nil {
		return nil, err
	}
	_ = sendHello(s, l.t.session.Load().header()) // if it fails, receive returns the reason
	envelope, err := receive(s)
	if err != nil {
		return nil, err
	}
	hello, _, err := readHeader(envelope)
	if err != nil {
		return nil, fmt.Errorf("%s sent no valid hello: %w", l.peer.Address, err)
	}
	if mine := l.t.session.Load().Topology; hello.topology != mine || hello.from != uint32(l.peer.Number) {
		return nil, fmt.Errorf("%s answers as node number %d of topology %016x", l.peer.Address, hello.from, hello.topology)
	}
	return s, nil
}

// dialSocket connects to host:port or unix:path. However long an attempt may take, it does not
// wait for TCP's ever rarer repetitions of a first packet that is lost.
func dialSocket(ctx context.Context, address string) (net.Conn, error) {
	var dialer net.Dialer
	if path, ok := strings.CutPrefix(address, "unix:"); ok {
		return dialer.DialContext(ctx, "unix", strings.TrimPrefix(path, "//"))
	}
	dialer.Control = func(_, _ string, socket syscall.RawConn) error {
		grpcopts.LimitRetransmissions(socket)
		return nil
	}
	conn, err := dialer.DialContext(ctx, "tcp", address)
	grpcopts.CloseWhenDead(conn)
	return conn, err
}

func (l *link) dialOptions() []grpc.DialOption {
	creds := insecure.NewCredentials()
	if l.t.identity != nil {
		creds = l.t.identity.Client(l.peer.ID, l.refused)
	}
	return []grpc.DialOption{
		grpc.WithTransportCredentials(creds),
		grpc.WithNoProxy(),
		grpc.WithDisableServiceConfig(),
		grpc.WithInitialWindowSize(grpcopts.Window),
		grpc.WithInitialConnWindowSize(grpcopts.Window),
		grpc.WithIdleTimeout(0),
		grpc.WithDefaultCallOptions(grpc.ForceCodecV2(grpcopts.Codec{}), grpc.MaxCallRecvMsgSize(grpcopts.MaxMessageBytes), grpc.MaxCallSendMsgSize(grpcopts.MaxMessageBytes)),
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: grpcopts.PingAfter, Timeout: grpcopts.PingTimeout}),
		grpc.WithContextDialer(dialSocket),
		// connect limits an attempt, and dial repeats it.
		grpc.WithConnectParams(grpc.ConnectParams{Backoff: backoff.DefaultConfig, MinConnectTimeout: connectMax}),
	}
}
