package harness

import (
	"path/filepath"
	"strings"

	"paxbank/client/console/handout"
	"paxbank/client/console/operator"
	"paxbank/client/console/transcript"
	"paxbank/client/input/plan"
)

// ConsoleFile is the file in the run directory that has what a student's own client program (its console) printed.
const ConsoleFile = "nodes/console.log"

// GivenInput is the name of an optional input file of a plan. It has the test set with renamed items, and a console
// gets it in place of the original.
const GivenInput = "given.csv"

// ConsoleOptions returns the options with which a student's own client program, described by c, is started for a plan.
// Its files and logs go below dir.
func ConsoleOptions(p *plan.Plan, c *transcript.Console, dir string) operator.Options {
	dirs := firstBankDirs(dir)
	o := operator.Options{
		Console:  c,
		Topology: p.Sets[0].Topology,
		Name:     filepath.Base(p.Path),
		Dir:      dirs.data,
		Logs:     dirs.logs,
	}

	// The program gets the sheet of a workbook as a CSV file.
	if stem, isWorkbook := strings.CutSuffix(o.Name, ".xlsx"); isWorkbook {
		o.Name = stem + ".csv"
	}

	// GivenInput wins over the original test set, whichever comes first among the inputs.
	for _, input := range p.Inputs {
		isOriginalWithoutReplacement := input.Name == plan.TestSetInput && o.TestSet == nil
		if input.Name == GivenInput || isOriginalWithoutReplacement {
			o.TestSet = handout.Mend(p.File, input.Data)
		}
	}
	return o
}
