package transcript

import (
	"fmt"
	"slices"
	"strconv"
)

// withoutStartup returns the steps without the answers to what other processes asked at their start, which it
// notes for `answers`. Such a question comes before anything else is typed there, and is not shown again.
func (l *learner) withoutStartup(steps []step) (rest []step) {
	var questions []string
	answers, begun := map[string][]step{}, map[string]bool{}
	for i, s := range steps {
		returns := slices.ContainsFunc(steps[i:], func(later step) bool { return later.process == s.process && later.asksAgain([]step{s}) })
		shows := len(l.base.Read(s.answer(false), l.names.bank).Balances) > 0
		clientBegun := begun[""] && slices.ContainsFunc(rest, func(o step) bool { return o.process == "" && l.namesTransfers(&o) })
		if s.process == "" || s.question == "" || begun[s.process] || returns || shows || clientBegun {
			rest, begun[s.process] = append(rest, s), true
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
