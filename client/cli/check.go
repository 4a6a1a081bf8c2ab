package cli

import (
	"fmt"

	"paxbank/client/input/plan"
	"paxbank/client/judge/expectfile"
	"paxbank/client/judge/result"
	"paxbank/client/support/textfmt"
)

// checkCommand is `client check`.
type checkCommand struct {
	TestSets     []string `arg:"" name:"testset" placeholder:"TESTSET.csv" help:"Test sets (CSV)."`
	plan.Options `group:"Test set and bank:"`
	expectedFlag `group:"Test set and bank:"`
	Quiet        bool `short:"q" help:"Print only errors and warnings, not the test set as paxbank reads it."`
	ForConsoles  bool `help:"Also warn of sets that a wrong bank can pass if it is tested through its own console, which shows only final balances. This is the default if paxbank.yaml names a console."`
}

// run parses the test sets and prints them in normal form: one command per row, nodes
// and items by their names.
func (c *checkCommand) run(d *cli) (int, error) {
	c.ExpectedFile = c.Expected
	plans, err := d.plansBy(c.Skim, &c.Options, c.TestSets)
	if err != nil {
		return result.ExitUsage, err
	}
	if err := refuseOverlooked(plans); err != nil {
		return result.ExitUsage, err
	}
	forConsoles := c.ForConsoles || new(nodeFlags).ownConsole() != ""
	for _, p := range plans {
		if forConsoles {
			p.Warn(weaknesses(p))
		}
		if len(p.Expected) > 0 { // predictions need the commands, which a skimmed plan does not keep
			whole, err := c.Read(p.Path)
			if err != nil {
				return result.ExitUsage, usage("%w", err)
			}
			p.Warn(expectfile.Warnings(whole, ""))
		}
		d.notes(p)
		commands := 0
		for _, s := range p.Sets {
			commands += s.Len()
		}
		d.note("%s: %s, %s, %s, %s", p.Path, textfmt.Count(len(p.Sets), "set"), textfmt.Count(commands, "command"), textfmt.Count(len(p.Expected), "expected row"), textfmt.Count(p.Warned, "warning"))
		if c.Quiet {
			continue
		}
		if err := p.File.Format(d.stdout); err != nil {
			return result.ExitInternal, fmt.Errorf("printing: %w", err)
		}
	}
	return result.ExitPass, nil
}
