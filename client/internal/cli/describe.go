package cli

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"paxbank/client/check"
	"paxbank/client/escape"
	"paxbank/client/grade"
	"paxbank/client/harness"
	"paxbank/client/internal/invoked"
	"paxbank/client/sandbox"
	"paxbank/client/transcript"
)

// describeCommand is `client describe`.
type describeCommand struct {
	Submission string `arg:"" placeholder:"NAME" help:"A submission of the class by its name, or the path of one that is not graded yet."`
	Suite      string `required:"" placeholder:"SUITE.yaml" help:"Suite file (docs/suites.md)."`
	Build      string `placeholder:"CMD" help:"Build the submission with this. Default: the command of its manifest or of the suite."`
	startFlags
	Fetch        bool              `help:"Download the dependencies that the submission declares."`
	Dependencies string            `placeholder:"DIR" help:"Directory of the downloaded dependencies (default: .dependencies in the results)."`
	Sandbox      string            `enum:"auto,none,permissions,required" default:"auto" help:"The sandbox, as for grade: auto, permissions, required or none."`
	Provide      map[string]string `mapsep:"none" placeholder:"NAME=PATH" help:"Copy this file or directory into the submission, as for grade. May be repeated."`
	Env          map[string]string `mapsep:"none" placeholder:"NAME=VALUE" help:"Environment variable for the build and the programs, as for grade. May be repeated."`
	Results      string            `default:"results" env:"PAXBANK_RESULTS" placeholder:"DIR" help:"Directory of the results, with the class in DIR/class/SUITE (default: results)."`
}

func (c *describeCommand) run(d *cli) (int, error) {
	opened, err := c.open(d)
	if err != nil {
		return check.ExitUsage, &exitError{check.ExitUsage, err}
	}
	defer opened.Close() // only a temporary copy would stay
	in := bufio.NewReader(d.stdin)
	base, given, err := c.commands(d, in, opened)
	if err != nil {
		return check.ExitUsage, &exitError{check.ExitUsage, err}
	}
	ctx, stop := d.interruptible()
	policy, err := opened.Built(ctx, cmp.Or(given.Build, opened.Build), base)
	if stop(); err != nil {
		return check.ExitNodes, &exitError{check.ExitNodes, err}
	}
	d.note("The program gets %s.", filepath.Base(opened.Plan.Path))
	p, confirmed, err := (&learning{plan: opened.Plan, base: base, given: given, sandbox: policy, in: in}).run(d)
	if err != nil {
		return codeOf(err), err
	}
	if _, err := reportSession(d, p, confirmed); err != nil {
		d.note("%v", err)
	}
	fmt.Fprint(d.stdout, p.YAML(""))
	return c.save(d, opened, p.YAML(""), confirmed)
}

func (c *describeCommand) open(d *cli) (*grade.Opened, error) {
	suite, err := grade.ReadSuite(c.Suite)
	if err == nil {
		err = suite.Add(c.Provide, c.Env)
	}
	if err != nil {
		return nil, err
	}
	if sandbox.Mode(c.Sandbox) == sandbox.None {
		d.note("without a sandbox: the submission runs with all your permissions, and can read and change all your files")
	}
	return grade.OpenSubmission(grade.Options{
		Suite: suite, Dir: filepath.Join(c.Results, "class", harness.Stem(c.Suite)), Sandbox: sandbox.Mode(c.Sandbox), Note: d.note,
		Fetch: c.Fetch, Dependencies: cmp.Or(c.Dependencies, filepath.Join(c.Results, ".dependencies")),
		Speed: grade.Reference, Machine: grade.ReadMachine(), Progress: progressTo(d.stderr, false),
	}, c.Submission)
}

// maxListedFiles fit on a screen together with the questions.
const maxListedFiles = 40

// commands returns the fields that build and start the submission. It asks for them unless the flags give `start`.
func (c *describeCommand) commands(d *cli, in *bufio.Reader, opened *grade.Opened) (string, *transcript.Console, error) {
	base, given, err := c.base([2]string{"build", c.Build})
	if err != nil || given.Start != "" {
		return base, given, err
	}
	files := slices.Clone(opened.Files)
	slices.SortStableFunc(files, func(a, b string) int { return strings.Count(a, "/") - strings.Count(b, "/") })
	if len(files) > maxListedFiles {
		files = append(files[:maxListedFiles], fmt.Sprintf("and %d more", len(files)-maxListedFiles))
	}
	d.note("%s has: %s", escape.Text(opened.Name), escape.Text(strings.Join(files, ", ")))
	d.note("Enter takes what is in brackets, and - takes nothing.")
	var fields [][2]string
	ask := func(key, question, usual string) string {
		if fmt.Fprintf(d.stderr, "%s [%s]: ", question, escape.Text(usual)); err != nil {
			return ""
		}
		var line string
		if line, err = in.ReadString('\n'); errors.Is(err, io.EOF) {
			err = errors.New("the input ended: give the commands with --build, --servers and --start")
		}
		if line = cmp.Or(strings.TrimSpace(line), usual); line == "-" {
			line = ""
		}
		fields = append(fields, [2]string{key, line})
		return line
	}
	known := opened.Console
	if given.Build == "" {
		ask("build", "Command that builds it", opened.Build)
	}
	if given.Servers == nil {
		ask("servers", "Command that starts node {number}, unless the client does", cmp.Or(known.Servers, &transcript.Process{}).Start)
	}
	if start := ask("start", "Command that starts the client, with {testset} for the file", known.Start); !strings.Contains(start, transcript.TestSetPlace) && given.TestSet == "" {
		ask("testset", "Path of its test set, if that is fixed", known.TestSet)
	}
	if err != nil {
		return "", nil, err
	}
	if base, given, err = c.base(append([][2]string{{"build", c.Build}}, fields...)...); err == nil && given.Start == "" {
		err = errors.New("a command must start the client")
	}
	return base, given, err
}

// save writes a confirmed description where the suite finds it, and any other beside that.
func (c *describeCommand) save(d *cli, opened *grade.Opened, text string, confirmed bool) (int, error) {
	path := opened.Description
	if !confirmed {
		path += ".draft"
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return check.ExitUsage, &exitError{check.ExitUsage, err}
	}
	if err := os.Rename(path, path+".old"); err == nil {
		d.note("The earlier one is now %s.", harness.Shown(path+".old"))
	} else if !errors.Is(err, fs.ErrNotExist) {
		return check.ExitUsage, &exitError{check.ExitUsage, err}
	}
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		return check.ExitUsage, &exitError{check.ExitUsage, err}
	}
	if !confirmed {
		d.note("Saved as %s, which the suite does not use. Try again, or correct it and remove .draft from its name.", harness.Shown(path))
		return check.ExitUnknown, nil
	}
	again := []string{invoked.Name(), "grade", "--suite", c.Suite}
	if c.Results != "results" {
		again = append(again, "--results", c.Results)
	}
	for _, source := range opened.Sources {
		again = append(again, harness.Shown(source))
	}
	d.note("Saved as %s. Grade it with:", harness.Shown(path))
	fmt.Fprintln(d.stderr, escape.CommandLine(again))
	return check.ExitPass, nil
}
