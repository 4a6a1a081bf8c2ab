package runner

import (
	"context"
	"slices"

	"paxbank/client/input/outcome"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// decisionEvidence looks at what a coordinator has stored, to see whether it has decided a transfer for which it tells
// no outcome. It sends no request of a client.
type decisionEvidence struct {
	nodes           *nodeStates
	control         *nodeControl
	items           *itemLocations
	set             *record.Set
	unfinished      *unfinishedTransfers
	logs            *logReader
	replySizeLimits *replySizeLimits
}

// decisionSign is what the leader of a coordinator shows of one transfer.
type decisionSign int

const (
	showsNothing decisionSign = iota
	showsDecision
	showsNoDecision
)

// gather returns what a cluster shows of some transfers that it coordinates. Its log is the best evidence. Without an
// entry there, a transfer is undecided if its sender lacks the money, or the cluster counts too many prepared transfers.
func (e *decisionEvidence) gather(ctx context.Context, cluster int, calls []*unknownCall) map[*unknownCall]decisionSign {
	if len(calls) == 0 {
		return nil
	}
	leader := &record.Node{ID: e.control.leaderOf(ctx, cluster)}
	if leader.ID == "" {
		return nil
	}

	ctx, cancel := context.WithTimeout(ctx, collectTimeout)
	defer cancel()
	e.logs.readEntries(ctx, leader)
	e.replySizeLimits.allowRepliesFor(e.set.Set.Commands, e.items) // the log has used up a part of the limit

	prepared := e.control.statuses(ctx, []string{leader.ID})[0].GetPrepared()
	keepsPrepared := int(prepared) > e.unfinished.whatMayStayOpen()[cluster].Prepared

	signs := map[*unknownCall]decisionSign{}
	for _, unknown := range calls {
		signs[unknown] = signInLog(leader.Log, &unknown.original)
		if signs[unknown] == showsNothing && (keepsPrepared || e.senderLacksMoney(ctx, leader.ID, unknown)) {
			signs[unknown] = showsNoDecision
		}
	}
	return signs
}

// signInLog returns what the executed entries of a log show of a transfer. A decision may name the request, or only
// share the sequence number of its prepare. The words are those of docs/reference/protocol.md.
func signInLog(log []record.LogRow, call *record.Call) (sign decisionSign) {
	var seqOfPrepare uint64
	for _, entry := range log {
		namesCall := entry.ClientID == call.ClientID && entry.Timestamp == call.Timestamp
		followsPrepare := seqOfPrepare != 0 && entry.Seq == seqOfPrepare
		if entry.Status != "E" || !namesCall && !followsPrepare {
			continue
		}

		switch entry.Phase {
		case "C", "A":
			return showsDecision
		case "P":
			sign, seqOfPrepare = showsNoDecision, entry.Seq
		}
	}
	return sign
}

// maxPossibleBalances limits the combinations of transfers without an outcome that are tried for one item.
const maxPossibleBalances = 1024

// senderLacksMoney reports whether a node stores less for the sender of a transfer than the other transfers can give.
func (e *decisionEvidence) senderLacksMoney(ctx context.Context, node string, unknown *unknownCall) bool {
	sender := unknown.original.Command.From
	namesSender := func(call record.Call) bool { return slices.Contains(call.Command.Items(), sender) }
	if slices.ContainsFunc(e.set.Carried, namesSender) || slices.Contains(e.set.Disputed, sender) {
		return false
	}

	// Any undecided transfer from the sender to a cluster that is out of reach shows the same mistake.
	situation := e.unfinished.whoReachesWhom(e.nodes.mustMakeProgress)
	possible := []int64{e.set.StartBalance(sender)} // ascending
	for _, call := range lists.Filtered(e.set.Calls, namesSender) {
		change := call.Command.Amount
		if call.Command.From == sender {
			change = -change
		}

		transfer := e.unfinished.asTransfer(&call)
		mayCommit := !call.Outcome.Definite() && !situation.Allowed(transfer.Coordinator, transfer).MustDecide
		changed := lists.Map(possible, func(balance int64) int64 { return balance + change })
		if call.Outcome == outcome.Committed {
			possible = changed
		} else if mayCommit {
			possible = lists.Merged(possible, changed)
		}
		if len(possible) > maxPossibleBalances {
			return false
		}
	}

	stored, isListed := e.control.storedBalances(ctx, node, []int64{sender})[sender]
	return isListed && stored < slices.Max(possible) && !slices.Contains(possible, stored)
}
