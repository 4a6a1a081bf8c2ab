package session

import (
	"cmp"
	"context"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"paxbank/client/nodes/quota"
	"paxbank/client/nodes/rpc"
	pb "paxbank/proto/paxbank/v1"
)

// delivery is one attempt of a transfer or of a read at one node.
type delivery struct {
	call    *call
	at      int
	request *pb.TransactionRequest
	read    *pb.ReadRequest
}

// nodeConn is the connection to one node, with its open streams.
type nodeConn struct {
	id         string
	quota      *quota.Node
	lastAnswer atomic.Int64 // time of the node's last answer, in Unix nanoseconds
	// broken collects answers that violate the protocol. exists reports whether a node
	// belongs to the topology.
	violations *violations
	exists     func(id string) bool
	dial       func(address string) (*grpc.ClientConn, error)

	mu      sync.Mutex
	address string
	conn    *grpc.ClientConn
	bank    pb.BankClient
	streams [streamKinds]*stream
	// unary: the node does not implement this stream.
	unary  [streamKinds]bool
	closed bool
	wg     sync.WaitGroup
}

func (n *Nodes) newConn(id, address string) (*nodeConn, error) {
	q := quota.New(max(extraAnswers/int64(len(n.topology.Nodes())), leastExtra))
	dial := func(address string) (*grpc.ClientConn, error) { return n.dial(id, address, q) }
	conn, err := dial(address)
	if err != nil {
		return nil, err
	}
	exists := func(id string) bool { _, _, ok := n.topology.Lookup(id); return ok }
	return &nodeConn{id: id, quota: q, address: address, conn: conn, bank: pb.NewBankClient(conn), violations: &n.violations, exists: exists, dial: dial}, nil
}

func (nc *nodeConn) channel() *grpc.ClientConn {
	nc.mu.Lock()
	defer nc.mu.Unlock()
	return nc.conn
}

// answeredSince reports whether the node has answered any request after t.
func (nc *nodeConn) answeredSince(t time.Time) bool { return nc.lastAnswer.Load() > t.UnixNano() }

func (nc *nodeConn) renew(address string) error {
	nc.mu.Lock()
	address = cmp.Or(address, nc.address)
	conn, err := nc.dial(address)
	if err != nil || nc.closed {
		nc.mu.Unlock()
		if conn != nil {
			conn.Close()
		}
		return err
	}
	old := nc.conn
	nc.address, nc.conn, nc.bank = address, conn, pb.NewBankClient(conn)
	nc.cancelStreams()
	clear(nc.unary[:])
	nc.mu.Unlock()
	return old.Close()
}

func (nc *nodeConn) closeStreams() {
	nc.mu.Lock()
	defer nc.mu.Unlock()
	nc.cancelStreams()
}

// cancelStreams ends the open streams. REQUIRES: nc.mu is held.
func (nc *nodeConn) cancelStreams() {
	for _, st := range nc.streams {
		if st != nil {
			st.cancel()
		}
	}
	clear(nc.streams[:])
}

func (nc *nodeConn) close() error {
	nc.mu.Lock()
	if nc.closed {
		nc.mu.Unlock()
		return nil
	}
	nc.closed = true
	nc.cancelStreams()
	nc.mu.Unlock()
	err := nc.conn.Close()
	nc.wg.Wait()
	return err
}

// acquire registers a goroutine that uses the connection, so that close waits for it. It
// returns false if the connection is closed.
func (nc *nodeConn) acquire() (pb.BankClient, bool) {
	nc.mu.Lock()
	defer nc.mu.Unlock()
	if nc.closed {
		return nil, false
	}
	nc.wg.Add(1)
	return nc.bank, true
}

// submit sends a transfer, on the stream if the node implements it.
func (nc *nodeConn) submit(d *delivery) {
	if !nc.enqueue(submitStream, d) {
		nc.submitUnary(d)
	}
}

// submitUnary sends a transfer as a call of its own.
func (nc *nodeConn) submitUnary(d *delivery) {
	sent := requestID{d.request.GetClientId(), d.request.GetTimestamp()}
	nc.unaryCall(callSubmit, sent, d.call, d.at, func(ctx context.Context, bank pb.BankClient) (answer, error) {
		reply, err := bank.Submit(ctx, d.request)
		if err != nil {
			return answer{}, err
		}
		// Without a request id the answer still belongs to this request, since the call is
		// unary.
		if got := (requestID{reply.GetClientId(), reply.GetTimestamp()}); got != sent && got != (requestID{}) {
			nc.wrongRequestID(callSubmit, got, sent)
			return answer{kind: noAnswer, message: "the answer names another request"}, nil
		}
		return transferAnswer(reply), nil
	})
}

func transferAnswer(r *pb.TransactionReply) answer {
	return answer{kind: replied, result: r.GetResult(), success: r.GetSuccess(), final: r.GetFinal(), leader: r.GetLeader(),
		message: quota.Clip(r.GetMessage(), quota.TextBytes), index: r.GetIndex(), peerIndex: r.GetPeerIndex(),
		moved: moved{r.GetCluster(), r.GetItemVersion(), r.GetAskedVersion()}}
}

func readAnswer(r *pb.ReadReply) answer {
	return answer{kind: replied, result: r.GetResult(), balance: r.GetBalance(), leader: r.GetLeader(),
		message: quota.Clip(r.GetMessage(), quota.TextBytes), index: r.GetIndex(),
		moved: moved{cluster: r.GetCluster(), version: r.GetItemVersion()}}
}

// read sends a read as a call of its own. A balance of the item at a version below least is not accepted: the node
// does not know yet that the item has moved.
func (nc *nodeConn) read(c *call, at int, q *pb.ReadRequest, least uint32) {
	nc.unaryCall(callRead, requestID{}, c, at, func(ctx context.Context, bank pb.BankClient) (answer, error) {
		r, err := bank.Read(ctx, q)
		if err != nil {
			return answer{}, err
		}
		a := readAnswer(r)
		if a.result == pb.Result_RESULT_COMMITTED && a.version != 0 && a.version < least {
			return answer{kind: replied, result: pb.Result_RESULT_NOT_LEADER, message: "it has an earlier version of the item"}, nil
		}
		return a, nil
	})
}

func (nc *nodeConn) resolve(c *call, at int, q *pb.ResolveRequest) {
	nc.unaryCall(callResolve, requestID{q.GetClientId(), q.GetTimestamp()}, c, at, func(ctx context.Context, bank pb.BankClient) (answer, error) {
		r, err := bank.Resolve(ctx, q)
		if err != nil {
			return answer{}, err
		}
		return answer{kind: replied, result: r.GetResult(), final: r.GetFinal(), leader: r.GetLeader(),
			message: quota.Clip(r.GetMessage(), quota.TextBytes),
			moved:   moved{r.GetCluster(), r.GetItemVersion(), r.GetAskedVersion()}}, nil
	})
}

// unaryCall executes one call in a new goroutine and delivers its answer to c. sent
// identifies the request and is zero for a read.
func (nc *nodeConn) unaryCall(what string, sent requestID, c *call, at int, do func(context.Context, pb.BankClient) (answer, error)) {
	bank, ok := nc.acquire()
	if !ok {
		c.answers <- answer{at: at, kind: notProcessed, message: "connection closed"}
		return
	}
	ctx := c.context()
	go func() {
		defer nc.wg.Done()
		var written atomic.Bool
		a, err := do(withWritten(ctx, &written), bank)
		if err != nil {
			nc.malformed(what, err)
			a = failure(err, written.Load())
		} else {
			nc.lastAnswer.Store(time.Now().UnixNano())
			if a.kind == replied {
				nc.checkAnswer(what, &a, sent.client, sent.timestamp)
			}
		}
		a.at = at
		c.answers <- a
	}()
}

// failure converts the error of a call into an answer. written: the request was written to
// the connection.
func failure(err error, written bool) answer {
	reason, refused := rpc.Refused(err)
	if !rpc.FromNode(err) && strings.Contains(reason, rpc.ConnectionRefused) {
		reason = "no process listens at its address"
	}
	if status.Code(err) == codes.DeadlineExceeded && !rpc.FromNode(err) {
		reason = "no answer in time"
	}
	a := answer{kind: noAnswer, refused: refused, message: quota.Clip(reason, quota.TextBytes)}
	switch {
	case rpc.IsMissing(err):
		a.kind, a.message = unimplemented, "not implemented"
	case rpc.IsPassedOn(err):
		a.errored, a.message = true, rpc.QuotePassedOn(a.message)
	case !written || refused:
		a.kind = notProcessed
	case status.Code(err) == codes.Unknown: // only a handler gives this code, also on a stream
		a.errored = true
	case status.Code(err) != codes.DeadlineExceeded && status.Code(err) != codes.Canceled:
		a.errored = rpc.FromNode(err)
	}
	return a
}
