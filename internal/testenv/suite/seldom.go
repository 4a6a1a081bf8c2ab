package main

import "slices"

// seldom has the long tests that take much time and seldom break, so that only `.ci/run all` runs them. nil stands for
// all tests of a package.
var seldom = map[string][]string{
	// Browsers.
	"client/bench":  {"TestPage"},
	"client/report": {"TestViewer"},
	"site/build":    {"TestSiteInABrowser"},
	"site/page":     nil,

	// The tools of other languages, and other ways to confine them.
	"client/e2e/compilers":   nil,
	"client/grade/deps":      {"TestWithAndWithoutTheProxy", "TestMaven", "TestGoRunCompilesNoDependency"},
	"client/support/sandbox": {"TestSettings"},

	// Recipes and archives.
	"examples/github":        nil,
	"examples/gradescope":    nil,
	"examples/kubernetes":    nil,
	"examples/slurm":         nil,
	"internal/gen/release":   {"TestReleaseArchive"},
	"internal/testenv/suite": {"TestRaceDetectorIsUsedAlthoughCgoIsOff"},

	// Campaigns. The simulators and the shorter tests cover their ground with every change.
	"client/cli": {
		"TestHistoriesOfConsoles", "TestMidflightSetsPassWithEarlyRelease", "TestExploreFindsABug", "TestExploreCorrectBank",
	},
	"client/e2e/chaos":         nil,
	"client/e2e/flood":         nil,
	"client/e2e/hosts":         nil,
	"client/e2e/interop":       {"TestForeignBanks"},
	"client/grade":             {"TestHistoriesWithRealProcesses", "TestClassPageInABrowser"},
	"client/nodes/runner/laws": {"TestTableOfPointsRest"},
}

// splitSeldom divides the tests of all packages into the usual ones and the seldom ones.
func splitSeldom(pkgs []pkg) (usual, rare []pkg) {
	for _, p := range pkgs {
		named, isListed := seldom[p.name]
		u, r := pkg{name: p.name}, pkg{name: p.name}
		for _, test := range p.tests {
			if isListed && (named == nil || slices.Contains(named, test)) {
				r.tests = append(r.tests, test)
			} else {
				u.tests = append(u.tests, test)
			}
		}
		usual, rare = append(usual, u), append(rare, r)
	}
	return usual, rare
}
