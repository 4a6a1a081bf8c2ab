package transcript

import (
	"slices"
	"strings"
	"time"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/input/testset"
)

// Console describes the console of a course: how its program is started and used, and what its
// output looks like. Without patterns, usual forms are recognised: tables with nodes and items,
// and lines such as n1: 8, n2: 8. docs/reference/consoles.md describes the fields of the file.
type Console struct {
	// Build and Start are the commands that build the program and start it. TestSetPlace in
	// Start is replaced by the path of the test set.
	Build, Start string
	// Prompt is shown when the program waits for a command. If it is nil, silence ends an
	// answer.
	Prompt *regexp.Regexp
	// Next is typed to run the next set. RunsFirst: the program runs the first set before it
	// asks for a command.
	Next      string
	RunsFirst bool
	// Ask are the commands that print tables.
	Ask []Command
	// Answers are for questions that the program asks besides.
	Answers []Answer
	// Deadline limits every wait for the prompt.
	Deadline time.Duration
	// OneReplica: an item need not be shown on each node of its cluster by name.
	OneReplica bool
	// ChangedOnly: tables list only the items that have changed.
	ChangedOnly bool

	// Dir is the working directory of Start, and the default of the other processes.
	Dir string
	// Env has variables for all processes, as KEY=VALUE.
	Env []string
	// Setup commands run to their end before every start. Then Processes are started in order,
	// then Servers once for each node, and then Start.
	Setup     []string
	Processes []Process
	Servers   *Process
	// Ports are those of the nodes, in order. A single one is the first of consecutive ports.
	Ports []int
	// OpenPorts are what a sandbox without a network of its own lets the programs connect to.
	// nil: the ports that the description names.
	OpenPorts []int
	// TestSet is the path from which the program reads the test set, if that is fixed.
	TestSet string
	// SetInEveryRow: the program gets the number of a set also in the rows that continue it.
	SetInEveryRow bool
	// RestartEachSet: with fresh sets, every set gets new processes.
	RestartEachSet bool

	// Ready is a pause between the start of the client and the first set.
	Ready time.Duration
	// Load is typed once after the start, and BeforeNext before every Next.
	Load, BeforeNext Command
	// Type has what is typed for each kind of command, if the program reads no test set. SkipNext
	// is set if nothing is typed to begin a set.
	Type     map[testset.Kind]Command
	SkipNext bool
	// ReadFrom is where answers appear besides the terminal that was asked: FromServers, the name of
	// a process, or the path of a log file.
	ReadFrom string

	// Done is printed when a set has ended, and Silence is how long nothing is printed then.
	Done    *regexp.Regexp
	Silence time.Duration
	// OnTimeout is typed when a set has printed nothing new for Timeout, or has reached the deadline.
	OnTimeout Command
	Timeout   time.Duration
	// Settle is how long balances must stay the same; 0 is DefaultSettle.
	Settle time.Duration

	// Listening has the ports that are waited for before the steps of a start.
	Listening Listening
	// LinePatterns are those that are known to show balances, or not to.
	LinePatterns LinePatterns
	// Unconfirmed: no trial run has tested the description, so a run calibrates it before its first set.
	Unconfirmed bool

	numbering                    numbering
	accounts                     accountNames
	setPart, itemPart, nodePart  *regexp.Regexp // nil: the built-in pattern
	balance, view                *regexp.Regexp
	reads, outcomes, performance []*regexp.Regexp
}

// Command is a command of a console: the lines that are typed, one after another. It is given
// for each item or node if it contains ItemPlace, NodePlace or NumberPlace.
type Command []string

// Answer is what is typed when the program asks a question.
type Answer struct {
	Question *regexp.Regexp
	Type     string
}

// Places in commands.
const (
	TestSetPlace = "{testset}" // the path of the test set
	ItemPlace    = "{item}"
	NodePlace    = "{node}"   // n3
	NumberPlace  = "{number}" // 3
)

// DefaultDeadline is the time that a set, or a table, may take.
const DefaultDeadline = time.Minute

// DefaultSettle is the time for which balances must stay the same before they are judged.
const DefaultSettle = time.Second

// Missing returns what a description lacks to run a program, or "".
func (c *Console) Missing() string {
	switch {
	case c.Start == "":
		return "`start`, the command that starts the program, such as start: ./client {testset}"
	case len(c.Ask) == 0:
		return "`ask`, the commands that print balances, such as ask: [PrintDB]; or ask: [None] if the program prints them unasked"
	}
	return ""
}

// ShowsViews reports whether new-view messages are read.
func (c *Console) ShowsViews() bool { return c.view != nil }

// ShowsSpeed reports whether what the program says of its speed is read.
func (c *Console) ShowsSpeed() bool { return c.performance != nil }

// Each reports whether the command is given for every item, and for every node.
func (c Command) Each() (item, node bool) {
	return c.Has(ItemPlace), c.Has(NodePlace) || c.Has("{number") || c.Has("{port") || c.Has("{member")
}

// Unasked reports whether nothing is typed for a command of Ask. Its answer is all that the set has printed.
func (c Command) Unasked() bool { return slices.Equal(c, Command{none}) }

// Has reports whether a line contains a placeholder.
func (c Command) Has(place string) bool { return strings.Contains(strings.Join(c, "\n"), place) }

// NextLines returns what is typed to begin a set.
func (c *Console) NextLines() Command {
	if c.SkipNext {
		return nil
	}
	return append(slices.Clone(c.BeforeNext), c.Next)
}

// TakesTestSet reports whether the description says how the program gets a test set. Otherwise it
// always runs the same file.
func (c *Console) TakesTestSet() bool {
	lines := slices.Concat(Command{c.Start}, c.Setup, c.Env, c.Load, c.NextLines())
	for _, a := range c.Answers {
		lines = append(lines, a.Type)
	}
	return c.TestSet != "" || c.Type != nil || lines.Has(TestSetPlace)
}

// RunsWholeFile reports whether the program may run all sets of its file without a pause. It is
// given one at a time, unless balances are kept.
func (c *Console) RunsWholeFile() bool {
	return c.RestartEachSet && c.RunsFirst && (c.SkipNext || c.Prompt == nil)
}

// AsksClient reports whether a command of Ask is typed to the client.
func (c *Console) AsksClient() bool {
	return slices.ContainsFunc(c.Ask, func(command Command) bool {
		process, _ := c.Target(command[0])
		return process == "" || process == "client"
	})
}

// NeverPauses reports whether the program is known to go from set to set by itself.
func (c *Console) NeverPauses() bool { return c.SkipNext && c.Type == nil }
