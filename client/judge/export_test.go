package judge

import (
	"math/rand/v2"
	"path/filepath"
	"testing"

	"paxbank/client/input/outcome"
	"paxbank/client/record"
)

// VisitFailedSets calls visit for the failed sets of the stored runs and of the scenarios, and for as many generated
// ones on nodes and on consoles as the flag -records says. It is for the tests that need packages which import this
// one.
func VisitFailedSets(t *testing.T, visit func(set *record.Set, v *SetVerdict)) {
	failed := 0
	judgeAndVisit := func(sets ...record.Set) {
		for i, v := range Run(sets, nil) {
			if v.Verdict == Fail {
				failed++
				visit(&sets[i], &v)
			}
		}
	}

	planted(t, func(_ string, _ []string, sets []record.Set) { judgeAndVisit(sets...) })
	histories, _ := filepath.Glob("testdata/*.jsonl") // the pattern is valid
	for _, path := range histories {
		judgeAndVisit(recorded(t, path).Sets...)
	}
	for _, path := range scenarioFiles(t) {
		steps, _ := readScenario(t, path)
		judgeAndVisit(playScenario(t, steps)...)
	}

	failed = 0
	for seed := uint64(0); failed < *modelRecords; seed++ {
		judgeAndVisit(*newModel(t, seed, &modelBugs[seed%uint64(len(modelBugs))]).set)
	}

	failed = 0
	random := rand.New(rand.NewPCG(3, 4))
	for failed < *modelRecords {
		script := toyScript(random)
		for _, bank := range toyBanks(script) {
			judgeAndVisit(*shownSet(t, outcome.Rules{}, bank.shown()))
			judgeAndVisit(*shownSet(t, outcome.Rules{}, bank.shown()+toyAnswers(script)))
		}
	}
}
