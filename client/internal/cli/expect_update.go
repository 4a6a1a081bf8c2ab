package cli

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"paxbank/client/check"
	"paxbank/client/escape"
	"paxbank/client/internal/judge/rows"
	"paxbank/client/internal/reading/workbook"
	"paxbank/client/internal/support/format"
	"paxbank/client/oracle"
	"paxbank/client/plan"
	"paxbank/internal/atomicfile"
)

// maxAddedShown is the number of added rows that --update prints. Changed and removed rows are all printed, since
// their old text is nowhere else.
const maxAddedShown = 20

// update writes the expected file of a plan, or brings it up to date, and prints what has changed.
func (c *expectCommand) update(d *cli, p *plan.Plan) (int, error) {
	old, err := plan.ReadFile(p.ExpectedPath, plan.MaxExpected)
	isNew := !exists(p.ExpectedPath)
	switch {
	case err != nil && !isNew:
		return check.ExitUsage, usage("expected file %s cannot be read: %w", p.ExpectedPath, err)
	case workbook.Is(old), strings.EqualFold(filepath.Ext(p.ExpectedPath), ".xlsx"):
		return check.ExitUsage, usage("%s is a workbook, and --update writes only CSV. Without --update, expect prints "+
			"the right rows, which you can paste into the sheet", p.ExpectedPath)
	}

	updater := &rows.Updater{Plan: p, AllRows: c.AllRows}
	code, err := c.predict(d, p, func(set *plan.Set, e *oracle.Expectation) error {
		updater.Add(set, e)
		return nil
	})
	if err != nil {
		return code, err
	}
	update, err := updater.Apply(p.ExpectedPath, old)
	if err != nil {
		return check.ExitUsage, usage("%w\n%s was not changed. Correct these rows, or delete them", err, p.ExpectedPath)
	}

	if len(update.Changes) > 0 || isNew {
		if err := replaceFile(p.ExpectedPath, update.Text); err != nil {
			return check.ExitUsage, usage("%s cannot be written, and was not changed: %w", p.ExpectedPath, err)
		}
	}
	_, err = fmt.Fprintln(d.stdout, fitting{d.stdout}.Wrap(describeUpdate(p.ExpectedPath, update, isNew)))
	return check.ExitPass, err
}

// replaceFile replaces the content of a user's file in one step. It keeps the permissions, and follows a link.
func replaceFile(path string, data []byte) error {
	target, err := filepath.EvalSymlinks(path)
	if errors.Is(err, fs.ErrNotExist) {
		return atomicfile.WriteBytes(path, 0o666, data)
	}
	if err != nil {
		return err
	}

	// A rename would also replace a file that its owner has made read-only.
	file, err := os.OpenFile(target, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	info, err := file.Stat()
	if err := errors.Join(err, file.Close()); err != nil {
		return err
	}
	return atomicfile.WriteBytes(target, info.Mode().Perm(), data)
}

// describeUpdate shows the changes like a diff, and sums them up.
func describeUpdate(path string, update *rows.Update, isNew bool) string {
	var lines, added []string
	changed, removed := 0, 0
	for _, c := range update.Changes {
		place := fmt.Sprintf("%s:%d: ", filepath.Base(path), c.Line)
		switch {
		case c.Before == "":
			added = append(added, "  + "+c.After)
		case c.After == "":
			lines, removed = append(lines, place+"removed, because "+c.About, "  - "+c.Before), removed+1
		default:
			lines, changed = append(lines, place+c.About, "  - "+c.Before, "  + "+c.After), changed+1
		}
	}

	if len(added) > 0 {
		lines = append(append(lines, "New rows, each worth 1 point:"), added[:min(len(added), maxAddedShown)]...)
	}
	if more := len(added) - maxAddedShown; more > 0 {
		lines = append(lines, fmt.Sprintf("  and %d more", more))
	}
	if strings.ContainsAny(strings.Join(added, ""), "@|") {
		lines = append(lines, "3@n1 is item 3 on node n1, and 7|9 accepts either value. A role such as c1.leader or c1.follower1 "+
			"is the node that has this role when the set begins; followers are counted in the order of the nodes.")
	}

	switch {
	case isNew:
		lines = append(lines, fmt.Sprintf("Wrote %s with %s.", path, format.Count(len(added), "row")))
	case len(update.Changes) == 0:
		lines = append(lines, path+" is up to date.")
	default:
		lines = append(lines, fmt.Sprintf("Updated %s: %s changed, %d removed, %d added.",
			path, format.Count(changed, "row"), removed, len(added)))
	}
	if update.Unlisted > 0 {
		lines = append(lines, fmt.Sprintf("The test set has %s that this file does not list, such as outcomes, reads and the balances on failed nodes. That is fine: "+
			"every run checks them anyway. To list them and give them points, add --all-rows.", format.Count(update.Unlisted, "result")))
	}

	for i := range lines {
		lines[i] = escape.Text(lines[i])
	}
	return strings.Join(lines, "\n")
}
