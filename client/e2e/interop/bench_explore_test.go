package interop

import (
	"errors"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"testing"
	"time"

	"paxbank/client/judge/result"
	"paxbank/internal/testenv"
)

// searchBudget is the time for which a bug is searched.
const searchBudget = 3 * time.Minute

// searchSummary matches the line of explore that says what has run, and for how long.
var searchSummary = regexp.MustCompile(`(?m)^(\d+) .* in (\w+) with seed`)

// BenchmarkHistories measures how many histories run in a minute on a right bank.
func BenchmarkHistories(b *testing.B) {
	most := "1000"
	if testenv.Smallest() {
		most = "1"
	}
	for b.Loop() {
		histories, spent, code := search(b, "", "--histories", most, "--budget", "1m")
		if code == result.ExitFail {
			b.Fatal("the right bank fails")
		}
		b.ReportMetric(float64(histories)/spent.Minutes(), "histories/min")
	}
}

// BenchmarkFirstFailure measures the median time of search until a confirmed failure. A bug that is not found counts
// with the whole budget. The bugs are known ones, so this compares versions and says nothing about new bugs.
func BenchmarkFirstFailure(b *testing.B) {
	bugs := []string{
		"gives-up-alone", "successor-forgets-requests", "keeps-conflicting-entry",
		"loses-concurrent-credit", "restart-forgets-prepared",
	}
	limits := []string{"--budget", searchBudget.String()}
	if testenv.Smallest() {
		limits = append(limits, "--schedules", "1")
	}
	for b.Loop() {
		var times []time.Duration
		found := 0
		for _, bug := range testenv.Sizes(bugs...) {
			_, spent, code := search(b, " --bug "+bug, limits...)
			if code == result.ExitFail {
				found++
			}
			times = append(times, spent)
		}
		slices.Sort(times)
		b.ReportMetric(times[len(times)/2].Seconds(), "median-s")
		b.ReportMetric(float64(found), "found")
	}
}

// search runs explore on a variant of the bank. spent leaves out the time for confirming and reducing.
func search(b *testing.B, variant string, args ...string) (sets int, spent time.Duration, exitCode int) {
	testenv.NeedNodeModules(b, bank)
	node := "node " + bank + "/node.js --id {id} --listen {listen} --data {data}" + variant
	common := []string{"explore", "--restarts", "--shrink-budget", "1ms", "--results", b.TempDir(), "--node-cmd", node}
	if testenv.Smallest() {
		common = append(common, "--clusters", "2")
	}
	cmd := exec.CommandContext(b.Context(), testenv.Program(b, "client"), slices.Concat(common, args)...)
	cmd.Dir = testenv.ModuleRoot(b)
	out, err := cmd.CombinedOutput() // the exit code is that of the verdict
	m := searchSummary.FindStringSubmatch(string(out))
	if m == nil {
		b.Fatalf("%v:\n%s", err, out)
	}
	sets, countErr := strconv.Atoi(m[1])
	spent, err = time.ParseDuration(m[2])
	if err = errors.Join(countErr, err); err != nil {
		b.Fatal(err)
	}
	return sets, spent, cmd.ProcessState.ExitCode()
}
