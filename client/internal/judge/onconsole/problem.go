package onconsole

import (
	"cmp"
	"slices"

	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/witness"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
	"paxbank/internal/topology"
)

// This file translates what a console has printed into a problem for package witness, which searches for one correct
// execution that explains it. A console is a student's own program, which runs a test set by itself and prints
// balances. A hypothesis is a guess about what the output leaves open, such as which node was leader when the set
// stopped the leader.
//
// A batch is the commands between two faults. The search counts time in phases: commands of one phase may take effect
// in any order. An observation says that some items (accounts) had certain balances together, at one moment between the
// ends of the phases AfterPhase and UntilPhase. With MayIncludePrepared, each balance may include a transfer that is
// only prepared.
//
// For example, a read in phase 3 that returns 7 becomes the observation of 7 with AfterPhase 2 and UntilPhase 3. The
// final balances of a node that must be up to date have the last phase as both.

// Problem states what an execution has to explain under a hypothesis: the transfers, the answers to reads, and the
// final balances of each replica. The ID of a transfer or of a read is the position of its command.
func (ev *Evidence) Problem(h *Hypothesis) *witness.Problem {
	problem := &witness.Problem{Start: ev.StartBalance}

	for i := range ev.Commands {
		// Begin with the transfers of earlier sets, which are last in the list but were sent first.
		command := (i + len(ev.Index.Commands)) % len(ev.Commands)

		switch {
		case ev.isValidTransfer(command):
			transfer, answerIsPossible := transferUnder(ev, h, command)
			problem.Transfers = append(problem.Transfers, transfer)
			if !answerIsPossible {
				// No balance is ever this low. So this observation makes the search fail, and names the command.
				problem.Observations = append(problem.Observations, witness.Observation{
					ID: command, Balances: []witness.Balance{{Item: transfer.From, Value: -hugeBalance}},
				})
			}

		case ev.Commands[command].Kind == testset.Read && ev.AnswerTo[command].Outcome == outcome.Value:
			problem.Observations = append(problem.Observations, observeRead(ev, h, command)...)
		}
	}

	undecided := itemsOfBlockedTransfers(ev, h)
	for replica := range h.Replicas {
		problem.Observations = append(problem.Observations, observeReplica(ev, h, replica, undecided)...)
	}

	// Some callers ask whether the set has passed through certain balances. For all others, this list is empty.
	atSomeTime := witness.Observation{Balances: ev.hadAtSomeTime, UntilPhase: ev.LastPhase(), MayIncludePrepared: true}
	problem.Observations = append(problem.Observations, splitByMoment(ev, atSomeTime, true)...)

	sortByAnswers(ev, problem.Transfers)
	return problem
}

// sortByAnswers sorts the transfers of each phase in the order of their answers, if all have one. The search tries this
// order first, and it is close to the order in which they took effect.
func sortByAnswers(ev *Evidence, transfers []witness.Transfer) {
	lacksAnswer := func(transfer witness.Transfer) bool { return ev.AnswerTo[transfer.ID].Outcome == "" }
	if !ev.inAnyOrder() || slices.ContainsFunc(transfers, lacksAnswer) {
		return
	}

	slices.SortStableFunc(transfers, func(a, b witness.Transfer) int {
		return cmp.Or(a.SentIn-b.SentIn, ev.AnswerTo[a.ID].Line-ev.AnswerTo[b.ID].Line)
	})
}

// transferUnder describes the transfer at a position for the search: when it may commit, whether it is known to, and
// what excuses it if it does not. answerIsPossible is false if it was answered as committed, and cannot have been.
func transferUnder(ev *Evidence, h *Hypothesis, command int) (transfer witness.Transfer, answerIsPossible bool) {
	c, phase := &ev.Commands[command], ev.PhaseOf[command]
	whenSent := accessIn(ev, h, command, ev.BatchOf(command))
	transfer = witness.Transfer{
		ID: command, From: c.From, To: c.To, Amount: c.Amount,
		SentIn: phase, FirstPhase: phase, LastPhase: phase,
		CrossShard:     whenSent.Cross,
		MayAbortAtLock: ev.inAnyOrder() && indexed.AllowsLockAborts(ev.Set),
	}
	if whenSent.Cross {
		transfer.MayBePreparedBy = whenSent.Quorum // a cluster needs its majority to prepare
	}

	isRetried := mayCommitLater(ev, h, command)
	canCommit := whenSent.Possible && !isIdleIn(ev, h, command, ev.BatchOf(command))
	if isRetried {
		canCommit = widenToBatchesWithMajority(ev, h, &transfer)
	}
	transfer.NeedsNoReason = isRetried || ev.UnknownStart[c.From] || mayMeetUnmodelledLock(ev, command)

	switch answer := ev.AnswerTo[command].Outcome; {
	case !canCommit || ev.notCommitted[command]:
		transfer.Required = witness.LeaveOut
		return transfer, answer != outcome.Committed
	case answer == outcome.Committed:
		transfer.Required = witness.Commit
	case answer.WithoutEffect() && !isRetried: // a client that gives up without a majority cannot know the outcome
		transfer.Required = witness.LeaveOut
	}
	return transfer, true
}

// widenToBatchesWithMajority lets a transfer commit in any phase from the first to the last batch in which its clusters
// may have their majorities, beginning with the batch in which it was sent. It reports whether there is such a batch.
func widenToBatchesWithMajority(ev *Evidence, h *Hypothesis, transfer *witness.Transfer) (found bool) {
	command := transfer.ID
	for batch := ev.BatchOf(command); batch <= ev.Oracle.Batches() && !isIdleIn(ev, h, command, batch); batch++ {
		access := accessIn(ev, h, command, batch)
		if !access.Possible {
			continue
		}

		if !found {
			transfer.FirstPhase = max(transfer.SentIn, ev.endOfBatch[batch-1]+1)
		}
		transfer.LastPhase = ev.endOfBatch[batch]
		transfer.MayBePreparedBy = [2]bool{access.Cross, access.Cross}
		found = true
	}
	return found
}

// mayMeetUnmodelledLock reports whether the transfer at a position may be aborted at a lock that the search knows
// nothing of. The search knows only the locks of transfers in the same phase, and not those of an earlier command or of
// a move.
func mayMeetUnmodelledLock(ev *Evidence, command int) bool {
	if ev.isFromEarlierSet(command) || !ev.Oracle.MayBeLocked(command) {
		return false
	}
	transfer := &ev.Commands[command]
	return !ev.inAnyOrder() || ev.moved[transfer.From] || ev.moved[transfer.To]
}

// observeRead turns the value that the read at a position has returned into a constraint for the search: the item had
// this balance at some time, which may be earlier for an eventual read, and any time without a majority. It returns nil
// if the item's start balance is unknown, or such a read may show an earlier set's balance.
func observeRead(ev *Evidence, h *Hypothesis, command int) []witness.Observation {
	read, value := &ev.Commands[command], ev.AnswerTo[command].Value
	cluster, exists := ev.Set.Topology.Items.Cluster(read.Item)
	if !exists || ev.UnknownStart[read.Item] {
		return nil
	}

	observation := witness.Observation{
		ID: command, Balances: []witness.Balance{{Item: read.Item, Value: value}},
		AfterPhase: ev.PhaseOf[command] - 1, UntilPhase: ev.PhaseOf[command],
	}

	hadMajority := ev.Oracle.Access(h.scenarios, read.Item, read.Item, ev.BatchOf(command)).Certain
	if mayBeOld := !hadMajority || read.Level == testset.Eventual; mayBeOld {
		if mayBeStaleInCluster(ev, cluster, read.Item, value) {
			return nil
		}
		observation.AfterPhase = 0
	}
	if !hadMajority { // any node may have answered, or the read was sent again later
		observation.UntilPhase = ev.LastPhase()
		observation.MayIncludePrepared = true
	}
	return []witness.Observation{observation}
}

// observeReplica turns the final balances that the replica at a position has printed into constraints for the search,
// each with the period in which the replica can have had them. It skips balances that cannot be judged or may be from
// an earlier set. Items in undecided may also include a transfer that is only prepared.
func observeReplica(ev *Evidence, h *Hypothesis, position int, undecided map[int64]int) []witness.Observation {
	replica := &h.Replicas[position]
	// The replica must have all batches up to replica.After, and can have none after replica.Until.
	whole := witness.Observation{
		ID:         observationID(position),
		AfterPhase: ev.endOfBatch[replica.After], UntilPhase: ev.endOfBatch[replica.Until],
		MayIncludePrepared: !ev.MustBeUpToDate(replica.Replica),
	}

	var separate []witness.Observation
	for _, printed := range ev.byNode[replica.ID] {
		if !isJudgedOn(ev, replica, printed.Item) || mayBeFromEarlierSet(ev, replica, printed) {
			continue
		}

		balance := witness.Balance{Item: printed.Item, Value: printed.Balance}
		if _, mayBePrepared := undecided[printed.Item]; mayBePrepared && !whole.MayIncludePrepared {
			alone := whole
			alone.Balances = []witness.Balance{balance}
			alone.MayIncludePrepared = true
			separate = append(separate, alone)
		} else {
			whole.Balances = append(whole.Balances, balance)
		}
	}
	return append(splitByMoment(ev, whole, replica.ID != ""), separate...)
}

// splitByMoment splits the balances of a node that may lag into one observation each, so that each may be from another
// moment. It keeps them together if the node is up to date, the set runs serially, or the commands run in any order and
// isNamed says that all come from one node.
func splitByMoment(ev *Evidence, observation witness.Observation, isNamed bool) (parts []witness.Observation) {
	// In the default order, commands without a common item overtake each other, which the phases do not show.
	searchSeesEveryOrder := ev.inAnyOrder() && isNamed
	if !observation.MayIncludePrepared || ev.Set.Order == record.OrderSerial || searchSeesEveryOrder {
		return []witness.Observation{observation}
	}

	for single := range slices.Chunk(observation.Balances, 1) {
		observation.Balances = single
		parts = append(parts, observation)
	}
	return parts
}

// mayBeFromEarlierSet reports whether a replica may rightly show a printed balance from before the set.
func mayBeFromEarlierSet(ev *Evidence, replica *Replica, printed *record.Printed) bool {
	console := ev.Set.Console
	if console.Stale == nil { // the record does not say what the nodes had
		return replica.Inherited
	}
	if mustHaveCaughtUp := replica.After > 0; mustHaveCaughtUp || slices.Contains(console.NeverHad, replica.ID) {
		return false
	}
	if wasDownThroughout := !replica.Live && replica.Until == 0; wasDownThroughout {
		return ev.MayBeStale(replica.ID, printed.Item, printed.Balance)
	}

	// A node that began the set behind may have stopped halfway through catching up, or copied a peer that lags too.
	_, lagged := console.Stale[replica.ID]
	stoppedWhileCatchingUp := lagged && isDownAtEnd(ev, replica) && wasPassedEarlier(ev, printed.Item, printed.Balance)
	mayHaveLearnedFromPeer := lagged || replica.ID == ""
	hasStateOfPeer := mayHaveLearnedFromPeer && mayBeStaleInCluster(ev, replica.Cluster, printed.Item, printed.Balance)
	return stoppedWhileCatchingUp || hasStateOfPeer
}

// isDownAtEnd reports whether a replica is down after the last command of the set, even if it is assumed to return
// then.
func isDownAtEnd(ev *Evidence, replica *Replica) bool {
	returnsAfterSet := ev.leadersBackAfter > 0 && replica.Returned > ev.leadersBackAfter
	return !replica.Live || returnsAfterSet
}

// wasPassedEarlier reports whether a balance is within the range that the record gives for an item during the earlier
// sets which a lagging node has missed. It is false if those sets did not change the item.
func wasPassedEarlier(ev *Evidence, item, balance int64) bool {
	passed, changed := ev.Set.Console.Passed[item]
	return changed && inRange(passed, balance)
}

// mayBeStaleInCluster reports whether any node of a cluster can still have this balance for an item from an earlier
// set.
func mayBeStaleInCluster(ev *Evidence, cluster int, item, balance int64) bool {
	return slices.ContainsFunc(ev.Set.Topology.Clusters[cluster].Nodes, func(node topology.Node) bool {
		return ev.MayBeStale(node.ID, item, balance)
	})
}
