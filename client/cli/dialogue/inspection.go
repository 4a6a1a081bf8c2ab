package dialogue

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/term"

	"paxbank/client/harness"
	"paxbank/client/input/plan"
	"paxbank/client/input/testset"
	"paxbank/client/nodes/runner"
	"paxbank/client/record"
	"paxbank/client/report"
)

// inspection is the dialogue about a set that has run.
type inspection struct {
	*Dialogue
	out    io.Writer
	runner *runner.Runner
	plan   *plan.Plan
	// recorded is the set as it was judged. Its figures are those of the reports.
	recorded *record.Set
	// warned says that the user knows what typed commands mean for later rows.
	warned bool
	// now is the set with the commands that the user added, and the present state of the
	// nodes. The recorded set does not change.
	now *record.Set
	// typed is a command that the user typed where the next page was offered.
	typed string
}

// After accepts commands about a set of a plan that has run, until an empty line or quit, which ends the run. It first
// announces the next set, since Enter runs that.
func (d *Dialogue) After(ctx context.Context, r *runner.Runner, p *plan.Plan, set *record.Set) harness.Answer {
	i := &inspection{Dialogue: d, out: d.stdout, runner: r, plan: p, recorded: set, now: set}
	later := setsAfter(p, set.Set.Number)
	prompt := fmt.Sprintf("after set %d (Enter ends the run) > ", set.Set.Number)
	if len(later) > 0 {
		prompt = fmt.Sprintf("after set %d > ", set.Set.Number)
		d.announce(set, &later[0])
	}
	if term.IsTerminal(int(d.stdin.Fd())) && !d.explained {
		d.explained = true
		d.note("%s", hint(set, len(later) == 0))
	}
	for {
		line, ok := i.typed, true
		if i.typed = ""; line == "" {
			line, ok = d.ask(ctx, prompt)
		}
		if !ok {
			return harness.Go
		}
		switch strings.ToLower(line) {
		case "", "next", "run":
			if term.IsTerminal(int(d.stdin.Fd())) && len(later) > 0 { // a script answers both prompts, but one Enter is enough for a person
				d.next = new(harness.Go)
			}
			return harness.Go
		case "skip":
			d.next = new(harness.Skip)
			return harness.Go
		case "quit", "q", "exit":
			return harness.Quit
		}
		if err := i.run(ctx, line); err != nil {
			d.note("%v", err)
		}
	}
}

// run runs the commands of a line up to the first error, and prints their output in pages.
func (i *inspection) run(ctx context.Context, line string) error {
	columns, height := report.Size(i.stdout)
	if !term.IsTerminal(int(i.stdin.Fd())) || !term.IsTerminal(int(i.stdout.Fd())) {
		height = math.MaxInt
	}

	var out bytes.Buffer
	err := i.executeAll(ctx, report.Fit(&out, columns), splitSteps(line))
	return errors.Join(i.pages(ctx, out.String(), height-1), err)
}

func (i *inspection) executeAll(ctx context.Context, out io.Writer, steps []string) error {
	for _, step := range steps {
		if err := i.execute(ctx, out, step); err != nil {
			return err
		}
	}
	return nil
}

// pages prints a text, and asks after each page of height lines whether to continue.
func (i *inspection) pages(ctx context.Context, text string, height int) error {
	lines := strings.SplitAfter(text, "\n")
	for height = max(height, 1); len(lines) > height+1; {
		if _, err := io.WriteString(i.out, strings.Join(lines[:height], "")); err != nil {
			return err
		}
		lines = lines[height:]
		answer, ok := i.ask(ctx, fmt.Sprintf("%d more lines: press Enter for the next page, or type all or stop > ", len(lines)-1))
		switch strings.ToLower(answer) {
		case "":
		case "all", "a":
			height = len(lines)
		case "stop", "s", "q":
			return nil
		default:
			i.typed = answer
			return nil
		}
		if !ok {
			return nil
		}
	}
	_, err := io.WriteString(i.out, strings.Join(lines, ""))
	return err
}

// takesNoArgument has the tables that always show the whole bank, by the names that the user may type.
var takesNoArgument = map[string]string{
	"db": "PrintDB", "database": "PrintDB", "datastore": "PrintDB", "view": "PrintView", "views": "PrintView",
	"all": "PrintAll", "performance": "PrintPerformance", "lock": "PrintLocks", "locks": "PrintLocks",
}

func (i *inspection) execute(ctx context.Context, out io.Writer, line string) error {
	if actsOnBank(line) {
		return i.change(ctx, out, line)
	}
	name, arg := parseStep(line)
	if table := takesNoArgument[name]; table != "" && arg != "" {
		i.note("%s takes no argument, so %q is ignored", table, arg)
	}

	set := i.now
	switch name {
	case "help":
		_, err := io.WriteString(out, help(set, i.plan.KeepState))
		return err
	case "show":
		later := setsAfter(i.plan, set.Set.Number)
		if len(later) == 0 {
			return errors.New("there is no further set")
		}
		i.shown = &later[0]
		return report.PrintNextSet(out, i.shown)
	case "all":
		if err := report.PrintBalances(out, set); err != nil {
			return err
		}
		return i.executeAll(ctx, out, []string{"db", "view", "performance"})
	case "balance":
		return i.printBalance(ctx, out, arg)
	case "db", "database", "datastore":
		return report.PrintDB(out, set)
	case "log":
		asked := testset.Print{Table: testset.PrintLog, Of: arg}
		if why := asked.Resolve(set.Topology); why != "" {
			return fmt.Errorf("log %s: %s", arg, why)
		}
		return report.PrintLog(out, set, asked.Of)
	case "status":
		seq, err := strconv.ParseUint(arg, 10, 64) // 0, for all, without an argument
		if arg != "" && (err != nil || seq == 0) {
			return fmt.Errorf("status: %q is not a sequence number, which starts at 1", arg)
		}
		return report.PrintStatus(out, set, seq)
	case "view", "views":
		return report.PrintViews(out, set)
	case "performance":
		err := report.PrintPerformance(out, i.recorded)
		if len(set.Calls) > len(i.recorded.Calls) {
			fmt.Fprintln(out, "The commands that you typed are not counted.")
		}
		return err
	case "locks", "lock":
		return report.PrintLocks(out, set)
	case "timeline":
		c, err := findCall(set, arg)
		if err != nil {
			return err
		}
		return Timeline(ctx, i.runner, out, c)
	}
	return notACommand(line, name)
}

// printBalance prints the item that the argument of PrintBalance names.
func (i *inspection) printBalance(ctx context.Context, out io.Writer, arg string) error {
	set := i.now
	asked := testset.Print{Table: testset.PrintBalance, Of: arg}
	why := asked.Resolve(set.Topology)
	if arg == "" || why != "" && strings.ContainsAny(arg, ", ") {
		return fmt.Errorf("PrintBalance takes one item, and shows it on every node of its cluster: PrintBalance(%s)",
			samplesOf(set).item)
	}
	if why != "" {
		return fmt.Errorf("balance %s: %s", arg, why)
	}
	item := asked.Number
	c, _ := set.Owners().End(item)
	return report.PrintBalance(out, i.withBalance(ctx, c, item), item)
}

// change runs fault commands, transfers and reads that the user typed.
func (i *inspection) change(ctx context.Context, out io.Writer, line string) error {
	commands, err := i.now.Set.ParseTyped(line, i.now.Topology, i.now.Leaders)
	if err != nil {
		return err
	}
	changesBank := slices.ContainsFunc(commands, func(c testset.Command) bool { return c.Kind != testset.Read })
	if changesBank && !i.warned && laterRowsNeedBalances(i.plan, i.now.Set.Number) {
		i.warned = true
		i.note("%s", rowsUnjudged)
	}
	before := i.now
	after := i.runner.Continue(ctx, before, commands)
	i.now = &after
	return report.PrintContinued(out, before, &after)
}

// withBalance returns the set with the balance of an item on all nodes of its cluster. If
// the set did not use the item, the nodes are queried now. The answers are not added to
// the state of the set, where they would look like modified items.
func (i *inspection) withBalance(ctx context.Context, cluster int, item int64) *record.Set {
	set := *i.now
	set.Nodes = slices.Clone(set.Nodes)
	for k := range set.Nodes {
		n := &set.Nodes[k]
		if n.Cluster != set.Topology.Clusters[cluster].ID || n.Balances == nil {
			continue
		}
		if _, ok := n.Balances[item]; !ok {
			if b, ok := i.runner.Balance(ctx, n.ID, item); ok {
				n.Balances = map[int64]int64{item: b}
			}
		}
	}
	return &set
}

// findCall finds a transfer by its line in the file, by its position in the set, or by
// its text.
func findCall(set *record.Set, arg string) (*record.Call, error) {
	if n, err := strconv.Atoi(arg); err == nil {
		for i := range set.Calls {
			if set.Calls[i].Command.Line == n {
				return transferOnly(&set.Calls[i])
			}
		}
		if n >= 1 && n <= len(set.Calls) {
			return transferOnly(&set.Calls[n-1])
		}
		return nil, fmt.Errorf("timeline %d: the set has no command on line %d, and only %d commands", n, n, len(set.Calls))
	}
	want := withoutSpaces(arg)
	for i := range set.Calls {
		if want != "" && withoutSpaces(set.Calls[i].Command.Text) == want {
			return transferOnly(&set.Calls[i])
		}
	}
	return nil, fmt.Errorf("timeline: no such transfer: give its line in the file, its number in the set, or its text")
}

func transferOnly(c *record.Call) (*record.Call, error) {
	if c.Kind == record.ReadCall {
		return nil, fmt.Errorf("line %d: %s is a read, which takes no locks", c.Command.Line, c.Command.Text)
	}
	return c, nil
}

func withoutSpaces(s string) string { return strings.ReplaceAll(s, " ", "") }

// Timeline asks the nodes for the timeline of a transfer, and prints it.
func Timeline(ctx context.Context, r *runner.Runner, out io.Writer, c *record.Call) error {
	lines, err := r.Timelines(context.WithoutCancel(ctx), c.ClientID, c.Timestamp)
	if err == nil {
		err = report.PrintTimeline(out, c, lines)
	}
	if err != nil {
		return fmt.Errorf("timeline of %s: %w", c.Command.Text, err)
	}
	return nil
}
