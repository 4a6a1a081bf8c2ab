package diagnosis

import (
	"slices"

	"paxbank/client/input/outcome"
	"paxbank/client/judge/indexed"
	"paxbank/client/judge/onnodes"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// Each known mistake has a general title, such as "a lock is never released". This file replaces it by a more precise
// one where the record allows that: "a lock is not released after an abort".

// answeredWithoutMajority is the title of commitWithoutMajority if only an answer shows it, and no balance need have
// changed.
const answeredWithoutMajority = "a transfer is answered as committed without a majority"

// titlesAcrossClusters are those of the mistakes on one side of a transfer, if all wrong transfers cross clusters.
var titlesAcrossClusters = map[*mistake]string{
	notCredited: "the receiver of a transfer between clusters ends without the credit",
	notDebited:  "the sender of a transfer between clusters ends without the debit",
}

// preciseTitle returns a title that says more than the title of an explanation's mistake, or "" if the record allows
// none. call is the position of the call that the report shows as evidence, or noCall if it shows none.
func (d *describer) preciseTitle(expl *explanation, call int) string {
	e := d.evidence
	wrong := expl.wrongTransfers()
	isAborted := func(call int) bool { return e.call(call).Outcome == outcome.Aborted }
	crossesClusters := func(call int) bool { return e.call(call).Kind == record.CrossCall }
	isOneSided := expl.mistake == notCredited || expl.mistake == notDebited

	switch {
	case expl.mistake == noAnswer:
		return titleOfSilence(e, call)
	case expl.mistake == lockNotReleased:
		return d.titleOfLock(expl, call)
	case expl.mistake == commitWithoutMajority && call != noCall && e.call(call).Outcome == outcome.Committed:
		return answeredWithoutMajority
	case d.isUnfundedCommit(expl):
		return "a transfer that the sender cannot pay is answered as committed"
	case expl.mistake == notPaidBack && !lists.All(wrong, isAborted):
		return "the sender pays for a transfer that did not commit"
	case isOneSided && len(wrong) > 0 && lists.All(wrong, crossesClusters):
		return titlesAcrossClusters[expl.mistake]
	case expl.mistake == asksOnlyFirstNode && call != noCall && provesOnlyFirstNodeWasAsked(e, call):
		return "a coordinator asks the first node of the other cluster instead of its leader"
	case expl.mistake == twiceAfterRecovery && len(expl.nodes) > 0:
		return "a recovered node applies transfers a second time"
	}
	return ""
}

// provesOnlyFirstNodeWasAsked reports whether the record shows both that the coordinator of a transfer has called only
// the first node of the other cluster, and that this node did not lead.
func provesOnlyFirstNodeWasAsked(e *evidence, call int) bool {
	return traceShowsCallsOnlyToFailedNode(e, []int{call}) && whyFirstNodeIsNoLeader(e, call) != ""
}

// isUnfundedCommit reports whether an explanation is about committed transfers that have changed nothing, none of
// which its sender could pay. Then the balances are right, and the answers are wrong.
func (d *describer) isUnfundedCommit(expl *explanation) bool {
	return expl.mistake == commitLost && !d.evidence.hasMidflightFaults() &&
		!slices.ContainsFunc(expl.wrongTransfers(), d.model.isFunded)
}

// titleOfSilence returns a more precise title for the mistake that a node does not answer. It returns "" if the call
// simply got no answer. call is the call that shows the mistake, or noCall.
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

// titleOfLock returns a title that says what the record shows about a lock that is not released, or "" if the general
// title says it best. call is the call that shows the mistake, or noCall.
func (d *describer) titleOfLock(expl *explanation, call int) string {
	e := d.evidence
	seenAtTheEnd := len(expl.leftoversOn) > 0 || len(expl.finalReads) > 0
	// No check fails for a lock that may rightly wait for a cluster that is out of reach.
	lockMayBeRight := e.failedChecks(onnodes.KindCleanEnd) == nil

	switch {
	case !seenAtTheEnd && len(expl.calls) == 0: // only a wait of the runner shows it
		return "a node does not finish a two-phase commit"
	case !seenAtTheEnd: // the lock may have been released later
		return "a command fails at a lock that should be free"
	case lockMayBeRight:
		return "an item is still locked at the end"
	case call == noCall:
		return ""
	case d.theory.mistakeOfAnswer[call] == expl.mistake: // the call has only run into the lock of another transfer
		return ""
	case e.call(call).Outcome == outcome.Aborted:
		return "a lock is not released after an abort"
	case e.call(call).Outcome == outcome.Committed:
		return "a lock is not released after a commit"
	}
	return ""
}
