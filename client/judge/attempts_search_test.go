package judge_test

import (
	"testing"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/judge"
	"paxbank/client/judge/judgetest"
	"paxbank/client/record"
)

func TestASearchThatWasGivenUpVoidsNoAttempt(t *testing.T) {
	search := Check{Source: SourceInvariant, Check: "serialisable", Verdict: Unknown}
	timeout := Check{Source: SourceInvariant, Check: "resolved", Verdict: Unknown}
	for _, by := range []judge.Hindrance{judge.BusyMachine, judge.OwnLoad} {
		if judge.ShouldRepeatAttempt(&record.Set{}, &SetVerdict{Verdict: Unknown, Checks: []Check{search}, DelayExplains: true}, by) {
			t.Error("the search alone voids it")
		}
		if !judge.ShouldRepeatAttempt(&record.Set{}, &SetVerdict{Verdict: Unknown, Checks: []Check{search, timeout}, DelayExplains: true}, by) {
			t.Error("a timeout beside it does not")
		}
	}
}

func TestASetIsNotRepeatedForWhatNoMachineCanShow(t *testing.T) {
	file, err := testset.ParseExpected("t.expected.csv", []byte("1,failover,,<=1s,1\n"))
	if err != nil {
		t.Fatal(err)
	}
	withoutFault := judgetest.Scene(t, `1,"(1, 2, 3)"`, "committed")
	if v := judge.Judge(withoutFault, file); v.Verdict != Unknown || judge.ShouldRepeatAttempt(withoutFault, &v, judge.BusyMachine) {
		t.Errorf("a row about failover in a set without a fault: %s, or repeated", v.Verdict)
	}

	// Only the transfer within c1 has a majority, so no balances can confirm this set.
	local := judgetest.PrintedSet(outcome.Rules{LocalExecution: true})
	local.Set.Live = []string{"n1", "n2", "n3", "n4"}
	local.Set.Commands = []testset.Command{transferCommand(1, 2, 1), transferCommand(3001, 3002, 1)}
	local.Console.Balances = []record.Printed{{Node: "n1", Item: 1, Balance: 9}}
	if v := judge.Judge(local, nil); v.Verdict != Unknown || judge.ShouldRepeatAttempt(local, &v, judge.BusyMachine) {
		t.Errorf("local execution: %s, or repeated", v.Verdict)
	}
}
