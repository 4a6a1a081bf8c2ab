package cli

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"strings"

	"paxbank/client/console/describe"
	"paxbank/client/console/recipe"
	"paxbank/client/console/transcript"
	"paxbank/client/input/plan"
	"paxbank/client/input/project"
	"paxbank/client/judge/result"
	"paxbank/client/support/sandbox"
)

// consoleCommand is `client console`.
type consoleCommand struct {
	TestSet      string `arg:"" name:"testset" placeholder:"TESTSET.csv" help:"Test set (CSV) that the program runs."`
	plan.Options `group:"Test set and bank:"`
	Learn        bool `required:"" help:"Learn the description of a console while you operate it: run two sets, and print a few balances after each."`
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
		return result.ExitUsage, &exitError{result.ExitUsage, err}
	}
	keyboard := d.keyboard()
	defer keyboard.Close()
	if given.Start == "" && c.From == "" && !keyboard.Person {
		return result.ExitUsage, usage("say where the session comes from: --start 'CMD {testset}' starts the program, --from FILE reads a saved session")
	}
	plans, err := d.plans(&c.Options, []string{c.TestSet})
	if err != nil {
		return result.ExitUsage, err
	}
	if plans[0].Rules.LocalExecution {
		d.note("%s", judgedInPart)
	}
	live := keyboard.Person && c.From == ""
	path := ""
	if live {
		path = c.Output
	}
	s, err := d.newRecorder(plans[0], c.project(d), keyboard, path, base)
	if err != nil {
		return result.ExitUsage, &exitError{result.ExitUsage, err}
	}
	defer s.close(d)
	if err := s.Resume(false); err != nil {
		return result.ExitUsage, &exitError{result.ExitUsage, err}
	}
	ctx, stop := d.interruptible()
	defer stop()
	if err := c.hold(ctx, s); err != nil {
		return s.failure(ctx, d, err)
	}
	if live {
		return c.finishLive(d, s)
	}
	p, confirmed := s.confirm(ctx, d)
	if ctx.Err() != nil {
		return result.ExitInterrupted, c.write(d, p.YAML(""))
	}
	if err := c.write(d, p.YAML("")); err != nil {
		return result.ExitUsage, err
	}
	return reportSession(d, p, confirmed)
}

// project returns the one in the working directory.
func (c *consoleCommand) project(d *cli) describe.Project {
	p := describe.Project{Build: func(ctx context.Context, command, _ string) (*sandbox.Policy, error) {
		if command == "" {
			return nil, nil
		}
		d.note("building: %s", command)
		return nil, project.Build(ctx, cmp.Or(c.Console, "console.yaml"), command, ".")
	}}
	p.Name, p.Source = "This directory", recipe.Read(os.DirFS("."))
	p.Read = func(name string) (string, error) { return describe.ReadIn(".", name) }
	p.Files = p.Source.Files()
	return p
}

// hold lets the user type, or reads a saved session.
func (c *consoleCommand) hold(ctx context.Context, s *learning) error {
	if c.From == "" {
		return s.Hold(ctx)
	}
	data, err := plan.ReadFile(c.From, maxTranscript)
	if err != nil {
		return usage("--from %s: %w", c.From, err)
	}
	s.Draft.Recording = transcript.SavedSession(string(data), s.Run)
	return s.Build(ctx)
}

// finishLive writes the description of a person's recording.
func (c *consoleCommand) finishLive(d *cli, s *learning) (int, error) {
	text, done, err := s.result(d)
	if err == nil {
		err = c.write(d, text)
	}
	if err == nil && c.Output != "" {
		d.note("Saved as %s.", c.Output)
		err = describe.RemoveDraft(c.Output, done...)
	}
	if err != nil {
		return codeOf(err), err
	}
	return result.ExitPass, nil
}

func (c *consoleCommand) write(d *cli, text string) error {
	if c.Output == "" {
		fmt.Fprint(d.stdout, text)
	} else if err := replaceDescription(d, c.Output, text); err != nil {
		return usage("--output: %w", err)
	}
	return nil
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
			text += transcript.TextField(flag[0], flag[1]).Text + "\n"
		}
	}
	given, err = transcript.ParseConsole(cmp.Or(c.Console, "the flags"), []byte(cmp.Or(text, "{}")))
	return text, given, err
}
