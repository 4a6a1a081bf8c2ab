package causes

import (
	"slices"
	"strings"

	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/onnodes"
	"paxbank/client/outcome"
)

// Each known mistake has a general title, such as "a lock is never released". This file replaces it by a more precise
// one where the record allows that: "a lock is not released after an abort". An explanation (x) names a mistake, and
// the calls, nodes and final reads (audits) in which it shows.

// answeredWithoutMajority is the title of commitWithoutMajority if only an answer shows it, and no balance need have
// changed.
const answeredWithoutMajority = "a transfer is answered as committed without a majority"

// preciseTitle returns a title that says more than the title of an explanation's mistake, or "" if the record allows
// none. call is the call that shows the mistake, or noCall.
func (d *describer) preciseTitle(x *explanation, call int) string {
	e := d.evidence
	wrong := x.wrongTransfers()
	isAborted := func(call int) bool { return e.call(call).Outcome == outcome.Aborted }
	crossesClusters := func(call int) bool { return e.call(call).Kind == "cross" }
	isOneSided := x.mistake == notCredited || x.mistake == notDebited

	switch {
	case x.mistake == noAnswer:
		return titleOfSilence(e, call)
	case x.mistake == lockNotReleased:
		return d.titleOfLock(x, call)
	case x.mistake == commitWithoutMajority && call != noCall && e.call(call).Outcome == outcome.Committed:
		return answeredWithoutMajority
	case d.isUnfundedCommit(x):
		return "a transfer that the sender cannot pay is answered as committed"
	case x.mistake == notPaidBack && !lists.All(wrong, isAborted):
		return "the sender pays for a transfer that did not commit"
	case isOneSided && len(wrong) > 0 && lists.All(wrong, crossesClusters):
		return strings.Replace(x.mistake.title, "committed transfer", "transfer between clusters", 1)
	case x.mistake == firstNodeAsked && call != noCall && provesFirstNodeAsked(e, call):
		return "a coordinator asks the first node of the other cluster instead of its leader"
	case x.mistake == twiceAfterRecovery && len(x.nodes) > 0:
		return "a recovered node applies transfers a second time"
	}
	return ""
}

// provesFirstNodeAsked reports whether the record shows both that the coordinator of a transfer has called only the
// first node of the other cluster, and that this node did not lead.
func provesFirstNodeAsked(e *evidence, call int) bool {
	return traceShowsFailedFirstNode(e, []int{call}) && whyFirstNodeIsNoLeader(e, call) != ""
}

// isUnfundedCommit reports whether an explanation is about committed transfers that have changed nothing, none of
// which its sender could pay. Then the balances are right, and the answers are wrong.
func (d *describer) isUnfundedCommit(x *explanation) bool {
	return x.mistake == commitLost && !d.evidence.midflight() &&
		!slices.ContainsFunc(x.wrongTransfers(), d.model.isFunded)
}

// titleOfSilence returns a more precise title for the mistake that a node does not answer: the bank is stuck, gives no
// usable answer, answers with an error, or refuses until the deadline. It returns "" if the call simply got no answer.
// call is the call that shows the mistake, or noCall.
func titleOfSilence(e *evidence, call int) string {
	switch {
	case call == noCall && indexed.FoundStuck(e.set):
		return "the bank does not finish a request"
	case call == noCall:
		return "a node gives no usable answer"
	case e.call(call).Errored:
		return "a node answers with an error"
	case wasRefusedUntilDeadline(e.call(call)):
		return "commands are not executed in time"
	}
	return ""
}

// titleOfLock returns a more precise title for the mistake that a lock is not released: a command fails at the lock, an
// item is still locked at the end, or the lock stays after an abort or after a commit. It returns "" if the record
// shows none of these. call is the call that shows the mistake, or noCall.
func (d *describer) titleOfLock(x *explanation, call int) string {
	e := d.evidence
	switch {
	case len(x.leftoversOn)+len(x.audits) == 0: // it may have been released later
		return "a command fails at a lock that should be free"
	case e.failedChecks(onnodes.KindCleanEnd) == nil: // it may wait for a cluster that is out of reach
		return "an item is still locked at the end"
	case call == noCall || d.theory.mistakeOfAnswer[call] == x.mistake: // the call has only met the lock
		return ""
	case e.call(call).Outcome == outcome.Aborted:
		return "a lock is not released after an abort"
	case e.call(call).Outcome == outcome.Committed:
		return "a lock is not released after a commit"
	}
	return ""
}
