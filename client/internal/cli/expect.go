package cli

import (
	"io"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/check"
	"paxbank/client/escape"
	"paxbank/client/harness"
	"paxbank/client/internal/judge/rows"
	"paxbank/client/internal/reading/choice"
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
	Order        string `enum:"conflict,free,serial," default:"" placeholder:"conflict|free|serial" help:"The commands of a set run concurrently, up to the next fault command such as F(n1). This flag says in which order they may take effect: conflict (each waits for earlier ones that share an item), free (any order) or serial (one after the other). Default: that of the course file, else conflict."`
	Semantics    string `enum:"strict,course," default:"" placeholder:"strict|course" help:"Which outcomes count as right. strict follows the protocol. course has lenient rules: a bank may also abort a transfer whose item is locked, and answer a read without a majority. Default: what the course file says, else strict."`
	Why          bool   `help:"Print a table with the right outcome of every command and the reason for it."`
	Update       bool   `help:"Write the expected file, or bring it up to date, and show what changed. It keeps your points, comments and rows about speed. If the file has rows for only some of the results, no rows are added for the others."`
	AllRows      bool   `help:"With --update: also add a row for every result that has none."`
	Expected     string `placeholder:"FILE" help:"With --update: the expected file to write (default: NAME.expected.csv beside NAME.csv)."`
}

// run prints the right results of the test sets, or writes them to their expected files.
func (c *expectCommand) run(d *cli) (int, error) {
	if err := c.checkFlags(); err != nil {
		return check.ExitUsage, err
	}
	options, err := (&expectedFlag{c.Expected}).addTo(c.Options, c.TestSets)
	if err != nil {
		return check.ExitUsage, err
	}

	// The results follow from the test set alone, and are needed most when the old expected file is wrong.
	c.Options, c.SkipExpected = *options, true
	plans, err := d.plans(&c.Options, c.TestSets)
	if err != nil {
		return check.ExitUsage, err
	}

	step := c.print
	if c.Update {
		step = c.update
	}
	for _, p := range plans {
		d.noteEach(p.Warnings...)
		if code, err := step(d, p); err != nil {
			return code, err
		}
	}
	return check.ExitPass, nil
}

func (c *expectCommand) checkFlags() error {
	switch {
	case c.Update && c.Why:
		return usage("--why prints the reasons, and --update writes the expected file: give one of them")
	case !c.Update && c.AllRows, !c.Update && c.Expected != "":
		return usage("--all-rows and --expected are about the file that --update writes: add --update")
	}
	if at := slices.IndexFunc(c.TestSets, isDirectory); at >= 0 {
		return usage("%s is a directory. The right results follow from the test set, so expect needs no run.\n%s",
			c.TestSets[at], waysToCompare())
	}
	return nil
}

// print prints the right results of the selected sets of a plan.
func (c *expectCommand) print(d *cli, p *plan.Plan) (int, error) {
	header := rows.Header
	return c.predict(d, p, func(set *plan.Set, e *oracle.Expectation) error {
		if c.Why {
			return c.reasons(d.stdout, set, e)
		}
		_, err := io.WriteString(d.stdout, header+e.CSV(false))
		header = ""
		return err
	})
}

// predict calls do for each selected set that can be predicted, and then says what stops it in the others.
func (c *expectCommand) predict(d *cli, selected *plan.Plan, do func(*plan.Set, *oracle.Expectation) error) (int, error) {
	p, err := c.withEarlierSets(d, selected)
	if err != nil {
		return check.ExitUsage, err
	}
	wanted := map[int]bool{}
	for i := range selected.Sets {
		wanted[selected.Sets[i].Number] = true
	}

	rules := p.Decide(choice.Question{Program: choice.Reference, Flags: choice.Source{Order: c.Order, Semantics: c.Semantics}})
	err = rows.Predict(p, rules.Order.Is, rules.Semantics.Is, func(i int, e *oracle.Expectation) error {
		if !wanted[p.Sets[i].Number] {
			return nil
		}
		return do(&p.Sets[i], e)
	})
	if err != nil {
		return check.ExitInternal, err
	}

	var obstacles []string
	for i := range p.Sets {
		if why := rows.Unpredictable(p, i); why != "" && wanted[p.Sets[i].Number] {
			obstacles = append(obstacles, why)
		}
	}
	d.noteEach(obstacles...)
	if len(obstacles) == len(selected.Sets) {
		return check.ExitUsage, usage("no set can be predicted. A run still checks that no money is lost and that the nodes agree")
	}
	return check.ExitPass, nil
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
	return report.PrintTable(w, []string{">Set", ">Line", "Command", "Right result", "Why"}, rows)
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
