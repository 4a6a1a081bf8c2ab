package transcript

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/input/testset"
)

// step is a line that was typed, or a command of several.
type step struct {
	process   string // where; "" for the client
	before    string // what that had printed since its last line
	question  string // the pattern of its prompt or question there, or ""
	typed     Command
	asked     []string // the question of each further line
	picks     []bool   // picksEntry of each further line
	setLines  []int    // the positions in typed that have the number of a set
	output    []Part   // of all processes, until the next step
	timing    Timing
	waited    time.Duration // until the next step
	last      bool          // it ended the recording, and the program did not ask again
	listening []int         // ports, when it was typed

	lines      Command // typed, with placeholders
	item, node string  // that these stand for
	runsSet    bool    // by one proposal

	transfer   *testset.Command // that was typed, or nil
	inTypedSet bool             // it is a transfer or a recovery of the typedRun
	set        int              // the position of its set there
}

// stepsOf returns a step for each typed line of a recording.
func stepsOf(r *Recording, n *names) (steps []step) {
	// The last output gets a step without a line, so that its prompt is seen too.
	turns := append(slices.Clone(r.Typed), Typed{Before: r.After})
	screens := map[string]string{} // by terminal: what it has printed since a line was typed there
	for i, turn := range turns {
		printed := append([]Part{{Text: turn.Before, Line: 1}}, entryAt(r.Others, i)...)
		for _, p := range printed {
			screens[p.File] += Plain(p.Text)
		}

		s := typedStep(turn.Line, n)
		s.before, screens[s.file()] = screens[s.file()], ""
		s.timing, s.listening = entryAt(r.Timings, i), entryAt(r.Listening, i)
		if i > 0 {
			steps[i-1].output, steps[i-1].waited = printed, s.timing.Before
		}
		steps = append(steps, s)
	}
	markSetNumbers(steps)
	findQuestions(steps)

	steps = steps[:len(steps)-1]
	if len(steps) > 0 {
		s := &steps[len(steps)-1]
		s.last = s.question != "" && !s.asksAgain(steps)
	}
	return steps
}

// entryAt returns the zero value where an optional list of a recording has no entry.
func entryAt[T any](list []T, i int) (entry T) {
	if i < len(list) {
		return list[i]
	}
	return entry
}

// typedStep takes a line such as "load lab.csv" or "@S1 PrintDB".
func typedStep(line string, n *names) step {
	process, line := n.console.Target(line)
	if process == "client" {
		process = ""
	}
	node, _ := n.nodeIn(process, fromOne)
	return step{process: cmp.Or(node, process), typed: Command{fileName.ReplaceAllString(line, TestSetPlace)}}
}

// extend makes the next step a further line of the command.
func (s *step) extend(next *step) {
	if next.setLines != nil {
		s.setLines = append(slices.Clone(s.setLines), len(s.typed))
	}
	s.typed = slices.Concat(s.typed, next.typed)
	s.asked = append(s.asked, lastLine(next.before))
	s.picks = append(s.picks, next.picksEntry())
	s.output = slices.Concat(s.output, next.output)

	// A command ends as its last line does.
	s.timing.Output, s.timing.Silence, s.timing.Blocked = next.timing.Output, next.timing.Silence, next.timing.Blocked
	s.waited, s.last = next.waited, next.last
}

// same reports whether two steps are uses of one command. The same key in another menu of the client is another command.
func (s *step) same(o *step) bool {
	mayAnswerNothing := s.typed[0] != "" || s.timing.Unawaited || o.timing.Unawaited
	typedAhead := (s.question == "" || o.question == "") && mayAnswerNothing // of a prompt that had not come yet
	return slices.Equal(s.lines, o.lines) && (s.question == o.question || s.process != "" || typedAhead)
}

// label returns a command or, for a key, its entry in the menu.
func (s *step) label() string {
	return cmp.Or(s.menuEntry(), placeholder.ReplaceAllString(s.typed[0], "")) // the key {down} fails no node
}

// hasArgument reports whether the command names an item or a node.
func (s *step) hasArgument() bool { return s.item != "" || s.node != "" && s.process == "" }

// file returns the Part.File of the step's terminal.
func (s *step) file() string {
	if s.process == "" {
		return ""
	}
	return s.process + ".log"
}

// answer returns the output of a command in its own terminal, and if wanted in those of the nodes and in log files.
func (s *step) answer(servers bool) (parts []Part) {
	for _, p := range s.output {
		ofServers := p.Process != "" || strings.Contains(p.File, ".file")
		if p.File == s.file() || servers && ofServers {
			p.Item, p.Node, p.Asked = s.item, s.node, true
			parts = append(parts, p)
		}
	}
	return parts
}

// asksAgain reports whether the step's terminal shows a question of these steps after it.
func (s *step) asksAgain(steps []step) bool {
	text := ""
	for _, p := range s.answer(false) {
		text += Plain(p.Text)
	}
	return slices.ContainsFunc(steps, func(o step) bool {
		return o.process == s.process && o.question != "" && regexp.MustCompile("(?m)"+o.question).MatchString(text)
	})
}
