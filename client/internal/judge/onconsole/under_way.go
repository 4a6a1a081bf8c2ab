package onconsole

import (
	"slices"

	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/witness"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// A console is a student's own program, which runs a test set by itself and prints balances. It does not say when a set
// has ended, so balances that look wrong may have been printed while transfers were still under way. This file decides
// whether that can be the reason.
//
// For example, items (accounts) 1 and 2 start with 10, and the set has the transfer (1, 2, 3). For item 1, both 10 and
// 7 are on the way, so waiting may help. An 8 is not, and no wait can make it right.
//
// A hypothesis is a guess about what the output leaves open, such as which node was leader when the set stopped the
// leader. An observation has the balances that one node has printed. Its UntilPhase is the last phase, or period of the
// set, that the node can have reached; 0 is the start.

// MayStillPass reports whether transfers and messages that are under way could still make a console's set right. That
// is so if each printed balance is one that its item can have on the way, and no read has returned a wrong value.
func MayStillPass(set *record.Set) bool { return holdsUnderSomeHypothesis(set, eachBalanceIsOnTheWay) }

// DelayExplainsReading reports whether a correct bank that is merely slow can print what a console has printed.
//
// It demands more than MayStillPass: the balances of each node must also fit together. A needless wait costs only time,
// but an attempt that is discarded for no reason hides a mistake.
func DelayExplainsReading(set *record.Set) bool {
	isHalfway := func(ev *Evidence, h *Hypothesis) bool {
		return eachBalanceIsOnTheWay(ev, h) && eachNodeIsOnTheWay(ev, h)
	}
	return !commitsInvalidTransfer(set) && holdsUnderSomeHypothesis(set, isHalfway)
}

// commitsInvalidTransfer reports whether the program says that it has committed a transfer which no bank may accept.
func commitsInvalidTransfer(set *record.Set) bool {
	commands := set.Set.Commands
	return slices.ContainsFunc(set.Console.Answers, func(answer record.Answer) bool {
		hasCommand := 0 <= answer.Command && answer.Command < len(commands)
		return hasCommand && answer.Outcome == outcome.Committed &&
			!commands[answer.Command].ValidTransfer(set.Topology)
	})
}

// holdsUnderSomeHypothesis reports whether no read of a set is wrong, and its balances pass a test under some
// hypothesis.
func holdsUnderSomeHypothesis(set *record.Set, test func(*Evidence, *Hypothesis) bool) bool {
	set = indexed.WithoutEarlierErrors(set, nil)
	if readsAreWrong(set) {
		return false
	}
	if balancesPass(set, test) {
		return true
	}
	return leadersMayBeBack(set) && balancesPass(withLeadersBack(set), test)
}

// readsAreWrong reports whether no execution explains the values of a set's reads, whatever the balances will be. It
// says no while a read lacks its value, because a line that belongs to that read may have been given to another one.
func readsAreWrong(set *record.Set) bool {
	reads := lists.Count(set.Set.Commands, func(command testset.Command) bool { return command.Kind == testset.Read })
	values := lists.Filtered(set.Console.Answers, func(answer record.Answer) bool {
		return answer.Outcome == outcome.Value
	})
	if reads == 0 || len(values) < reads {
		return false
	}

	onlyReads := *set.Console
	onlyReads.Answers = values
	onlyReads.Balances = nil
	onlyReads.Unread = nil
	reduced := *set
	reduced.Console = &onlyReads

	ev, err := gatherAndSolve(&reduced, withSteps(WitnessSteps))
	if err != nil {
		return false
	}
	searchFinished := len(ev.Best.OutOfSteps) == 0 && !ev.Best.hypothesesLeft
	return searchFinished && len(ev.Best.Refuted) > 0
}

// maxTestedHypotheses is how many hypotheses balancesPass tests. If there are more, it assumes that one of them fits.
const maxTestedHypotheses = 20

// balancesPass reports whether the printed balances of a set, without its answers, pass a test under some hypothesis.
func balancesPass(set *record.Set, test func(*Evidence, *Hypothesis) bool) bool {
	predicted, err := Predict(set)
	if err != nil {
		return false
	}
	onlyBalances := &record.Console{
		Balances: set.Console.Balances, Open: set.Console.Open, Pending: set.Console.Pending,
	}
	ev := NewEvidence(indexed.New(set), predicted, onlyBalances)

	tested := 0
	for hypothesis := range ev.Hypotheses {
		if tested == maxTestedHypotheses || test(ev, hypothesis) {
			return true
		}
		tested++
	}
	return false
}

// eachBalanceIsOnTheWay reports whether each printed balance, taken alone, is one that a correct bank can show before
// it has finished the set.
func eachBalanceIsOnTheWay(ev *Evidence, h *Hypothesis) bool {
	problem := ev.Problem(h)
	reachable := reachableBalances(problem)

	transfersOf := map[int64][]*witness.Transfer{}
	for i := range problem.Transfers {
		transfer := &problem.Transfers[i]
		transfersOf[transfer.From] = append(transfersOf[transfer.From], transfer)
		transfersOf[transfer.To] = append(transfersOf[transfer.To], transfer)
	}

	isOnTheWay := func(observation *witness.Observation, item, balance int64) bool {
		node, start := h.ReplicaOf(observation).ID, ev.StartBalance(item)
		if balance == start || ev.MayBeStale(node, item, balance) {
			return true
		}

		reach, hasTransfers := reachable[item]
		isInReach := hasTransfers && observation.UntilPhase > 0 && inRange(reach, balance)
		if laggedAtStart(ev, node) { // while it catches up, it also shows sums of the transfers of earlier sets
			return isInReach || wasPassedEarlier(ev, item, balance)
		}
		return isInReach && someTransfersAddUpTo(transfersOf[item], item, balance-start, observation.UntilPhase)
	}

	for i := range problem.Observations {
		for _, balance := range problem.Observations[i].Balances {
			if !isOnTheWay(&problem.Observations[i], balance.Item, balance.Value) {
				return false
			}
		}
	}
	return true
}

// laggedAtStart reports whether a node may have begun the set behind its cluster. A node without a name may have, if
// the record tracks any node.
func laggedAtStart(ev *Evidence, node string) bool {
	stale := ev.Set.Console.Stale
	if node == "" {
		return len(stale) > 0
	}
	return len(stale[node]) > 0
}

// maxSums limits the sums that someTransfersAddUpTo lists. An item with more can have nearly any balance in its range.
const maxSums = 256

// someTransfersAddUpTo reports whether some of an item's transfers, each at most once, change it by exactly change, on
// a node that was live until lastPhase. A later cross-shard transfer counts too, because the node may have prepared it.
func someTransfersAddUpTo(transfers []*witness.Transfer, item, change int64, lastPhase int) bool {
	sums := []int64{0}
	for _, transfer := range transfers {
		side, amount := receiverSide, min(transfer.Amount, hugeBalance)
		if transfer.From == item {
			side = senderSide
			amount = -amount
		}

		isTooLate := transfer.SentIn > lastPhase && !transfer.CrossShard
		if isTooLate || !mayChange(transfer, side) {
			continue
		}

		for _, sum := range sums {
			sums = append(sums, sum+amount)
		}
		slices.Sort(sums)
		sums = slices.Compact(sums)
		if len(sums) > maxSums {
			return true
		}
	}
	return slices.Contains(sums, change)
}

// eachNodeIsOnTheWay reports whether each node can have all its printed balances at the same time, if every debit and
// every credit is applied at most once.
func eachNodeIsOnTheWay(ev *Evidence, h *Hypothesis) bool {
	problem := ev.Problem(h)
	halves := splitIntoDebitsAndCredits(problem)
	stepsLeft := RefutationSteps

	for i := range problem.Observations {
		observation := &problem.Observations[i]
		if !isOfReplica(observation) {
			continue
		}
		// Balances without a name may come from several nodes, and a node that lags is still busy with earlier sets.
		if node := h.ReplicaOf(observation).ID; node == "" || laggedAtStart(ev, node) {
			continue
		}

		halves.Observations = []witness.Observation{{Balances: observation.Balances, AfterPhase: 1, UntilPhase: 1}}
		for _, group := range halves.Groups() {
			if isRefutedByProbe(group, &stepsLeft) {
				return false
			}
		}
	}
	return true
}

// splitIntoDebitsAndCredits returns a problem in which each transfer is a debit and a credit, and either may be
// missing. All are in phase 1.
//
// The money passes through an artificial item of the transfer's own, which has a negative number. Within a cluster that
// item starts empty, so the credit needs the debit. Across clusters it starts full, because either cluster may be
// ahead.
func splitIntoDebitsAndCredits(problem *witness.Problem) *witness.Problem {
	artificial := map[int64]int64{} // the balances at the start
	halves := &witness.Problem{Start: func(item int64) int64 {
		if start, isArtificial := artificial[item]; isArtificial {
			return start
		}
		return problem.Start(item)
	}}

	for i, transfer := range problem.Transfers {
		between := int64(-1 - i)
		artificial[between] = 0
		if transfer.CrossShard {
			artificial[between] = min(transfer.Amount, hugeBalance)
		}

		half := func(from, to int64) witness.Transfer {
			return witness.Transfer{
				ID: transfer.ID, From: from, To: to, Amount: transfer.Amount, SentIn: 1, FirstPhase: 1, LastPhase: 1,
				NeedsNoReason: true,
			}
		}
		halves.Transfers = append(halves.Transfers, half(transfer.From, between), half(between, transfer.To))
	}
	return halves
}
