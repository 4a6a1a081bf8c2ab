package transcript

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v4"

	"paxbank/client/testset"
	"paxbank/client/yamlfile"
)

// Console describes the console of a course: how its program is started and used, and what its
// output looks like. Without patterns, usual forms are recognised: tables with nodes and items,
// and lines such as n1: 8, n2: 8. docs/reference/console-reference.md describes the fields of the file.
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
	// OneReplica: an item is shown on one node of its cluster, and not on all.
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
	// Forms are those that are known to show balances, or not to.
	Forms Forms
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

// ParseConsole reads the description of a console. The error lists everything that is wrong, with
// lines.
func ParseConsole(name string, data []byte) (*Console, error) {
	r, c := &consoleReader{file: yamlfile.Reader{Name: name}}, &Console{Deadline: DefaultDeadline}
	root := r.file.Document(data)
	if root == nil {
		return nil, r.file.Err()
	}
	r.f = r.file.Mapping(root, "the console", "build", "start", "prompt", "next", "first_set", "ask", "answers", "deadline", "replicas", "set", "item", "node", "balance", "view",
		"dir", "env", "setup", "processes", "servers", "port", "open_ports", "testset", "restart", "ready", "load", "type", "read_from",
		"done", "silence", "on_timeout", "timeout", "settle", "tables", "read", "outcome", "performance", "listening", "forms", "confirmed", "numbering",
		"accounts", "between_sets")
	r.file.Text(r.f, "build", &c.Build)
	r.file.Text(r.f, "start", &c.Start)
	c.Prompt = r.pattern("prompt", false)
	r.processes(c)
	r.commands(c)
	first, replicas, tables := "typed", "all", "all"
	r.file.Choice(r.f, "tables", &tables, "all", "changed")
	c.ChangedOnly = tables == "changed"
	r.file.Choice(r.f, "first_set", &first, "typed", "runs")
	r.file.Choice(r.f, "replicas", &replicas, "all", "one")
	c.RunsFirst, c.OneReplica = c.RunsFirst || first == "runs", replicas == "one"
	r.file.Choice(r.f, "numbering", (*string)(&c.numbering),
		string(fromOne), string(fromZero), string(perClusterFromOne), string(perClusterFromZero))
	r.accounts(c)
	r.ask(c)
	r.answers(c)
	r.restart(c)
	r.listening(c)
	r.forms(c)
	confirmed := "yes"
	r.file.Choice(r.f, "confirmed", &confirmed, "yes", "no")
	c.Unconfirmed = confirmed == "no"
	r.duration(r.f, "deadline", &c.Deadline)
	r.duration(r.f, "ready", &c.Ready)
	r.duration(r.f, "silence", &c.Silence)
	r.duration(r.f, "timeout", &c.Timeout)
	r.duration(r.f, "settle", &c.Settle)
	if c.Timeout != 0 && c.OnTimeout == nil {
		r.file.Bad(r.f["timeout"].Line, "timeout needs on_timeout, which is typed then; the time that a set may take is deadline")
	}
	c.Done = r.pattern("done", false)
	c.setPart, c.itemPart, c.nodePart = r.pattern("set", true), r.pattern("item", true), r.pattern("node", true)
	c.balance, c.view = r.pattern("balance", true), r.pattern("view", false)
	if c.balance != nil && c.balance.SubexpIndex("balance") < 0 {
		r.file.Bad(r.f["balance"].Line, "balance: name the balance, as in (?P<balance>-?[0-9]+)")
	}
	c.reads, c.performance = r.patterns("read", "item"), r.patterns("performance")
	c.outcomes = r.patterns("outcome", "from", "to", "outcome")
	return c, r.file.Err()
}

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

type consoleReader struct {
	file yamlfile.Reader
	f    yamlfile.Fields
}

// pattern returns a regular expression, or nil. captures: it must have a group.
func (r *consoleReader) pattern(key string, captures bool) *regexp.Regexp {
	text := ""
	if r.file.Text(r.f, key, &text); text == "" {
		return nil
	}
	return r.compile(r.f[key].Line, key, text, captures)
}

func (r *consoleReader) compile(line int, key, text string, captures bool) *regexp.Regexp {
	p, err := regexp.Compile("(?m)" + text)
	switch {
	case err != nil:
		r.file.Bad(line, "%s: %s", key, strings.Replace(err.Error(), "(?m)", "", 1))
		return nil
	case captures && p.NumSubexp() == 0:
		r.file.Bad(line, "%s: put what is to be read in parentheses", key)
	case !captures && p.MatchString(""):
		r.file.Bad(line, "%s: the pattern matches everything", key)
	}
	return p
}

// enter stands for an empty line.
const enter = "Enter"

// none is the `next` of a program that runs its whole file without a pause, and the `ask` of one that prints
// its balances after each set by itself.
const none = "None"

// typed returns what is typed. Enter, or nothing, is an empty line.
func (r *consoleReader) typed(n *yaml.Node, what string) string {
	switch {
	case n.Kind != yaml.ScalarNode || strings.ContainsAny(n.Value, "\r\n"):
		r.file.Bad(n.Line, "%s must be what is typed on one line", what)
	case n.Value != enter && !yamlfile.IsNull(n):
		return n.Value
	}
	return ""
}

func (r *consoleReader) ask(c *Console) {
	for _, each := range r.file.List(r.f["ask"], "ask") {
		c.Ask = append(c.Ask, r.command(c, each, "ask"))
	}
}

// command reads a line or a list of lines. It returns nil for an absent field.
func (r *consoleReader) command(c *Console, n *yaml.Node, what string) (lines Command) {
	for _, each := range r.oneOrMore(n, what) {
		line := r.typed(each, what)
		if name, _ := c.Target(line); name == "" && (strings.HasPrefix(line, "@"+NodePlace) || strings.HasPrefix(line, "@") && c.HasProcesses()) {
			r.file.Bad(each.Line, "%s: %q names no process: write @{node} with `servers`, or @ and a name from `processes`", what, line)
		}
		lines = append(lines, line)
	}
	return lines
}

func (r *consoleReader) oneOrMore(n *yaml.Node, what string) []*yaml.Node {
	if n == nil || n.Kind == yaml.SequenceNode {
		return r.file.List(n, what)
	}
	return []*yaml.Node{n}
}

// typedKinds are the fields of `type`.
var typedKinds = map[string]testset.Kind{
	"transfer": testset.Transfer, "read": testset.Read, "fail": testset.Fail, "recover": testset.Recover, "fail_leader": testset.LeaderFail,
}

// TypeField returns the field of `type` for a kind of command, or "".
func TypeField(kind testset.Kind) string {
	for _, name := range slices.Sorted(maps.Keys(typedKinds)) {
		if typedKinds[name] == kind {
			return name
		}
	}
	return ""
}

// commands reads what is typed to run sets.
func (r *consoleReader) commands(c *Console) {
	c.Load, c.OnTimeout = r.command(c, r.f["load"], "load"), r.command(c, r.f["on_timeout"], "on_timeout")
	next, typed := r.command(c, r.f["next"], "next"), map[testset.Kind]Command{}
	if slices.Equal(next, Command{none}) {
		c.SkipNext, c.RunsFirst, next = true, r.f["type"] == nil, nil
	} else if next.Has("{from}") {
		typed[testset.Transfer], next = next, nil
	}
	if n := r.f["type"]; n != nil {
		names := slices.Sorted(maps.Keys(typedKinds))
		fields := r.file.Mapping(n, "type", names...)
		for _, name := range names {
			if fields[name] != nil {
				typed[typedKinds[name]] = r.command(c, fields[name], name)
			}
		}
		if t := typed[testset.Transfer]; !t.Has("{from}") || !t.Has("{to}") || !t.Has("{amount}") {
			r.file.Bad(n.Line, "type needs a transfer with all its parts, such as transfer: 'pay {from} {to} {amount}'")
		}
	}
	if len(next) > 0 {
		c.BeforeNext, c.Next = next[:len(next)-1], next[len(next)-1]
	}
	if len(typed) > 0 {
		c.Type, c.SkipNext = typed, next == nil
	}

	// A `next` with the mark has its own lines for that.
	if between := r.command(c, r.f["between_sets"], "between_sets"); between != nil && !c.BeforeNext.Has(firstSetMark) {
		if c.SkipNext {
			r.file.Bad(r.f["between_sets"].Line, "between_sets needs `next`, the command that runs a set")
		}
		c.BeforeNext = slices.Concat(between, Command{firstSetMark}, c.BeforeNext)
	}
}

func (r *consoleReader) restart(c *Console) {
	restart := "after_crash"
	if c.RunsInCopy() && c.TakesTestSet() {
		restart = "each_set"
	}
	r.file.Choice(r.f, "restart", &restart, "each_set", "after_crash")
	c.RestartEachSet = restart == "each_set" || c.SkipNext // nothing else would reset the bank
}

func (r *consoleReader) duration(f yamlfile.Fields, key string, to *time.Duration) {
	if n := f[key]; n != nil {
		d, err := time.ParseDuration(n.Value)
		if err != nil || d < 100*time.Millisecond || d > time.Hour {
			r.file.Bad(n.Line, "%s must be a time from 100ms to 1h, got %q", key, n.Value)
		}
		*to = d
	}
}

// patterns reads one or several patterns that must have the named groups.
func (r *consoleReader) patterns(key string, groups ...string) (all []*regexp.Regexp) {
	for _, n := range r.oneOrMore(r.f[key], key) {
		p := r.compile(n.Line, key, n.Value, false)
		if p == nil {
			continue
		}
		for _, name := range groups {
			if p.SubexpIndex(name) < 0 {
				r.file.Bad(n.Line, `%s: the pattern needs a group (?P<%s>\w+)`, key, name)
			}
		}
		all = append(all, p)
	}
	return all
}

func (r *consoleReader) answers(c *Console) {
	r.file.Pairs(r.f["answers"], "answers", "a mapping of questions, as patterns, to what is typed", func(key, value *yaml.Node) {
		if p := r.compile(key.Line, "answers", key.Value, false); p != nil {
			c.Answers = append(c.Answers, Answer{p, r.typed(value, "answers")})
		}
	})
}

func (r *consoleReader) forms(c *Console) {
	n := r.f["forms"]
	if n == nil {
		return
	}
	c.Forms = Forms{}
	r.file.Pairs(n, "forms", "a mapping of patterns to yes or no", func(key, value *yaml.Node) {
		if value.Value != "yes" && value.Value != "no" {
			r.file.Bad(key.Line, "forms: say yes if %q shows a balance, and no if it does not", key.Value)
		}
		c.Forms[key.Value] = value.Value == "yes"
	})
}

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

// firstSetMark is the line of `next` at which the first set of a start begins.
const firstSetMark = "{first_set}"
