package cli

import (
	"cmp"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"

	"github.com/alecthomas/kong"

	"paxbank/client/support/invoked"
	"paxbank/client/support/textfmt"
	"paxbank/internal/version"
)

// helpCommand is `client help`.
type helpCommand struct {
	Command []string `arg:"" optional:"" name:"command" placeholder:"COMMAND" help:"The command to explain."`
}

// run prints what --help prints.
func (c *helpCommand) run(d *cli) (int, error) {
	return execute(append(c.Command, "--help"), d.stdin, d.stdout, d.stderr), nil
}

// commandGroups are the commands in the order of the first screen and of docs/reference/cli.md:
// the main job, then what students and teaching staff need for theirs.
var commandGroups = []struct {
	title    string
	commands []string
}{
	{"Run and compare", []string{"run", "testsets", "check", "expect", "view", "diff", "completion"}},
	{"Measure", []string{"bench"}},
	{"Test your bank", []string{"init", "doctor", "console", "shrink", "explore", "adapter"}},
	{"Grade a class", []string{"grade", "describe", "regrade", "transcript"}},
}

// newParser returns the parser of the command line. exited is called after help or the
// version was printed.
func newParser(grammar any, program string, stdout, stderr io.Writer, exited func()) (*kong.Kong, error) {
	parser, err := kong.New(grammar,
		kong.Name(strings.TrimSuffix(filepath.Base(program), ".exe")),
		kong.Vars{"version": version.Line("client")},
		kong.Writers(stdout, stderr),
		kong.Exit(func(int) { exited() }),
		kong.Help(func(o kong.HelpOptions, ctx *kong.Context) error {
			short := slices.Contains(ctx.Args, "-h") && !slices.Contains(ctx.Args, "--help")
			switch c := ctx.Selected(); {
			case c == nil && short:
				return shortOverview(ctx.Stdout, ctx.Model.Node, program)
			case c == nil:
				return overview(ctx.Stdout, ctx.Model.Node, program)
			case short:
				return shortHelp(ctx.Stdout, c, program)
			}
			return kong.DefaultHelpPrinter(o, ctx)
		}),
	)
	if err != nil {
		return nil, err
	}
	parser.Model.HelpFlag.Help = "Show help: -h the usual flags, --help all."
	for _, c := range parser.Model.Children {
		if examples[c.Name] != nil {
			c.Detail = exampleText(program, c.Name)
		}
	}
	return parser, nil
}

// introduction returns what the program is for, and the first commands to type.
func introduction(program string) string {
	first := []example{
		{"testsets", "write the shipped test sets"},
		{"run testsets/course.csv", "run one, and compare the results"},
		{"bench", "measure throughput and latency"},
		{"init my-bank --lang go", "begin a bank of your own"},
	}
	text := "Runs CSV test sets on a distributed bank, checks the results and measures it.\n\n"
	for _, e := range first {
		text += fmt.Sprintf("  %s %-24s  # %s\n", program, e.args, e.what)
	}
	return text
}

// overview prints all commands.
func overview(w io.Writer, model *kong.Node, program string) error {
	var b strings.Builder
	b.WriteString(introduction(program))
	for _, g := range commandGroups {
		fmt.Fprintf(&b, "\n%s\n", g.title)
		for _, name := range g.commands {
			fmt.Fprintf(&b, "  %-10s %s\n", name, commandNamed(model, name).Help)
		}
	}
	fmt.Fprintf(&b, `
paxbank.yaml, here or further up, says how to build and start your bank:

    build: make
    node: ./my-node --id {id} --listen {listen} --data {data}

--node-cmd names another program. Without either, the reference server runs.

%[1]s COMMAND -h    shows examples and the usual flags
%[1]s help COMMAND  shows all flags
%[1]s --version     shows the version
`, program)
	_, err := io.WriteString(w, b.String())
	return err
}

func commandNamed(model *kong.Node, name string) *kong.Node {
	i := slices.IndexFunc(model.Children, func(c *kong.Node) bool { return c.Name == name })
	if i < 0 {
		return nil
	}
	return model.Children[i]
}

// These errors of kong mention its parser. plainUsage replaces them.
var (
	valueMissing  = regexp.MustCompile(`^(--[a-z-]+): expected .* value but got "EOL" \(<EOL>\)$`)
	noDuration    = regexp.MustCompile(`^(--[a-z-]+): expected duration but got ("[^"]*"): .*$`)
	noNumber      = regexp.MustCompile(`^(--[a-z-]+): expected a valid [0-9]+ bit u?int but got ("[^"]*")$`)
	notInEnum     = regexp.MustCompile(`^(\S+) must be one of (.*) but got (".*")$`)
	noArgument    = regexp.MustCompile(`^expected "<([a-z_]+)>`)
	noSuchCommand = regexp.MustCompile(`^unexpected argument (.*?)(, did you mean .*)?$`)
	noFloat       = regexp.MustCompile(`^(--[a-z-]+): expected a float but got ("[^"]*").*$`)
)

// wrongNumber matches what becomes of --cross 50%, --cross 0,50 and --cross 0 50 100.
var wrongNumber = regexp.MustCompile(` is not a (?:whole )?number$|^unexpected argument [0-9]`)

// plainUsage returns the text of a command line error for the user.
func plainUsage(err error, model *kong.Node, args []string) string {
	s := err.Error()
	if advice := adviceFor(s, model, args[0]); advice != "" {
		return advice
	}
	command := commandNamed(model, args[0])
	if m := noArgument.FindStringSubmatch(s); m != nil && command != nil {
		return missingArgument(command, m[1])
	}
	if m := notInEnum.FindStringSubmatch(s); m != nil {
		values := strings.FieldsFunc(m[2], func(r rune) bool { return r == '"' || r == ',' }) // "" only means not given
		s = fmt.Sprintf("%s must be %s, not %s", m[1], textfmt.Join(values, ", ", " or "), m[3])
	}
	if command == nil {
		s = noSuchCommand.ReplaceAllString(s, `there is no command "$1"$2`)
	}
	s = withoutChanceHint(s)
	s = valueMissing.ReplaceAllString(s, "$1 needs a value")
	s = noDuration.ReplaceAllString(s, "$1: $2 is not a duration such as 5s or 500ms")
	s = noNumber.ReplaceAllString(s, "$1: $2 is not a whole number")
	s = noFloat.ReplaceAllString(s, "$1: $2 is not a number")
	if args[0] == "bench" && wrongNumber.MatchString(s) {
		return s + ". Write one plain number, as in --cross 50, or several as in --sweep cross=0,50,100"
	}

	more := "help"
	if command != nil {
		more = "help " + command.Name
	}
	return fmt.Sprintf("%s (see: %s %s)", strings.TrimSuffix(s, "."), invoked.Command(), more)
}

// missingArgument says which argument a command lacks, with an example.
func missingArgument(command *kong.Node, name string) string {
	at := slices.IndexFunc(command.Positional, func(v *kong.Positional) bool { return v.Name == name })
	what := cmp.Or(command.Positional[max(at, 0)].Tag.PlaceHolder, strings.ToUpper(name))
	return fmt.Sprintf("%s needs %s, as in:\n    %s %s", command.Name, what, invoked.Command(), examples[command.Name][0].args)
}
