package onconsole

import (
	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/judge/indexed"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// This file decides whether balances that look wrong may just have been printed too early. A console, which is a
// student's own program, does not say when a set has ended, so transfers may still have been under way.
//
// For example, items 1 and 2 start with 10, and the set has the transfer (1, 2, 3). For item 1, both 10 and 7 are on
// the way, so waiting may help. An 8 is not, and no wait can make it right.

// MayStillPass reports whether transfers and messages that are under way could still make a console's set right. That
// is so if each printed balance is one that its item can have on the way, and no read has returned a wrong value.
// It also tries the set with its stopped leaders restarted at the end, if the rules allow that.
func MayStillPass(set *record.Set) bool {
	set = indexed.WithoutEarlierErrors(set, nil)
	if readsAreWrong(set) {
		return false
	}
	if balancesAreOnTheWay(set) {
		return true
	}
	return leadersMayBeBack(set) && balancesAreOnTheWay(withLeadersBack(set))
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

// maxTestedHypotheses is how many hypotheses are tested. If there are more, one of them is assumed to fit.
const maxTestedHypotheses = 20

// balancesAreOnTheWay reports whether each printed balance of a set is on the way, under some hypothesis about which
// nodes the set has stopped. The output need not say which node was the leader when a command stopped the leader.
func balancesAreOnTheWay(set *record.Set) bool {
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
		if tested == maxTestedHypotheses || eachBalanceIsOnTheWay(ev, hypothesis) {
			return true
		}
		tested++
	}
	return false
}
