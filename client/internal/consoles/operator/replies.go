package operator

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"paxbank/client/escape"
	"paxbank/client/transcript"
)

// This file types what `answers` says at a program's questions, and remembers it for the report.

// reply is an entry of `answers` that was typed.
type reply struct {
	pattern string // of the question
	told    string // what was typed, and at which text
}

// reply types the answer to the question at which a terminal stands. It fails if that question keeps coming back.
func (r *router) reply(t *terminal, answer *transcript.Answer, places transcript.Placeholders) error {
	text, _ := t.sinceTyped()
	question, pattern := lineOfLastMatch(answer, text), sourceOf(answer.Question)

	replied := t.replied // typing forgets it
	if times := replied[pattern]; times > r.mostRepeats() {
		return inField("answers", fmt.Errorf("the question %q keeps coming back, although paxbank has typed %s there %d times; "+
			"`answers` needs the line that leaves this question", question, shownKey(answer.Type), times))
	}

	if isNew := !slices.ContainsFunc(r.replies, func(o reply) bool { return o.pattern == pattern }); isNew {
		r.replies = append(r.replies, reply{pattern, fmt.Sprintf("%s at %q", shownKey(answer.Type), question)})
	}
	err := t.enter(r.fill(answer.Type, places))
	t.replied = replied
	t.replied[pattern]++
	return err
}

// mostRepeats returns how often a question may come back without a command between. A program may ask the same for each
// row of its test set, as with "Press Enter to go on", or for each node.
func (r *router) mostRepeats() int {
	return max(bytes.Count(r.options.TestSet, []byte("\n")), len(r.options.Topology.Nodes()))
}

func (r *router) forgetReplies() { r.replies = nil }

// tellReplies is Session.Replies.
func (r *router) tellReplies() string {
	if r.replies == nil {
		return ""
	}
	var told []string
	for _, reply := range r.replies {
		told = append(told, reply.told)
	}
	return escape.Text("as `answers` says, paxbank typed " + strings.Join(told, ", and "))
}

// lineOfLastMatch returns the line of a text in which a question was shown last.
func lineOfLastMatch(answer *transcript.Answer, text string) string {
	end := 0
	for _, at := range answer.Question.FindAllStringIndex(text, -1) {
		end = at[1]
	}
	return lastLine(text[:end])
}

// shownKey returns a typed line for a message.
func shownKey(line string) string {
	if line == "" {
		return "Enter"
	}
	return fmt.Sprintf("%q", line)
}
