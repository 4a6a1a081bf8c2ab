package cli

import (
	"fmt"
	"io"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"paxbank/client/harness"
	"paxbank/client/internal/invoked"
)

// helpCommand is `client help`.
type helpCommand struct {
	Command []string `arg:"" optional:"" name:"command" placeholder:"COMMAND" help:"The command to explain."`
}

// run prints what --help prints.
func (c *helpCommand) run(d *cli) (int, error) {
	return execute(append(c.Command, "--help"), d.stdin, d.stdout, d.stderr), nil
}

// commandGroups are the commands in the order of the first screen and of docs/cli.md:
// first those for students, then those for teaching staff.
var commandGroups = []struct {
	title    string
	commands []string
}{
	{"Test your bank", []string{"init", "testsets", "run", "doctor", "shrink", "explore", "view", "expect", "diff", "adapter"}},
	{"Grade a class", []string{"grade", "regrade", "transcript", "console", "check"}},
	{"Measure", []string{"bench"}},
}

// example is a command line that works as written in the root of the repository.
type example struct{ args, what string }

// examples are printed by the help of every command.
var examples = map[string][]example{
	"init": {
		{"init my-bank --lang go", "in Go"},
		{"init my-bank --lang node", "in Node.js"},
	},
	"testsets": {
		{"testsets", "into ./testsets"},
		{"testsets my-tests", "into another directory"},
	},
	"run": {
		{"run testsets/course.csv", "run all sets"},
		{"run testsets/course.csv --sets 4 --step", "run set 4, then ask for balances and logs"},
		{"run testsets/steps/1-one-node.csv --watch", "build and run again when a file changes"},
		{"run lab3.csv --console lab3.console.yaml", "a program with a console of its own"},
	},
	"doctor": {
		{"doctor", "two clusters of three nodes"},
		{"doctor --course sbu-2024-3", "the bank of a course"},
		{"doctor --clusters 1 --nodes-per-cluster 1", "a bank of one node, the first step"},
	},
	"shrink": {
		{"shrink testsets/course.csv", "reduce the first set that fails"},
		{"shrink testsets/course.csv --sets 4 --budget 1m", "reduce set 4, for a minute"},
	},
	"explore": {
		{"explore --budget 10s", "search for ten seconds"},
		{"explore --seed 2 --schedules 5 --restarts", "five other schedules, also with restarts"},
	},
	"expect": {
		{"expect testsets/course.csv", "as an expected file"},
		{"expect testsets/course.csv --sets 4 --why", "with the reasons"},
	},
	"view": {
		{"view", "the last run"},
		{"view results/sample --export trace.json", "for ui.perfetto.dev"},
	},
	"diff": {
		{"diff testsets/course.csv", "the bank of paxbank.yaml and the reference server"},
		{`diff testsets/course.csv --b "bin/server --id {id} --listen {listen} --data {data}"`, "any two programs"},
	},
	"adapter": {
		{"adapter --id {id} --listen {listen} --data {data} python3 node.py", "as the node command in paxbank.yaml"},
		{"adapter --id n1 --listen 127.0.0.1:7001 --data n1 java Node", "one node, by hand"},
	},
	"grade": {
		{"grade submissions/* --suite examples/class/suite.yaml --fetch", "directories and archives, with their dependencies"},
		{"grade --suite examples/class/suite.yaml --roster roster.csv", "fill in the table of a course site"},
		{"grade submissions/* --suite examples/class/suite.yaml --shard 1/4", "a quarter of them, on one of four machines"},
		{"grade merge --suite examples/class/suite.yaml", "put the shards together"},
		{"grade --check --suite examples/class/suite.yaml", "only check the suite and this machine"},
	},
	"regrade": {
		{"regrade results/course/latest", "the last run of course.csv"},
		{"regrade results/sample --expected testsets/walkthrough.expected.csv", "with other expected values"},
	},
	"transcript": {
		{"transcript testsets/walkthrough.csv results/sample/summary.txt", "the output of one program"},
		{"transcript testsets/course.csv submissions/*/output.txt --console console.yaml", "of a class, in the form of its console"},
	},
	"console": {
		{"console lab3.csv --learn --start './client {testset}' -o lab3.console.yaml", "type, and get a description"},
		{"console lab3.csv --learn --from typescript", "of a saved session"},
	},
	"check": {
		{"check testsets/course.csv", "print the test set as it is understood"},
		{"check testsets/course.csv testsets/walkthrough.csv --quiet", "only errors and warnings"},
	},
	"bench": {
		{"bench --duration 20s", "transfers within clusters, as many as possible"},
		{"bench smallbank --rate 2000", "a known workload at a given load"},
		{"bench --reshard 10s", "throughput before, while and after items move"},
		{"bench --repeat 6 --compare results/bench/latest", "compare with the last benchmark"},
	},
}

// exampleText returns the examples of a command, for a program with the given name.
func exampleText(program, command string) string {
	var b strings.Builder
	b.WriteString("Examples:\n")
	for _, e := range examples[command] {
		fmt.Fprintf(&b, "\n\t# %s\n\t%s %s", e.what, program, e.args)
	}
	return b.String()
}

// newParser returns the parser of the command line. exited is called after help or the
// version was printed.
func newParser(cl *commandLine, program string, stdout, stderr io.Writer, exited func()) (*kong.Kong, error) {
	parser, err := kong.New(cl,
		kong.Name(strings.TrimSuffix(filepath.Base(program), ".exe")),
		kong.Vars{"version": version()},
		kong.Writers(stdout, stderr),
		kong.Exit(func(int) { exited() }),
		kong.Help(func(o kong.HelpOptions, ctx *kong.Context) error {
			if ctx.Selected() == nil {
				return firstScreen(ctx.Stdout, ctx.Model.Node, program)
			}
			return kong.DefaultHelpPrinter(o, ctx)
		}),
	)
	if err != nil {
		return nil, err
	}
	for _, c := range parser.Model.Children {
		if examples[c.Name] != nil {
			c.Detail = exampleText(program, c.Name)
		}
	}
	return parser, nil
}

// release is the version of a released program, as Main got it.
var release string

func version() string {
	name := "paxbank client"
	if release != "" {
		name += " " + release
	}
	commit := harness.Commit()
	if commit == "" {
		commit = "unknown"
	}
	return fmt.Sprintf("%s, commit %s, %s, %s/%s", name, commit, runtime.Version(), runtime.GOOS, runtime.GOARCH)
}

// firstScreen prints what the client is for and its commands.
func firstScreen(w io.Writer, model *kong.Node, program string) error {
	var b strings.Builder
	b.WriteString("Tests and grades distributed banks: sharded, replicated, with transactions.\n\n")
	first := []example{
		{"init my-bank --lang go", "begin a bank of your own"},
		{"run testsets/course.csv", "run a test set"},
		{"run testsets/course.csv --watch", "after every change"},
		{"doctor", "see what is missing"},
	}
	width := 0
	for _, e := range first {
		width = max(width, len(e.args))
	}
	for _, e := range first {
		fmt.Fprintf(&b, "  %s %-*s  # %s\n", program, width, e.args, e.what)
	}
	for _, g := range commandGroups {
		fmt.Fprintf(&b, "\n%s\n", g.title)
		for _, name := range g.commands {
			fmt.Fprintf(&b, "  %-10s %s\n", name, commandNamed(model, name).Help)
		}
	}
	fmt.Fprintf(&b, `
The bank is the one that paxbank.yaml in this directory names:

    build: make
    node: ./my-node --id {id} --listen {listen} --data {data}

or the one of --node-cmd; without both it is the reference server.

%s help COMMAND  explains a command, with examples.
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
	valueMissing = regexp.MustCompile(`^(--[a-z-]+): expected .* value but got "EOL" \(<EOL>\)$`)
	noDuration   = regexp.MustCompile(`^(--[a-z-]+): expected duration but got ("[^"]*"): .*$`)
	noNumber     = regexp.MustCompile(`^(--[a-z-]+): expected a valid [0-9]+ bit int but got ("[^"]*")$`)
	unknownWord  = regexp.MustCompile(`^(?:unknown flag|unexpected argument) (\S+)$`)
)

// plainUsage returns the text of a command line error for the user, with the command or
// flag that comes closest to an unknown one.
func plainUsage(err error, model *kong.Node, args []string) string {
	s := err.Error()
	s = valueMissing.ReplaceAllString(s, "$1 needs a value")
	s = noDuration.ReplaceAllString(s, "$1: $2 is not a duration such as 5s or 500ms")
	s = noNumber.ReplaceAllString(s, "$1: $2 is not a whole number")
	command := commandNamed(model, args[0])
	// kong suggests only what differs by two letters.
	if m := unknownWord.FindStringSubmatch(s); m != nil {
		var known []string
		switch {
		case command == nil:
			for _, c := range model.Children {
				known = append(known, c.Name)
			}
		case strings.HasPrefix(m[1], "--"):
			for _, f := range command.Flags {
				if !f.Hidden {
					known = append(known, "--"+f.Name)
				}
			}
		}
		if near := nearest(m[1], known); near != "" {
			s += fmt.Sprintf(", did you mean %q?", near)
		}
	}
	more := "help"
	if command != nil {
		more = "help " + command.Name
	}
	return fmt.Sprintf("%s (see: %s %s)", strings.TrimSuffix(s, "."), invoked.Command(), more)
}

// nearest returns the word that needs the fewest changes to become s, or "" if more than
// half of its letters would change.
func nearest(s string, words []string) string {
	s = strings.TrimPrefix(s, "--")
	best, fewest := "", len(s)/2+1
	for _, w := range words {
		if n := changes(s, strings.TrimPrefix(w, "--")); n < fewest {
			best, fewest = w, n
		}
	}
	return best
}

// changes returns how many letters have to be inserted, removed or replaced to turn a into
// b (the Levenshtein distance).
func changes(a, b string) int {
	row := make([]int, len(b)+1)
	for j := range row {
		row[j] = j
	}
	for i := range len(a) {
		diagonal := row[0]
		row[0] = i + 1
		for j := range len(b) {
			replace := diagonal
			if a[i] != b[j] {
				replace++
			}
			diagonal = row[j+1]
			row[j+1] = min(replace, row[j]+1, row[j+1]+1)
		}
	}
	return row[len(b)]
}
