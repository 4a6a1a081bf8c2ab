package operator

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"

	"paxbank/client/console/transcript"
	"paxbank/client/record"
	"paxbank/client/support/escape"
	"paxbank/client/support/textfmt"
	"paxbank/internal/clock"
)

// Many projects are handed in with the database of their last run, so that item 1 begins with 7 and not 10. This file
// finds the files that are to blame: it starts the program without some of those that it opens, and asks before any set.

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
	wrong, _, err := wrongBalanceAtStart(ctx, o, c, items)
	if err != nil || wrong == nil {
		return err
	}

	bank := c.Topology
	before := fmt.Sprintf("before any set, item %s is %d and not %d: %q",
		bank.ItemName(wrong.Item), wrong.Balance, bank.Balance(wrong.Item), wrong.Text)
	t.Defect = &transcript.Defect{Reason: before}
	t.Seen.Suspect = "balance" // the field `balance` may also have read a number that is no balance

	if files := removalThatHelps(ctx, o, c, items, groupsToTry(t.opened)); files != nil {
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

// removalThatHelps returns the first group of files without which some items begin with their initial balances, or nil.
func removalThatHelps(ctx context.Context, o Options, c *transcript.Calibration, items []int64, groups [][]string) []string {
	for _, files := range groups {
		if files == nil {
			continue
		}
		changed := o
		changed.Console, changed.Note = Without(o.Console, files), "paxbank: trying "+removeCommand(files)
		wrong, answered, _ := wrongBalanceAtStart(ctx, changed, c, items) // a start that fails gives no answer
		if answered && wrong == nil {
			return files
		}
	}
	return nil
}

// SavedState returns the files or folders of a project without which its bank begins with the initial balances of
// some items. It returns nil if the bank does so anyway, or if no removal helps. If the program cannot be asked before
// its first set, it returns the files that it writes to.
func SavedState(ctx context.Context, o Options, c *transcript.Calibration, items []int64) []string {
	wrong, answered, _ := wrongBalanceAtStart(ctx, o, c, items)
	if answered && wrong == nil {
		return nil
	}
	written, read := openedInASet(ctx, o, c, items)
	if !answered {
		return written
	}

	var folders []string // a database may refuse a folder that lacks some of its files
	for _, name := range written {
		if dir := path.Dir(name); dir != "." && !slices.Contains(folders, dir) {
			folders = append(folders, dir)
		}
	}
	groups := append([][]string{written, folders}, groupsToTry(slices.Concat(written, read))...)
	return removalThatHelps(ctx, o, c, items, groups)
}

// openedInASet returns the openedFiles of a program that has run one set, and was asked for some items. It may open
// the file of an item only then.
func openedInASet(ctx context.Context, o Options, c *transcript.Calibration, items []int64) (written, read []string) {
	s, err := Start(ctx, Calibrating(o, c))
	if s == nil {
		return nil, nil
	}
	defer s.Close()
	if err == nil { // only its files matter, however the set ends
		_, _ = s.Give(ctx, &c.Sets[0], c.Topology, Position{First: true})
		_ = clock.Sleep(ctx, o.settle())
		_, _ = s.Ask(ctx, c.Topology, items)
	}
	return s.workspace.openedFiles(s.processes.host)
}

// Without returns a description that removes files or folders of the project before every start.
func Without(c *transcript.Console, files []string) *transcript.Console {
	changed := *c
	if files != nil {
		changed.Setup = append([]string{escape.CommandLine(append([]string{"rm", "-rf", "--"}, files...))}, c.Setup...)
	}
	return &changed
}

// wrongBalanceAtStart starts the program, and asks it for some items before any set. It returns the first balance that
// is not the initial one, or nil, and whether the program has shown any balance.
func wrongBalanceAtStart(
	ctx context.Context, o Options, c *transcript.Calibration, items []int64,
) (wrong *record.Printed, answered bool, err error) {
	if o.Console.RunsFirst && o.Console.Type == nil { // it cannot be asked before its first set
		return nil, false, nil
	}
	s, failed := Start(ctx, Calibrating(o, c))
	if s == nil {
		return nil, false, failed
	}
	if failed == nil {
		answers, _ := s.Ask(ctx, c.Topology, items) // a program that cannot answer yet shows nothing
		for _, b := range o.Console.Read(answers, c.Topology).Balances {
			answered = true
			if wrong == nil && b.Balance != c.Topology.Balance(b.Item) {
				wrong = &b
			}
		}
	}
	return wrong, answered, errors.Join(s.Close(), ctx.Err())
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
