package cli

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"paxbank/client/report"
)

// usualCommands are those that -h explains. It only names the others.
var usualCommands = []string{"run", "expect", "diff", "view", "bench", "init", "shrink", "grade", "console", "describe"}

// usualFlag is a flag as -h shows it, on one line.
type usualFlag struct{ typed, meaning string }

var (
	setsFlag   = usualFlag{"--sets 1,4-6", "Only these sets."}
	courseFlag = usualFlag{"--course NAME", "Use the bank and the rules of a course."}
	killFlag   = usualFlag{"--fault kill", "Fail nodes with kill -9, not by disconnecting them."}
	nodeFlag   = usualFlag{"--node-cmd CMD", "Test your own bank: this command starts a node."}
)

// usualFlags are the flags that most users of a command need.
var usualFlags = map[string][]usualFlag{
	"init": {{"--lang LANGUAGE", "go, node, python or java."}},
	"run": {setsFlag, {"--failed", "Only the sets that failed, changed or never ran."},
		{"--print all", "Print the tables of every set, not only of one."}, killFlag, nodeFlag},
	"doctor": {courseFlag, {"--clusters N", "Number of clusters (default 2)."}, {"--nodes-per-cluster N", "Nodes in a cluster (default 3)."},
		{"--all", "Also list the checks that passed."}, {"--console FILE", "Test the description of a console instead."}},
	"shrink": {setsFlag, {"--budget 5m", "Time limit of the search."}, {"--output FILE", "Write the reduced test set to this file."}, killFlag},
	"explore": {{"--budget 5m", "Time limit of the search."},
		{"--shrink-budget 3m", "Further time to reduce a set that fails."}, {"--seed N", "Try other faults."},
		{"--restarts", "Also restart nodes."}, {"--like FILE", "Only random sets like those of this file."}, courseFlag},
	"view": {{"--export FILE", "Write the traces to a file instead."}},
	"expect": {{"--update", "Write the expected file, or bring it up to date."}, {"--all-rows", "With --update: add the rows that the file lacks."},
		{"--dry-run", "With --update: only show the changes."}, {"--points N", "With --update: spread N points over the rows."},
		{"--why", "Give the reason for each result."}, setsFlag},
	"diff":    {{"--a CMD", "Starts a node of bank A (default: reference server)."}, {"--b CMD", "Starts a node of bank B (default: as in paxbank.yaml)."}, setsFlag},
	"adapter": {{"--id ID", "Which node of the bank this is."}, {"--listen ADDRESS", "Address to serve on."}, {"--data DIR", "Directory for the node's files."}},
	"grade": {{"--suite FILE", "The test sets and their points."}, {"--fetch", "Let builds download their dependencies."},
		{"--roster FILE", "Fill the scores into a table from your course site."}, {"--jobs N", "Grade N submissions at a time."}, {"--check", "Only check the suite and this machine."}},
	"regrade":    {{"--expected FILE", "Judge by this expected file."}, {"--write", "Store the new verdict."}},
	"transcript": {setsFlag, courseFlag, {"--console FILE", "Read the output by this description."}},
	"console": {{"--learn", "Watch a session, and propose a description."}, {"--start CMD", "The command that starts the program."},
		{"--servers CMD", "Start this for each node first."}, {"--output FILE", "Write the description to this file."}, courseFlag},
	"describe": {{"--suite FILE", "The suite that the class is graded by."}, {"--build CMD", "The command that builds the submission."},
		{"--servers CMD", "Start this for each node first."}, {"--start CMD", "Start the client with this (default: ask)."}},
	"check": {{"--quiet", "Print only errors and warnings."}, courseFlag},
	"bench": {{"--duration 10s", "How long to measure."},
		{"--cross 20", "Percentage of transfers across clusters (cross-shard)."},
		{"--read 20", "Percentage of operations that are reads."},
		{"--rate N", "Start N operations a second (default: find the peak)."},
		{"--delay 10ms", "Delay each message between nodes."},
		{"--threshold LIMIT", "Exit with 1 unless it holds, as in 'p99 <=20ms'."}, nodeFlag,
		{"--sweep cross=0,50", "Measure each value of a flag, or of two flags."}},
}

// shortNotes follow the examples of a command in -h.
var shortNotes = map[string]string{
	"run": "\nIn a set, (1, 2, 3) moves 3 from item 1 to item 2, and (2) reads item 2.\n" +
		"F(n1) fails a node, F(c1.leader) the leader of c1, and R(n1) recovers a node.\n",
}

// maxShortExamples keeps -h on one screen.
const maxShortExamples = 3

// shortOverview prints the usual commands, on one screen.
func shortOverview(w io.Writer, model *kong.Node, program string) error {
	var b strings.Builder
	b.WriteString(introduction(program) + "\n")
	for _, name := range usualCommands {
		fmt.Fprintf(&b, "  %-10s %s\n", name, commandNamed(model, name).Help)
	}
	var others []string
	for _, g := range commandGroups {
		others = append(others, slices.DeleteFunc(slices.Clone(g.commands), func(name string) bool { return slices.Contains(usualCommands, name) })...)
	}
	fmt.Fprintf(&b, "\n%s\n\n", report.Wrap("More commands: "+strings.Join(others, ", "), 80))
	fmt.Fprintf(&b, "%[1]s COMMAND -h  shows examples and the usual flags\n%[1]s --help      explains all commands\n", program)
	_, err := io.WriteString(w, b.String())
	return err
}

// shortHelp prints examples of a command and its usual flags, on one screen.
func shortHelp(w io.Writer, c *kong.Node, program string) error {
	var b strings.Builder
	fmt.Fprintf(&b, "%s\n\nUsage: %s %s", c.Help, program, c.Name)
	if len(c.Flags) > 0 {
		b.WriteString(" [flags]")
	}
	for _, arg := range c.Positional {
		b.WriteString(" " + arg.Summary())
	}
	b.WriteString("\n\nExamples:\n")
	for _, e := range examples[c.Name][:min(len(examples[c.Name]), maxShortExamples)] {
		fmt.Fprintf(&b, "  # %s\n%s\n", e.what, continued("  "+program+" "+e.here()))
	}
	b.WriteString(shortNotes[c.Name])
	if flags := usualFlags[c.Name]; flags != nil {
		b.WriteString("\nUsual flags:\n")
		for _, f := range flags {
			fmt.Fprintf(&b, "  %-21s  %s\n", f.typed, f.meaning)
		}
	}
	if len(c.Flags) > len(usualFlags[c.Name]) {
		fmt.Fprintf(&b, "\nAll flags: %s help %s\n", program, c.Name)
	}
	_, err := io.WriteString(w, b.String())
	return err
}

// continued breaks a command line of more than 80 columns before a flag, so that a shell still
// reads it as one.
func continued(line string) string {
	const columns = 80
	if len(line) <= columns {
		return line
	}
	for at := strings.LastIndex(line[:columns-2], " -"); at > 0; at = strings.LastIndex(line[:at], " -") {
		if inQuotes := strings.Count(line[:at], `"`)%2+strings.Count(line[:at], "'")%2 > 0; !inQuotes {
			return line[:at] + " \\\n" + continued("     "+line[at:])
		}
	}
	return line
}
