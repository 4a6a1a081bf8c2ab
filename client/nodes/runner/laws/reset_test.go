package laws

import (
	"testing"

	"paxbank/client/input/plan"
	"paxbank/client/judge/result"
	"paxbank/client/nodes/runner"
)

func TestTheSetThatLeavesBalancesBehindFails(t *testing.T) {
	withFailure := []string{"(1, 2, 3)", "F(n3)"}
	for name, tc := range map[string]struct {
		mistake  lockMistake
		commands []string
		cause    string
	}{
		"a right bank":             {"", withFailure, ""},
		"the mistake is not met":   {downNodeIsNotReset, []string{"(1, 2, 3)"}, ""},
		"a down node is not reset": {downNodeIsNotReset, withFailure, "reset-fails"},
	} {
		x := withLocks(locking{mistake: tc.mistake}, tc.commands)
		x.sets[0].live = nil
		endWithReset := func(o *runner.Options) { o.EndsWithReset = true }

		x.withRunner(t, nil, endWithReset, func(p *plan.Plan, bank *modelBank, r *runner.Runner) {
			set, verdict := x.attempt(t, r, p, 0, nil)
			fails := tc.cause != ""
			if firstCause(verdict) != tc.cause || set.ResetFailed() != fails || (verdict.Verdict == result.Fail) != fails {
				t.Errorf("%s: %s", name, x.describe(verdict))
			}
			if epochOfSet := set.Nodes[0].Epoch; bank.epoch != epochOfSet+1 {
				t.Errorf("%s: the set has epoch %d, and leaves %d", name, epochOfSet, bank.epoch)
			}
		})
	}
}

func TestTheChangeOfLiveNodesBetweenSetsMakesNoMajority(t *testing.T) {
	var sets []drawnSet
	for i := range 30 {
		onlyNodeOfC1 := []string{"n1", "n2", "n3"}[i%3]
		sets = append(sets, drawnSet{live: []string{onlyNodeOfC1, "n4", "n5"}, commands: []string{"(4, 5, 1)"}})
	}

	x := &trial{kept: true, sets: sets}
	x.before = func(set int, bank *modelBank) {
		defer bank.enter()()
		if bank.clusters[0].hadMajority {
			t.Errorf("c1 has had a majority before set %d", set)
		}
	}
	x.run(t)
}
