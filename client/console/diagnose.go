package console

import (
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"paxbank/client/transcript"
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
	trial.seen.TestSets = copiesOf(o)
	changes := c.Changes(o.Console, trial.seen)
	changes = changes[:min(len(changes), maxChanges)]
	var fields []string
	var further *transcript.Fault // of the first change with which a program that had hung runs a set
	for i, change := range changes {
		progress(fmt.Sprintf("trying change %d of %d: %s", i+1, len(changes), change.Text))
		changed, err := trial.try(ctx, o, c, change)
		if err != nil || changed.flawless() {
			return trial, err
		}
		if further == nil && trial.seen.Parts == nil && changed.seen.Parts != nil && changed.Fault != nil {
			reason := fmt.Sprintf("%s\nWith `%s` it runs a set. Something else is wrong too: %s", trial.Fault.Reason, change.Text, changed.Fault.Reason)
			further = &transcript.Fault{Field: change.Field, Reason: reason}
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

// try runs the calibration with a change, and blames its field if that is flawless.
func (t *Trial) try(ctx context.Context, o Options, c *transcript.Calibration, change transcript.Change) (*Trial, error) {
	change.Console.Deadline = min(change.Console.Deadline, replayDeadline)
	o.Console, o.Note, o.Progress = change.Console, "paxbank: trying "+change.Text, nil
	changed, err := calibrate(ctx, o, c, c.Needed(o.Console), false)
	if err != nil || !changed.flawless() {
		return changed, err
	}
	if t.Fault == nil {
		t.Fault, t.Mistake = &transcript.Fault{Reason: "the program " + t.Mistake}, ""
	}
	t.blame(&change)
	return changed, nil
}

func (t *Trial) blame(change *transcript.Change) {
	if change != nil {
		t.Fault.Field, t.Fault.Works = change.Field, change.Text
	}
}

// nonsense is a command that no program knows.
const nonsense = "zqxj"

// examine blames `next`, `type` or `ask` if the program answers its command as it answers nonsense. greeting is what
// the program had printed at its start.
func (s *Session) examine(ctx context.Context, c *transcript.Calibration, trial *Trial, greeting string) {
	described, changed := s.Console, *s.Console
	s.Console = &changed
	defer func() { s.Console = described }()
	changed.Deadline = min(changed.Deadline, commitTimeout)
	field, set := trial.seen.Suspect, c.Sets[0]
	var command *string
	var do func() ([]transcript.Part, error)
	switch {
	case field == "ask":
		changed.Ask = []transcript.Command{slices.Clone(described.Ask[0])}
		command, do = &changed.Ask[0][0], func() ([]transcript.Part, error) { return s.Ask(ctx, c.Topology, c.Asked(0)[:1]) }
	case field == "next" && described.Type != nil:
		transfer := set.Commands[0]
		lines := slices.Clone(described.Type[transfer.Kind])
		field, set.Commands, changed.Type = "type", set.Commands[:1], maps.Clone(described.Type)
		changed.Type[transfer.Kind] = lines
		command = &lines[0]
	case field == "next":
		command = &changed.Next
	default:
		return
	}
	if do == nil {
		do = func() ([]transcript.Part, error) { return s.RunSet(ctx, &set, false, false) }
	}
	process, line := described.Target(*command)
	word := firstWord.FindString(line)
	if word == "" {
		return
	}
	answer, err := do()
	if field == "next" && (!described.RunsFirst || len(trial.seen.Parts) > 1) { // by now it may have no more sets
		answer = trial.seen.Parts[len(trial.seen.Parts)-1]
	}
	if *command = nonsense + line[len(word):]; process != "" {
		*command = "@" + process + " " + *command
	}
	other, errOther := do()
	reply := replyTo(word, answer, field == "ask", greeting)
	// A program that gives this answer to everything, such as "not connected", says nothing about one command.
	control := replyTo(nonsense, trial.seen.Parts[0], field != "ask", greeting)
	if err == nil && errOther == nil && reply != "" && reply != control && reply == replyTo(nonsense, other, field == "ask", greeting) {
		trial.Fault.Field = field
		trial.Fault.Reason = fmt.Sprintf("the program answers %q as it answers the nonsense %q: %q", word, nonsense, reply)
	}
}

var firstWord = regexp.MustCompile(`^\w+`)

// replyTo returns the first line that followed a command and was not in the greeting, without the command's word.
func replyTo(word string, parts []transcript.Part, asked bool, greeting string) string {
	known, quoted := transcript.Plain(greeting), regexp.MustCompile(`\b`+word+`\b`)
	for _, p := range parts {
		text := p.Text[:strings.LastIndexByte(p.Text, '\n')+1] // without the prompt
		for line := range strings.Lines(text) {
			if line = strings.TrimSpace(transcript.Gist(line)); p.Asked == asked && !strings.Contains(known, line) {
				return quoted.ReplaceAllString(line, "…")
			}
		}
	}
	return ""
}
