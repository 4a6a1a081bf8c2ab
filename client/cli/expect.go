package cli

import (
	"cmp"
	"io"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/cli/updating"
	"paxbank/client/input/outcome"
	"paxbank/client/input/plan"
	"paxbank/client/input/setting"
	"paxbank/client/judge/expectfile"
	"paxbank/client/judge/oracle"
	"paxbank/client/judge/result"
	"paxbank/client/report"
	"paxbank/client/support/textfmt"
)

// expectCommand is `client expect`.
type expectCommand struct {
	TestSets     []string `arg:"" name:"testset" placeholder:"TESTSET.csv" help:"Test sets (CSV)."`
	plan.Options `group:"Test set and bank:"`
	Order        string   `enum:"conflict,free,serial," default:"" placeholder:"conflict|free|serial" help:"The commands of a set run concurrently, up to the next fault command such as F(n1). This flag says in which order they may take effect: conflict (each waits for earlier ones that share an item), free (any order) or serial (one after the other). Default: that of the course file, else conflict."`
	Semantics    string   `enum:"strict,course," default:"" placeholder:"strict|course" help:"Which outcomes count as right. strict follows the protocol. course has lenient rules: a bank may also abort a transfer whose item is locked, and answer a read without a majority. Default: what the course file says, else strict. In a project with a paxbank.yaml, --update also keeps the rows that only the lenient rules allow."`
	Why          bool     `help:"Print a table with the right outcome of every command and the reason for it."`
	Update       bool     `help:"Write the expected file, or bring it up to date, and show what changed. It keeps your points, comments and rows about speed, and a copy of the old file. If the file has rows for only some of the results, no rows are added for the others."`
	AllRows      bool     `help:"With --update: also add a row for every result that has none."`
	Expected     string   `placeholder:"FILE" help:"With --update: the expected file to write (default: NAME.expected.csv beside NAME.csv)."`
	DryRun       bool     `help:"With --update: only show the changes, and write nothing."`
	Points       *float64 `placeholder:"N" help:"With --update: spread a total of N points over the rows, in proportion to the points that they have."`
	NewBank      bool     `help:"With --update: ignore the bank that the file was written for, and rewrite it for that of this command."`
	Results      string   `default:"results" env:"PAXBANK_RESULTS" placeholder:"DIR" help:"With --update: the directory in which the old file is kept (default: results)."`
}

// maxPoints bounds --points, so that sums of fractions stay exact.
const maxPoints = 1e6

// run prints the right results of the test sets, or writes them to their expected files.
func (c *expectCommand) run(d *cli) (int, error) {
	if err := c.checkFlags(); err != nil {
		return result.ExitUsage, err
	}

	// The results follow from the test set alone, and are needed most when the old expected file is wrong.
	c.ExpectedFile, c.SkipExpected, c.ReplacesBank = c.Expected, true, c.NewBank
	plans, err := d.plans(&c.Options, c.TestSets)
	if err != nil {
		return result.ExitUsage, err
	}

	step := c.print
	if c.Update {
		step = c.update
	}
	for _, p := range plans {
		if code, err := step(d, p); err != nil {
			return code, err
		}
	}
	return result.ExitPass, nil
}

func (c *expectCommand) checkFlags() error {
	ofUpdate := cmp.Or(textfmt.If(c.AllRows, "--all-rows"), textfmt.If(c.Expected != "", "--expected"), textfmt.If(c.DryRun, "--dry-run"),
		textfmt.If(c.Points != nil, "--points"), textfmt.If(c.NewBank, "--new-bank"))
	switch {
	case c.Update && c.Why:
		return usage("--why prints the reasons, and --update writes the expected file: give one of them")
	case !c.Update && ofUpdate != "":
		return usage("%s is about the file that --update writes: add --update", ofUpdate)
	case c.Points != nil && !(*c.Points >= 0.01 && *c.Points <= maxPoints): // NaN is not in the range
		return usage("--points %v: give a number from 0.01 to %.0f", *c.Points, maxPoints)
	}
	if at := slices.IndexFunc(c.TestSets, isDirectory); at >= 0 {
		return usage("%s is a directory. The right results follow from the test set, so expect needs no run.\n%s",
			c.TestSets[at], waysToCompare())
	}
	return nil
}

// print prints the right results of the selected sets of a plan.
func (c *expectCommand) print(d *cli, p *plan.Plan) (int, error) {
	d.briefNotes(p)
	whole, err := c.withEarlierSets(d, p)
	if err != nil {
		return result.ExitUsage, err
	}

	header := expectfile.Header
	rules := p.Decide(setting.Question{Program: setting.Reference, Flags: setting.Rules{Order: c.Order, Semantics: c.Semantics}})
	err = expectfile.Predict(whole, rules.Order, rules.Semantics, func(position int, e *oracle.Expectation) error {
		set := &whole.Sets[position]
		if !updating.IsSelected(p, set) {
			return nil
		}
		if c.Why {
			return c.reasons(d.stdout, set, e)
		}
		_, err := io.WriteString(d.stdout, header+e.CSV(false))
		header = ""
		return err
	})
	if err != nil {
		return result.ExitInternal, err
	}

	err = noteUnpredictable(d, whole, p)
	return codeOf(err), err
}

// noteUnpredictable says why some of the selected sets have no prediction. It is an error if none has one.
func noteUnpredictable(d *cli, whole, selected *plan.Plan) error {
	var obstacles []string
	for i := range whole.Sets {
		if why := expectfile.Unpredictable(whole, i); why != "" && updating.IsSelected(selected, &whole.Sets[i]) {
			obstacles = append(obstacles, why)
		}
	}
	d.noteEach(obstacles...)
	if len(obstacles) == len(selected.Sets) {
		return usage("no set can be predicted. A run still checks that no money is lost and that the nodes agree")
	}
	return nil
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
