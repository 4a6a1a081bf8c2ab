package operator

import (
	"context"
	"fmt"
	"path"
	"slices"

	"paxbank/client/console/transcript"
	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/client/support/escape"
	"paxbank/client/support/textfmt"
	"paxbank/internal/clock"
)

// Many projects are handed in with the database of their last run, so that item 1 begins with 7 and not 10. This file
// finds the files that are to blame: it starts the program without some of those that it opens, and asks for balances.

// maxRemovals is the number of groups of files without which the program is started. Each costs a start.
const maxRemovals = 3

// blameSavedState looks for the reason of a trial's balances that are neither the initial nor the right ones. If the bank
// has a wrong balance even before its first set, that becomes the trial's Defect, with the files whose removal cures it.
func (t *Trial) blameSavedState(ctx context.Context, o Options, c *transcript.Calibration) error {
	causeIsKnown := t.Mistake != "" || t.Defect != nil && t.Defect.Field != ""
	if !t.unexplained || causeIsKnown {
		return nil
	}

	items := c.Asked(0) // those of the first set
	o.Note = "paxbank: asking before the first set"
	beginning := func(o Options) startOfBank { return askBeforeAnySet(ctx, o, c, items) }
	wrong := beginning(o).wrong
	if wrong == nil {
		return ctx.Err()
	}

	bank := c.Topology
	before := fmt.Sprintf("before any set, item %s is %d and not %d: %q",
		bank.ItemName(wrong.Item), wrong.Balance, bank.Balance(wrong.Item), wrong.Text)
	t.Defect = &transcript.Defect{Reason: before}
	t.Seen.Suspect = "balance" // the field `balance` may also have read a number that is no balance

	if files := removalThatHelps(o, groupsToTry(t.opened), beginning); files != nil {
		reason := fmt.Sprintf("the bank starts from saved state that was handed in (%s); %s", Listed(files), before)
		t.Defect = &transcript.Defect{Field: "setup", Works: "setup: " + removeCommand(files), Reason: reason}
	}
	return ctx.Err()
}

// groupsToTry returns the first groups of similar files. Callers list the files that were written before those that
// were only read, so these groups most likely have the saved state.
func groupsToTry(opened []string) [][]string {
	groups := similarFiles(opened)
	return groups[:min(len(groups), maxRemovals)]
}

// removalThatHelps returns the first group of files without which a program begins with right balances, or nil.
func removalThatHelps(o Options, groups [][]string, beginning func(Options) startOfBank) []string {
	for _, files := range groups {
		if files == nil {
			continue
		}
		changed := o
		changed.Console, changed.Note = Without(o.Console, files), "paxbank: trying "+removeCommand(files)
		if start := beginning(changed); start.answered && start.wrong == nil { // a start that fails gives no answer
			return files
		}
	}
	return nil
}

// SavedState returns the files or folders of a project without which its bank begins with the initial balances of
// some items. It returns nil unless the program has shown that it begins with others, and a removal helps.
func SavedState(ctx context.Context, o Options, c *transcript.Calibration, items []int64) []string {
	// What counts is the start of a set: some programs run their first one unasked, and some reset their bank only then.
	c = c.Involving(items)
	beginning := func(o Options) startOfBank { return askAfterATransfer(ctx, o, c, items) }
	start := beginning(o)
	written, read := start.written, start.read
	if !start.answered { // the saved state may keep it from running a set
		beginning = func(o Options) startOfBank { return askBeforeAnySet(ctx, o, c, items) }
	}

	// Saved state shows at every start, while a race might seem to be cured by any removal.
	if seemsRight := start.answered && start.wrong == nil; seemsRight || beginning(o).wrong == nil {
		return nil
	}

	var folders []string // a database may refuse a folder that lacks some of its files
	for _, name := range written {
		if dir := path.Dir(name); dir != "." && !slices.Contains(folders, dir) {
			folders = append(folders, dir)
		}
	}
	groups := append([][]string{written, folders}, groupsToTry(slices.Concat(written, read))...)
	return removalThatHelps(o, groups, beginning)
}

// startOfBank is what a new start of a program has shown of the balances that it begins with.
type startOfBank struct {
	answered      bool            // it has shown any balance
	wrong         *record.Printed // the first that it cannot have from the initial balances, or nil
	written, read []string        // see openedFiles
}

// startShownBy looks for a wrong start in the answers of a program that was given a set.
func startShownBy(answers []transcript.Part, d *transcript.Console, c *transcript.Calibration, given *testset.Set) startOfBank {
	balances := d.Read(answers, c.Topology).Balances
	return startOfBank{answered: len(balances) > 0, wrong: c.OfOtherStart(balances, given)}
}

// askBeforeAnySet starts the program, and asks it for some items.
func askBeforeAnySet(ctx context.Context, o Options, c *transcript.Calibration, items []int64) startOfBank {
	if o.Console.RunsFirst && o.Console.Type == nil { // it cannot be asked before its first set
		return startOfBank{}
	}
	s, err := Start(ctx, Calibrating(o, c))
	if s == nil {
		return startOfBank{}
	}
	defer s.Close()
	var answers []transcript.Part
	if err == nil {
		answers, _ = s.Ask(ctx, c.Topology, items) // a program that cannot answer yet shows nothing
	}
	return startShownBy(answers, o.Console, c, &testset.Set{})
}

// askAfterATransfer starts the program, gives it the first set of a calibration, and asks it for some items. It may open
// the file of an item only then.
func askAfterATransfer(ctx context.Context, o Options, c *transcript.Calibration, items []int64) startOfBank {
	s, err := Start(ctx, Calibrating(o, c))
	if s == nil {
		return startOfBank{}
	}
	defer s.Close()
	var answers []transcript.Part
	if err == nil { // only its balances and files matter, however the set ends
		printed, _ := s.runSet(ctx, &c.Sets[0], Position{First: true}, nil)
		_ = clock.Sleep(ctx, o.settle())
		answers, _ = s.Ask(ctx, c.Topology, items)
		answers = slices.Concat(printed, answers) // it may print its balances by itself
	}
	start := startShownBy(answers, o.Console, c, &c.Sets[0])
	start.written, start.read = s.workspace.openedFiles(s.processes.host)
	return start
}

// Without returns a description that removes files or folders of the project before every start.
func Without(c *transcript.Console, files []string) *transcript.Console {
	changed := *c
	if files != nil {
		changed.Setup = append([]string{escape.CommandLine(append([]string{"rm", "-rf", "--"}, files...))}, c.Setup...)
	}
	return &changed
}

// similarFiles groups files by their directory and extension, in the order of their first members.
func similarFiles(names []string) (groups [][]string) {
	at := map[[2]string]int{}
	for _, name := range names {
		kind := [2]string{path.Dir(name), path.Ext(name)}
		if _, known := at[kind]; !known {
			at[kind], groups = len(groups), append(groups, nil)
		}
		groups[at[kind]] = append(groups[at[kind]], name)
	}
	return groups
}

// removeCommand returns the command that removes files of the project, for a person to read and to put into `setup`.
func removeCommand(files []string) string {
	return escape.CommandLine(append([]string{"rm", "-f", "--"}, allAsSeen(files)...))
}

// Listed names the first few of some files.
func Listed(files []string) string { return textfmt.List(allAsSeen(files), 3) }

// allAsSeen returns the paths at which the program finds some files of the project.
func allAsSeen(files []string) (seen []string) {
	for _, name := range files {
		seen = append(seen, asSeen(name))
	}
	return seen
}
