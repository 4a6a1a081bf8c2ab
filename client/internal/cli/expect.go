package cli

import (
	"cmp"
	"io"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/check"
	"paxbank/client/escape"
	"paxbank/client/harness"
	"paxbank/client/internal/judge/rows"
	"paxbank/client/internal/support/invoked"
	"paxbank/client/oracle"
	"paxbank/client/outcome"
	"paxbank/client/plan"
	"paxbank/client/report"
)

// expectCommand is `client expect`.
type expectCommand struct {
	TestSets     []string `arg:"" name:"testset" placeholder:"TESTSET.csv" help:"Test sets (CSV)."`
	plan.Options `group:"Test set and bank:"`
	Order        string `enum:"conflict,free,serial," default:"" placeholder:"conflict|free|serial" help:"When the commands of a batch start, as for run."`
	Semantics    string `enum:"strict,course," default:"" placeholder:"strict|course" help:"Which outcomes are permitted: strict follows the protocol; course also permits aborts on locked items and reads without a quorum. Default: that of the course, else strict."`
	Why          bool   `help:"Print a table with the possible outcomes of every command and the reasons."`
}

// run prints the expected results of the test sets, as expected files.
func (c *expectCommand) run(d *cli) (int, error) {
	plans, err := d.plans(&c.Options, c.TestSets)
	if err != nil {
		return check.ExitUsage, err
	}
	for _, p := range plans {
		d.noteEach(p.Warnings...)
		if code, err := c.print(d, p); err != nil {
			return code, err
		}
	}
	return check.ExitPass, nil
}

// print prints the expected results of the selected sets of a plan.
func (c *expectCommand) print(d *cli, selected *plan.Plan) (int, error) {
	p, err := c.withEarlierSets(d, selected)
	if err != nil {
		return check.ExitUsage, err
	}
	if i := slices.IndexFunc(p.Sets, func(s plan.Set) bool { return s.Midflight() }); i >= 0 {
		advice := "other sets"
		if p.KeepState {
			advice = "earlier sets"
		}
		return check.ExitUsage, usage("%s: set %d has mid-flight commands, whose results are not predicted: invariants judge them. Choose %s with --sets", p.Path, p.Sets[i].Number, advice)
	}
	printed := 0
	return check.ExitInternal, rows.Predict(p, cmp.Or(c.Order, p.Order), cmp.Or(c.Semantics, p.Semantics), func(i int, e *oracle.Expectation) error {
		if p.Sets[i].Number != selected.Sets[printed].Number {
			return nil
		}
		printed++
		if c.Why {
			return c.reasons(d.stdout, &p.Sets[i], e)
		}
		_, err := io.WriteString(d.stdout, e.CSV(printed == 1))
		return err
	})
}

// withEarlierSets adds the sets whose kept balances the selected ones start from. So the rows of a set are the same in
// every selection.
func (c *expectCommand) withEarlierSets(d *cli, selected *plan.Plan) (*plan.Plan, error) {
	last := &selected.Sets[len(selected.Sets)-1]
	if last.Departure == "" {
		return selected, nil
	}
	options := c.Options
	options.Sets = ""
	plans, err := d.plans(&options, []string{selected.Path})
	if err != nil {
		return nil, err
	}
	p := plans[0]
	p.Sets = p.Sets[:1+slices.IndexFunc(p.Sets, func(s plan.Set) bool { return s.Number == last.Number })]
	return p, nil
}

// reasons prints a line for each command: its position, its possible outcomes and the
// reason.
func (c *expectCommand) reasons(w io.Writer, set *plan.Set, e *oracle.Expectation) error {
	var rows [][]string
	for i := range set.Commands {
		cmd := &set.Commands[i]
		may, why := "", ""
		if !cmd.Marker() {
			may, why = possibleOutcomes(&e.Commands[i]), e.Why(i)
		}
		rows = append(rows, []string{strconv.Itoa(set.Number), strconv.Itoa(cmd.Line), cmd.Text, may, why})
	}
	if len(rows) == 0 {
		return nil
	}
	return report.PrintTable(w, []string{">Set", ">Line", "Command", "Possible outcomes", "Why"}, rows)
}

// possibleOutcomes lists the possible outcomes of a command, in the notation of expected
// files.
func possibleOutcomes(x *oracle.Expected) string {
	var outcomes []string
	for _, o := range x.Outcomes {
		if o == outcome.Value {
			outcomes = append(outcomes, x.Values.String())
		} else {
			outcomes = append(outcomes, string(o))
		}
	}
	return strings.Join(outcomes, " | ")
}

// updateLine returns the command that brings the expected file of a run up to date.
func updateLine(path string, o *plan.Options, order, semantics string) string {
	return escape.CommandLine(slices.Concat([]string{invoked.Command(), "expect", harness.Shown(path), "--update"},
		o.Args(), option("--order", order), option("--semantics", semantics)))
}
