package onconsole

import (
	"maps"
	"slices"

	"paxbank/client/input/testset"
	"paxbank/client/judge/result"
	"paxbank/client/record"
)

// This file finds test sets that a wrong bank would pass on a console. Often only its final balances can be judged. So
// this file makes up the final balances of wrong banks, and has them judged.
//
// For example, the transfers (1, 2, 5) and (2, 1, 5) leave the balances as they were, so a bank that does nothing
// passes.

// Weakness describes a wrong bank that passes a set if only its final balances are seen, as on a console. It continues
// the sentence "The set passes with a bank that".
type Weakness string

const (
	doesNothing   Weakness = "does nothing"
	executesTwice Weakness = "executes every transfer twice"
)

// Weaknesses tests whether a set is too easy: it gives the final balances of two wrong banks to judge, and returns the
// first that passes, as a list of at most one. blank is the record of the set without results. after has the balances
// that a correct bank ends with, which the next set starts from if balances are kept.
func Weaknesses(blank *record.Set, judge func(*record.Set) result.Verdict) (found []Weakness, after map[int64]int64) {
	ev, err := gatherEvidence(withFinalBalances(blank, nil))
	if err != nil {
		return nil, blank.StartBalances
	}

	const never, once, twice = 0, 1, 2

	after = map[int64]int64{}
	maps.Copy(after, blank.StartBalances)
	maps.Copy(after, executeEachTransfer(ev, once))

	passes := func(balances map[int64]int64) bool {
		set := withFinalBalances(blank, balances)

		// Mostly no correct execution (no witness) gives these balances. The judge would take seconds to say why, so
		// try a short search first.
		probed, err := gatherAndSolve(set, withSteps(probeSteps))
		hasWitness := err == nil && probed.Best.explainsAll()
		mayPass := hasWitness || set.Rules.LocalExecution // under that rule, a set can pass without a witness
		return mayPass && judge(set) == result.Pass
	}

	isTransfer := func(command testset.Command) bool { return command.Kind == testset.Transfer }
	switch {
	case !slices.ContainsFunc(ev.Commands, isTransfer): // all these banks are right then
	case passes(executeEachTransfer(ev, never)):
		found = []Weakness{doesNothing}
	case passes(executeEachTransfer(ev, twice)):
		found = []Weakness{executesTwice}
	}
	return found, after
}

// ActivityOfRightBank is Evidence.Activity for a correct bank. blank is the record of the set without results.
func ActivityOfRightBank(blank *record.Set) (executed, idle bool) {
	ev, err := gatherEvidence(withFinalBalances(blank, nil))
	if err != nil {
		return false, false
	}
	executed = !maps.Equal(executeEachTransfer(ev, 0), executeEachTransfer(ev, 1))

	for position, command := range ev.Commands {
		mayCommit := ev.isValidTransfer(position) && !ev.Oracle.LacksQuorum(position)
		if mayCommit && blank.StartBalance(command.From) >= command.Amount {
			return executed, !executed
		}
	}
	return executed, false
}

// withFinalBalances returns a copy of a set whose console has printed these balances, by item, and nothing else.
func withFinalBalances(blank *record.Set, balances map[int64]int64) *record.Set {
	set := *blank
	set.Console = &record.Console{OneReplica: true, Read: len(balances)}
	for _, item := range slices.Sorted(maps.Keys(balances)) {
		set.Console.Balances = append(set.Console.Balances, record.Printed{Item: item, Balance: balances[item]})
	}
	return &set
}

// executeEachTransfer returns the final balances of a bank that executes each valid transfer with a majority a number
// of times, as long as the sender has the money.
func executeEachTransfer(ev *Evidence, times int) map[int64]int64 {
	balances := map[int64]int64{}
	for _, item := range ev.Oracle.Items() {
		balances[item] = ev.Set.StartBalance(item)
	}

	for position, command := range ev.Commands {
		if !ev.isValidTransfer(position) || ev.Oracle.LacksQuorum(position) {
			continue
		}
		for range times {
			if balances[command.From] >= command.Amount {
				balances[command.From] -= command.Amount
				balances[command.To] += command.Amount
			}
		}
	}
	return balances
}
