package main

import (
	"regexp"
	"slices"
	"testing"

	"paxbank/server/sim/mutants"
)

func TestTextbookBugsExist(t *testing.T) {
	textbook := regexp.MustCompile(mutants.Textbook())
	all, err := mutants.All()
	all = slices.DeleteFunc(all, func(m mutants.Mutant) bool { return !textbook.MatchString(m.Name) })
	if err != nil || len(all) != 30 {
		t.Errorf("%d of the 30 exist (%v)", len(all), err)
	}
}

func TestClassify(t *testing.T) {
	const crash = `{"set":1,"verdict":"fail","checks":[{"check":"balance","verdict":"fail"},{"check":"process","verdict":"fail"}]}`
	for sets, want := range map[string]finding{
		`{"set":1,"verdict":"unknown"}`:       survived,
		crash:                                 byAssertion,
		crash + `,{"set":2,"verdict":"fail"}`: byResults,
	} {
		if got, _, err := classify([]byte(`{"sets":[` + sets + `]}`)); got != want || err != nil {
			t.Errorf("%s: %s, %v; want %s", sets, got, err, want)
		}
	}
}
