package operator

import (
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/console/transcript"
)

// cue is the prompt, or a question with its answer. The zero value is no cue.
type cue struct {
	prompt bool
	answer *transcript.Answer
}

func (c cue) none() bool { return c == cue{} }

// cueIn returns the latest cue of a text, and whether the text ends with it. prompt may be nil.
func cueIn(c *transcript.Console, prompt *regexp.Regexp, text string) (latest cue, atEnd bool) {
	end := 0
	try := func(pattern *regexp.Regexp, meaning cue) {
		all := pattern.FindAllStringIndex(text, -1)
		if n := len(all); n > 0 && all[n-1][1] > end {
			latest, end = meaning, all[n-1][1]
		}
	}
	for i := range c.Answers {
		try(c.Answers[i].Question, cue{answer: &c.Answers[i]})
	}
	if prompt != nil {
		try(prompt, cue{prompt: true})
	}

	// A pattern may match only the first words of its line, as "Sure" does in "Sure (y/n) ".
	after := text[end:]
	noFurtherLine := strings.TrimSpace(after) == "" || !strings.Contains(after, "\n")
	return latest, !latest.none() && noFurtherLine
}

// endsWithPrompt reports whether a text ends with the prompt, even in the middle of a line. Another thread may have
// printed a message without a line break, and "worker ends> " does not match the prompt "^> ". So each suffix of the
// last line is tried as a line of its own.
func endsWithPrompt(prompt *regexp.Regexp, text string) bool {
	const longestPrompt = 80 // a row of a usual terminal
	if prompt == nil {
		return false
	}

	line := text[strings.LastIndexByte(text, '\n')+1:]
	for from := max(0, len(line)-longestPrompt); from < len(line); from++ {
		if at := prompt.FindStringIndex(line[from:]); at != nil && strings.TrimSpace(line[from+at[1]:]) == "" {
			return true
		}
	}
	return false
}

// unfinished returns the last line of a text if it has no line break, like most questions. Otherwise it returns "".
func unfinished(text string) string {
	return strings.TrimSpace(text[strings.LastIndexByte(text, '\n')+1:])
}

// lastLine returns the last line of a text that is not blank.
func lastLine(text string) string { return unfinished(strings.TrimSpace(text)) }
