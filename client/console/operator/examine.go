package operator

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/console/transcript"
)

// A description may type a word that the program does not know, such as "balance" for "bal". Its answer "Invalid choice"
// has no fixed wording. But the program gives the same one to nonsense, and that can be tried.

// nonsense is a command that no program knows.
const nonsense = "zqxj"

var firstWord = regexp.MustCompile(`^\w+`)

// suspectCommand is a line of a description that can be changed and typed again.
type suspectCommand struct {
	field string
	line  *string
	send  func() ([]transcript.Part, error)
}

// blameUnknownCommand blames `next`, `type` or `ask` if the program answers its command as it answers nonsense.
// greeting is what the program had printed at its start.
func (t *Trial) blameUnknownCommand(ctx context.Context, s *Session, c *transcript.Calibration, greeting string) {
	described := s.Console
	s.Console = WithDeadline(described, min(described.Deadline, CommitTimeout))
	defer func() { s.Console = described }()

	suspect := suspectIn(ctx, s, c, t.Seen.Suspect)
	if suspect == nil {
		return
	}
	process, line := described.Target(*suspect.line)
	word := firstWord.FindString(line)
	if word == "" || (transcript.Command{line}).Unasked() {
		return
	}

	toWord, errWord := suspect.send()
	if suspect.field == "next" && (!described.RunsFirst || len(t.Seen.Parts) > 1) { // by now it may have no more sets
		toWord = t.Seen.Parts[len(t.Seen.Parts)-1]
	}
	*suspect.line = nonsense + line[len(word):]
	if process != "" {
		*suspect.line = "@" + process + " " + *suspect.line
	}
	toNonsense, errNonsense := suspect.send()
	if errWord != nil || errNonsense != nil {
		return
	}

	isAsk := suspect.field == "ask"
	reply := replyTo(word, toWord, isAsk, greeting)
	// A program that gives this answer to everything, such as "not connected", says nothing about one command.
	toOtherCommand := replyTo(nonsense, t.Seen.Parts[0], !isAsk, greeting)
	if reply != "" && reply != toOtherCommand && reply == replyTo(nonsense, toNonsense, isAsk, greeting) {
		t.Defect.Field = suspect.field
		t.Defect.Reason = fmt.Sprintf("the program answers %q as it answers the nonsense %q: %q", word, nonsense, reply)
	}
}

// suspectIn returns the command of a field that is tried, or nil. It changes the session's description, which must be a
// copy, so that the line is its own.
func suspectIn(ctx context.Context, s *Session, c *transcript.Calibration, field string) *suspectCommand {
	d, set := s.Console, c.Sets[0]
	runSet := func() ([]transcript.Part, error) { return s.RunSet(ctx, &set, false, false) }
	switch {
	case field == "ask":
		d.Ask = []transcript.Command{slices.Clone(d.Ask[0])}
		askForOne := func() ([]transcript.Part, error) { return s.Ask(ctx, c.Topology, c.Asked(0)[:1]) }
		return &suspectCommand{field, &d.Ask[0][0], askForOne}
	case field == "next" && d.Type != nil:
		set.Commands = set.Commands[:1]
		kind := set.Commands[0].Kind
		d.Type = maps.Clone(d.Type)
		d.Type[kind] = slices.Clone(d.Type[kind])
		return &suspectCommand{"type", &d.Type[kind][0], runSet}
	case field == "next":
		return &suspectCommand{field, &d.Next, runSet}
	}
	return nil
}

// replyTo returns the first line that followed a command and was not in the greeting, without the command's word.
// It looks only at answers to `ask`, or only at other parts.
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
