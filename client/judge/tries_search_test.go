package judge

import (
	"testing"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/record"
)

func TestASearchThatWasGivenUpVoidsNoAttempt(t *testing.T) {
	search := Check{Source: SourceInvariant, Check: "serialisable", Verdict: Unknown}
	timeout := Check{Source: SourceInvariant, Check: "resolved", Verdict: Unknown}
	for _, by := range []Hindrance{BusyMachine, OwnLoad} {
		if ShouldRepeatTry(&record.Set{}, &SetVerdict{Verdict: Unknown, Checks: []Check{search}, DelayExplains: true}, by) {
			t.Error("the search alone voids it")
		}
		if !ShouldRepeatTry(&record.Set{}, &SetVerdict{Verdict: Unknown, Checks: []Check{search, timeout}, DelayExplains: true}, by) {
			t.Error("a timeout beside it does not")
		}
	}
}

func TestASetIsNotRepeatedForWhatNoMachineCanShow(t *testing.T) {
	file, err := testset.ParseExpected("t.expected.csv", []byte("1,failover,,<=1s,1\n"))
	if err != nil {
		t.Fatal(err)
	}
	withoutFault := scene(t, `1,"(1, 2, 3)"`, "committed")
	if v := Judge(withoutFault, file); v.Verdict != Unknown || ShouldRepeatTry(withoutFault, &v, BusyMachine) {
		t.Errorf("a row about failover in a set without a fault: %s, or repeated", v.Verdict)
	}

	// Only the transfer within c1 has a majority, so no balances can confirm this set.
	local := printedSet(outcome.Rules{LocalExecution: true})
	local.Set.Live = []string{"n1", "n2", "n3", "n4"}
	local.Set.Commands = []testset.Command{transferCommand(1, 2, 1), transferCommand(3001, 3002, 1)}
	local.Console.Balances = []record.Printed{{Node: "n1", Item: 1, Balance: 9}}
	if v := Judge(local, nil); v.Verdict != Unknown || ShouldRepeatTry(local, &v, BusyMachine) {
		t.Errorf("local execution: %s, or repeated", v.Verdict)
	}
}
