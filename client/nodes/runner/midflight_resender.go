package runner

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/client/support/lists"
	"paxbank/client/support/textfmt"
)

// resender sends transfers of a mid-flight set again under their old client id and timestamp, as a client does that has
// lost an answer. It also checks the answers: the bank must answer a resend, and must not change a final outcome.
//
// For example, Start(1, 51, 5) commits, but Kill(c1.leader) loses the answer. Resend then reaches the new leader, which
// must answer "committed", and must not move the money a second time.
type resender struct {
	traits     *bankTraits
	nodes      *nodeStates
	items      *itemLocations
	record     *recorder
	retryRules *retryRules
	stuck      *commandStuckChecker
	unknown    *unknownCalls

	phase  *midflightPhase
	holds  *heldLinks
	sender *midflightSender
}

// callOf returns the entry of a request in the record.
func (s *resender) callOf(r *request) *record.Call { return &s.record.set.Calls[r.callIndex] }

// resendLatest executes a plain Resend: it sends the latest transfer whose outcome is not recorded yet again, without
// waiting for the answer. If receivers has a node, only that node gets it. It returns an error if there is no such
// transfer.
func (s *resender) resendLatest(
	ctx context.Context, step *testset.Step, receivers []string,
) (whatHappened string, err error) {
	for _, r := range slices.Backward(s.sender.requests) {
		if r.transfer != nil && !r.outcomeIsRecorded {
			whatHappened = fmt.Sprintf("%s%d is sent again", record.ResentTransfer, s.callOf(r).Command.Line)
			return whatHappened, s.resend(ctx, r, step, receivers)
		}
	}
	return "", situationMissedError("no transfer was sent")
}

// resendAll executes Resend(c1), for which named has the nodes of c1. It sends every transfer of the set again whose
// sender is in such a cluster, except those that a resend could make the record wrong about. If receivers has a node,
// only that node gets the transfers.
func (s *resender) resendAll(
	ctx context.Context, step *testset.Step, receivers, named []string,
) (whatHappened string, err error) {
	count := 0
	for _, r := range s.sender.requests {
		cluster, _ := s.items.clusterOf(s.callOf(r).Command.From)
		isInNamedCluster := slices.ContainsFunc(named, func(id string) bool { return s.nodes.clusterOf[id] == cluster })
		if r.transfer == nil || !isInNamedCluster || s.resendCouldFalsifyRecord(r) {
			continue
		}

		if err := s.resend(ctx, r, step, receivers); err != nil {
			return "", err
		}
		count++
	}
	return fmt.Sprintf("paxbank sends %s again", textfmt.Count(count, "transfer")), nil
}

// resendCouldFalsifyRecord reports whether the record already has an outcome for a transfer, and a right bank could
// still change that outcome if it got the transfer again.
//
// Say that a cluster without a leader refused a transfer before the last Wait(idle). The record says that the transfer
// had no effect, but a resend would now commit it. That cannot happen if the bank has executed the transfer, has marked
// its refusal as final, or has told the outcome through the call Resolve.
func (s *resender) resendCouldFalsifyRecord(r *request) bool {
	wasToldByResolve := s.callOf(r).Resolved
	bankMustKeepOutcome := r.outcomeIsFinal || wasToldByResolve
	return r.outcomeIsRecorded && !bankMustKeepOutcome
}

// resend sends one transfer again for the command Resend, and does not wait for the answer.
func (s *resender) resend(ctx context.Context, r *request, step *testset.Step, receivers []string) error {
	if err := s.sender.checkReceiver(&s.callOf(r).Command, receivers); err != nil {
		return err
	}

	s.phase.hasFaults = true
	s.noteResent(r)

	sent := s.sender.sendInBackground(ctx, r, firstOrNoNode(receivers), step.Duration())
	sent.mustBeAnswered = s.holds.isEmpty()
	s.phase.latestSend = sent
	return nil
}

// noteResent records that a request has been sent more than once.
func (s *resender) noteResent(r *request) {
	details := s.record.set.Midflight
	if !slices.Contains(details.Resent, r.callIndex) {
		details.Resent = append(details.Resent, r.callIndex)
	}
}

// finishRequests waits for all requests that are still under way, and records their outcomes. It also checks that the
// bank has answered their resends, and that no answer contradicts the outcome.
func (s *resender) finishRequests(ctx context.Context) {
	for _, r := range s.sender.requests {
		s.checkIgnoredResend(ctx, r)
		if !r.outcomeIsRecorded {
			s.sender.recordOutcome(r)
		}
		s.checkAnswersAgree(r)
	}
}

// checkIgnoredResend goes on resending a request if a resend has timed out although no messages were held, and records
// a problem if the bank proves to be stuck. The recorded outcome does not change. It does nothing if the nodes are
// behind adapters, which cannot ask for an old answer.
func (s *resender) checkIgnoredResend(ctx context.Context, r *request) {
	wasIgnored := func(sent *send) bool { return sent.mustBeAnswered && s.hasTimedOut(sent) }
	if !slices.ContainsFunc(r.sends, wasIgnored) || s.traits.behindAdapter.Load() {
		return
	}

	// The check works on a copy, because the recorded outcome must not change.
	call := *s.callOf(r)
	call.Command.Text += ", sent again," // for the text of the problem

	s.stuck.checkAfterTimeout(ctx, &call, func(ctx context.Context, deadline time.Duration) bool {
		sent := s.sender.sendInBackground(ctx, r, noNode, deadline.Truncate(time.Millisecond))
		timedOut := s.hasTimedOut(sent)

		call.Outcome = sent.answer.Outcome
		if !wasExecuted(&call) {
			call.Outcome = outcome.Unknown // an earlier send may have been executed
		}
		return !timedOut
	})
}

// hasTimedOut waits until a send has ended, and reports whether it has used up the usual deadline without a result.
func (s *resender) hasTimedOut(sent *send) bool {
	<-sent.done
	hasNoResult := sent.answer.Outcome == outcome.Unknown || sent.answer.Outcome == outcome.Unavailable
	return hasNoResult && s.retryRules.usedUpDeadline(sent.end-sent.start)
}

// checkAnswersAgree waits for the sends of a request, and records a violation for each answer that contradicts the
// recorded outcome. It then forgets these sends.
func (s *resender) checkAnswersAgree(r *request) {
	call := s.callOf(r)
	isCommitted := call.Outcome == outcome.Committed

	for _, sent := range r.sends {
		<-sent.done
		deniesCommit := isCommitted && sent.answer.Outcome.WithoutEffect() && s.traits.isFinal(&sent.answer)
		claimsCommit := !isCommitted && sent.answer.Outcome == outcome.Committed

		if deniesCommit || claimsCommit {
			s.record.addViolations(outcome.Violation{
				Node:  sent.answer.Node,
				Call:  "Submit",
				Field: "result",
				Got:   describeContradiction(call, sent),
				Rule:  "all sends of a request have the same final outcome",
				Count: 1,
			})
		}
	}
	r.sends = nil
}

// describeContradiction sets the answer to a send against the recorded outcome, and says which came first. For example:
// "aborted for line 2, after n1 answered it with committed".
func describeContradiction(call *record.Call, sent *send) string {
	order := "after"
	if sent.end < max(call.End, call.ResolvedAt) {
		order = "before"
	}
	return fmt.Sprintf("%s for line %d, %s %s answered it with %s",
		sent.answer.Outcome, call.Command.Line, order, call.Node, call.Outcome)
}

// resendUnknownTraffic sends each transfer with an unknown outcome again, waits for the answers, and records the final
// ones. It does so only in a generated set of many concurrent transfers, where dozens of unknown outcomes would keep
// the judge from finding their order.
func (s *resender) resendUnknownTraffic(ctx context.Context) {
	if !s.record.set.Set.Traffic {
		return
	}

	unknown := lists.Filtered(s.sender.requests, func(r *request) bool {
		return r.transfer != nil && s.callOf(r).Outcome == outcome.Unknown
	})
	for _, r := range unknown {
		const usualDeadline = 0
		s.sender.sendInBackground(ctx, r, s.traits.nodeForResend(s.callOf(r)), usualDeadline)
		s.noteResent(r)
	}

	for _, r := range unknown {
		sent := r.sends[0] // the only one, because the end of the phase has cleared the others
		<-sent.done

		if s.traits.isFinal(&sent.answer) {
			// recordOutcome replaces the recorded answer, so what the earlier sends have left there is carried over.
			call := s.callOf(r)
			sent.answer.Attempts += call.Attempts
			sent.answer.Asked = cmp.Or(call.Asked, call.Node)

			s.sender.recordOutcome(r)
			s.unknown.removeIf(func(u unknownCall) bool { return u.callIndex == r.callIndex })
		}
		r.sends = nil
	}
}
