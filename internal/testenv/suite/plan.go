package main

import (
	"fmt"
	"maps"
	"runtime"
	"slices"
	"strings"
)

// raced are the packages whose tests all get the race detector, since their own code shares memory between goroutines.
// `make race` gives it to every package.
var raced = []string{
	"adapter", "client/bench", "client/cli/dialogue", "client/cli/watch", "client/console/describe", "client/console/operator",
	"client/explore/shrink", "client/grade/deps/downloadproxy", "client/grade/gradebook", "client/grade/machine",
	"client/support/toolchain", "client/grade/worker", "client/harness", "client/nodes/doctor", "client/nodes/launch",
	"client/nodes/quota", "client/nodes/readiness", "client/nodes/rpc", "client/nodes/runner", "client/nodes/session",
	"client/report", "client/report/mergedlog", "client/support/load", "internal/child", "internal/links",
	"server", "server/service", "server/storage", "server/transport",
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

// sandboxed are the packages whose tests use the best sandbox that they find. The quick suite of CI has none, so even
// their quick tests run again. The step container of .ci/run has them too.
var sandboxed = []string{
	"client/cli", "client/grade", "client/grade/deps", "client/nodes/launch", "client/support/sandbox",
}

// timed are packages with tests of how long something takes, or of timeouts, which paxbank does not count on an
// overloaded machine. They run when the others have ended.
var timed = []string{"client/e2e/chaos", "client/e2e/flood", "client/e2e/hosts", "client/e2e/interop"}

// slowest are packages that take minutes. go test starts packages in the order given, and one of these at the end would
// leave the machine idle.
var slowest = []string{
	"client/grade", "client/grade/deps", "client/e2e/interop", "client/nodes/runner", "client/nodes/runner/laws",
	"client/e2e/compat", "client/e2e/compilers", "site/build",
}

// batch is one call of go test.
type batch struct {
	race, timed bool
	tests       []string // nil: all
	packages    []string
}

// planLong returns the batches that run every test without the race detector, unless a quick run has done it.
func planLong(pkgs []pkg, quick done) []batch {
	shared, alone := batch{}, batch{timed: true}
	for _, p := range pkgs {
		left := quick.leftOf(p)
		switch {
		case len(left) == 0:
		case slices.Contains(timed, p.name):
			alone.add(p.name, left...)
		default:
			shared.add(p.name, left...)
		}
	}
	return slices.DeleteFunc([]batch{shared, alone}, func(b batch) bool { return b.packages == nil })
}

// planRace returns the batches with the race detector.
func planRace() []batch {
	whole, sampled := batch{race: true}, batch{race: true}
	for _, name := range raced {
		whole.add(name)
	}
	for _, name := range slices.Sorted(maps.Keys(samples)) {
		sampled.add(name, samples[name]...)
	}
	return []batch{whole, sampled}
}

func (b *batch) add(name string, tests ...string) {
	at := len(b.packages)
	if slices.Contains(slowest, name) {
		at = 0
	}
	b.packages = slices.Insert(b.packages, at, name)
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
