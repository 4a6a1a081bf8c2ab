package report

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/record"
	"paxbank/client/support/escape"
	"paxbank/client/support/invoked"
)

// onlyOnce are flags of client run that are left out when a set is run again, with whether a
// value follows.
var onlyOnce = map[string]bool{"--sets": true, "--results": true, "--repeat": true, "--flake-budget": true, "--repeat-failed": false,
	"--trace": true, "--print": true, "--json": false, "--step": false, "--watch": false, "--failed": false}

// again returns the command that runs the i-th set of a run again, or "" if the run was not
// started by client run. It includes the sets before if the set started with
// their balances, or if earlier.
func again(run *record.Run, i int, earlier bool) string {
	args := run.Again
	if len(args) == 0 {
		args = formerAgain(run)
	}
	if args == nil {
		return ""
	}

	first := i
	if earlier || run.Sets[i].StartBalances != nil {
		first = 0
	}
	return escape.CommandLine(slices.Concat([]string{invoked.Command()}, args, []string{"--sets", selection(run.Sets[first : i+1])}))
}

// formerAgain is Run.Again for the releases up to 0.12.0, which stored only their command line.
func formerAgain(run *record.Run) []string {
	if len(run.Args) == 0 || run.Args[0] != "run" {
		return nil
	}
	words := []string{"run"}
	if !slices.Contains(run.Args, run.TestSet) { // it was named by PAXBANK_TESTSET
		words = append(words, run.TestSet)
	}
	args := invoked.Without(run.Args, onlyOnce)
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

// selection returns the value of --sets for some sets. A long list has ranges.
func selection(sets []record.Set) string {
	var parts []string
	for len(sets) > 0 {
		first, n := sets[0].Set.Number, 1
		for n < len(sets) && sets[n].Set.Number == first+n {
			n++
		}
		part := fmt.Sprintf("%d-%d", first, first+n-1)
		if n <= fewSets {
			part, n = strconv.Itoa(first), 1
		}
		parts, sets = append(parts, part), sets[n:]
	}
	return strings.Join(parts, ",")
}
