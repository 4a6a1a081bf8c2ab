package transcript

import (
	"slices"
	"strings"
)

// dialogue sorts the commands of a recording by where they were typed:
//
//	Test file: lab.csv    at another question: an entry of `answers`
//	bank> next            at the prompt: a command, which is returned
//	skip                  without any question, while a set was stuck: `on_timeout`
func (l *learner) dialogue(ask *step) (fields []Field, commands []*step) {
	prompt := l.promptOf(ask)
	if prompt != "" {
		fields = append(fields, guess("prompt", scalar(prompt), "shown when the program waits for a command"))
	}

	answers, answered := slices.Clone(l.startup), map[string]bool{}
	for _, s := range l.distinct() {
		isAnswer := l.isAnswer(s)
		if awaitedEnter := s.question == "" && s.process == "" && s.typed[0] == "" && prompt != ""; awaitedEnter {
			s = new(*s)
			s.question = question(s.before) // whatever the program called that
		}
		quits := s.last && !l.reports(s)
		atPrompt := s.process != "" || s.question == prompt || prompt == "" && !s.lines.Has(TestSetPlace)

		switch {
		case s.same(ask) || quits:
		case atPrompt:
			commands = append(commands, s)
		case isAnswer && l.interrupts(s, prompt):
			fields = append(fields, guess("on_timeout", s.typed.yaml(), "you typed this while a set did not end"), l.timeout())
		case s.question != "" && !answered[s.question] && isAnswer:
			answered[s.question] = true
			answers = withAnswer(answers, s.question, s.typedForAnySet(0))
			for i, asked := range s.asked {
				answers = withAnswer(answers, question(asked), s.typedForAnySet(i+1))
			}
		}
	}

	if len(answers) > 0 {
		fields = append(fields, guess("answers", "{"+strings.Join(answers, ", ")+"}", "the program's other questions, and your answers"))
	}
	return fields, commands
}

// isAnswer reports whether some use of a command was typed while the program waited, and has led on from its question.
// At "Which account (or 'back')?", that is `back` and no account.
func (l *learner) isAnswer(s *step) bool {
	return slices.ContainsFunc(l.commands, func(use step) bool {
		return use.same(s) && !use.timing.Unawaited && !use.asksAgain([]step{use})
	})
}

// promptOf returns the client's prompt: where balances are asked for, or else the most frequent question.
func (l *learner) promptOf(ask *step) (prompt string) {
	count := map[string]int{}
	for _, s := range l.commands {
		counts := ask.process != "" || slices.Equal(s.lines, ask.lines)
		if s.process != "" || s.question == "" || !counts {
			continue
		}
		count[s.question]++
		if count[s.question] >= count[prompt] {
			prompt = s.question
		}
	}
	return prompt
}

// interrupts reports whether a line was typed because the person gave up waiting for the prompt.
func (l *learner) interrupts(s *step, prompt string) bool {
	alsoAtPrompt := slices.ContainsFunc(l.commands, func(o step) bool { return o.question == prompt && o.lines[0] == s.lines[0] })
	return s.question == "" && s.typed[0] != "" && !alsoAtPrompt && !s.hasArgument() && !s.typedAhead()
}

// withAnswer adds an entry of `answers`, unless another process or command has asked the same.
func withAnswer(entries []string, question, typed string) []string {
	key := quoted(question) + ": "
	if slices.ContainsFunc(entries, func(entry string) bool { return strings.HasPrefix(entry, key) }) {
		return entries
	}
	return append(entries, key+listed(typed))
}

// typedForAnySet returns a line as it was typed, unless it is the number of a set.
func (s *step) typedForAnySet(i int) string {
	if s.lines[i] == setPlace {
		return setPlace
	}
	return s.typed[i]
}
