package session

import (
	"context"
	"slices"
	"time"

	"paxbank/client/nodes/replies"
	"paxbank/internal/clock"
	pb "paxbank/proto/paxbank/v1"
)

// answerKind is the kind of an answer.
type answerKind uint8

const (
	replied answerKind = iota + 1
	// notProcessed: the node certainly did not process the request.
	notProcessed
	// noAnswer: the node may have processed the request.
	noAnswer
	// resend: the node does not implement the call that was used. The request is sent
	// again with another one.
	resend
	// unimplemented: the node does not implement the call, and neither do the others.
	unimplemented
)

// answer is the result of one attempt.
type answer struct {
	at      int // position of the node in its cluster
	kind    answerKind
	refused bool // with notProcessed: by the node itself
	errored bool // with noAnswer: the node itself ended the call with an error
	result  pb.Result
	success bool // of a transfer; redundant with result
	final   bool
	balance int64
	leader  string
	message string
	// With RESULT_COMMITTED: places in the logs, see TransactionReply in bank.proto.
	index, peerIndex uint64
	moved
}

// moved is what an answer with RESULT_MOVED contains.
type moved struct {
	cluster        string
	version, asked uint32
}

// call is a request in flight. Every attempt delivers one answer.
type call struct {
	ctx     context.Context
	answers chan answer // has capacity for one answer from each node
	// latest is a deadline that ctx does not have yet, or zero. cancel releases it once it has.
	latest time.Time
	cancel context.CancelFunc
}

// context returns the context of the request, with its deadline. Requests on streams seldom need one, and
// its timer would be much of their cost.
func (c *call) context() context.Context {
	if !c.latest.IsZero() {
		c.ctx, c.cancel = context.WithDeadline(c.ctx, c.latest)
		c.latest = time.Time{}
	}
	return c.ctx
}

// end cancels the attempts that are calls of their own.
func (c *call) end() {
	if c.cancel != nil {
		c.cancel()
	}
}

// means returns what a reply to a call means.
func (a *answer) means(call replies.Call) replies.Meaning { return replies.Of(call, a.result, a.final) }

// tentative reports whether an answer decides a transfer only if the other attempts had no
// effect either.
func tentative(a *answer) bool { return a.means(replies.Transfer).Kind == replies.GaveUp }

// awaitOthers waits for outstanding answers of other nodes, until the deadline of the request.
// A node that was asked in addition to the leader is usually about to answer that it does not
// lead. It may also have forwarded the request, so that the leader executes it once more. The
// outcome is known only after that. awaitOthers updates e with the answers and returns their
// number.
func (c *call) awaitOthers(e *conclusion, asked []bool, decides func(*answer) bool) (came int) {
	for slices.Contains(asked, true) {
		select {
		case a := <-c.answers:
			asked[a.at] = false
			came++
			switch {
			case a.kind == replied && decides(&a):
				if !tentative(&a) {
					e.answer, e.message, e.answered = a, a.message, clock.Now()
					return came
				}
			case a.leavesOpen(replies.Transfer):
				e.unclear = true
			}
		case <-c.context().Done():
			return came
		}
	}
	return came
}

// leavesOpen reports whether an attempt whose answer has not decided the request may still take effect.
func (a *answer) leavesOpen(call replies.Call) bool {
	return a.kind == noAnswer || a.kind == replied && a.means(call).MayTakeEffect()
}

// stateAfter returns the state of a node after its answer.
func stateAfter(a *answer) uint8 {
	switch {
	case a.kind == notProcessed && a.refused:
		return refusing
	case a.kind == notProcessed:
		return unreachable
	case a.kind == noAnswer:
		return unresponsive
	case a.result == pb.Result_RESULT_UNAVAILABLE, a.result == pb.Result_RESULT_FAILED:
		return noQuorum
	case a.result == pb.Result_RESULT_WRONG_EPOCH:
		return wrongEpoch
	}
	return notLeader
}
