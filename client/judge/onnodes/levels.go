package onnodes

import (
	"maps"
	"slices"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/judge/finding"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/support/lists"
	"paxbank/internal/serial"
)

// A read may ask for a consistency level that is weaker than linearizable, and may then return an older balance. This
// file checks such reads with the search for a linearizable order from package serial, by moving the start of each
// read back to the oldest moment whose balance it may return.
//
// For example, an item has 10, a transfer of 3 from it is answered at 2 s, and an eventual read at 5 s returns 10. As a
// linearizable read, that would be wrong. With its start moved back to the beginning of its batch, which is the
// commands since the last fault, it can be ordered before a transfer of that batch.

// levelsByStrength lists the consistency levels of reads, the strongest first.
var levelsByStrength = []testset.Level{testset.Linearizable, testset.Quorum, testset.Session, testset.Eventual}

// ruleOfLevel says what a read of each level has to return.
var ruleOfLevel = map[testset.Level]string{
	testset.Linearizable: "a read reflects every transfer that was acknowledged before the read was sent, " +
		"and no undecided one",
	testset.Quorum: "a quorum read reflects every transfer that was acknowledged before it was sent, " +
		"and no undecided one",
	testset.Session: "a session read reflects the transfers that its client was told are committed, " +
		"and nothing older than the client has read",
	testset.Eventual: "an eventual read returns a balance that was decided, " +
		"and after a fault command none from before it, " +
		"except at a node that is cut off or behind",
}

// checkWeakReads checks the reads of levels weaker than linearizable, in a set whose commands may take effect in any
// order. For each item, some order of its transfers has to explain all its reads. In other sets, the prediction already
// says what each read may return. historySteps limits the searches; 0 leaves the check out.
func checkWeakReads(ev *Evidence, historySteps int) (findings []finding.Finding) {
	if ev.Set.Order != setting.Free || historySteps == 0 {
		return nil
	}

	callsOfItem := callsOfWeaklyReadItems(ev.Set)
	for _, change := range carriedChanges(ev.Set) {
		delete(callsOfItem, change.item) // a transfer of an earlier set may change it at any time
	}
	batchStart := batchStarts(ev.Set)

	for _, item := range slices.Sorted(maps.Keys(callsOfItem)) {
		transfers, startBalances := transfersOfItem(ev, item, callsOfItem[item])
		reads := readsOfItem(ev, callsOfItem[item], transfers, batchStart)

		startBalance := func(item int64) int64 { return startBalances[item] }
		// Each item has a search of its own, so each gets only a tenth of the steps.
		search := serial.CheckSteps(startBalance, append(transfers, reads...), historySteps/10)
		if search.Verdict != serial.Yes {
			findings = append(findings, unexplainedReads(ev.Set, item, search))
		}
	}
	return finding.Limit(findings, "items with reads that no order explains")
}

// unexplainedReads returns the finding for an item whose search has found no order. It fails if the search has proved
// that there is none, and is unknown otherwise.
func unexplainedReads(set *record.Set, item int64, search serial.Result) finding.Finding {
	lines := linesOfCalls(set, search.Ops)

	f := finding.Unknown(KindLevels).Want("one sequence of balances").Got("%s", search.Verdict).OnItem(item)
	f.Lines = lists.First(lines, finding.MaxListed)
	f.Explain("item %d: %s%s", item, search.Reason, linesInBrackets(lines))
	if search.Verdict != serial.No {
		return f
	}

	// Name the rule of the weakest level among these reads. The IDs in search.Ops are positions of calls.
	weakest := 0
	for _, position := range search.Ops {
		weakest = max(weakest, slices.Index(levelsByStrength, set.Calls[position].Command.Level))
	}
	f.Verdict = result.Fail
	f.Rule = ruleOfLevel[levelsByStrength[weakest]]
	f.Add(": %s", f.Rule)
	return f
}

// callsOfWeaklyReadItems returns, for each item that was read at a weaker level, the positions of all calls that name
// it.
func callsOfWeaklyReadItems(set *record.Set) map[int64][]int {
	callsOfItem := map[int64][]int{}
	for i := range set.Calls {
		if call := &set.Calls[i]; call.Command.Level != testset.Linearizable && call.Outcome == outcome.Value {
			callsOfItem[call.Command.Item] = nil
		}
	}

	for i := range set.Calls {
		for _, item := range slices.Compact(set.Calls[i].Command.Items()) {
			if positions, isWeaklyRead := callsOfItem[item]; isWeaklyRead {
				callsOfItem[item] = append(positions, i)
			}
		}
	}
	return callsOfItem
}

// batchStarts returns, by batch, when its first call began.
func batchStarts(set *record.Set) map[int]time.Duration {
	starts := map[int]time.Duration{}
	for i := range set.Calls {
		call := &set.Calls[i]
		if earliest, known := starts[call.Batch]; !known || call.Start < earliest {
			starts[call.Batch] = call.Start
		}
	}
	return starts
}

// transfersOfItem returns operations of the search for those calls that have changed an item, or may have. An operation
// lasts from its Call to its Return.
//
// Only this item is checked. So the other side of each transfer is replaced by an artificial partner, which has a
// negative number and enough money. startBalances has the item and these partners.
func transfersOfItem(ev *Evidence, item int64, calls []int) (ops []serial.Op, startBalances map[int64]int64) {
	startBalances = map[int64]int64{item: ev.Set.StartBalance(item)}
	for _, position := range calls {
		call := &ev.Set.Calls[position]
		mayHaveCommitted := call.Outcome == outcome.Committed || !call.Outcome.Definite()
		if call.Command.Kind != testset.Transfer || !mayHaveCommitted {
			continue
		}

		partner := artificialItem(position)
		op := serial.Op{
			ID: position, From: item, To: partner, Amount: call.Command.Amount,
			Call: call.Start, Return: max(call.End, call.ResolvedAt), Outcome: serial.Committed,
		}
		op.Hint, op.Likely = claimedPlace(ev, call) // only says which order to try first

		if isCredit := call.Command.To == item; isCredit {
			op.From, op.To = op.To, op.From
			startBalances[partner] = op.Amount
		}
		if !call.Outcome.Definite() {
			op.Outcome = serial.Indeterminate
		}
		ops = append(ops, op)
	}
	return ops, startBalances
}

// readsOfItem returns operations for those calls that are answered reads. A weak read may return an older balance, so
// its operation begins earlier than the call did. transfers are the operations on the same item.
func readsOfItem(
	ev *Evidence, calls []int, transfers []serial.Op, batchStart map[int]time.Duration,
) (ops []serial.Op) {
	for _, position := range calls {
		call := &ev.Set.Calls[position]
		if call.Kind != record.ReadCall || call.Outcome != outcome.Value {
			continue
		}

		ops = append(ops, serial.Op{
			ID: position, Read: true, Item: call.Command.Item, Outcome: serial.Value, Value: call.Value,
			Call: oldestMomentToRead(ev, position, transfers, batchStart), Return: call.End,
		})
	}
	return ops
}

// oldestMomentToRead returns the oldest moment whose balance the read at a position may return.
func oldestMomentToRead(
	ev *Evidence, position int, transfers []serial.Op, batchStart map[int]time.Duration,
) time.Duration {
	read := &ev.Set.Calls[position]
	switch level := read.Command.Level; {
	case level == testset.Quorum: // it must reflect the transfers that were acknowledged before it
		return afterLastCommit(transfers, read.Start)
	case level == testset.Eventual && mayReachLaggingNode(ev, position): // that node may have any old balance
		return 0
	case level == testset.Eventual: // before a fault command, the runner has waited for the nodes to catch up
		return batchStart[read.Batch]
	}

	// A session read gets no more room than a linearizable one. All commands come from one client, which has been told
	// of every commit and has made every earlier read.
	return read.Start
}

// afterLastCommit returns the moment just after the last of the transfers that was answered as committed before a time.
// It returns 0 if none was.
func afterLastCommit(transfers []serial.Op, before time.Duration) (moment time.Duration) {
	for i := range transfers {
		if op := &transfers[i]; op.Outcome == serial.Committed && op.Return < before {
			moment = max(moment, op.Return+1)
		}
	}
	return moment
}

// mayReachLaggingNode reports whether the read at a position may have been answered by a node that is behind its
// cluster. Without a prediction, it says yes.
func mayReachLaggingNode(ev *Evidence, position int) bool {
	commands := ev.Index.CommandOfCall
	return ev.Predicted == nil || position >= len(commands) || ev.PredictedWithoutTimeouts.MayLag(commands[position])
}
