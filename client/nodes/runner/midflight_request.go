package runner

import (
	"cmp"
	"slices"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/nodes/session"
)

// request is a transfer or a read of a mid-flight set, which injects faults while transfers are under way. The command
// Resend can send one request several times, even concurrently.
//
// The command Wait(idle) ends all faults, and so does the end of the set. The answers to the sends so far are then
// combined into one outcome in the record.
type request struct {
	// callIndex is the position of the request's call in the record.
	callIndex int
	client    *session.Session
	// transfer has the client id and the timestamp under which every send goes out. It is nil for a read.
	transfer *session.Repeatable
	// sends are the sends since the faults last ended.
	sends []*send

	// outcomeIsRecorded says that the answers to the sends have been combined into an outcome in the record.
	outcomeIsRecorded bool
	// outcomeIsFinal says that the bank must give every later send the recorded outcome too, as after a commit.
	outcomeIsFinal bool
	// isAdapterReadDuringFault marks a read that says nothing about the bank. An adapter (a program in front of a node
	// that translates paxbank's calls) answers it from its node's stored balance, and during a fault that may be a
	// balance which a right bank is going to undo.
	isAdapterReadDuringFault bool
}

// send is one sending of a request. Its times count from the start of the run.
type send struct {
	start, deadline time.Duration
	// mustBeAnswered marks a Resend that went out while no messages were held back and no node was frozen, so the bank
	// has no excuse to ignore it.
	mustBeAnswered bool

	// done is closed when the send has ended. answer and end are valid only from then on.
	done   chan struct{}
	answer session.Result
	end    time.Duration
}

// waitForSends waits until all sends of a request have ended. It returns the send whose answer stands for the request,
// and how many calls to nodes the sends have made together.
//
// Say that one send was aborted and another was committed. Then the request is committed. If one was aborted and
// another has no answer, the request is unknown. It is aborted only if every send was refused. Among equal answers, the
// first counts.
func (r *request) waitForSends() (decisive *send, attempts int) {
	for _, s := range r.sends {
		<-s.done
		attempts += s.answer.Attempts
	}

	decisive = slices.MaxFunc(r.sends, func(a, b *send) int {
		byOutcome := cmp.Compare(precedence(a.answer.Outcome), precedence(b.answer.Outcome))
		earlierFirst := cmp.Compare(b.end, a.end)
		return cmp.Or(byOutcome, earlierFirst)
	})
	return decisive, attempts
}

// precedence ranks the outcomes that the sends of one request can have. The send with the highest rank decides the
// outcome of the request. From the top: committed, insufficient funds, invalid, unknown, and last the refusals such as
// aborted, after which a request may be tried again. The first three are the bank's decision on the request, so they
// also hold for a send without an answer.
func precedence(o outcome.Outcome) int {
	ascending := []outcome.Outcome{outcome.Unknown, outcome.Invalid, outcome.InsufficientFunds, outcome.Committed}
	return slices.Index(ascending, o)
}
