package transcript

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"
)

// maxPrompts is the number of lines in a saved output that are tried as prompts.
const maxPrompts = 12

// nextStart begins the note in the log of a run where paxbank has started the program again. A recording is one
// start: nothing was typed at the prompt before the note, and a set that follows may be a repetition.
const nextStart = "\n[paxbank: "

// SavedSession returns the recording that explains most of a saved output's balances.
func SavedSession(text string, run *Run) *Recording {
	text, _, _ = strings.Cut(decoded(text), nextStart)
	saved := savedOutput{run: run, names: (&Console{}).names(run.On[0])}
	for _, r := range rowsOf(&Part{Text: text}) {
		saved.lines = append(saved.lines, r.text)
	}

	var best *Proposal
	recording := &Recording{After: text}
	for _, prompt := range saved.prompts() {
		r := saved.recordingAt(prompt)
		if p := Learn(r, run); best == nil || p.compare(best) < 0 {
			best, recording = p, r
		}
	}
	return recording
}

// savedOutput does not show which text was typed. That is guessed from the prompt:
//
//	bank> show        the prompt, and a typed line
//	Account id: 21    a question after it, and a typed item
//	n1: 8             output, since n1 is a node
type savedOutput struct {
	run   *Run
	names *names
	lines []string
}

// asked matches a line with a question and its answer.
var asked = regexp.MustCompile(`^(.*?[:>?$#)\]](?: |$))\s*([\pL\pN_.-]*(?: [\pL\pN_.-]+|\(\w*\))?)$`)

// prompts returns the patterns of the questions that come more than once, the most frequent first.
func (s savedOutput) prompts() []string {
	count := map[string]int{}
	for _, line := range s.lines {
		m := asked.FindStringSubmatch(line)
		if m == nil {
			continue
		}
		name := strings.Trim(m[1], " :=>?$#")
		_, isNode := s.names.node(name)
		_, isItem := s.names.item(name)
		if !isNode && !isItem {
			count[question(strings.TrimRight(m[1], " ")+" ")]++
		}
	}
	maps.DeleteFunc(count, func(_ string, times int) bool { return times < 2 })

	prompts := slices.SortedFunc(maps.Keys(count), func(a, b string) int { return cmp.Or(count[b]-count[a], cmp.Compare(a, b)) })
	return prompts[:min(len(prompts), maxPrompts)]
}

// recordingAt takes what follows a prompt for typed, and also an item that the next line asks for.
func (s savedOutput) recordingAt(prompt string) *Recording {
	r, upToPrompt := &Recording{}, regexp.MustCompile("^.*?"+prompt)
	var printed strings.Builder // since the last typed line
	afterPrompt := false
	for _, line := range s.lines {
		shown := upToPrompt.FindString(line + " ") // a pattern may want the blank at the end of the prompt
		typed, isPrompt := strings.TrimSpace(strings.TrimPrefix(line+" ", shown)), shown != ""
		if afterPrompt && !isPrompt {
			shown, typed = s.questionForItem(line)
		}
		afterPrompt = isPrompt

		if shown == "" {
			printed.WriteString(line + "\n")
			continue
		}
		r.Typed = append(r.Typed, Typed{printed.String() + shown, typed})
		printed.Reset()
	}
	r.After = printed.String()
	return r
}

// questionForItem splits a line such as "Account id: 21". It returns "" for other lines.
func (s savedOutput) questionForItem(line string) (question, typed string) {
	m := asked.FindStringSubmatch(line)
	if m == nil || newPatternFinder(s.names).namesNode(m[1]) {
		return "", ""
	}
	if item, _ := s.names.item(m[2]); !s.run.names(item) {
		return "", ""
	}
	return m[1], m[2]
}
