package blocking

import (
	"slices"
	"testing"

	"paxbank/client/input/outcome"
)

const countsLocks, hidesLocks = true, false

var allWork = without(-1)

func locksSender(a *Account, request Span) bool {
	return slices.ContainsFunc(a.During(request, 1, nil), func(t Transfer) bool { return without(c2).MayLock(t, 1) })
}

func TestALockExcusesOnlyRequestsThatCanHaveMetIt(t *testing.T) {
	var a Account
	a.Add(transfer(outcome.Aborted), Span{10, 20})
	a.NoteCommit(1, Span{15, 16}) // it may have had the lock first
	a.NoteCommit(1, Span{30, 40})

	for request, want := range map[Span]bool{{0, 5}: false, {5, 12}: true, {21, 25}: true, {35, 45}: true, {41, 45}: false} {
		if got := locksSender(&a, request); got != want {
			t.Errorf("%v: %t, want %t", request, got, want)
		}
	}
}

func TestAnIdleBankHasFinishedOnlyIfItCountsItsLocks(t *testing.T) {
	for _, counts := range []bool{countsLocks, hidesLocks} {
		var a Account
		a.Add(transfer(outcome.Committed), Span{})
		a.NoteIdle(allWork, counts)

		if mayLock := locksSender(&a, Always); mayLock == counts {
			t.Errorf("counts %t: may lock %t", counts, mayLock)
		}
		if limits := a.Limits(without(c1), c2); limits.Prepared != 0 {
			t.Errorf("counts %t: %d may stay prepared", counts, limits.Prepared)
		}
		if unchecked := a.Unchecked(allWork); unchecked != nil {
			t.Errorf("counts %t: %v need a check, although no lock was excused", counts, unchecked)
		}
	}
}

func TestAnExcusedLockIsCheckedOnceItsClustersReachEachOther(t *testing.T) {
	var a Account
	a.Add(transfer(outcome.Aborted), Span{})
	wantUnchecked := func(situation Situation, want ...int64) {
		t.Helper()
		a.NoteIdle(situation, hidesLocks)
		if got := a.Unchecked(situation); !slices.Equal(got, want) {
			t.Errorf("unchecked: %v, want %v", got, want)
		}
	}

	wantUnchecked(without(c2))
	a.NoteCommit(101, Span{1, 2}) // the prepare may still arrive
	wantUnchecked(allWork, 1, 101)
	a.NoteCommit(1, Span{3, 4})
	wantUnchecked(without(c1))
	wantUnchecked(allWork, 101)
	a.NoteCommit(101, Span{5, 6})
	wantUnchecked(allWork)

	if len(a.Holders()) > 0 {
		t.Error("the transfer stays in the account")
	}
}

func TestAMoveMayLockItsItemInBothClusters(t *testing.T) {
	move := Transfer{Sender: 1, Receiver: 1, Coordinator: c1, Participant: c2}
	if !without(c1).MayLock(move, 1) || !without(c2).MayLock(move, 1) || allWork.MayLock(move, 1) || without(c2).MayLock(move, 2) {
		t.Error("it locks the wrong items")
	}
}
