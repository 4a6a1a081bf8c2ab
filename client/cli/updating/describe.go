package updating

import (
	"bytes"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/input/plan"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/judge/expectfile"
	"paxbank/client/support/escape"
	"paxbank/client/support/lists"
	"paxbank/client/support/textfmt"
)

const (
	// maxShown is how many changed rows, and how many added ones, an update prints. A dry run prints all. So does every
	// update for the rows that it removes.
	maxShown = 20
	// maxUnlistedShown is how many of the results without a row are named.
	maxUnlistedShown = 3
)

// Outcome is what was done with a result.
type Outcome struct {
	DryRun, IsNew bool
	// SpreadsPoints: --points was given.
	SpreadsPoints bool
	// Backup is the copy of the old file, if that was overwritten.
	Backup string
}

// Describe says which rules an update has used, shows its changes like a diff, and sums them up.
func (r *Result) Describe(o Outcome) string {
	lines := r.describeRules()
	lines = append(lines, r.describeMoves()...)
	if r.Sheet != nil {
		o.DryRun = true // nothing is written
		lines = append(lines, r.describeSheet()...)
	} else {
		lines = append(lines, r.describeRows(o.DryRun)...)
	}

	lines = append(lines, r.explainNodeRow()...)
	lines = append(lines, r.summary(o)...)
	if o.SpreadsPoints {
		lines = append(lines, r.describeSetsWithoutRows()...)
	}
	if o.Backup != "" && !o.IsNew {
		lines = append(lines, "The old file is kept as "+o.Backup)
	}
	lines = append(lines, r.describeUnlisted()...)
	lines = append(lines, r.describeMissingBank()...)
	return strings.Join(lists.Map(lines, escape.Text), "\n")
}

// ordersInWords says what each value of --order means.
var ordersInWords = map[string]string{
	"conflict": "transfers that share an item run in file order",
	"free":     "transfers may run in any order",
	"serial":   "transfers run one after the other",
}

func (r *Result) describeRules() []string {
	return []string{
		fmt.Sprintf("Rules: %s (%s)", setting.DescribeRules(r.rules.Semantics), r.rules.From["--semantics"]),
		fmt.Sprintf("Order: %s (%s)", ordersInWords[r.rules.Order], r.rules.From["--order"]),
	}
}

func (r *Result) describeMoves() (lines []string) {
	for _, move := range r.Moves {
		line := fmt.Sprintf("Set %d is now set %d, and its rows follow it.", move.From, move.To)
		if move.Guessed {
			line = fmt.Sprintf("Please check: the rows of set %d go to set %d, which is a guess.", move.From, move.To)
		}
		lines = append(lines, line)
	}
	return lines
}

func isAdded(c expectfile.Change) bool   { return c.Before == "" }
func isRemoved(c expectfile.Change) bool { return c.After == "" }

// nodeTarget matches the target of a row about one node, such as 21@n3.
var nodeTarget = regexp.MustCompile(`(\w+)@(\w+)`)

// explainNodeRow explains the first row about a single node, if the file had none before.
func (r *Result) explainNodeRow() []string {
	if nodeTarget.Match(r.Old) {
		return nil
	}
	for _, c := range r.Changes {
		if target := nodeTarget.FindStringSubmatch(c.After); target != nil {
			return []string{fmt.Sprintf("%s means item %s on the node %s alone, which a fault has left behind.", target[0], target[1], target[2])}
		}
	}
	return nil
}

// describeRows shows the changes of a CSV file.
func (r *Result) describeRows(all bool) (lines []string) {
	var added []string
	changed := 0
	for _, c := range r.Changes {
		place := fmt.Sprintf("%s:%d: ", filepath.Base(r.plan.ExpectedPath), c.Line)
		switch {
		case isAdded(c):
			added = append(added, "  + "+c.After)
		case isRemoved(c):
			lines = append(lines, place+"removed, because "+c.About, "  - "+c.Before)
		case !c.OnlyMoved:
			if changed++; all || changed <= maxShown {
				lines = append(lines, place+c.About, "  - "+c.Before, "  + "+c.After)
			}
		}
	}
	if more := changed - maxShown; more > 0 && !all {
		lines = append(lines, "and "+textfmt.Count(more, "more changed row"))
	}
	if len(added) == 0 {
		return lines
	}

	if more := len(added) - maxShown; more > 0 && !all {
		added = append(added[:maxShown], fmt.Sprintf("  and %d more", more))
	}
	return append(append(lines, "New rows:"), added...)
}

// describeSheet lists what the user has to change in a workbook.
func (r *Result) describeSheet() []string {
	if len(r.Changes) == 0 {
		return nil
	}
	indented := lists.Map(r.CellsToChange(), func(step string) string { return "  " + step })
	return append([]string{fmt.Sprintf("In the sheet %q of %s:", r.Sheet.Name, r.plan.ExpectedPath)}, indented...)
}

// describeMissingBank gives the comment by which a workbook would record its bank, unless it has that.
func (r *Result) describeMissingBank() []string {
	assumed, written := r.plan.Stamps()
	isRecorded := written != nil && r.plan.OtherBank() == nil
	if r.Sheet == nil || isRecorded {
		return nil
	}
	return []string{fmt.Sprintf("To record the bank, end the sheet %q with a row that has only this cell:", r.Sheet.Name), "  " + assumed.Comment()}
}

// CellsToChange returns the steps that correct a workbook, such as "set D2 to 7". Rows are deleted last and from the
// bottom, so that the other addresses hold.
func (r *Result) CellsToChange() []string {
	var cells, added, deleted []string
	for _, c := range r.Changes {
		for _, column := range slices.Sorted(maps.Keys(c.Cells)) {
			cells = append(cells, fmt.Sprintf("set %s to %s", r.Sheet.Cell(c.Line, int(column)), c.Cells[column]))
		}
		switch {
		case isAdded(c):
			added = append(added, "add the row "+c.After)
		case isRemoved(c):
			deleted = append(deleted, fmt.Sprintf("delete row %d, because %s", c.Line, c.About))
		}
	}
	slices.Reverse(deleted)
	return slices.Concat(cells, added, deleted)
}

// summary counts the changes and the points.
func (r *Result) summary(o Outcome) []string {
	path := r.plan.ExpectedPath
	added, removed := lists.Count(r.Changes, isAdded), lists.Count(r.Changes, isRemoved)
	counts := fmt.Sprintf("%s changed, %d removed, %d added.", textfmt.Count(len(r.Changes)-added-removed, "row"), removed, added)
	before, after := number(r.PointsBefore), number(r.PointsAfter)
	worth := " Points: " + after + "."
	noChange := "No row of " + path + " needs a change." + worth

	switch isSame := bytes.Equal(r.Old, r.Text); {
	case isSame && len(r.Unlisted) > 0:
		return []string{noChange}
	case isSame, o.DryRun && len(r.Changes) == 0:
		return []string{path + " is up to date." + worth}
	case o.DryRun:
		return []string{"Nothing was written.", path + " would have " + counts, "Points: " + before + " before, " + after + " after."}
	case o.IsNew:
		return []string{fmt.Sprintf("Wrote %s with %s.%s", path, textfmt.Count(added, "row"), worth)}
	case len(r.Changes) == 0:
		return []string{noChange, "Its last line now records its bank and its sets."}
	}
	return []string{"Updated " + path + ": " + counts, "Points: " + before + " before, " + after + " now."}
}

func number(points float64) string { return strconv.FormatFloat(points, 'f', -1, 64) }

// describeSetsWithoutRows explains why a run counts more points than the rows have.
func (r *Result) describeSetsWithoutRows() []string {
	written, _ := testset.ParseExpected("", r.Text) // the updater has read it
	hasNoRow := func(set plan.Set) bool {
		return !slices.ContainsFunc(written, func(row testset.Expectation) bool { return row.Applies(set.Number) })
	}
	if n := lists.Count(r.plan.Sets, hasNoRow); n > 0 {
		return []string{fmt.Sprintf("A set without rows is worth 1 point, so a run counts %s more.", textfmt.Count(n, "point"))}
	}
	return nil
}

func (r *Result) describeUnlisted() []string {
	if len(r.Unlisted) == 0 {
		return nil
	}
	examples := r.Unlisted[:min(len(r.Unlisted), maxUnlistedShown)]
	lines := []string{
		fmt.Sprintf("The file has no row for %s, which every run checks anyway.", textfmt.Count(len(r.Unlisted), "result")),
		"--all-rows adds them:",
	}
	for _, example := range examples {
		lines = append(lines, "  "+example)
	}
	if more := len(r.Unlisted) - len(examples); more > 0 {
		lines = append(lines, fmt.Sprintf("  and %d more", more))
	}
	return lines
}
