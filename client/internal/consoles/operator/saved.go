package operator

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"

	"paxbank/client/escape"
	"paxbank/client/internal/support/brief"
	"paxbank/client/internal/support/sleep"
	"paxbank/client/record"
	"paxbank/client/transcript"
)

// Many projects are handed in with the database of their last run, so that item 1 begins with 7 and not 10. This file
// finds the files that are to blame: it starts the program without some of those that it opens, and asks before any set.

// maxRemovals is the number of groups of files without which the program is started. Each costs a start.
const maxRemovals = 3

// blameSavedState finds out whether the bank has other balances than the initial ones before its first set, and
// which files of the project are the reason.
func (t *Trial) blameSavedState(ctx context.Context, o Options, c *transcript.Calibration) error {
	blamed := t.Mistake != "" || t.Fault != nil && t.Fault.Field != ""
	if !t.unexplained || blamed {
		return nil
	}

	o.Note = "paxbank: asking before the first set"
	odd, _, err := balanceAtStart(ctx, o, c, c.Asked(0))
	if err != nil || odd == nil {
		return err
	}

	bank := c.Topology
	before := fmt.Sprintf("before any set, item %s is %d and not %d: %q", bank.ItemName(odd.Item), odd.Balance, bank.Balance(odd.Item), odd.Text)
	t.Fault, t.Seen.Suspect = &transcript.Fault{Reason: before}, "balance"
	if files := removalThatHelps(ctx, o, c, c.Asked(0), likelyState(t.opened)); files != nil {
		reason := fmt.Sprintf("the bank starts from saved state that was handed in (%s); %s", Listed(files), before)
		t.Fault = &transcript.Fault{Field: "setup", Works: "setup: " + RemoveCommand(files), Reason: reason}
	}
	return ctx.Err()
}

// likelyState returns the groups of opened files without which a start is worth its time.
func likelyState(opened []string) [][]string {
	groups := SimilarFiles(opened)
	return groups[:min(len(groups), maxRemovals)]
}

// removalThatHelps returns the first group of files without which some items begin with their initial balances, or nil.
func removalThatHelps(ctx context.Context, o Options, c *transcript.Calibration, items []int64, groups [][]string) []string {
	for _, files := range groups {
		if files == nil {
			continue
		}
		changed := o
		changed.Console, changed.Note = Without(o.Console, files), "paxbank: trying "+RemoveCommand(files)
		if odd, read, _ := balanceAtStart(ctx, changed, c, items); read && odd == nil { // a start that fails gives no answer
			return files
		}
	}
	return nil
}

// SavedState returns the files or folders of a project without which its bank begins with the initial balances of
// some items. It returns nil if the bank does so anyway, or if no removal helps. If the program cannot be asked before
// its first set, it returns the files that it writes to.
func SavedState(ctx context.Context, o Options, c *transcript.Calibration, items []int64) []string {
	odd, answered, _ := balanceAtStart(ctx, o, c, items)
	if answered && odd == nil {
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
	groups := append([][]string{written, folders}, likelyState(slices.Concat(written, read))...)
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
		_ = sleep.For(ctx, o.settle())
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

// balanceAtStart returns a balance that is not the initial one, or nil. read: the program has shown balances.
func balanceAtStart(ctx context.Context, o Options, c *transcript.Calibration, items []int64) (odd *record.Printed, read bool, err error) {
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
			read = true
			if odd == nil && b.Balance != c.Topology.Balance(b.Item) {
				odd = &b
			}
		}
	}
	return odd, read, errors.Join(s.Close(), ctx.Err())
}

// SimilarFiles groups files by their directory and extension, in the order of their first members.
func SimilarFiles(names []string) (groups [][]string) {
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

// RemoveCommand returns the command that removes files of the project.
func RemoveCommand(files []string) string {
	return escape.CommandLine(append([]string{"rm", "-f", "--"}, allAsSeen(files)...))
}

// Listed names the first few of some files.
func Listed(files []string) string { return brief.List(allAsSeen(files), 3) }

func allAsSeen(files []string) (seen []string) {
	for _, name := range files {
		seen = append(seen, asSeen(name))
	}
	return seen
}
