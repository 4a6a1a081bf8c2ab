package operator

import (
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"paxbank/client/transcript"
)

// nonsense is a command that no program knows.
const nonsense = "zqxj"

// examine blames `next`, `type` or `ask` if the program answers its command as it answers nonsense. greeting is what
// the program had printed at its start.
func (s *Session) examine(ctx context.Context, c *transcript.Calibration, trial *Trial, greeting string) {
	described, changed := s.Console, *s.Console
	s.Console = &changed
	defer func() { s.Console = described }()
	changed.Deadline = min(changed.Deadline, CommitTimeout)
	field, set := trial.Seen.Suspect, c.Sets[0]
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
	if word == "" || (transcript.Command{line}).Unasked() {
		return
	}
	answer, err := do()
	if field == "next" && (!described.RunsFirst || len(trial.Seen.Parts) > 1) { // by now it may have no more sets
		answer = trial.Seen.Parts[len(trial.Seen.Parts)-1]
	}
	if *command = nonsense + line[len(word):]; process != "" {
		*command = "@" + process + " " + *command
	}
	other, errOther := do()
	reply := replyTo(word, answer, field == "ask", greeting)
	// A program that gives this answer to everything, such as "not connected", says nothing about one command.
	control := replyTo(nonsense, trial.Seen.Parts[0], field != "ask", greeting)
	if err == nil && errOther == nil && reply != "" && reply != control && reply == replyTo(nonsense, other, field == "ask", greeting) {
		trial.Fault.Field = field
		trial.Fault.Reason = fmt.Sprintf("the program answers %q as it answers the nonsense %q: %q", word, nonsense, reply)
	}
}

var firstWord = regexp.MustCompile(`^\w+`)

// replyTo returns the first line that followed a command and was not in the greeting, without the command's word.
func replyTo(word string, parts []transcript.Part, asked bool, greeting string) string {
	known, quoted := greeting, regexp.MustCompile(`\b`+word+`\b`)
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
