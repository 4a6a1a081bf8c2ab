// Package rpc contains the gRPC helpers that all callers of nodes share: Dial for a
// connection that is re-established quickly, Each for calling several nodes
// concurrently, Drain for reading a stream, Await for polling until a condition is
// true, and Refused, FromNode and Explain for interpreting errors. Retries, leader
// discovery and the decision which errors to tolerate are left to the callers.
//
// [DialTCP] tells a broken network from a node that is down: the machine of such a node refuses the connection, while a
// broken network gives no answer at all.
package rpc

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"paxbank/client/nodes/quota"
	"paxbank/internal/auth"
	"paxbank/internal/grpcopts"
)

// Dial returns a connection to a node. Answers are limited by the node's quota, and
// calls present the credentials of access (nil: none). The connection is established by
// the first call. options are applied last and override the defaults.
func Dial(id, address string, q *quota.Node, access *auth.Access, options ...grpc.DialOption) (*grpc.ClientConn, error) {
	common := append(DialOptions(), grpc.WithChainUnaryInterceptor(markAnswers))
	conn, err := grpc.NewClient(grpcopts.Target(address), slices.Concat(q.DialOptions(), common, access.DialOptions(id), options)...)
	if err != nil {
		return nil, fmt.Errorf("node %s: address %s: %w", id, address, err)
	}
	return conn, nil
}

// nodeError is an error that a node itself returned.
type nodeError struct{ error }

func (e nodeError) Unwrap() error              { return e.error }
func (e nodeError) GRPCStatus() *status.Status { return status.Convert(e.error) }

// markAnswers marks the errors that the node itself returned. A failed connection gives an
// error with the same codes, and with a text that a node may return as well, for example when
// it cannot reach another node. But only a node sends headers or trailers.
func markAnswers(ctx context.Context, method string, request, reply any, conn *grpc.ClientConn, invoke grpc.UnaryInvoker, options ...grpc.CallOption) error {
	var header, trailer metadata.MD
	err := invoke(ctx, method, request, reply, conn, append(slices.Clip(options), grpc.Header(&header), grpc.Trailer(&trailer))...)
	if err != nil && len(header)+len(trailer) > 0 {
		return nodeError{err}
	}
	return err
}

// FromNode reports whether the error of a unary call was returned by the node, and not
// caused by the connection.
func FromNode(err error) bool {
	_, ok := errors.AsType[nodeError](err)
	return ok
}

// Each calls do for all nodes concurrently and returns the first error in the order of
// the nodes.
func Each[N any](nodes []N, do func(i int, node N) error) error {
	errs := make([]error, len(nodes))
	var wg sync.WaitGroup
	for i, n := range nodes {
		wg.Go(func() { errs[i] = do(i, n) })
	}
	wg.Wait()
	return cmp.Or(errs...)
}

// Drain reads a server stream to its end and calls each for every message. err is the
// error of opening the stream.
func Drain[M any](stream grpc.ServerStreamingClient[M], err error, each func(*M)) error {
	for err == nil {
		var m *M
		if m, err = stream.Recv(); err == nil {
			each(m)
		}
	}
	if errors.Is(err, io.EOF) {
		return nil
	}
	return err
}

// TimeoutError reports that a condition did not become true in time.
type TimeoutError struct {
	After   time.Duration
	Waiting string // the condition, as a noun phrase
}

func (e *TimeoutError) Error() string {
	return fmt.Sprintf("timed out after %s waiting for %s", e.After, e.Waiting)
}

// Await polls until done reports true. After timeout it returns a *TimeoutError with the
// condition that done reported last. If ctx ends earlier, it returns the error of ctx.
func Await(ctx context.Context, timeout, every time.Duration, done func(context.Context) (ok bool, waiting string)) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	ticker := time.NewTicker(every)
	defer ticker.Stop()
	waiting := ""
	for {
		ok, text := done(ctx)
		if ok {
			return nil
		}
		// A poll that the timeout interrupted fails because of that. Its condition would
		// be misleading, so the previous one is kept.
		if waiting == "" || !CutShort(ctx) {
			waiting = text
		}
		select {
		case <-ticker.C:
		case <-ctx.Done():
			if !errors.Is(ctx.Err(), context.DeadlineExceeded) {
				return ctx.Err()
			}
			return &TimeoutError{timeout, waiting}
		}
	}
}

// endMargin allows for a call that fails with its deadline shortly before ctx.Err
// reports it.
const endMargin = 5 * time.Millisecond

// CutShort reports whether ctx has ended or is about to end. A call that has just failed
// then failed for this reason.
func CutShort(ctx context.Context) bool {
	end, bounded := ctx.Deadline()
	return ctx.Err() != nil || bounded && time.Until(end) < endMargin
}

// What the system says about a connection when no program listens at an address, and when the
// one that did has ended. gRPC keeps no more than this text of such an error.
var (
	ConnectionRefused = connRefused.Error()
	ConnectionReset   = connReset.Error()
)

// refusedPrefix begins the message of an UNAVAILABLE error with which a node rejects a
// request before processing it, because it is disconnected or not configured yet. If a
// stream ends with such an error, it applies to all unanswered requests of the stream.
const refusedPrefix = "refused: "

// Refused reports whether a node rejected a request before processing it, so that the
// request certainly has no effect. reason is the message without the prefix.
func Refused(err error) (reason string, refused bool) {
	s := status.Convert(err)
	reason, refused = strings.CutPrefix(s.Message(), refusedPrefix)
	return reason, refused && s.Code() == codes.Unavailable
}

// Explain returns a readable text for an error. For a gRPC error it keeps the context
// that our code added and replaces the rest by the result of word for its code and
// message.
func Explain(err error, word func(code codes.Code, message string) string) string {
	var of interface{ GRPCStatus() *status.Status }
	if !errors.As(err, &of) {
		return err.Error()
	}
	s := of.GRPCStatus()
	reason := word(s.Code(), s.Message())
	if s.Code() == codes.DeadlineExceeded {
		reason = "no answer in time"
	}
	if where, _, wrapped := strings.Cut(err.Error(), "rpc error:"); wrapped {
		return where + reason
	}
	return reason
}
