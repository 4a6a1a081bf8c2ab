package cli

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"paxbank/client/harness"
	"paxbank/client/harness/repeat"
	"paxbank/client/input/plan"
	"paxbank/client/input/setting"
	"paxbank/client/judge/expectfile"
	"paxbank/client/judge/result"
	"paxbank/client/report"
	"paxbank/client/support/escape"
	"paxbank/client/support/invoked"
)

// runOfFiles is what the steps of the run command hand on to each other.
type runOfFiles struct {
	flags *runCommand
	d     *cli
	began time.Time

	budget repeat.Budget // of --repeat
	plans  []*plan.Plan
	bank   harness.Implementation
	// leftOut is the number of sets that --failed does not run again.
	leftOut int
	// codes are the exit codes of the files that were run, and grades their results.
	codes  []int
	grades []*report.Grade
}

// checkFlags refuses flags that do not go together.
func (r *runOfFiles) checkFlags() (err error) {
	switch {
	case len(r.flags.TestSets) == 0:
		return usage("no test set given, for example: %s %s", invoked.Command(), examples["run"][0].here())
	case r.flags.Step && r.flags.JSON:
		return usage("--step and --json exclude each other: --json prints nothing but the summary")
	case r.flags.Quiet && (r.flags.Step || len(r.flags.Print) > 0):
		return usage("--quiet prints no tables: leave --step and --print out")
	case r.flags.JSON && len(r.flags.TestSets) > 1:
		return usage("--json prints one summary: give one test set")
	}
	r.flags.Console = cmp.Or(r.flags.Console, r.flags.ownConsole())
	r.budget, err = r.flags.checkRepeat()
	return cmp.Or(r.flags.harnessFlags.check(), r.flags.checkConsole(r.flags.Console, r.flags.Step), err)
}

// readFiles reads and checks all test sets with their expected files, before anything starts.
func (r *runOfFiles) readFiles() (err error) {
	r.flags.ExpectedFile, r.flags.Use = r.flags.Expected, r.flags.question()
	if r.plans, err = r.d.plans(&r.flags.Options, r.flags.TestSets); err != nil {
		return err
	}
	limitGarbageOfRun(r.plans)
	warnings := expectfile.WarningsBeforeRun
	if r.flags.JSON || r.flags.Repeat != nil { // their output does not end with the mistakes
		warnings = expectfile.Warnings
	}
	for _, p := range r.plans {
		if r.flags.RepeatFailed && p.KeepState {
			return usage("--repeat-failed: the balances of %s are kept from set to set, and a set that depends on an earlier one cannot be repeated alone", p.Path)
		}
		p.Warn(warnings(p, r.flags.Order))
	}
	return nil
}

// question returns what the command line says about the rules of the run.
func (c *runCommand) question() *setting.Question {
	q := &setting.Question{Flags: c.Rules}
	own, _ := findProject() // an error is reported when the files are read
	switch {
	case c.Console != "":
		q.Program = setting.Console
	case c.namesOwnNodes():
		q.Program = setting.Nodes
	case !c.namesProgram():
		q.Program = programOf(own)
	}
	return q
}

// chooseBank finds the nodes or the console to run, and builds them.
func (r *runOfFiles) chooseBank() (err error) {
	r.d.noteRecordedBank(r.plans[0])
	r.bank, err = r.flags.nodesOrConsole(r.d, r.flags.Console, r.plans)
	if err != nil {
		return err
	}
	o := r.flags.harnessFlags.options(r.bank, r.d)
	for _, p := range r.plans {
		if err := o.CheckDelay(p); err != nil {
			return usage("%w", err)
		}
	}
	return nil
}

// beginGitHubSummary begins the report of a step of GitHub Actions, if this is one.
func (r *runOfFiles) beginGitHubSummary() (finish func(), err error) {
	step := report.GitHubFrom(os.Getenv)
	if step == nil {
		return func() {}, nil
	}
	log := r.d.stdout
	if r.flags.JSON {
		log = r.d.stderr
	}
	finish = func() {
		if err := step.Finish(log, r.gradeOfAll()); err != nil {
			r.d.note("%s: GitHub Actions summary: %v", invoked.Name(), err)
		}
	}
	return finish, step.Begin(log)
}

// gradeOfAll joins the grades of the files. A file that was not run keeps the whole from passing.
func (r *runOfFiles) gradeOfAll() *report.Grade {
	grades := slices.Clone(r.grades)
	for _, p := range r.plans[len(grades):] {
		notRun := report.Section{Name: "All sets", TestSet: p.Path, Verdict: result.Unknown, Note: "not run"}
		grades = append(grades, &report.Grade{Suite: p.Path, Verdict: result.Unknown, Sections: []report.Section{notRun}})
	}
	return report.Join(grades)
}

// runEach runs the files in turn, until one has an error or the user ends the run. It returns the most severe
// exit code.
func (r *runOfFiles) runEach(ctx context.Context) (int, error) {
	worst := result.ExitPass
	since := r.began // the first file also took the time to read and to build
	for i, p := range r.plans {
		if i > 0 {
			fmt.Fprintln(r.d.stdout)
		}
		code, quit, err := r.runOne(ctx, p, since)
		since = time.Now()
		r.codes = append(r.codes, maxSeverity(code, codeOf(err)))
		worst = maxSeverity(worst, code)
		switch left := len(r.plans) - i - 1; {
		case err != nil:
			return worst, err
		case ctx.Err() != nil:
			return maxSeverity(worst, result.ExitInterrupted), nil
		case quit && left > 0:
			r.d.note("quit: %d more test sets (files) were not run", left)
			return maxSeverity(worst, result.ExitUnknown), nil
		}
	}
	return worst, nil
}

func (r *runOfFiles) runOne(ctx context.Context, p *plan.Plan, since time.Time) (code int, quit bool, err error) {
	if r.flags.Repeat == nil {
		return r.flags.runPlan(ctx, r.d, p, r.bank, since, &r.grades)
	}
	r.grades = append(r.grades, &report.Grade{Suite: p.Path, Verdict: result.Unknown}) // a series has no points
	code, err = r.flags.runRepeated(ctx, r.d, p, r.bank, r.budget)
	return code, false, err
}

// printFiles ends a run of several files with one verdict for all. codes are the exit codes of those that were run.
// partial says that --failed has left sets out.
func printFiles(out *os.File, plans []*plan.Plan, codes []int, partial bool, took time.Duration) {
	verdict := result.Pass
	var others []string
	for i, p := range plans {
		switch {
		case i >= len(codes):
			others = append(others, p.Path+" (not run)")
		case codes[i] == result.ExitFail:
			verdict, others = result.Fail, append(others, p.Path+" (fail)")
		case codes[i] != result.ExitPass:
			others = append(others, p.Path+" (unknown)")
		}
	}
	if verdict == result.Pass && others != nil {
		verdict = result.Unknown
	}
	line := fmt.Sprintf("All files: %s, %d of %d passed, %.1f s", verdict, len(plans)-len(others), len(plans), took.Seconds())
	if partial && verdict == result.Pass {
		line = fmt.Sprintf("All files: no failure in the sets that ran, %.1f s", took.Seconds())
	}
	if others != nil {
		line += "; not passed: " + strings.Join(others, ", ")
	}
	columns, _ := report.Size(out)
	fmt.Fprintf(out, "\n%s\n", report.Wrap(escape.Text(line), columns))
}
