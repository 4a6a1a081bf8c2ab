package judge_test

import (
	"strings"
	"testing"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/judge"
	"paxbank/client/judge/judgetest"
	"paxbank/client/judge/result"
	"paxbank/client/record"
)

// withControl adds a transfer between clusters that goes right after the faults.
func withControl(set *record.Set) *record.Set {
	addTransfer(set, 5, 3005, 4, outcome.Committed)
	for _, n := range set.Nodes {
		switch n.Cluster {
		case "c1":
			n.Balances[5] = 6
			if n.Ready {
				set.Calls[len(set.Calls)-1].Node = n.ID
			}
		case "c2":
			n.Balances[3005] = 14
		}
	}
	return set
}

func withSuspects(c result.Cause) string {
	return strings.Join(append([]string{c.Name}, c.Suspects...), " or ")
}

// orRather is withSuspects of a mistake with a form that the record does not single out.
func orRather(general, form string) string {
	return general + " or " + form + " or " + general
}

// lostAtTakeover has a transfer that did not reach n2, and is missing once n2 leads.
func lostAtTakeover(t *testing.T) *record.Set {
	t.Helper()
	set := judgetest.Interrupted(t, "n1", outcome.Committed, 10, 10)
	set.Midflight.Holds = set.Midflight.Holds[:1]
	return set
}

func TestACircumstanceIsBlamedOnlyWithoutARival(t *testing.T) {
	stale := func(commands string) *record.Set {
		set := judgetest.RightRun(t, commands)
		set.Calls[len(set.Calls)-1].Value, set.Audit = 10, nil
		return set
	}
	logged := withControl(lostAtTakeover(t))
	logged.Calls[0].ClientID = 1
	judgetest.Node(logged, "n2").Log = []record.LogRow{{Index: 1, Status: "E", From: 1, To: 3001, Amount: 1, ClientID: 1}}

	answeredBySuccessor := withControl(judgetest.Interrupted(t, "n1", outcome.Committed, 8, 12))
	answeredBySuccessor.Calls[0].Node, answeredBySuccessor.Calls[0].Attempts = "n2", 2

	alone := partitioned(t, judgetest.Scene(t, `1,"(1, 2, 3)"`, "committed"), "P(n1 | n2, n3); (1, 2, 3)")
	alone.Calls[0].Node = "n1"
	judgetest.Node(alone, "n2").Balances, judgetest.Node(alone, "n3").Balances = judgetest.Change{}, judgetest.Change{}

	for name, tc := range map[string]struct {
		set  *record.Set
		want string
	}{
		"a loss beside a control":               {withControl(lostAtTakeover(t)), "lost-by-new-leader"},
		"a loss of the only transfer":           {lostAtTakeover(t), orRather("acknowledged-and-lost", "lost-by-new-leader")},
		"a loss that the new leader has logged": {logged, "acknowledged-and-lost"},
		"a loss of what a node committed alone": {alone, orRather("acknowledged-and-lost", "answer-before-majority")},
		"the only credit":                       {judgetest.Interrupted(t, "n1", outcome.Committed, 9, 10), orRather("not-credited", "decisions-differ")},
		"a resend to the new leader":            {answeredBySuccessor, "applied-twice or applied-twice-after-resend or applied-twice-after-recovery"},
		"a stale read after a right one":        {stale("(1, 2, 3); (1); F(n1); (1)"), "stale-read-after-leader-change"},
		"the only read":                         {stale("(1, 2, 3); F(n1); (1)"), orRather("stale-read", "stale-read-after-leader-change")},
	} {
		v := judge.Judge(tc.set, nil)
		if len(v.Causes) == 0 || withSuspects(v.Causes[0]) != tc.want || v.Causes[0].Nodes != nil {
			t.Errorf("%s: want %s: %+v", name, tc.want, v.Causes)
		}
	}
}

func TestASetWithoutFailuresClearsTheNewLeader(t *testing.T) {
	for commands, want := range map[string]string{"(1, 2, 3)": "acknowledged-and-lost", "(1, 2, 3); F(n1)": "lost-by-new-leader"} {
		other := judgetest.EndingWith(judgetest.RightRun(t, commands), judgetest.Change{1: 10, 2: 10})
		other.Audit = nil
		if got := judge.Run([]record.Set{*withControl(lostAtTakeover(t)), *other}, nil)[0].Causes[0]; withSuspects(got) != want {
			t.Errorf("beside a loss in %s: %+v", commands, got)
		}
	}
}

func TestALateRefusalIsNotWhatWasWanted(t *testing.T) {
	set := judgetest.Scene(t, `1,"(7)"`, "unavailable")
	set.Deadline, set.Calls[0].End = time.Second, time.Second
	if c := judge.Judge(set, nil).Checks[0]; c.Verdict != result.Unknown || c.Expected != "a result in time" {
		t.Errorf("%+v", c)
	}
}

func TestAControlIsOfTheSameKindAndMayBeInAnotherSet(t *testing.T) {
	for commands, want := range map[string]string{"(1, 3001, 3)": "lost-by-new-leader", "(1, 2, 3)": orRather("acknowledged-and-lost", "lost-by-new-leader")} {
		if got := judge.Run([]record.Set{*judgetest.RightRun(t, commands), *lostAtTakeover(t)}, nil)[1].Causes[0]; withSuspects(got) != want {
			t.Errorf("after %s: %+v", commands, got)
		}
	}
}

// n3 has applied the second and the third transfer twice, and then lacked the money for the last.
func TestARefusalOnOneNodeLetsNoLineFitByChance(t *testing.T) {
	set := judgetest.RightRun(t, "(1, 2, 1); (1, 2, 2); (1, 2, 3); (1, 2, 4)")
	judgetest.Node(set, "n3").Balances = judgetest.Change{1: -1, 2: 21}
	if c := judge.Judge(set, nil).Causes[0]; c.Line != 0 || withSuspects(c) != orRather("replicas-differ", "applied-twice") {
		t.Errorf("%+v", c)
	}
}

func TestABalanceThatStopsAtZeroIsNoMissingDebit(t *testing.T) {
	set := judgetest.EndingWith(judgetest.Scene(t, `1,"(1, 2, 6); (1, 3, 5); (1, 4, 4)"`, "committed", "committed", "committed"), judgetest.Change{1: 0})
	if c := judge.Judge(set, nil).Causes[0]; c.Name != "wrong-balance" && c.Name != "overdraft" {
		t.Errorf("%+v", c)
	}
}
