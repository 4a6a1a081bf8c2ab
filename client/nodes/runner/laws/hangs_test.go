package laws

import (
	"context"
	"slices"
	"testing"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/input/plan"
	"paxbank/client/input/setting"
	"paxbank/client/judge"
	"paxbank/client/judge/result"
	"paxbank/client/nodes/runner"
	"paxbank/client/record"
	"paxbank/client/record/events"
	"paxbank/internal/testenv"
)

// shownStall is an events.Stalled, with its time in the run.
type shownStall struct {
	at    time.Duration
	facts *record.Stall
}

// watch runs the first set of a trial on nodes that paxbank has started. With a time other than 0 it interrupts the set.
func (x *trial) watch(t *testing.T, interruptAt time.Duration) (set record.Set, shown []shownStall) {
	x.rules = setting.Lenient
	adjust := func(o *runner.Options) {
		o.Processes = startedHere{o.Processes.(*modelBank)}
		o.Events = onStall(func(e events.Stalled) {
			shown = append(shown, shownStall{time.Since(o.Started), e.Facts})
		})
	}
	x.withRunner(t, nil, adjust, func(p *plan.Plan, _ *modelBank, r *runner.Runner) {
		ctx, interrupt := context.WithCancel(context.Background())
		defer interrupt()
		if interruptAt > 0 {
			time.AfterFunc(interruptAt, interrupt)
		}

		var err error
		set, err = r.RunSet(ctx, p.Sets[0].Set)
		must(t, err)
	})
	set.Semantics = x.rules
	return set, shown
}

func leaksALock(commands ...string) *trial {
	bank := &locking{mistake: keepsReceiverLocked, voteTimeout: time.Second, offers: everythingOptional}
	return &trial{sets: oneSet(commands...), habits: habits{locking: bank}}
}

func TestALeakedLockIsShownAfterFiveSecondsAndEndsTheSet(t *testing.T) {
	set, shown := leaksALock("(1, 13, 1)", "(13, 14, 1)", "F(n3)", "(1, 2, 1)").watch(t, 0)
	if len(shown) != 1 || shown[0].at > 6*time.Second {
		t.Fatalf("shown: %+v", shown)
	}

	facts := shown[0].facts
	holdsLock := func(n record.StalledNode) bool { return n.Role == record.Leader && slices.Contains(n.Locked, 13) }
	if facts.Line != 2 || len(facts.Nodes) != 3 || !slices.ContainsFunc(facts.Nodes, holdsLock) {
		t.Errorf("facts: %+v", facts)
	}
	if set.Stall == nil || !set.Stall.Hung || set.Stall.Line != 2 {
		t.Errorf("the record has %+v", set.Stall)
	}
	showsLock := func(read record.AuditRead) bool { return read.Item == 13 && read.Outcome != outcome.Value }
	if !slices.ContainsFunc(set.Audit, showsLock) {
		t.Errorf("the final reads do not show the locked item: %+v", set.Audit)
	}
	if verdict := judge.Judge(&set, nil); verdict.Verdict != result.Fail || set.LeftOut != 2 || set.Ended > 53*time.Second {
		t.Errorf("%s after %s, with %d commands left out", verdict.Verdict, set.Ended, set.LeftOut)
	}
}

func TestAnInterruptKeepsTheFacts(t *testing.T) {
	set, shown := leaksALock("(1, 13, 1)", "(13, 14, 1)").watch(t, 3*time.Second)
	if shown != nil || set.Stall == nil || !set.Stall.Hung || set.Stall.Line != 2 || len(set.Stall.Nodes) != 3 {
		t.Errorf("shown: %+v; the record has %+v", shown, set.Stall)
	}
}

func TestNoStallIsShownWhereTheBankMayWait(t *testing.T) {
	// Without a majority in c2, nobody owes the transfer to it or the read there.
	x := &trial{sets: oneSet("F(n4)", "F(n5)", "(4, 5, 1)", "(4)", "(1, 2, 1)"), deadline: 20 * time.Second}
	set, shown := x.watch(t, 0)
	if verdict := judge.Judge(&set, nil); shown != nil || set.Stall != nil || verdict.Verdict != result.Pass {
		t.Errorf("%s; shown: %+v; the record has %+v", verdict.Verdict, shown, set.Stall)
	}
}

func TestANodeThatAnswersNoStatus(t *testing.T) {
	for silence, want := range map[time.Duration]result.Verdict{40 * time.Second: result.Pass, time.Hour: result.Fail} {
		x := &trial{sets: oneSet("(1, 2, 1)"), habits: habits{silentUntil: silence}}
		set, shown := x.watch(t, 0)

		isSilent := func(n record.StalledNode) bool { return n.Role == record.Silent }
		if len(shown) == 0 || !slices.ContainsFunc(shown[0].facts.Nodes, isSilent) {
			t.Errorf("silent for %s: shown: %+v", silence, shown)
		}
		hangs := slices.ContainsFunc(set.Problems, func(p record.Problem) bool { return p.Reason == outcome.NoStatus && p.Watched > 0 })
		if verdict := judge.Judge(&set, nil); verdict.Verdict != want || hangs != (want == result.Fail) || set.Ended > time.Minute {
			t.Errorf("silent for %s: %s after %s", silence, x.report(verdict), set.Ended)
		}
	}
}

func TestACallThatHangsIsShown(t *testing.T) {
	x := &trial{sets: oneSet("(1, 2, 1)"), habits: habits{databaseHangs: true}}
	set, shown := x.watch(t, 0)

	const awaited = "n2 to finish the call Database"
	if len(shown) != 1 || shown[0].at > 6*time.Second || shown[0].facts.Awaited != awaited {
		t.Fatalf("shown: %+v", shown)
	}
	if set.Stall == nil || set.Stall.Awaited != awaited || !set.Stall.Hung || !set.Stall.Nodes[0].HasStatus() {
		t.Errorf("the record has %+v; problems: %+v", set.Stall, set.Problems)
	}

	if set, _ = x.watch(t, 4*time.Second); set.Stall == nil || set.Ended > 10*time.Second {
		t.Errorf("after an interrupt the set has ended at %s, with %+v", set.Ended, set.Stall)
	}
}

func TestAnInterruptJustAfterAStallKeepsItsFacts(t *testing.T) {
	testenv.Long(t)
	x := &trial{sets: oneSet("(1, 2, 1)", "F(c1.leader)", "Wait(20s)"), pace: pace{election: 8 * time.Second}}
	for at, wantsFacts := range map[time.Duration]bool{10 * time.Second: true, 20 * time.Second: false} {
		set, shown := x.watch(t, at)
		if hasFacts := set.Stall != nil && set.Stall.IsOver; len(shown) != 1 || hasFacts != wantsFacts {
			t.Errorf("interrupted at %s: %d stalls shown, and the record has %+v", at, len(shown), set.Stall)
		}
	}
}

func TestALeaderThatComesLateGetsTimeForItsFirstCommand(t *testing.T) {
	testenv.Long(t)
	x := &trial{sets: oneSet("F(c1.leader)", "(1, 2, 1)"), pace: pace{election: 40 * time.Second, queue: 9 * time.Second}}
	set, _ := x.watch(t, 0)
	if verdict := judge.Judge(&set, nil); verdict.Verdict == result.Fail || set.Calls[0].Outcome != outcome.Committed {
		t.Error(x.report(verdict))
	}
}

func TestTheLastTryOfARefusedCommandGetsItsAnswer(t *testing.T) {
	testenv.Long(t)
	for queue := 2 * time.Second; queue < 4*time.Second; queue += 400 * time.Millisecond {
		x := leaksALock("(1, 13, 1)", "(13, 14, 1)")
		x.habits.locking.abortsAtLock = true
		x.pace.queue = queue

		set, _ := x.watch(t, 0)
		if last := set.Calls[1]; last.Outcome != outcome.Aborted || last.Resolved {
			t.Errorf("an answer takes %s: the record has %+v", queue, last.Reply)
		}
	}
}

func TestTheLastWaitsWithKeptBalances(t *testing.T) {
	testenv.Long(t)
	afterATransfer := func(commands ...string) []drawnSet {
		return slices.Concat(oneSet("(3, 4, 2)"), oneSet(commands...))
	}
	electsIn := func(election time.Duration) *trial {
		return &trial{sets: afterATransfer("F(c1.leader)", "(4, 2, 11)"), pace: pace{election: election, queue: 9 * time.Second}}
	}
	abortsSlowly := func(bank locking) *trial {
		bank.abortsAtLock, bank.voteTimeout, bank.offers = true, time.Second, everythingOptional
		return &trial{sets: afterATransfer("(4, 13, 11)", "(13, 14, 1)"), habits: habits{locking: &bank}, pace: pace{queue: 3 * time.Second}}
	}

	for name, c := range map[string]struct {
		bank *trial
		want result.Verdict
	}{
		"a leader comes late":        {electsIn(40 * time.Second), result.Pass},
		"no leader comes":            {electsIn(time.Hour), result.Fail},
		"slow answers":               {abortsSlowly(locking{}), result.Pass},
		"slow aborts at a lost lock": {abortsSlowly(locking{mistake: keepsReceiverLocked}), result.Fail},
	} {
		c.bank.kept, c.bank.rules, c.bank.slow = true, setting.Lenient, true
		second := c.bank.run(t)[1]
		verdict := judge.Judge(&second, nil)
		if verdict.Verdict != c.want || second.StartBalance(4) != 12 {
			t.Errorf("%s: item 4 began with %d: %s", name, second.StartBalance(4), c.bank.report(verdict))
		}
	}
}
