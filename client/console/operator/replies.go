package operator

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strings"

	"paxbank/client/console/transcript"
	"paxbank/client/support/escape"
)

// This file types what `answers` says at a program's questions, and remembers it for the report.

// reply types the answer to the question at which a terminal stands. It fails if that question keeps coming back.
func (r *router) reply(t *terminal, answer *transcript.Answer, places transcript.Placeholders) error {
	text, _ := t.sinceTyped()
	question, pattern := lastLine(answer.Question.FindString(text)), sourceOf(answer.Question)
	told := fmt.Sprintf("%s at %q", shownKey(answer.Type), question)

	replied := t.replied // typing forgets it
	if times := replied[pattern]; times > r.mostRepeats() {
		return inField("answers", fmt.Errorf("a question keeps coming back, although paxbank has typed %s %d times; "+
			"in `answers`, replace that with what you would type to get past it, such as the menu's key for going on", told, times))
	}

	err := t.enter(r.fill(answer.Type, places))
	t.replied = replied
	t.replied[pattern]++
	r.replies[pattern] = told
	return err
}

// mostRepeats returns how often a question may come back without a command between. A program may ask the same for each
// row of its test set and each replica, as with "Press Enter to go on", or for each node.
func (r *router) mostRepeats() int {
	bank, rows := r.options.Topology, bytes.Count(r.options.TestSet, []byte("\n"))
	return max(rows*len(bank.Clusters[0].Nodes), len(bank.Nodes()))
}

func (r *router) forgetReplies() { clear(r.replies) }

// tellReplies is Session.Replies.
func (r *router) tellReplies() string {
	if len(r.replies) == 0 {
		return ""
	}
	told := slices.Sorted(maps.Values(r.replies))
	return escape.Text("as `answers` says, paxbank typed " + strings.Join(told, ", and "))
}

// shownKey returns a typed line for a message.
func shownKey(line string) string {
	if line == "" {
		return "Enter"
	}
	return fmt.Sprintf("%q", line)
}
