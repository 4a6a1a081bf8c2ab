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

// again returns the command that runs the i-th set of a run again, or "" if the run was not
// started by client run. It includes the sets before if the set started with
// their balances, or if earlier.
func again(run *record.Run, i int, earlier bool) string {
	if len(run.Again) == 0 {
		return ""
	}

	first := i
	if earlier || run.Sets[i].StartBalances != nil {
		first = 0
	}
	return escape.CommandLine(slices.Concat([]string{invoked.Command()}, run.Again, []string{"--sets", selection(run.Sets[first : i+1])}))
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
