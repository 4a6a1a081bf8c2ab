package main

import (
	"fmt"
	"runtime"
	"slices"
	"strings"
)

// onlyWait are packages whose goroutines wait for programs that have no race detector, or that measure what the
// detector would multiply. `make race` covers them too.
var onlyWait = []string{
	"client/e2e/chaos", "client/e2e/consoles", "client/e2e/flood", "client/e2e/hosts", "client/grade/deps", "client/e2e/interop",
	"client/cli/starter", "examples/course-bank", "examples/gradescope", "internal/arch", "site/build",
}

// samples has the tests that get the race detector in packages that it would slow down tenfold: their test binary is
// also the program under test, or most of their tests only compute. These tests reach the goroutines of their package.
var samples = map[string][]string{
	"client/grade":             {"TestClass", "TestResume", "TestBusy", "TestBrokenGrader", "TestConsolesAreGradedSideBySide"},
	"client/cli":               {"TestScripts/(run|describe)", "TestInterrupt"},
	"client/nodes/runner/laws": {"TestABankIsNotIdleWhileAMessageMayBeUnderWay"},
	"client/explore":           {"TestReferenceServerReachesItsPoints", "TestAFailureRunsAgainAfterThePassesBeforeIt"},
	"client/support/sandbox":   {"TestProgramEnds", "TestOutputIsCut", "TestTimeUp", "TestLimits", "TestOutletLeadsToThisProcess"},
}

// seeded has the tests that call testenv.Seeds in packages that get the race detector. With it they play a tenth of their
// cases, so they run again without it.
var seeded = map[string][]string{
	"client/bench":        {"TestCountsAddUpUnderAnyOutage"},
	"client/nodes/runner": {"TestKnownTimesComeBack"},
}

// timed are packages with tests of how long something takes, or of timeouts, which paxbank does not count on an
// overloaded machine. They run when the others have ended.
var timed = []string{"client/e2e/chaos", "client/e2e/flood", "client/e2e/hosts", "client/e2e/interop"}

// slowest are packages that take minutes. go test starts packages in the order given, and one of these at the end would
// leave the machine idle.
var slowest = []string{
	"client/grade", "client/grade/deps", "client/e2e/interop", "client/nodes/runner", "client/e2e/compat", "site/build",
}

// batch is one call of go test.
type batch struct {
	race, timed bool
	tests       []string // nil: all
	packages    []string
}

// plan returns the batches of a run, in their order.
func plan(pkgs []pkg, race, afterQuick bool) []batch {
	plain, raced, sampled, alone := batch{}, batch{race: true}, batch{race: true}, batch{timed: true}
	var allSeeds batch
	for _, p := range pkgs {
		if race && seeded[p.name] != nil {
			allSeeds.add(p, seeded[p.name]...)
		}
		if race && samples[p.name] != nil {
			sampled.add(p, samples[p.name]...)
		}
		switch {
		case race && p.concurrent && samples[p.name] == nil && !slices.Contains(onlyWait, p.name):
			raced.add(p)
		case slices.Contains(timed, p.name):
			alone.add(p)
		case p.beyondQuick || !afterQuick:
			plain.add(p)
		}
	}
	return slices.DeleteFunc([]batch{plain, allSeeds, raced, sampled, alone}, func(b batch) bool { return b.packages == nil })
}

func (b *batch) add(p pkg, tests ...string) {
	at := len(b.packages)
	if slices.Contains(slowest, p.name) {
		at = 0
	}
	b.packages = slices.Insert(b.packages, at, p.name)
	b.tests = append(b.tests, tests...)
}

// atOnce is the least number of packages, and of each one's tests, that run at a time. Most tests wait for other
// processes, so Go's default of one for each processor would leave a small machine idle.
const atOnce = 4

func (b *batch) flags() (flags []string) {
	if !b.timed {
		n := max(atOnce, runtime.GOMAXPROCS(0))
		flags = append(flags, fmt.Sprint("-p=", n), fmt.Sprint("-parallel=", n))
	}
	if b.race {
		flags = append(flags, "-race")
	}
	if b.tests == nil {
		return flags
	}
	// The pattern is one for all packages, so a namesake in another of them runs too.
	var patterns []string
	for _, test := range slices.Compact(slices.Sorted(slices.Values(b.tests))) {
		patterns = append(patterns, "^"+strings.ReplaceAll(test, "/", "$/^")+"$")
	}
	return append(flags, "-run="+strings.Join(patterns, "|"))
}
