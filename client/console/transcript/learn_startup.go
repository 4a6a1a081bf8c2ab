package transcript

import (
	"fmt"
	"slices"
	"strconv"
)

// withoutStartup returns the steps without the answers to what other processes asked at their start, such as a server's
// "Your number: ". It notes these for `answers`.
func (l *learner) withoutStartup(steps []step) (rest []step) {
	var questions []string
	answers := map[string][]step{} // by question
	for i, s := range steps {
		if !l.isStartup(steps[i:], rest) {
			rest = append(rest, s)
			continue
		}
		l.starting = max(l.starting, s.timing.Output)
		if answers[s.question] == nil {
			questions = append(questions, s.question)
		}
		answers[s.question] = append(answers[s.question], s)
	}

	for _, q := range questions {
		l.startup = append(l.startup, quoted(q)+": "+listed(l.commonAnswer(answers[q])))
	}
	return rest
}

// isStartup reports whether the first of some steps answers a question that is not shown again, before its process has
// got a command and before any set. commands are the earlier steps that do not.
func (l *learner) isStartup(steps, commands []step) bool {
	s := steps[0]
	isTooLate := func(o step) bool { return o.process == s.process || o.process == "" && l.namesTransfers(&o) }
	if s.process == "" || s.question == "" || slices.ContainsFunc(commands, isTooLate) {
		return false
	}

	comesBack := slices.ContainsFunc(steps, func(later step) bool { return later.process == s.process && later.asksAgain(steps[:1]) })
	showsBalances := len(l.base.Read(s.answer(false), l.names.bank).Balances) > 0
	return !comesBack && !showsBalances
}

// commonAnswer returns the text or placeholder that gives what each process was answered, or else the first answer.
func (l *learner) commonAnswer(steps []step) string {
	first := steps[0].typed[0]
	candidates := []string{first, NodePlace, NumberPlace, "{port}", "{cluster}", "{member}"}
	number, _ := strconv.Atoi(l.base.OfNode(l.names.bank, steps[0].process)["number"])
	if n, err := strconv.Atoi(first); err == nil {
		candidates = append(candidates, fmt.Sprintf("{number%+d}", n-number))
	} else {
		candidates = append(candidates, digits.ReplaceAllLiteralString(first, NumberPlace))
	}

	for _, c := range candidates {
		if !slices.ContainsFunc(steps, func(s step) bool { return l.base.OfNode(l.names.bank, s.process).Fill(c) != s.typed[0] }) {
			return c
		}
	}
	return first
}
