package report

import (
	"paxbank/client/input/plan"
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

	command := append([]string{invoked.Command()}, run.Again...)
	if run.Sets[i].Departure != "" { // it needs sets of the file that the run may not have
		return escape.CommandLine(command)
	}

	first := i
	if earlier || run.Sets[i].StartBalances != nil {
		first = 0
	}
	var numbers []int
	for k := first; k <= i; k++ {
		numbers = append(numbers, run.Sets[k].Set.Number)
	}
	return escape.CommandLine(append(command, "--sets", plan.FormatSets(numbers)))
}
