package transcript

import (
	"fmt"
	"slices"
	"strings"

	"paxbank/client/record"
	"paxbank/internal/topology"
)

// Teacher derives fields of a description from what a person points at in a recording.
type Teacher struct {
	learner   *learner
	recording *Recording
	finder    *patternFinder
}

// NewTeacher takes the arguments of Proposals.
func NewTeacher(r *Recording, run *Run, base string) *Teacher {
	l := newLearner(run, base)
	steps := l.withoutStartup(stepsOf(r, l.names))
	l = l.withCommands(l.commandMaker().withArguments(steps))
	return &Teacher{l, r, newPatternFinder(l.names)}
}

const taught = "from your example"

// Balance returns the fields that read "item is balance on node" in the latest answer that has it. node is "" for a
// console that does not name nodes.
func (t *Teacher) Balance(item string, balance int64, node string) ([]Field, error) {
	want := record.Printed{Balance: balance}
	var known bool
	if want.Item, known = t.learner.names.item(item); !known {
		return nil, fmt.Errorf("%s is no known account. %s", item, accountsAdvice(t.learner.names.bank, item))
	}
	if want.Node, known = t.learner.names.nodeOrPort(node); !known && node != "" {
		return nil, fmt.Errorf("%s is no known node. The nodes are %s", node, strings.Join(topology.IDs(t.learner.names.bank.Nodes()), ", "))
	}

	isExample := func(b record.Printed) bool {
		return b.Item == want.Item && b.Balance == balance && (b.Node == want.Node || node == "")
	}
	for _, s := range slices.Backward(t.learner.commands) {
		parts := s.answer(true)
		candidates := t.finder.appendPatterns(nil, parts, want.Item, balance)
		if fields := t.best(parts, candidates, isExample); fields != nil {
			return fields, nil
		}
	}

	names := t.learner.names.nameOf(want.Item)
	if node != "" {
		names += ", " + node
	}
	const format = "no output has %s and %d together. Let the program print that balance first. %s"
	return nil, fmt.Errorf(format, names, balance, accountsAdvice(t.learner.names.bank, "NAME"))
}

// best returns the fields of the candidate that reads an example, and the most balances that the sets can give. It
// returns nil if none reads the example.
func (t *Teacher) best(parts []Part, candidates []patterns, isExample func(record.Printed) bool) []Field {
	plain := *t.learner.base
	plain.balance, plain.nodePart, plain.itemPart, plain.LinePatterns, plain.OneReplica = nil, nil, nil, nil, false
	if fields := t.bestWith(&plain, parts, candidates, isExample); fields != nil {
		return fields
	}

	// Replicas are given up only if no pattern finds a node.
	plain.OneReplica = true
	if fields := t.bestWith(&plain, parts, candidates, isExample); fields != nil {
		return append(fields, guess("replicas", "one", "your example names no node"))
	}
	return nil
}

// bestWith is best for one description, to which it adds each candidate.
func (t *Teacher) bestWith(c *Console, parts []Part, candidates []patterns, isExample func(record.Printed) bool) (fields []Field) {
	most := 0
	for _, candidate := range candidates {
		d := candidate.reading(c)
		if d == nil {
			continue
		}
		shown := d.Read(parts, t.learner.names.bank)
		example := slices.IndexFunc(shown.Balances, isExample)
		if example < 0 {
			continue
		}

		if score := t.plausible(shown.Balances) - len(shown.Unread); fields == nil || score > most {
			proven := LinePatterns{shown.linePatternOf(&shown.Balances[example]): true}.With(t.learner.base.LinePatterns) // by the person's word
			most, fields = score, append(candidate.fields(taught), LinePatternsField(proven))
		}
	}
	return fields
}

// plausible counts the balances that are the initial ones or belong to items of the sets, less the others. One that
// is exactly what the first set gives counts twice.
func (t *Teacher) plausible(balances []record.Printed) (score int) {
	bank := t.learner.names.bank
	first := serialBalances(t.learner.run.Sets[0], bank)
	for _, b := range balances {
		switch after, named := first[b.Item]; {
		case named && b.Balance == after:
			score += 2
		case b.Balance == bank.Balance(b.Item) || t.learner.run.names(b.Item):
			score++
		default:
			score--
		}
	}
	return score
}

// Unread returns the last command if its answer may show balances: it has a line with a number, and is about no
// transfer. Otherwise it returns "".
func (t *Teacher) Unread() string {
	if len(t.learner.commands) == 0 {
		return ""
	}
	s := &t.learner.commands[len(t.learner.commands)-1]
	if t.learner.namesTransfers(s) || t.learner.reports(s) || s.lines.Has("{from}") {
		return ""
	}
	for _, p := range s.answer(true) {
		withoutPrompt := p.Text[:strings.LastIndexByte(p.Text, '\n')+1]
		for line := range strings.Lines(withoutPrompt) {
			line = withoutTimes(visible(line))
			isDialogue := menuLine.MatchString(line) || setPattern.MatchString(line) || strings.Contains(s.before, line)
			if number.MatchString(line) && !isDialogue {
				return s.lines.yaml()
			}
		}
	}
	return ""
}
