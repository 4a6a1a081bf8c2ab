package laws

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"paxbank/client/input/setting"
	"paxbank/client/judge"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/internal/testenv"
)

// withLocks returns a trial under the lenient rules. In each set, c2 has a majority only while n5 is live.
func withLocks(bank locking, sets ...[]string) *trial {
	bank.voteTimeout = cmp.Or(bank.voteTimeout, time.Second)
	x := &trial{rules: setting.Lenient, kept: len(sets) > 1, habits: habits{locking: &bank}}

	live := []string{"n1", "n2", "n3", "n4", "n5"}
	for _, commands := range sets {
		x.sets = append(x.sets, drawnSet{live, commands})
		live = liveAfter(live, commands)
	}
	return x
}

func TestVerdictsOnLocksAndAborts(t *testing.T) {
	testenv.Long(t)
	blocked := []string{"F(n5)", "(1, 13, 4)"}
	then := func(commands ...string) []string { return slices.Concat(blocked, commands) }
	answersLate := locking{unlocksAfterAck: true, answersAfterAck: true}
	logsAndAnswersLate := answersLate
	logsAndAnswersLate.offers.log = true

	for name, tc := range map[string]struct {
		*trial
		verdict      result.Verdict
		cause, words string
	}{
		"a second transfer hides no missing abort": {
			withLocks(locking{mistake: neverAborts, abortsAtLock: true}, then("(1, 14, 3)")),
			result.Fail, "coordinator-does-not-abort", "did not abort line 2",
		},
		"nor does an earlier one that has finished": {
			withLocks(locking{mistake: neverAborts, changesAtCommit: true}, slices.Concat([]string{"(1, 14, 1)"}, blocked)),
			result.Unknown, "abort-not-shown", "Inspect.Log",
		},
		"a lock may wait for a rare resend": {
			withLocks(locking{unlocksAfterAck: true, abortsAtLock: true, resend: 8 * time.Second}, then("R(n5)", "(1, 13, 3)")),
			result.Pass, "", "",
		},
		"a try may meet the lock of the try before": {
			withLocks(locking{abortsAtLock: true, keepsPrepare: true, retriesPrepare: true, ackDelay: 2 * time.Second},
				[]string{"(1, 13, 4)", "(2, 13, 2)"}),
			result.Pass, "", "",
		},
		"a lock that no command meets must be released": {
			withLocks(locking{mistake: keepsLockAfterAbort, readsSkipLocks: true}, then("R(n5)")),
			result.Fail, "lock-not-released", "did not release the lock of item 1",
		},
		"also in the next set": {
			withLocks(locking{mistake: keepsLockAfterAbort, readsSkipLocks: true}, blocked, []string{"R(n5)"}),
			result.Fail, "lock-not-released", "did not release the lock of item 1",
		},
		"but not without a recovery": {
			withLocks(locking{mistake: keepsLockAfterAbort, readsSkipLocks: true}, blocked), result.Pass, "", "not judged",
		},
		"a lock of an earlier set excuses a refusal": {
			withLocks(locking{unlocksAfterAck: true, abortsAtLock: true}, blocked, []string{"(1, 2, 1)"}), result.Pass, "", "",
		},
		"kept balances excuse no other lock": {
			withLocks(locking{mistake: keepsLockWithoutFunds, offers: optional{counts: true}}, blocked[:1], []string{"(2, 3, 50)"}),
			result.Fail, "lock-not-released", "",
		},
		"a logged abort needs no answer": {withLocks(logsAndAnswersLate, blocked), result.Pass, "", ""},
		"an abort that cannot be seen":   {withLocks(answersLate, blocked), result.Unknown, "abort-not-shown", "Inspect.Log"},
		"an earlier transfer excuses no lasting refusal": {
			withLocks(locking{mistake: votesNo}, []string{"(14, 2, 1)", "(2, 13, 4)"}),
			result.Fail, "aborted-without-reason", "only answered aborted to line 2",
		},
		"a participant may apply a commit late": {
			withLocks(locking{changesAtCommit: true, ackDelay: 2 * time.Second}, []string{"(13, 1, 4)", "F(n5)"}), result.Pass, "", "",
		},
	} {
		t.Run(name, func(t *testing.T) {
			verdict := tc.verdictOfRun(t)
			hasCause := tc.cause == "" || firstCause(verdict) == tc.cause
			if text := tc.describe(verdict); verdict.Verdict != tc.verdict || !hasCause || !strings.Contains(text, tc.words) {
				t.Error(text)
			}
		})
	}
}

func TestTheCheckOfALockLeavesNoTrace(t *testing.T) {
	bank := locking{offers: optional{log: true}}
	records := withLocks(bank, []string{"F(n5)", "(1, 13, 4)", "R(n5)"}, []string{"(1, 2, 10)"}).run(t)
	if len(records[0].FreeItems) != 2 {
		t.Fatalf("checked: %v", records[0].FreeItems)
	}

	for _, set := range records {
		if verdict := judge.Judge(&set, nil); verdict.Verdict != result.Pass {
			t.Errorf("set %d: %+v", set.Set.Number, verdict.Checks)
		}
		for _, node := range set.Nodes {
			if at := slices.IndexFunc(node.Log, func(row record.LogRow) bool { return row.Amount == 1 }); at >= 0 {
				t.Errorf("set %d, %s: %+v", set.Set.Number, node.ID, node.Log[at])
			}
		}
	}
	if changed := slices.Collect(maps.Values(records[1].StartBalances)); slices.Min(changed) != slices.Max(changed) {
		t.Errorf("set 2 starts with %v", records[1].StartBalances)
	}
}

// A bank may lock only the sender of a transfer within a cluster. It then takes the loan, and cannot give it back.
func TestALoanThatIsNotRepaidMakesNoBalanceWrong(t *testing.T) {
	testenv.Long(t)
	bank := locking{mistake: keepsLockAfterAbort, readsSkipLocks: true, abortsAtLock: true, locksOnlySender: true}
	x := withLocks(bank, []string{"F(n5)", "(1, 13, 4)", "R(n5)", "F(n3)", "(1)"}, []string{"(2, 14, 1)", "(1)"})
	records := x.run(t)

	first := judge.Judge(&records[0], nil)
	failsOtherCheck := func(check result.Check) bool { return check.Verdict == result.Fail && check.Check != "progress" }
	namesLoan := strings.Contains(x.describe(first), "item 1 keeps the 1 that item 3 has lent it")
	if firstCause(first) != "lock-not-released" || slices.ContainsFunc(first.Checks, failsOtherCheck) || !namesLoan {
		t.Error(x.describe(first))
	}

	second := judge.Judge(&records[1], nil)
	if lent := records[1].Nodes[0].Balances[1] - 10; lent != 1 || second.Verdict != result.Pass || x.passesInSilence(second) {
		t.Errorf("%d is lent: %s", lent, x.describe(second))
	}
}

func TestALockThatStaysCostsAllPointsWithOrWithoutCounts(t *testing.T) {
	testenv.Long(t)
	for _, counts := range []bool{false, true} {
		bank := locking{mistake: keepsLockAfterAbort, readsSkipLocks: true, offers: optional{counts: counts}}
		x := withLocks(bank, []string{"F(n5)", "(1, 13, 4)", "R(n5)"})
		if verdict := judge.Judge(&x.run(t)[0], x.expected(t)); verdict.Score > 0 || verdict.MaxScore < 2 {
			t.Errorf("counts %t: %g of %g points", counts, verdict.Score, verdict.MaxScore)
		}
	}
}

func TestALockThatStaysIsNamedInTheNextSet(t *testing.T) {
	bank := locking{mistake: keepsLockAfterAbort, readsSkipLocks: true, abortsAtLock: true}
	x := withLocks(bank, []string{"F(n5)", "(1, 13, 4)", "R(n5)"}, []string{"(4, 5, 1)", "(1, 2, 10)"})
	if second := judge.Judge(&x.run(t)[1], nil); firstCause(second) != "lock-not-released" {
		t.Error(x.describe(second))
	}
}

func TestAMistakeThatOnlyTheCheckOfALockShowsNamesThatCheck(t *testing.T) {
	x := withLocks(locking{mistake: creditsTwice}, []string{"F(n5)", "(1, 13, 4)", "R(n5)"})
	verdict := x.verdictOfRun(t)
	if len(verdict.Causes) != 1 || firstCause(verdict) != "own-transfer-went-wrong" {
		t.Errorf("%+v", verdict.Causes)
	}
}

// After one stuck check paxbank makes no other, so this coordinator does not get its 30 s.
func TestACoordinatorIsNotBlamedForAWaitThatWasCutShort(t *testing.T) {
	bank := locking{mistake: keepsLockWithoutFunds, voteTimeout: 30 * time.Second, offers: optional{counts: true}}
	x := withLocks(bank, []string{"(1, 2, 50)", "(1, 3, 1)", "F(n5)", "(7, 13, 4)"})
	verdict := x.verdictOfRun(t)
	blamesCoordinator := func(c result.Cause) bool { return c.Name == "coordinator-does-not-abort" }
	if firstCause(verdict) != "lock-not-released" || slices.ContainsFunc(verdict.Causes, blamesCoordinator) {
		t.Errorf("%+v", verdict.Causes)
	}
}
