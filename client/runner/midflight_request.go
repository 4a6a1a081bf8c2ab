package runner

import (
	"cmp"
	"slices"
	"time"

	"paxbank/client/outcome"
	"paxbank/client/session"
)

// request is a transfer or a read of a mid-flight set, which injects faults while transfers are under way. The command
// Resend can send one request several times, even concurrently.
type request struct {
	// callIndex is the position of the request's call in the record.
	callIndex int
	client    *session.Session
	// transfer has the client id and the timestamp under which every send goes out. It is nil for a read.
	transfer *session.Repeatable
	// sends are the sends since the faults last ended, as they do at Wait(idle).
	sends []*send

	// outcomeIsRecorded says that the answers to the sends have been combined into an outcome in the record. That
	// happens when the faults end, as they do at Wait(idle).
	outcomeIsRecorded bool
	// outcomeIsFinal says that the recorded outcome must also hold for all later sends.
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
// another has no answer, the request is unknown. It is without effect only if every send was. Among equal answers, the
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
// outcome of the request. Refusals, which are not listed, have the lowest rank.
func precedence(o outcome.Outcome) int {
	ascending := []outcome.Outcome{outcome.Unknown, outcome.Invalid, outcome.InsufficientFunds, outcome.Committed}
	return slices.Index(ascending, o)
}
