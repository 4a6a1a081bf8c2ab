package operator

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"paxbank/client/console/transcript"
)

// maxChanges is the number of changed descriptions that Diagnose tries.
const maxChanges = 10

// Diagnose is Calibrate that goes on to look for the field at fault: it changes one field at a time and tries again.
// If no change helps, the defect names no field.
func Diagnose(ctx context.Context, o Options, c *transcript.Calibration) (*Trial, error) {
	progress := o.Progress
	if progress == nil {
		progress = func(string) {}
	}
	progress("running the calibration set")
	o.Progress = nil // only the starts are steps
	trial, err := Calibrate(ctx, o, c)
	if err != nil || trial.Defect == nil || trial.Defect.Field != "" {
		return trial, err
	}
	trial.Seen.TestSets = CopiesOfTestSet(o)
	changes := c.Changes(o.Console, trial.Seen)
	changes = changes[:min(len(changes), maxChanges)]
	var fields []string
	var further *transcript.Defect // of the first change with which a program that had hung runs a set
	for i, change := range changes {
		progress(fmt.Sprintf("trying change %d of %d: %s", i+1, len(changes), change.Text))
		changed, err := trial.Try(ctx, o, c, change)
		if err != nil || changed.Flawless() {
			return trial, err
		}
		if further == nil && trial.Seen.Parts == nil && changed.Seen.Parts != nil && changed.Defect != nil {
			reason := fmt.Sprintf("%s\nWith `%s` it runs a set. Something else is wrong too: %s", trial.Defect.Reason, change.Text, changed.Defect.Reason)
			further = &transcript.Defect{Field: change.Field, Reason: reason, Exit: trial.Defect.Exit}
		}
		if field := "`" + change.Field + "`"; !slices.Contains(fields, field) {
			fields = append(fields, field)
		}
	}
	if further != nil {
		trial.Defect = further
	} else if fields != nil {
		trial.Defect.Reason += fmt.Sprintf("\nOther values of %s did not help. Several fields may be wrong, or the bank.", strings.Join(fields, ", "))
	}
	return trial, nil
}
