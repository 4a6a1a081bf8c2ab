package cli

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/cause"
	"paxbank/client/check"
	"paxbank/client/escape"
	"paxbank/client/internal/format"
	"paxbank/client/plan"
	"paxbank/client/record"
	"paxbank/client/report"
	"paxbank/client/transcript"
)

// transcriptCommand is `client transcript`.
type transcriptCommand struct {
	TestSet      string   `arg:"" name:"testset" placeholder:"TESTSET.csv" help:"Test set (CSV) that the programs ran."`
	Outputs      []string `arg:"" name:"output" placeholder:"OUTPUT.txt" help:"What the programs printed, a file for each."`
	plan.Options `group:"Test set and bank:"`
	Order        string `enum:"conflict,free,serial," default:"" placeholder:"conflict|free|serial" help:"In which order commands that share an item took effect: as in the file (conflict, serial), or any (free). Default: that of the course, else free."`
	Semantics    string `enum:"strict,course," default:"" placeholder:"strict|course" help:"Which outcomes are permitted, as for run. Default: that of the course, else course."`
	Console      string `placeholder:"FILE" help:"Patterns for output in an unusual form (YAML, docs/console-output.md)."`
	JSON         bool   `name:"json" help:"Print the verdicts as JSON."`
}

// maxTranscript is the maximum size of an output.
const maxTranscript = 64 << 20

// judged is the verdict on an output.
type judged struct {
	Output    string        `json:"output"`
	Verdict   check.Verdict `json:"verdict"`
	Passed    int           `json:"passed"`
	NotJudged []check.Gap   `json:"not_judged,omitempty"`
	Sets      []judgedSet   `json:"sets"`
}

type judgedSet struct {
	Set       int           `json:"set"`
	Verdict   check.Verdict `json:"verdict"`
	Checks    []check.Check `json:"checks"`
	Causes    []check.Cause `json:"causes,omitempty"`
	NotJudged []check.Gap   `json:"not_judged,omitempty"`
	record    record.Set
}

func (c *transcriptCommand) run(d *cli) (int, error) {
	plans, err := d.plans(&c.Options, []string{c.TestSet})
	if err != nil {
		return check.ExitUsage, err
	}
	p, console := plans[0], &transcript.Console{}
	if c.Console != "" {
		if console, err = readConsole(c.Console); err != nil {
			return check.ExitUsage, err
		}
	}
	run := printedRun(p, c.Order, c.Semantics)
	// The output may also have the sets that --sets leaves out.
	whole := c.Options
	whole.Sets = ""
	if all, err := whole.Read(c.TestSet); err == nil && len(all.Sets) > len(p.Sets) {
		run = printedRun(all, c.Order, c.Semantics)
		for i := range p.Sets {
			run.Only = append(run.Only, p.Sets[i].Number)
		}
	}
	var results []judged
	for _, path := range c.Outputs {
		data, err := plan.ReadFile(path, maxTranscript)
		if err != nil {
			return check.ExitUsage, usage("output %s: %w", path, err)
		}
		results = append(results, judge(path, run.Read(console, string(data))))
	}
	d.note("%s", p.Bank)
	for _, w := range p.Warnings {
		d.note("%s", w)
	}
	code := check.ExitPass
	for k := range results {
		code = maxSeverity(code, check.ExitCode(&record.Run{}, check.RunVerdict{Verdict: results[k].Verdict}))
	}
	if console.Prompt == nil && slices.ContainsFunc(results, func(r judged) bool { return r.silent() != nil }) {
		defer d.note("If an output has what was typed, --console FILE with prompt, next and ask says which set and item its balances belong to (docs/console-output.md).")
	}
	if c.JSON {
		return code, format.JSON(d.stdout, results)
	}
	columns, _ := report.Size(d.stdout)
	out := report.Fit(d.stdout, columns)
	for k := range results {
		if err := results[k].print(out); err != nil {
			return check.ExitInternal, fmt.Errorf("printing: %w", err)
		}
	}
	return code, nil
}

// printedRun returns what a program ran that prints its balances.
func printedRun(p *plan.Plan, order, semantics string) *transcript.Run {
	run := &transcript.Run{Order: cmp.Or(order, p.Order, record.OrderFree), Semantics: cmp.Or(semantics, p.Semantics, record.SemanticsCourse), Keep: p.KeepState, Rules: p.Rules}
	for i := range p.Sets {
		run.Sets, run.On = append(run.Sets, &p.Sets[i].Set), append(run.On, p.Sets[i].Topology)
	}
	return run
}

// judge checks the balances of an output.
func judge(path string, sets []record.Set) judged {
	r, verdicts := judged{Output: path}, cause.JudgeRun(sets, nil)
	for i, v := range verdicts {
		if v.Verdict == check.Pass {
			r.Passed++
		}
		r.Sets = append(r.Sets, judgedSet{v.Set, v.Verdict, v.Checks, v.Causes, v.NotJudged, sets[i]})
	}
	all := check.Combine(verdicts)
	r.Verdict, r.NotJudged = all.Verdict, all.NotJudged
	return r
}

// silent returns the numbers of the sets without balances.
func (r *judged) silent() (sets []string) {
	for i := range r.Sets {
		if r.Sets[i].record.Console.Read == 0 {
			sets = append(sets, strconv.Itoa(r.Sets[i].Set))
		}
	}
	return sets
}

// maxMistakes is the number of wrong or missing balances that are printed for a set.
const maxMistakes = 5

// print prints what is wrong or missing, and the verdict.
func (r *judged) print(w io.Writer) error {
	var b strings.Builder
	for i := range r.Sets {
		v := &r.Sets[i]
		if v.record.Console.Read == 0 {
			continue
		}
		for _, c := range v.Causes {
			fmt.Fprintf(&b, "%s: set %d fails: %s\n", r.Output, v.Set, c.Title)
			if c.Suspects != nil {
				fmt.Fprintf(&b, "    %s\n", escape.Text(c.Evidence))
			}
		}
		shown := 0
		for k := range v.Checks {
			if c := &v.Checks[k]; c.Verdict != check.Pass {
				if shown++; shown <= maxMistakes {
					r.mistake(&b, &v.record, c)
				}
			}
		}
		if shown > maxMistakes {
			fmt.Fprintf(&b, "%s: set %d: %d more items are wrong or missing\n", r.Output, v.Set, shown-maxMistakes)
		}
	}
	if silent := r.silent(); silent != nil {
		fmt.Fprintf(&b, "%s: no balances were found of set %s\n", r.Output, strings.Join(silent, ", "))
		if i := slices.IndexFunc(r.Sets, func(s judgedSet) bool { return s.record.Console.Read == 0 && s.record.Console.End != "" }); i >= 0 {
			fmt.Fprintf(&b, "%s: set %d: this was not understood:\n", r.Output, r.Sets[i].Set)
			for line := range strings.SplitSeq(r.Sets[i].record.Console.End, "\n") {
				fmt.Fprintf(&b, "    %s\n", escape.Text(line))
			}
		}
	}
	for _, gap := range r.NotJudged {
		fmt.Fprintf(&b, "%s: %s\n", r.Output, gap)
	}
	fmt.Fprintf(&b, "%s: %s, %d of %d sets passed\n", r.Output, r.Verdict, r.Passed, len(r.Sets))
	_, err := io.WriteString(w, b.String())
	return err
}

// mistake prints a check that did not pass: with the line of the output, if a balance is wrong.
func (r *judged) mistake(b *strings.Builder, set *record.Set, c *check.Check) {
	text, _, _ := strings.Cut(c.Message, "\n")
	for _, p := range set.Console.Balances {
		if len(c.Balances) > 0 && p.Item == c.Item && p.Node == c.Balances[0].Node {
			text = "item " + set.Topology.ItemName(c.Item) + " is " + c.Actual
			if len(c.Nodes) > 0 {
				text += " on " + strings.Join(c.Nodes, " ")
			}
			text += ", want " + c.Expected
			fmt.Fprintf(b, "%s:%d: set %d: %s\n    %s\n", r.Output, p.Line, set.Set.Number, escape.Text(text), escape.Text(p.Text))
			return
		}
	}
	fmt.Fprintf(b, "%s: set %d: %s\n", r.Output, set.Set.Number, escape.Text(text))
}
