package onconsole

import (
	"slices"

	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// This file decides whether balances that look wrong may just have been printed too early. A console, which is a
// student's own program, does not say when a set has ended, so transfers may still have been under way.
//
// For example, items 1 and 2 start with 10, and the set has the transfer (1, 2, 3). For item 1, both 10 and 7 are on
// the way, so waiting may help. An 8 is not, and no wait can make it right.

// MayStillPass reports whether transfers and messages that are under way could still make a console's set right. That
// is so if each printed balance is one that its item can have on the way, and no read has returned a wrong value.
func MayStillPass(set *record.Set) bool { return readsAndBalancesPass(set, eachBalanceIsOnTheWay) }

// DelayExplainsReading reports whether a correct bank that is merely slow can print what a console has printed.
//
// It demands more than MayStillPass: the balances of each node must also fit together. A needless wait costs only time,
// but an attempt that is discarded for no reason hides a mistake.
func DelayExplainsReading(set *record.Set) bool {
	isHalfway := func(ev *Evidence, h *Hypothesis) bool {
		return eachBalanceIsOnTheWay(ev, h) && eachNodeIsOnTheWay(ev, h)
	}
	return !commitsInvalidTransfer(set) && readsAndBalancesPass(set, isHalfway)
}

// commitsInvalidTransfer reports whether the program says that it has committed a transfer which no bank may accept.
func commitsInvalidTransfer(set *record.Set) bool {
	commands := set.Set.Commands
	return slices.ContainsFunc(set.Console.Answers, func(answer record.Answer) bool {
		saysCommitted := isPositionIn(commands, answer.Command) && answer.Outcome == outcome.Committed
		return saysCommitted && !commands[answer.Command].ValidTransfer(set.Topology)
	})
}

// balanceTest tests the printed balances under one hypothesis about which nodes the set has stopped. The output need
// not say which node was the leader when a command stopped the leader.
type balanceTest func(*Evidence, *Hypothesis) bool

// readsAndBalancesPass reports whether no read of a set is wrong, and its balances pass a test under some hypothesis.
// It also tries the set with its stopped leaders restarted at the end, if the rules allow that.
func readsAndBalancesPass(set *record.Set, test balanceTest) bool {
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
	return ev.Best.isCertainlyRefuted() && len(ev.Best.OutOfSteps) == 0
}

// maxTestedHypotheses is how many hypotheses balancesPass tests. If there are more, it assumes that one of them fits.
const maxTestedHypotheses = 20

// balancesPass reports whether the printed balances of a set, without its answers, pass a test under some hypothesis.
func balancesPass(set *record.Set, test balanceTest) bool {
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
