package cli

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"paxbank/client/console/transcript"
	"paxbank/client/input/plan"
	"paxbank/client/input/setting"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/report"
	"paxbank/client/support/textfmt"
	"paxbank/internal/textfile"
)

// transcriptCommand is `client transcript`.
type transcriptCommand struct {
	TestSet      string   `arg:"" name:"testset" placeholder:"TESTSET.csv" help:"Test set (CSV) that the programs ran."`
	Outputs      []string `arg:"" name:"output" placeholder:"OUTPUT.txt" help:"What the programs printed, a file for each."`
	plan.Options `group:"Test set and bank:"`
	Order        string `enum:"conflict,free,serial," default:"" placeholder:"conflict|free|serial" help:"In which order commands that share an item took effect: as in the file (conflict, serial), or any (free). Default: that of the course, else free."`
	Semantics    string `enum:"strict,course," default:"" placeholder:"strict|course" help:"Which outcomes are permitted, as for run. Default: that of the course, else course."`
	Console      string `placeholder:"FILE" help:"Patterns for unusual output (YAML, docs/reference/console-output.md)."`
	JSON         bool   `name:"json" help:"Print the verdicts as JSON."`
}

// maxTranscript is the maximum size of an output.
const maxTranscript = 64 << 20

func (c *transcriptCommand) run(d *cli) (int, error) {
	plans, err := d.plans(&c.Options, []string{c.TestSet})
	if err != nil {
		return result.ExitUsage, err
	}
	p, console := plans[0], &transcript.Console{}
	if c.Console != "" {
		if console, err = d.readConsole(c.Console); err != nil {
			return result.ExitUsage, err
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
	var results []printoutVerdict
	var unread []error
	for _, path := range c.Outputs {
		verdict, err := judgeOutput(path, run, console)
		if err != nil {
			unread = append(unread, fmt.Errorf("output %s: %w", path, err))
			continue
		}
		results = append(results, verdict)
	}
	if results == nil {
		return result.ExitUsage, usage("%w", errors.Join(unread...))
	}
	code, err := c.print(d, p, console, results)
	if unread != nil {
		return result.ExitUsage, usage("%w", errors.Join(append(unread, err)...))
	}
	return code, err
}

// judgeOutput judges a saved output, unless it cannot be read.
func judgeOutput(path string, run *transcript.Run, console *transcript.Console) (printoutVerdict, error) {
	data, err := plan.ReadFile(path, maxTranscript)
	if err != nil {
		return printoutVerdict{}, err
	}
	verdict := judgePrintout(path, run.Read(console, string(data)))
	text, err := textfile.Read(data)
	// A program may print a zero byte by mistake, so one counts only if nothing was understood.
	isStrayZero := errors.Is(err, textfile.ErrBinary) && len(verdict.Silent()) < len(verdict.Sets)
	if err != nil && !isStrayZero {
		return printoutVerdict{}, fmt.Errorf("line %d: %w (save the file as UTF-8)", strings.Count(text, "\n")+1, err)
	}
	return verdict, nil
}

// print prints the verdicts, and returns the exit code of the worst.
func (c *transcriptCommand) print(d *cli, p *plan.Plan, console *transcript.Console, results []printoutVerdict) (int, error) {
	d.note("%s", p.Bank)
	d.noteEach(p.Warnings...)
	code := result.ExitPass
	for k := range results {
		code = maxSeverity(code, result.ExitCode(&record.Run{}, result.RunVerdict{Verdict: results[k].Verdict}))
	}
	if console.Prompt == nil && slices.ContainsFunc(results, func(r printoutVerdict) bool { return r.Silent() != nil }) {
		defer d.note("If an output has what was typed, --console FILE with prompt, next and ask says which set and item its balances belong to (docs/reference/console-output.md).")
	}
	if c.JSON {
		return code, textfmt.JSON(d.stdout, results)
	}
	columns, _ := report.Size(d.stdout)
	out := report.Fit(d.stdout, columns)
	for k := range results {
		if err := results[k].Print(out); err != nil {
			return result.ExitInternal, fmt.Errorf("printing: %w", err)
		}
	}
	return code, nil
}

// printedRun returns what a program ran that prints its balances.
func printedRun(p *plan.Plan, order, semantics string) *transcript.Run {
	rules := p.Decide(setting.Question{Program: setting.Console, Flags: setting.Rules{Order: order, Semantics: semantics}})
	run := &transcript.Run{Order: rules.Order, Semantics: rules.Semantics, Keep: p.KeepState, Rules: p.Rules}
	for i := range p.Sets {
		run.Sets, run.On = append(run.Sets, &p.Sets[i].Set), append(run.On, p.Sets[i].Topology)
	}
	return run
}
