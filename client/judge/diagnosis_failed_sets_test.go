package judge_test

import (
	"math/rand/v2"
	"path/filepath"
	"testing"

	"paxbank/client/input/outcome"
	"paxbank/client/judge"
	"paxbank/client/judge/judgetest"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/internal/testenv"
)

// visitFailedSets calls visit for the failed sets of the stored runs and of the scenarios, and for as many generated
// ones on nodes and on consoles as the flag -records says.
func visitFailedSets(t *testing.T, visit func(set *record.Set, v *result.SetVerdict)) {
	failed := 0
	judgeAndVisit := func(sets ...record.Set) {
		for i, v := range judge.Run(sets, nil) {
			if v.Verdict == result.Fail {
				failed++
				visit(&sets[i], &v)
			}
		}
	}

	planted(t, func(_ string, _ []string, sets []record.Set) { judgeAndVisit(sets...) })
	histories, _ := filepath.Glob("testdata/*.jsonl") // the pattern is valid
	for _, path := range histories {
		judgeAndVisit(judgetest.Recorded(t, path).Sets...)
	}
	for _, path := range scenarioFiles(t) {
		steps, _ := readScenario(t, path)
		judgeAndVisit(judgetest.PlayScenario(t, steps)...)
	}

	failed = 0
	records := testenv.Cases(t, *judgetest.ModelRecords)
	for seed := uint64(0); failed < records; seed++ {
		judgeAndVisit(*judgetest.NewModel(t, seed, &judgetest.ModelBugs[seed%uint64(len(judgetest.ModelBugs))]).Set)
	}

	failed = 0
	random := rand.New(rand.NewPCG(3, 4))
	for failed < records {
		script := toyScript(random)
		for _, bank := range toyBanks(script) {
			judgeAndVisit(*judgetest.ShownSet(t, outcome.Rules{}, bank.shown()))
			judgeAndVisit(*judgetest.ShownSet(t, outcome.Rules{}, bank.shown()+toyAnswers(script)))
		}
	}
}
