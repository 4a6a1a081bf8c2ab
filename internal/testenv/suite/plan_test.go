package main

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"paxbank/internal/testenv"
)

const quickRun = `=== RUN   TestWhole
--- PASS: TestWhole (0.00s)
=== RUN   TestLong
--- SKIP: TestLong (0.00s)
=== ATTR  TestOneSeed/seed_0 shortened true
--- PASS: TestOneSeed (0.00s)
--- PASS: TestTable (0.00s)
    --- PASS: TestTable/small (0.00s)
    --- SKIP: TestTable/large (0.00s)
--- FAIL: TestFailed (0.00s)
FAIL
FAIL	paxbank/mixed	0.1s
--- PASS: TestTable (0.00s)
ok  	paxbank/pure	(cached)
--- PASS: TestInASandbox (0.00s)
ok  	paxbank/client/cli	0.1s
`

func TestTheLongSuiteRunsWhatTheQuickOneHasLeft(t *testing.T) {
	pkgs := []pkg{
		{"mixed", []string{"TestWhole", "TestLong", "TestOneSeed", "TestTable", "TestFailed"}},
		{"pure", []string{"TestTable"}},
		{"client/cli", []string{"TestInASandbox"}},
		{"client/e2e/chaos", []string{"TestChaos"}},
	}
	for output, want := range map[string]string{
		"":       "[mixed pure client/cli] [TestWhole TestLong TestOneSeed TestTable TestFailed TestTable TestInASandbox]",
		quickRun: "[mixed client/cli] [TestLong TestOneSeed TestTable TestFailed TestInASandbox]",
	} {
		batches := planLong(pkgs, readQuickRun(output))
		if got := fmt.Sprint(batches[0].packages, batches[0].tests); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
		if last := batches[1]; !last.timed || !slices.Equal(last.tests, []string{"TestChaos"}) {
			t.Errorf("the last batch is %+v", last)
		}
	}
}

func TestEveryTestIsEitherUsualOrSeldom(t *testing.T) {
	usual, rare := splitSeldom([]pkg{
		{"adapter", []string{"TestViewer"}},
		{"client/report", []string{"TestViewer", "TestScreen"}},
		{"client/e2e/chaos", []string{"TestChaos"}},
	})
	got := fmt.Sprintln(usual, rare)
	const want = "[{adapter [TestViewer]} {client/report [TestScreen]} {client/e2e/chaos []}] " +
		"[{adapter []} {client/report [TestViewer]} {client/e2e/chaos [TestChaos]}]\n"
	if got != want {
		t.Errorf("got  %swant %s", got, want)
	}
}

func TestSlowPackagesStartFirst(t *testing.T) {
	tests := []string{"TestA"}
	got := planLong([]pkg{{"adapter", tests}, {"client/nodes/runner", tests}}, nil)[0].packages
	if want := []string{"client/nodes/runner", "adapter"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestBatchNamesItsTestsWhole(t *testing.T) {
	b := batch{timed: true, tests: []string{"TestB/(x|y)", "TestA", "TestA"}}
	if got, want := b.flags(), []string{"-run=^TestA$|^TestB$/^(x|y)$"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// A batch has one pattern for all its packages, so a namesake would bring a seldom test back into every run.
func TestSeldomTestsHaveNoNamesakes(t *testing.T) {
	t.Chdir(testenv.ModuleRoot(t))
	pkgs, err := listPackages()
	if err != nil {
		t.Fatal(err)
	}
	usual, _ := splitSeldom(pkgs)
	for _, p := range usual {
		for owner, tests := range seldom {
			if at := slices.IndexFunc(tests, func(test string) bool { return slices.Contains(p.tests, test) }); at >= 0 {
				t.Errorf("%s and %s both have a %s", owner, p.name, tests[at])
			}
		}
	}
}

// A renamed test would otherwise lose the race detector without a word.
func TestListedPackagesAndTestsExist(t *testing.T) {
	for _, name := range slices.Concat(raced, sandboxed, timed, slowest, slices.Collect(maps.Keys(samples)), slices.Collect(maps.Keys(seldom))) {
		tests, err := testsIn(filepath.Join(testenv.ModuleRoot(t), name))
		if tests == nil {
			t.Errorf("%s has no tests (%v)", name, err)
		}
		for _, sample := range slices.Concat(samples[name], seldom[name]) {
			if test, _, _ := strings.Cut(sample, "/"); !slices.Contains(tests, test) {
				t.Errorf("%s has no %s", name, test)
			}
		}
	}
}
