package record

import (
	"cmp"
	"slices"
	"strings"

	"paxbank/client/input/setting"
	"paxbank/client/support/lists"
)

// deriveSetting completes a run of a release up to 0.12.0 from its command line, which is all that it has stored.
func deriveSetting(run *Run) {
	if run.Parts != nil {
		return
	}
	wasGiven := func(flag string) bool {
		return slices.ContainsFunc(run.Args, func(arg string) bool {
			return strings.HasPrefix(arg+"=", flag+"=") && arg != flag+"=false"
		})
	}
	run.Bank = setting.DescribeProgram(cmp.Or(run.Bank, run.NodeCmd), wasGiven(setting.EarlyRelease))
	run.TLS = run.TLS || wasGiven("--tls")
	if run.Again == nil {
		run.Again = formerAgain(run)
	}
}

// onlyOnce are flags of client run that are left out when a set is run again, with whether a
// value follows.
var onlyOnce = map[string]bool{"--sets": true, "--results": true, "--repeat": true, "--flake-budget": true, "--repeat-failed": false,
	"--trace": true, "--print": true, "--json": false, "--step": false, "--watch": false, "--failed": false}

// formerAgain returns Run.Again by the command line, or nil if that was not paxbank run.
func formerAgain(run *Run) []string {
	if len(run.Args) == 0 || run.Args[0] != "run" {
		return nil
	}
	words := []string{"run"}
	if !slices.Contains(run.Args, run.TestSet) { // it was named by PAXBANK_TESTSET
		words = append(words, run.TestSet)
	}
	args := lists.WithoutFlags(run.Args, onlyOnce)
	for k := 1; k < len(args); k++ {
		word := args[k]
		// Other test sets of the same command.
		if strings.HasSuffix(word, ".csv") && word != run.TestSet && !strings.HasPrefix(word, "-") && args[k-1] != "--expected" {
			continue
		}
		words = append(words, word)
	}
	return words
}
