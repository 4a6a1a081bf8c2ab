package harness

import (
	"cmp"
	"fmt"
	"slices"

	"paxbank/client/input/plan"
	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// keptBalances follows a run in which each set continues with the balances of the set before. In other runs it has no
// effect.
type keptBalances struct {
	plan *plan.Plan
	// userMayAskForTables says that a user can look at all balances between the sets.
	userMayAskForTables bool

	// recorded has the balance of each item as the records so far give it.
	recorded map[int64]int64
	// ends says, by the number of a set, how the execution that counts has ended.
	ends map[int]setEnd
	// badReplays says, by the number of a repeated set, what has gone wrong in the replays for it.
	badReplays map[int][]string
	// failedInReplay says, in the same way, which sets have failed only in these replays.
	failedInReplay map[int][]int
	// deviation is the first reason why the balances may no longer be the ones that the test set leads to, or "".
	deviation string
}

func newKeptBalances(p *plan.Plan, o *Options) *keptBalances {
	return &keptBalances{
		plan:                p,
		badReplays:          map[int][]string{},
		failedInReplay:      map[int][]int{},
		userMayAskForTables: o.asksBeforeEachSet(),
		recorded:            map[int64]int64{},
		ends:                map[int]setEnd{},
	}
}

// update remembers the final balances from the attempt that gives a set its verdict, as the balances with which the next
// set begins.
func (k *keptBalances) update(counted *attempt) {
	counted.record.Enter(k.recorded)
	if k.plan.KeepState {
		k.ends[counted.setNumber()] = endOf(counted)
	}

	// Every transfer of a test set belongs to a batch.
	isOfLockCheck := func(call record.Call) bool { return call.Batch == 0 && call.Command.Kind == testset.Transfer }
	if slices.ContainsFunc(counted.record.Carried, isOfLockCheck) {
		k.noteDeviation(fmt.Sprintf("paxbank's own transfer to check a lock did not finish in set %d", counted.setNumber()))
	}
}

// compareReplay says how a replayed set has ended otherwise than when it got its verdict, or returns "". Once the run has
// left the planned balances, the recorded ends need not fit together, and nothing is compared.
func (k *keptBalances) compareReplay(replayed *attempt) (difference string, inBalances bool) {
	if k.deviation != "" {
		return "", false
	}
	return k.ends[replayed.setNumber()].differenceOf(replayed)
}

// noteDeviation remembers why later sets will not begin with the balances that the test set leads to, such as "set 2
// was skipped". Only the first reason is kept.
func (k *keptBalances) noteDeviation(reason string) {
	if k.plan.KeepState {
		k.deviation = cmp.Or(k.deviation, reason)
	}
}

// deviationBefore returns why the set at a position does not begin with the balances that the test set leads to, or ""
// if it does.
func (k *keptBalances) deviationBefore(position int) string {
	return cmp.Or(k.plan.Sets[position].Departure, k.deviation)
}

// mayOmitEarlierData reports whether the record of the set at a position may leave out the balances and log entries
// that earlier records have. It may not if the set or a user can ask for the whole tables.
func (k *keptBalances) mayOmitEarlierData(position int) bool {
	setPrintsTables := k.plan.Sets[position].Prints != nil
	return k.plan.KeepState && !setPrintsTables && !k.userMayAskForTables
}

// shortenRecord returns the record of the set at a position without the items that the set has nothing to do with, if
// that is allowed. Otherwise set 500 would repeat the balances of all items that 499 sets have touched.
func (k *keptBalances) shortenRecord(position int, set record.Set) record.Set {
	isLastSet := position >= len(k.plan.Sets)-1 // a run ends with all balances
	if isLastSet || !k.mayOmitEarlierData(position) {
		return set
	}
	return set.Abridged(k.recorded, k.plan.Expected)
}

// noteBadReplay keeps a sentence on a replay for the record of the set with some number.
func (k *keptBalances) noteBadReplay(repeated int, replayed *attempt, note string) {
	if number := replayed.setNumber(); endOf(replayed).failed && !k.ends[number].failed {
		k.failedInReplay[repeated] = lists.Including(k.failedInReplay[repeated], number)
	}
	k.badReplays[repeated] = append(k.badReplays[repeated], note)
}
