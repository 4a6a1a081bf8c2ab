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
// If no change helps, the fault names no field.
func Diagnose(ctx context.Context, o Options, c *transcript.Calibration) (*Trial, error) {
	progress := o.Progress
	if progress == nil {
		progress = func(string) {}
	}
	progress("running the calibration set")
	o.Progress = nil // only the starts are steps
	trial, err := Calibrate(ctx, o, c)
	if err != nil || trial.Fault == nil || trial.Fault.Field != "" {
		return trial, err
	}
	trial.Seen.TestSets = CopiesOfTestSet(o)
	changes := c.Changes(o.Console, trial.Seen)
	changes = changes[:min(len(changes), maxChanges)]
	var fields []string
	var further *transcript.Fault // of the first change with which a program that had hung runs a set
	for i, change := range changes {
		progress(fmt.Sprintf("trying change %d of %d: %s", i+1, len(changes), change.Text))
		changed, err := trial.Try(ctx, o, c, change)
		if err != nil || changed.Flawless() {
			return trial, err
		}
		if further == nil && trial.Seen.Parts == nil && changed.Seen.Parts != nil && changed.Fault != nil {
			reason := fmt.Sprintf("%s\nWith `%s` it runs a set. Something else is wrong too: %s", trial.Fault.Reason, change.Text, changed.Fault.Reason)
			further = &transcript.Fault{Field: change.Field, Reason: reason, Exit: trial.Fault.Exit}
		}
		if field := "`" + change.Field + "`"; !slices.Contains(fields, field) {
			fields = append(fields, field)
		}
	}
	if further != nil {
		trial.Fault = further
	} else if fields != nil {
		trial.Fault.Reason += fmt.Sprintf("\nOther values of %s did not help. Several fields may be wrong, or the bank.", strings.Join(fields, ", "))
	}
	return trial, nil
}
