package judge_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/input/setting"
	"paxbank/client/judge"
	"paxbank/client/judge/gap"
	"paxbank/client/judge/judgetest"
	"paxbank/client/record"
)

// afterLoss returns a set under the lenient rules whose commands run while a cluster has no majority.
func afterLoss(t *testing.T, cluster, csv string, outcomes ...string) *record.Set {
	t.Helper()
	set := judgetest.Scene(t, csv, outcomes...)
	losingAt(set, 0, cluster)
	for i, c := range set.Set.Commands[:2] {
		set.Events = append(set.Events, record.Event{Line: 100 + i, Kind: record.Failed, Nodes: []string{c.Node}})
	}
	set.Semantics, set.Deadline, set.Ended = setting.Lenient, 5*time.Second, time.Minute
	return set
}

// changeCluster changes the three nodes of the cluster that begins at a position.
func changeCluster(set *record.Set, first int, change func(*record.Node)) {
	for i := range 3 {
		change(&set.Nodes[first+i])
	}
}

func hasGap(v SetVerdict, kind gap.Kind) bool {
	return slices.ContainsFunc(v.NotJudged, func(g gap.Gap) bool { return g.Kind == string(kind) })
}

func TestACoordinatorMustAbort(t *testing.T) {
	debited := func(n *record.Node) { n.Balances[1] = 6 }
	counted := func(n *record.Node) { n.Locks, n.Prepared = 1, 1 }
	for name, keep := range map[string]func(*record.Node){"the debit": debited, "the counts": counted} {
		set := afterLoss(t, "c2", `1,"(1, 11, 4)"`, "unknown")
		if v := judge.Judge(set, nil); v.Verdict != Pass {
			t.Fatalf("an abort without an answer: %q", judgetest.Bad(v))
		}

		changeCluster(set, 0, keep)
		v := judge.Judge(set, nil)
		if v.Verdict != Fail || v.Causes[0].Name != "coordinator-does-not-abort" || v.Causes[0].Line != 1 {
			t.Errorf("it keeps %s: %s%s", name, v.Verdict, judgetest.Shown(&v))
		}

		// A run that ended sooner cannot tell this bank from one with a long timeout.
		set.Ended = 20 * time.Second
		if v := judge.Judge(set, nil); v.Verdict != Unknown {
			t.Errorf("it keeps %s for 20 s: %s %q", name, v.Verdict, judgetest.Bad(v))
		}

		set.Ended, set.Rules.CoordinatorMayBlock = time.Minute, true
		if v := judge.Judge(set, nil); v.Verdict != Pass || !hasGap(v, gap.BlockedCoordinator) {
			t.Errorf("it keeps %s, and the course allows that: %s %q %v", name, v.Verdict, judgetest.Bad(v), v.NotJudged)
		}
	}
}

func TestAWatchedCoordinatorFailsWithoutOtherEvidence(t *testing.T) {
	set := afterLoss(t, "c2", `1,"(1, 11, 4)"`, "unknown")
	set.Problems = []record.Problem{{
		Kind: record.NoAnswer, Reason: outcome.NoDecision, Line: 1, Clusters: []string{"c1"},
		Watched: record.Duration(45 * time.Second), Text: "they did not abort", Logged: `n1 printed "KeyError"`,
	}}

	v := judge.Judge(set, nil)
	if v.Verdict != Fail || v.Causes[0].Name != "coordinator-does-not-abort" || !strings.Contains(v.Causes[0].Evidence, "KeyError") {
		t.Errorf("%s%s", v.Verdict, judgetest.Shown(&v))
	}
}

func TestACoordinatorThatHasAbortedMayKeepOnlyItsLock(t *testing.T) {
	locked := func(n *record.Node) { n.Locks = 1 }
	for name, tc := range map[string]struct {
		keep      func(*record.Node)
		semantics string
		want      Verdict
	}{
		"its lock":                     {locked, setting.Lenient, Pass},
		"its lock by the strict rules": {locked, setting.Strict, Fail},
		"the debit":                    {func(n *record.Node) { n.Locks, n.Balances[1] = 1, 6 }, setting.Lenient, Fail},
		"a prepared transfer":          {func(n *record.Node) { n.Prepared = 1 }, setting.Lenient, Fail},
		"another lock": {
			func(n *record.Node) { n.Locks, n.LockTable = 1, []record.Lock{{Item: 2}} }, setting.Lenient, Fail,
		},
	} {
		set := afterLoss(t, "c2", `1,"(1, 11, 4)"`, "aborted")
		set.Semantics = tc.semantics
		changeCluster(set, 0, tc.keep)
		if v := judge.Judge(set, nil); v.Verdict != tc.want {
			t.Errorf("it keeps %s: %s %q", name, v.Verdict, judgetest.Bad(v))
		}
	}
}

func TestATransferThatWasFinishedExcusesNothing(t *testing.T) {
	set := judgetest.Scene(t, `1,"(1, 11, 4)"`, "committed")
	set.Semantics = setting.Lenient
	losing(set, "c2")
	judgetest.Node(set, "n1").Locks = 1

	if v := byInvariants(set); v.Verdict != Fail {
		t.Errorf("%s %q", v.Verdict, judgetest.Bad(v))
	}
}

// The nodes report none of the optional counts.
func TestAParticipantMayBlock(t *testing.T) {
	unanswered := func(item int64) []record.AuditRead {
		return []record.AuditRead{{Item: item, Reply: outcome.Reply{Outcome: outcome.Unavailable}}}
	}
	for _, answer := range []string{"unknown", "failed"} {
		set := afterLoss(t, "c1", "1,\"(1, 11, 4)\"\n,(11)\n,\"(12, 13, 1)\"", answer, "unavailable", "committed")
		changeCluster(set, 3, func(n *record.Node) { n.Balances[11] = 14 })
		set.Audit = unanswered(11)
		if v := judge.Judge(set, nil); v.Verdict != Pass || !hasGap(v, gap.HeldUp) {
			t.Errorf("%s: %s %q %v", answer, v.Verdict, judgetest.Bad(v), v.NotJudged)
		}

		set.Audit = unanswered(12)
		if v := judge.Judge(set, nil); v.Verdict != Unknown {
			t.Errorf("%s, and another item cannot be read: %s", answer, v.Verdict)
		}

		set.Audit = nil
		changeCluster(set, 3, func(n *record.Node) { n.Balances[11] = 18 })
		if v := judge.Judge(set, nil); v.Verdict != Fail {
			t.Errorf("%s, and the credit is doubled: %s", answer, v.Verdict)
		}
	}
}

func TestABlockedParticipantMustServeOtherItems(t *testing.T) {
	set := afterLoss(t, "c1", "1,\"(1, 11, 4)\"\n,\"(12, 13, 1)\"", "unknown", "aborted")
	if v := judge.Judge(set, nil); v.Verdict != Fail {
		t.Errorf("%s %q", v.Verdict, judgetest.Bad(v))
	}
}

func TestABankThatWasStuckFailsAlthoughItsEndIsClean(t *testing.T) {
	set := judgetest.Scene(t, `1,"(1, 11, 4)"`, "committed")
	set.Problems = []record.Problem{{
		Kind: record.NotIdle, Reason: outcome.OpenTransactions, Clusters: []string{"c2"},
		Watched: record.Duration(45 * time.Second), Text: "they did not finish two-phase commit", Logged: `n4 printed "KeyError"`,
	}}

	v := judge.Judge(set, nil)
	if v.Verdict != Fail || v.Causes[0].Name != "lock-not-released" || !strings.Contains(v.Causes[0].Evidence, "KeyError") {
		t.Errorf("%s%s", v.Verdict, judgetest.Shown(&v))
	}
}

// c1 has n1 to n3 and item 1, and c2 has n4 to n6 and item 3001.
func TestWhatAConsoleMayShowOfATransferWithoutAMajority(t *testing.T) {
	for name, tc := range map[string]struct {
		live             string
		sender, receiver int64
		mayBlock         bool
		want             Verdict
		gap              gap.Kind
	}{
		"the coordinator has aborted":        {"n1 n2 n3 n4", 10, 10, false, Pass, ""},
		"the coordinator keeps the debit":    {"n1 n2 n3 n4", 6, 10, false, Fail, ""},
		"the course allows that":             {"n1 n2 n3 n4", 6, 10, true, Pass, gap.BlockedCoordinator},
		"the participant keeps the credit":   {"n1 n4 n5 n6", 10, 14, false, Pass, gap.BlockedParticipant},
		"the participant has it twice":       {"n1 n4 n5 n6", 10, 18, false, Fail, ""},
		"a participant without its majority": {"n1 n2 n3 n4", 10, 14, false, Fail, ""},
	} {
		set := judgetest.PrintedSet(outcome.Rules{CoordinatorMayBlock: tc.mayBlock})
		set.Set.Live = strings.Fields(tc.live)
		set.Set.Commands = append(set.Set.Commands, transferCommand(1, 3001, 4))
		for _, id := range set.Set.Live {
			shown := record.Printed{Node: id, Item: 1, Balance: tc.sender}
			if id >= "n4" {
				shown.Item, shown.Balance = 3001, tc.receiver
			}
			set.Console.Balances = append(set.Console.Balances, shown)
		}

		v := judge.Judge(set, nil)
		noted := hasGap(v, gap.BlockedCoordinator) || hasGap(v, gap.BlockedParticipant)
		if v.Verdict != tc.want || noted != (tc.gap != "") || noted != hasGap(v, tc.gap) {
			t.Errorf("%s: %s %q %v", name, v.Verdict, judgetest.Bad(v), v.NotJudged)
		}
	}
}

func TestATransferThatRunsAwayIsMarked(t *testing.T) {
	set := judgetest.PrintedSet(outcome.Rules{})
	set.Set.Commands = append(set.Set.Commands, transferCommand(1, 3001, 2))
	for n := range 3 {
		sender, receiver := record.Printed{Node: judgetest.NodeName(n), Item: 1, Balance: -138}, record.Printed{Node: judgetest.NodeName(n + 3), Item: 3001, Balance: 162}
		set.Console.Balances = append(set.Console.Balances, sender, receiver)
	}

	v := judge.Judge(set, nil)
	if v.Verdict != Fail || MayStillPass(set) {
		t.Fatalf("%s, and a delay explains it: %t", v.Verdict, MayStillPass(set))
	}
	if marks := v.Statements[0].Marks; len(marks) != 1 || marks[0].Effect != "doubled" {
		t.Errorf("%+v", v.Statements[0])
	}
}

func TestNodesWithoutAMajorityAreNotToldToHaveATransfer(t *testing.T) {
	set := judgetest.PrintedSet(outcome.Rules{})
	set.Set.Live = []string{"n1", "n4", "n5", "n6"}
	set.Set.Commands = append(set.Set.Commands, transferCommand(1, 3001, 1))
	set.Console.Answers = []record.Answer{{Command: 0, Outcome: outcome.Committed}}
	for n, balance := range []int64{9, 10, 10} {
		sender := record.Printed{Node: judgetest.NodeName(n), Item: 1, Balance: balance}
		receiver := record.Printed{Node: judgetest.NodeName(n + 3), Item: 3001, Balance: 11}
		set.Console.Balances = append(set.Console.Balances, sender, receiver)
	}

	v := judge.Judge(set, nil)
	if v.Verdict != Fail || v.Causes[0].Name != "commit-without-majority" {
		t.Fatalf("%s%s", v.Verdict, judgetest.Shown(&v))
	}
	for _, s := range v.Statements {
		if slices.Contains(s.Nodes, "n2") {
			t.Errorf("a node that was down is blamed: %s", s.Title)
		}
	}
}
