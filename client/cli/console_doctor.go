package cli

import (
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"paxbank/client/console/operator"
	"paxbank/client/console/transcript"
	"paxbank/client/harness"
	"paxbank/client/input/plan"
	"paxbank/client/input/testset"
	"paxbank/client/judge/result"
	"paxbank/client/report"
	"paxbank/client/support/invoked"
	"paxbank/client/support/textfmt"
)

// examineConsole is `client doctor --console`.
func (c *doctorCommand) examineConsole(d *cli) (int, error) {
	if c.Console == "" || c.Attach || c.Server || c.NodeCmd != "" {
		return result.ExitUsage, usage("a console is tested with: %s doctor TESTSET.csv --console FILE, and without --attach, --server or --node-cmd", invoked.Command())
	}
	description, err := d.readConsole(c.Console)
	if err != nil {
		return result.ExitUsage, err
	}
	p, err := c.consolePlan(d, description)
	if err != nil {
		return result.ExitUsage, err
	}
	trial := &operator.Trial{Defect: operator.Uncalibrated(description)}
	if trial.Defect == nil {
		if trial, err = c.calibrate(d, p, description); err != nil {
			return codeOf(err), err
		}
	}
	code, text := result.ExitPass, fmt.Sprintf("works: %d of %d balances of the calibration set are right", trial.Right, trial.Read)
	if trial.Defect != nil {
		code, text = result.ExitFail, "does not work; "+trial.Defect.String()
	} else if trial.Mistake != "" {
		code, text = result.ExitFail, "works, and the bank has a bug: it "+trial.Mistake
	}
	d.noteEach(trial.Notes()...)
	if c.JSON {
		return code, textfmt.JSON(d.stdout, trial)
	}
	columns, _ := report.Size(d.stdout)
	_, err = fmt.Fprintf(report.Fit(d.stdout, columns), "%s %s\n", c.Console, text)
	return code, err
}

// consolePlan returns the test set that the calibration imitates: the given one, the program's own,
// or an empty one on the chosen bank.
func (c *doctorCommand) consolePlan(d *cli, description *transcript.Console) (*plan.Plan, error) {
	if p, err := d.modelPlan(c.TestSet, c.consoleDir(c.Console), description, c.Course, c.bankFlags()); p != nil || err != nil {
		return p, err
	}
	d.note("Without a test set of the course, the calibration set has the usual three columns.")
	t, err := c.bank(3, 9000)
	if err != nil {
		return nil, &exitError{result.ExitUsage, err}
	}
	return &plan.Plan{Path: "calibration.csv", File: &testset.File{}, Sets: []plan.Set{{Topology: t}}}, nil
}

func (c *doctorCommand) calibrate(d *cli, p *plan.Plan, description *transcript.Console) (*operator.Trial, error) {
	if err := c.buildConsole(d, c.Console, description.Build); err != nil {
		return nil, err
	}
	dir, err := harness.RunDir(c.Results, "doctor", time.Now())
	if err != nil {
		return nil, &exitError{result.ExitUsage, err}
	}
	o := operator.OptionsFor(p, description)
	o.Dir, o.Logs = harness.BankDirs(dir)
	o.Project, o.Progress = c.consoleDir(c.Console), stepsTo(d)
	calibration, err := transcript.NewCalibration(p.File, o.TestSet, o.Topology, p.KeepState)
	if err != nil {
		return nil, &exitError{result.ExitUsage, err}
	}
	ctx, stop := d.interruptible()
	defer stop()
	trial, err := operator.Diagnose(ctx, o, calibration)
	o.Progress("")
	d.note("logs in %s", filepath.Join(harness.Shown(dir), "nodes"))
	switch {
	case ctx.Err() != nil:
		return nil, &exitError{result.ExitInterrupted, errors.New("the calibration was interrupted")}
	case err != nil:
		return nil, &exitError{result.ExitNodes, err}
	}
	return trial, nil
}
