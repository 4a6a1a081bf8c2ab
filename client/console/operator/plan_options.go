package operator

import (
	"path/filepath"
	"strings"

	"paxbank/client/console/handout"
	"paxbank/client/console/transcript"
	"paxbank/client/input/plan"
)

// OptionsFor returns the options with which the program that c describes is started for a plan. The caller adds the
// directories.
func OptionsFor(p *plan.Plan, c *transcript.Console) Options {
	o := Options{Console: c, Topology: p.Sets[0].Topology, Name: filepath.Base(p.Path)}

	// The program gets the sheet of a workbook as a CSV file.
	if stem, isWorkbook := strings.CutSuffix(o.Name, ".xlsx"); isWorkbook {
		o.Name = stem + ".csv"
	}

	// GivenInput wins over the original test set, whichever comes first among the inputs.
	for _, input := range p.Inputs {
		isOriginalWithoutReplacement := input.Name == plan.TestSetInput && o.TestSet == nil
		if input.Name == plan.GivenInput || isOriginalWithoutReplacement {
			o.TestSet = handout.Mend(p.File, input.Data)
		}
	}
	return o
}
