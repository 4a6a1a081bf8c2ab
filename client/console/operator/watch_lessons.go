package operator

import (
	"cmp"
	"errors"
	"slices"
	"strings"
	"time"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/console/transcript"
	"paxbank/client/support/lists"
)

// What a person does for a program that is stuck becomes a field of its description. The trial run goes on with that.

// takeHelp takes a line that the person has typed during a wait. At a question such as "Sure?" it becomes an entry of
// `answers`, and at the prompt a further line of a command.
func (w *watcher) takeHelp(waiting *standstill, line string) error {
	if line == goOn {
		waiting.noteHelp()
		return w.learnReady(waiting.prompt)
	}
	t, line, err := w.router.route(waiting.at, line, nil)
	if err != nil {
		w.say("%v", err)
		return nil
	}

	text, _ := t.sinceTyped()
	state := w.processes.input(t)
	asksNothing := state == neverSeenReading && unfinished(text) == ""
	if state == working || asksNothing {
		w.say("The program is not waiting for input, so it does not get that line.")
		return nil
	}

	waiting.noteHelp()
	question, described := patternOfLastLine(text), w.router.asDescribed(line)
	if shown, _ := cueIn(w.options.Console, t.prompt, text); question == nil || shown.prompt {
		return cmp.Or(w.learnToType(described), t.enter(line))
	}
	return cmp.Or(w.learnAnswer(transcript.Answer{Question: question, Type: described}), t.enter(line))
}

// learn adds a field to the description, and says in words what that means.
func (w *watcher) learn(meaning string, f transcript.Field) error {
	w.say("Learned %s.", meaning)
	return w.audience.Learn(f)
}

func (w *watcher) learnAnswer(answer transcript.Answer) error {
	w.options.Console.Answers = append(slices.Clip(w.options.Console.Answers), answer)
	var pairs []string
	for _, a := range w.options.Console.Answers {
		pairs = append(pairs, Quoted(sourceOf(a.Question))+": "+Quoted(a.Type))
	}
	return w.learn("to answer this question with "+shownKey(answer.Type), transcript.Field{Text: "answers: {" + strings.Join(pairs, ", ") + "}"})
}

// learnToType adds lines that answer no question to what is typed for a set, or else after the start.
func (w *watcher) learnToType(lines ...string) error {
	c := w.options.Console
	if !w.router.hasBegunSet() || c.SkipNext {
		c.Load = slices.Concat(c.Load, lines)
		return cmp.Or(w.learn("what to type after the start: "+shownKeys(c.Load), transcript.CommandField("load", c.Load)), ErrChanged)
	}
	next := slices.Concat(c.NextLines(), lines)
	c.BeforeNext, c.Next = next[:len(next)-1], next[len(next)-1]
	return w.learn("what to type for each set: "+shownKeys(next), transcript.CommandField("next", next))
}

func shownKeys(lines []string) string { return strings.Join(lists.Map(lines, shownKey), ", ") }

// ErrChanged reports that a description has changed in a way that only a new start can test.
var ErrChanged = errors.New("starting again")

// learnReady takes the person's word that the client waits for a command. Its last line becomes a further prompt. p is
// nil unless a prompt is awaited.
func (w *watcher) learnReady(p *promptWait) error {
	text, _ := w.processes.client.sinceTyped()
	prompt := patternOfLastLine(text)
	switch {
	case p == nil || p.at != w.processes.client:
		w.say("It is not the client that is waited for. `@ show` prints the fields, and `@ FIELD:` removes one.")
		return nil
	case !p.printedDone: // so the program does not print `done` after every set
		return cmp.Or(w.audience.Learn(transcript.TextField("done", "")), ErrChanged)
	case prompt == nil: // so it does not always show a prompt
		return cmp.Or(w.audience.Learn(transcript.TextField("prompt", "")), ErrChanged)
	case w.options.Console.Prompt != nil:
		prompt = regexp.MustCompile(multiLine + sourceOf(prompt) + "|" + sourceOf(w.options.Console.Prompt))
	}
	w.options.Console.Prompt = prompt
	w.processes.client.setPrompt(prompt)
	return w.learn("that the client waits for a command after this line", transcript.TextField("prompt", sourceOf(prompt)))
}

// waitEnded raises the deadline after a long wait that has ended by itself.
func (w *watcher) waitEnded(waiting *standstill) error {
	needed := 2 * time.Since(waiting.since)
	if !waiting.handedOver || waiting.helped || needed <= w.options.Console.Deadline {
		return nil
	}
	return w.learnDeadline(needed)
}

func (w *watcher) learnDeadline(needed time.Duration) error {
	w.options.Console.Deadline = min(needed, time.Hour).Round(time.Second)
	deadline := w.options.Console.Deadline.String()
	return w.learn("to wait for up to "+deadline, transcript.TextField("deadline", deadline))
}

// multiLine begins every pattern of a description.
const multiLine = "(?m)"

func sourceOf(pattern *regexp.Regexp) string { return strings.TrimPrefix(pattern.String(), multiLine) }

var digits = regexp.MustCompile(`\d+`)

// PatternOf returns a pattern for a text whose numbers may change.
func PatternOf(text string) string {
	return digits.ReplaceAllLiteralString(regexp.QuoteMeta(strings.ToValidUTF8(text, "")), `\d+`)
}

// patternOfLastLine returns one for the end of a text, or nil if that is blank.
func patternOfLastLine(text string) *regexp.Regexp {
	const longest = 40 // enough to tell questions apart, and short enough to read in a description
	line := lastLine(text)
	pattern := PatternOf(line[max(0, len(line)-longest):])
	if pattern == "" {
		return nil
	}
	return regexp.MustCompile(multiLine + pattern + `\s*$`)
}

// Quoted returns a text in YAML.
func Quoted(text string) string { return "'" + strings.ReplaceAll(text, "'", "''") + "'" }
