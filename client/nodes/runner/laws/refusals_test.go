package laws

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"paxbank/client/input/condition"
	"paxbank/client/input/outcome"
	"paxbank/client/input/plan"
	"paxbank/client/input/setting"
	"paxbank/client/judge"
	"paxbank/client/judge/result"
	"paxbank/client/nodes/runner"
	"paxbank/client/record/speed"
)

func TestARefusalNeedsAnExplanationThatWasSeen(t *testing.T) {
	const quick, slow = 20 * time.Millisecond, 2 * time.Second
	counts, table := optional{counts: true, quiet: true}, optional{lockTable: true}
	afterElection := []string{"(1, 13, 1)", "F(c2.leader)", "(1, 13, 2)"}
	sameSender := []string{"(1, 13, 1)", "(1, 2, 2)"}
	withinCluster := []string{"(1, 2, 1)", "(1, 3, 2)"}
	stale := func(voteTimeout time.Duration, offers optional) locking {
		return locking{mistake: asksStaleLeader, voteTimeout: voteTimeout, offers: offers}
	}
	expires := func(mistake lockMistake, offers optional) locking {
		return locking{mistake: mistake, abortsAtLock: true, readsSkipLocks: true, offers: offers}
	}
	lateUnlock := func(delay time.Duration, offers optional) locking {
		return locking{abortsAtLock: true, lateUnlock: delay, offers: offers}
	}

	for name, tc := range map[string]struct {
		bank      locking
		commands  []string
		verdict   result.Verdict
		secondTry bool
	}{
		"a finished transfer explains nothing": {stale(quick, counts), afterElection, result.Fail, false},
		"nor with a lock table":                {stale(quick, table), afterElection, result.Fail, false},
		"nor if the refusal is slow":           {stale(slow, counts), afterElection, result.Fail, false},
		"nor if Status is slow":                {locking{mistake: asksStaleLeader, voteTimeout: quick, statusTakes: 300 * time.Millisecond, offers: counts}, []string{"(1, 13, 1)", "F(c2.leader)", "(2, 14, 2)"}, result.Fail, false},
		"a new ballot of the same leader":      {locking{reElects: true, offers: counts}, []string{"(1, 13, 2)"}, result.Pass, true},
		"a later command explains nothing":     {locking{mistake: refusesFirstTry}, []string{"(1, 2, 1)", "(1, 3, 2)"}, result.Fail, false},
		"a lock that is counted":               {expires(lockOnlyExpires, counts), sameSender, result.Pass, true},
		"a lock that is listed":                {expires(lockOnlyExpires, table), sameSender, result.Pass, true},
		"a lock in a bank that shows none":     {expires(lockOnlyExpires, optional{}), sameSender, result.Pass, true},
		"a lock that the table leaves out":     {expires(hiddenLockOnlyExpires, table), sameSender, result.Fail, true},
		"an unlock right after the refusal":    {lateUnlock(time.Millisecond, counts), withinCluster, result.Pass, true},
		"quiet is no count":                    {lateUnlock(quick, optional{quiet: true}), withinCluster, result.Pass, true},
		"a count of 0 before the send":         {locking{mistake: refusesFirstTry, offers: counts}, []string{"(3, 13, 2)", "(1, 2, 2)", "F(n3)", "(1, 2, 4)", "(1, 3, 1)"}, result.Fail, false},
		"an answer before the unlock":          {lateUnlock(quick, counts), withinCluster, result.Pass, true},
	} {
		t.Run(name, func(t *testing.T) {
			tc.bank.voteDelay = 3 * time.Millisecond
			x := withLocks(tc.bank, tc.commands)
			x.sets[0].live = nil
			set := x.run(t)[0]

			secondTry := false
			for _, call := range set.Calls {
				secondTry = secondTry || call.FirstRefusal == outcome.Aborted
			}
			if verdict := judge.Judge(&set, nil); verdict.Verdict != tc.verdict || secondTry != tc.secondTry {
				t.Errorf("second try: %t; %s", secondTry, x.describe(verdict))
			}
		})
	}
}

func TestFiguresCountTheFirstResult(t *testing.T) {
	const lockHeld = 300 * time.Millisecond
	x := withLocks(locking{abortsAtLock: true, ackDelay: lockHeld}, []string{"(1, 13, 1)", "(13, 14, 1)", "(2, 15, 1)", "(15, 16, 1)"})
	x.queue = time.Millisecond
	set := x.run(t)[0]
	if verdict := judge.Judge(&set, nil); verdict.Verdict != result.Pass || set.Calls[3].Outcome != outcome.Committed {
		t.Fatal(x.describe(verdict))
	}

	figures, measured := speed.FiguresOf(set), speed.Measure(set)
	if failed := figures.Rates[condition.Failed]; failed != 50 || measured.All.Committed != 2 {
		t.Errorf("%g %% failed and %d committed, want 50 and 2", failed, measured.All.Committed)
	}
	longest := time.Duration(figures.Latency[""].Max) * time.Microsecond
	if longest > 2*x.queue || measured.Busy > 4*x.queue {
		t.Errorf("the longest latency is %s, and the bank was busy for %s", longest, measured.Busy)
	}
	if apart := (set.Calls[3].End - set.Calls[1].End).Abs(); apart > lockHeld/2 {
		t.Errorf("the two second tries ended %s apart, so one has waited for the other", apart)
	}
}

func TestUnderTheStrictRulesOnlyAVoteMayTimeOutAtALock(t *testing.T) {
	for second, want := range map[string]result.Verdict{"(2, 13, 1)": result.Pass, "(13, 14, 1)": result.Fail} {
		bank := locking{abortsAtLock: want == result.Fail, voteTimeout: 100 * time.Millisecond, ackDelay: time.Second}
		x := withLocks(bank, []string{"(1, 13, 1)", second})
		x.rules, x.queue = setting.Strict, time.Millisecond
		if verdict := x.verdictOfRun(t); verdict.Verdict != want {
			t.Error(x.describe(verdict))
		}
	}
}

func TestARefusalCountsIfItComesAgain(t *testing.T) {
	for name, tc := range map[string]struct {
		bank     locking
		verdict  result.Verdict
		attempts int
		says     string
	}{
		"one pause":                     {locking{pausesOnce: true}, result.Pass, 2, ""},
		"a stale leader":                {locking{mistake: asksStaleLeader}, result.Fail, 2, "s, with 1 transfer under way: the coordinator's timeout"},
		"a refusal and a wrong balance": {locking{pausesOnce: true, mistake: creditsTwice}, result.Fail, 1, ""},
	} {
		for _, kept := range []bool{false, true} {
			tc.bank.voteTimeout, tc.bank.offers = time.Second, optional{counts: true, quiet: true}
			x := withLocks(tc.bank, nil)
			x.kept = kept
			x.sets = []drawnSet{{commands: []string{"(3, 4, 1)"}}, {commands: []string{"(15, 16, 1)", "F(c2.leader)", "(2, 14, 2)"}}}

			x.withRunner(t, nil, nil, func(p *plan.Plan, _ *modelBank, r *runner.Runner) {
				x.attempt(t, r, p, 0, nil)
				set, verdict := x.attempt(t, r, p, 1, nil)
				attempts := len(set.Earlier) + 1
				if verdict.Verdict != tc.verdict || attempts != tc.attempts || !strings.Contains(fmt.Sprint(verdict.Causes), tc.says) {
					t.Errorf("%s, kept %t: %d attempts, %v %s", name, kept, attempts, verdict.Causes, x.describe(verdict))
				}
			})
		}
	}
}
