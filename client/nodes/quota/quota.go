package quota

import (
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"path"
	"slices"
	"strings"
	"sync"
	"unicode/utf8"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"paxbank/client/support/textfmt"
)

// Limits on the wire, in bytes.
const (
	// smallMessage limits an answer about one request or one node. Thousands of them may
	// be in flight at once.
	smallMessage = 16 << 10
	// batchMessage limits a message with many answers, see grpcopts.MaxReplies.
	batchMessage = 4 << 20
	// headerList limits the headers of an answer, which contain the text of an error.
	headerList = 32 << 10
	// Flow control. A stream's window bounds what is buffered for it and not read yet. The
	// connection's window only bounds what is on the way: grpc-go renews it as data arrives, so
	// a connection buffers up to one stream window for each of its open calls.
	streamWindow = 256 << 10
	connWindow   = 1 << 20
)

// retained are the methods whose answers the caller retains. They draw on the allowance.
var retained = []string{"Balance", "Database", "Log", "TransactionStatus", "Views", "Locks", "Timeline", "Performance"}

// batched are the methods with many answers in one message.
var batched = append([]string{"SubmitStream", "ReadStream", "Plan"}, optional...)

// optional are the methods whose answers the caller can do without. It bounds how many it
// retains, and an answer that exceeds a limit is an error of the call only.
var optional = []string{"Trace", "ServerReflectionInfo"}

// Node is the quota of one node. Its methods may be called concurrently.
type Node struct {
	mu        sync.Mutex
	limit     int64 // of all retained answers since the last grant, in bytes of memory
	allowance int64 // rest of the last grant
	extra     int64 // rest of the extra allowance
	exhausted bool  // an answer exceeded the limit: no calls until the next grant
	exceeded  []string
}

// New returns the quota of a node. extra is an allowance beyond all grants that is never
// renewed, in bytes of memory.
func New(extra int64) *Node { return &Node{limit: extra, extra: extra} }

// Grant sets the allowance for the answers from now on, in bytes of memory.
func (n *Node) Grant(bytes int64) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.allowance, n.limit, n.exhausted = bytes, bytes+n.extra, false
}

// Passed returns the limits that the node's answers exceeded since the last call, one
// text for each method; nil when there are none.
func (n *Node) Passed() []string {
	n.mu.Lock()
	defer n.mu.Unlock()
	list := n.exceeded
	n.exceeded = nil
	return list
}

// exceed records that an answer exceeded a limit, and returns the error for the caller.
func (c *call) exceed(format string, limit int64) error {
	text := fmt.Sprintf(format, textfmt.Size(limit))
	if slices.Contains(optional, c.method) {
		return status.Error(codes.ResourceExhausted, text)
	}
	c.node.mu.Lock()
	defer c.node.mu.Unlock()
	if note := c.method + ": " + text; !slices.Contains(c.node.exceeded, note) {
		c.node.exceeded = append(c.node.exceeded, note)
	}
	return status.Error(codes.ResourceExhausted, text)
}

// exceedAllowance is exceed for an answer that the caller would retain. It also takes the
// rest of the allowance, so the node is not called again before the next grant.
func (c *call) exceedAllowance() error {
	n := c.node
	n.mu.Lock()
	limit, again := n.limit, n.exhausted
	n.allowance, n.extra, n.exhausted = 0, 0, true
	n.mu.Unlock()
	if again {
		return errExhausted
	}
	return c.exceed("answered with more than the limit of %s for one node", limit)
}

var errExhausted = status.Error(codes.ResourceExhausted, "not called: the node exceeded its limit before")

// isExhausted reports whether the allowance for the call is used up.
func (c *call) isExhausted() bool {
	c.node.mu.Lock()
	defer c.node.mu.Unlock()
	return c.retained && c.node.exhausted
}

// available returns the memory that answers may still take.
func (n *Node) available() int64 {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.allowance + n.extra
}

// take subtracts bytes from the allowance, or returns false when it is too small.
func (n *Node) take(bytes int64) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	if bytes > n.allowance+n.extra {
		return false
	}
	n.extra -= max(bytes-n.allowance, 0)
	n.allowance = max(n.allowance-bytes, 0)
	return true
}

// call has the limits for the answers to one call.
type call struct {
	node     *Node
	method   string // without its service
	retained bool
	limit    int64 // of a message on the wire
	// decoding is the codec's error about the last message. The goroutine that
	// receives the call's messages also decodes them.
	decoding error
}

func (n *Node) call(method string) *call {
	c := &call{node: n, method: path.Base(method), limit: smallMessage}
	switch {
	case slices.Contains(retained, c.method):
		// A message takes at least as much memory as it does on the wire.
		c.retained, c.limit = true, max(n.available(), smallMessage)
	case slices.Contains(batched, c.method):
		c.limit = batchMessage
	}
	return c
}

func (c *call) options(opts []grpc.CallOption) []grpc.CallOption {
	// Before the caller's options, which may contain another codec.
	return append([]grpc.CallOption{grpc.MaxCallRecvMsgSize(int(c.limit)), grpc.ForceCodecV2(codec{c})}, opts...)
}

// explain replaces gRPC's errors about a limit, or a malformed answer, by ours, and
// records them.
func (c *call) explain(err error) error {
	if err == nil {
		return nil
	}
	full := errors.Is(c.decoding, errTooLarge)
	if c.decoding != nil && !full {
		return malformed{err}
	}
	// gRPC distinguishes its own limits only in the text of the error. A node that
	// forges such a text harms itself.
	text := status.Convert(err).Message()
	larger := strings.Contains(text, "received message larger than max") || strings.Contains(text, "message after decompression larger than max")
	switch {
	case c.retained && (larger || full):
		return c.exceedAllowance()
	case larger, full:
		return c.exceed("answered with more than the limit of %s for one message", c.limit)
	case strings.Contains(text, "header list size exceeded"):
		return c.exceed("answered with more than the limit of %s for headers", headerList)
	}
	return err
}

// DialOptions returns the options that enforce the quota on a connection.
func (n *Node) DialOptions() []grpc.DialOption {
	return []grpc.DialOption{
		grpc.WithMaxHeaderListSize(headerList),
		grpc.WithInitialWindowSize(streamWindow),
		grpc.WithInitialConnWindowSize(connWindow),
		grpc.WithChainUnaryInterceptor(func(ctx context.Context, method string, req, reply any, cc *grpc.ClientConn, invoke grpc.UnaryInvoker, opts ...grpc.CallOption) error {
			c := n.call(method)
			if c.isExhausted() {
				return errExhausted
			}
			return c.explain(invoke(ctx, method, req, reply, cc, c.options(opts)...))
		}),
		grpc.WithChainStreamInterceptor(func(ctx context.Context, desc *grpc.StreamDesc, cc *grpc.ClientConn, method string, open grpc.Streamer, opts ...grpc.CallOption) (grpc.ClientStream, error) {
			c := n.call(method)
			if c.isExhausted() {
				return nil, errExhausted
			}
			s, err := open(ctx, desc, cc, method, c.options(opts)...)
			if err != nil {
				return nil, c.explain(err)
			}
			return &stream{s, c}, nil
		}),
	}
}

// SmallAnswerOptions returns the options for a connection that has only unary transfers and reads. They have the limits
// of DialOptions for such calls and cost less, but an answer above a limit is only an error of its call.
func (n *Node) SmallAnswerOptions() []grpc.DialOption {
	return []grpc.DialOption{
		grpc.WithMaxHeaderListSize(headerList),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(smallMessage)),
	}
}

type stream struct {
	grpc.ClientStream
	call *call
}

func (s *stream) RecvMsg(m any) error { return s.call.explain(s.ClientStream.RecvMsg(m)) }

// Clip shortens a text from a node to about limit bytes and appends its length and a
// checksum, so that different texts stay different.
func Clip(text string, limit int) string {
	if len(text) <= limit {
		return text
	}
	end := limit
	for end > 0 && !utf8.RuneStart(text[end]) {
		end--
	}
	return fmt.Sprintf("%s… (%d bytes, checksum %08x)", text[:end], len(text), crc32.ChecksumIEEE([]byte(text)))
}

// Limits for Clip, in bytes.
const (
	// WordBytes is for a name, a phase or a ballot.
	WordBytes = 100
	// TextBytes is for a message to the user.
	TextBytes = 500
)
