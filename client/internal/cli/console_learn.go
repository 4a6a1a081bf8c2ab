package cli

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/mattn/go-isatty"

	"paxbank/client/check"
	"paxbank/client/console"
	"paxbank/client/harness"
	"paxbank/client/internal/invoked"
	"paxbank/client/plan"
	"paxbank/client/sandbox"
	"paxbank/client/transcript"
)

// consoleCommand is `client console`.
type consoleCommand struct {
	TestSet      string `arg:"" name:"testset" placeholder:"TESTSET.csv" help:"Test set (CSV) that the program runs."`
	plan.Options `group:"Test set and bank:"`
	Learn        bool `required:"" help:"Propose a description of a console from a session with it, and confirm it by a replay: run two sets, and print a few balances after each."`
	startFlags
	From   string `placeholder:"FILE" help:"Read a session that was saved, such as by script(1)."`
	Output string `short:"o" placeholder:"FILE" help:"Write the description to a file, and not to standard output."`
}

// startFlags say how the program starts whose console is learned.
type startFlags struct {
	Start   string `placeholder:"\"CMD {testset}\"" help:"Start this program, and type: the session is recorded until the program or the input ends."`
	Servers string `placeholder:"\"CMD {number}\"" help:"Start this for each node first. A line such as '@n1 PrintDB' is typed there."`
	Console string `placeholder:"FILE" help:"A partial description to complete, such as one with build, servers, start and testset."`
}

func (c *consoleCommand) run(d *cli) (int, error) {
	base, given, err := c.base()
	if err != nil {
		return check.ExitUsage, &exitError{check.ExitUsage, err}
	}
	if given.Start == "" && c.From == "" {
		return check.ExitUsage, usage("say where the session comes from: --start 'CMD {testset}' starts the program, --from FILE reads a saved session")
	}
	plans, err := d.plans(&c.Options, []string{c.TestSet})
	if err != nil {
		return check.ExitUsage, err
	}
	if given.Build != "" {
		if err := d.build(c.Console, given.Build); err != nil {
			return codeOf(err), err
		}
	}
	p, confirmed, err := (&learning{plan: plans[0], base: base, given: given, from: c.From, in: d.stdin}).run(d)
	if err != nil {
		return codeOf(err), err
	}
	if c.Output == "" {
		fmt.Fprint(d.stdout, p.YAML(""))
	} else if err := os.WriteFile(c.Output, []byte(p.YAML("")), 0o644); err != nil {
		return check.ExitUsage, usage("--output: %w", err)
	}
	return reportSession(d, p, confirmed)
}

// base returns the fields that the user gave. more are further keys with their values.
func (c *startFlags) base(more ...[2]string) (text string, given *transcript.Console, err error) {
	if c.Console != "" {
		data, err := plan.ReadFile(c.Console, plan.MaxCourse)
		if err != nil {
			return "", nil, fmt.Errorf("--console %s: %w", c.Console, err)
		}
		text = strings.TrimSpace(string(data)) + "\n"
	}
	for _, flag := range append(more, [2]string{"servers", c.Servers}, [2]string{"start", c.Start}) {
		if flag[1] != "" {
			text += fmt.Sprintf("%s: '%s'\n", flag[0], strings.ReplaceAll(flag[1], "'", "''"))
		}
	}
	given, err = transcript.ParseConsole(cmp.Or(c.Console, "the flags"), []byte(cmp.Or(text, "{}")))
	return text, given, err
}

// learning is one session from which a description is learned.
type learning struct {
	plan    *plan.Plan
	base    string // the fields that the user gave
	given   *transcript.Console
	sandbox *sandbox.Policy // or nil
	from    string          // the file of a saved session, or ""
	in      io.Reader       // what the user types
}

func (l *learning) run(d *cli) (best *transcript.Proposal, confirmed bool, err error) {
	dir, err := os.MkdirTemp("", "paxbank-console-")
	if err != nil {
		return nil, false, err
	}
	keep := false
	defer func() {
		if !keep {
			os.RemoveAll(dir)
		}
	}()
	if err := os.Chmod(dir, 0o711); err != nil { // a sandbox may run the program as another user
		return nil, false, err
	}
	o, run := harness.ConsoleOptions(l.plan, l.given, dir), printedRun(l.plan, "", "")
	o.Progress, o.Sandbox = progressTo(d.stderr, false), l.sandbox
	recording, err := l.record(d, o, run)
	if err != nil {
		return nil, false, err
	}
	best, confirmed = confirm(d, o, l.plan, transcript.Proposals(recording, run, l.base))
	if _, err := os.Stat(o.Logs); err == nil && !confirmed {
		keep = true
		d.note("The output of the session and of the replays is in %s.", o.Logs)
	}
	return best, confirmed, nil
}

// record reads a saved session, or lets the user type.
func (l *learning) record(d *cli, o console.Options, run *transcript.Run) (*transcript.Recording, error) {
	if l.from != "" {
		data, err := plan.ReadFile(l.from, maxTranscript)
		if err != nil {
			return nil, usage("--from %s: %w", l.from, err)
		}
		return transcript.SavedSession(string(data), run), nil
	}
	ctx, stop := d.interruptible()
	defer stop()
	person := isatty.IsTerminal(d.stdin.Fd())
	if person {
		d.note("Run two sets with the program. After each, print the balances of a few items, the whole\ndatabase, the views and the speed, as far as it can. Ctrl-D ends the recording.\n")
	}
	r, err := console.Record(ctx, o, l.in, person, d.stderr)
	if fmt.Fprintln(d.stderr); err != nil {
		return nil, &exitError{check.ExitNodes, err}
	}
	return r, nil
}

// confirm returns the proposal that a replay confirms, or else the first one.
func confirm(d *cli, o console.Options, p *plan.Plan, proposals []*transcript.Proposal) (best *transcript.Proposal, confirmed bool) {
	ctx, stop := d.interruptible()
	defer stop()
	o.Progress = stepsTo(d)
	var fault *transcript.Fault
	calibration, err := transcript.NewCalibration(p.File, o.TestSet, o.Topology, p.KeepState)
	if best = proposals[0]; err == nil {
		best, fault, err = console.Confirm(ctx, o, calibration, proposals)
	}
	switch o.Progress(""); {
	case err != nil:
		d.note("Not confirmed by a replay: %v", err)
	case fault != nil:
		d.note("Not confirmed by a replay; %s", fault)
	default:
		d.note("Confirmed by a replay on a calibration set.")
	}
	return best, err == nil && fault == nil
}

// stepsTo returns a progress function for steps that take many seconds each. Without a terminal, each gets a line.
func stepsTo(d *cli) func(string) {
	if isatty.IsTerminal(d.stderr.Fd()) {
		return progressTo(d.stderr, false)
	}
	return func(step string) {
		if step != "" {
			d.note("%s", step)
		}
	}
}

// reportSession says what the session shows when it is read by the description.
func reportSession(d *cli, p *transcript.Proposal, confirmed bool) (int, error) {
	balances, sets := 0, 0
	for _, n := range p.Read {
		balances, sets = balances+n, sets+min(n, 1)
	}
	if balances > 0 {
		d.note("Read back: %d balances in %d of %d sets, %s.", balances, sets, len(p.Read), p.Agreement())
	}
	if missing := p.Console.Missing(); missing != "" {
		d.note("For %s run --console it still lacks %s.", invoked.Name(), missing)
	}
	if balances == 0 && !confirmed {
		return check.ExitUnknown, &exitError{check.ExitUnknown, errors.New("no balance was recognised: name the patterns item, node and balance yourself (docs/console-output.md)")}
	}
	return check.ExitPass, nil
}
