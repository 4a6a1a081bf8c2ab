package transcript

import (
	"slices"
	"strings"
)

// way is a guess at how a program runs its sets.
type way struct {
	fields    []Field
	next      *step   // the command that runs a set; nil if nothing was typed for that
	typed     bool    // next is a transfer
	unasked   bool    // next prints the balances too
	runsFirst bool    // the first set runs before the first prompt
	commands  []*step // all that were typed at a prompt
	plausible int     // what speaks for it besides the balances
}

// runsSet reports whether a step is the command that runs the next set.
func (w *way) runsSet(s *step) bool { return w.next != nil && s.same(w.next) }

// wayKey is the same for the ways of different commands for balances.
type wayKey struct {
	next      string
	runsFirst bool
}

func (w way) key() wayKey {
	if w.next == nil {
		return wayKey{runsFirst: w.runsFirst}
	}
	return wayKey{w.next.lines.yaml(), w.runsFirst}
}

// runningFirst returns the same way for a program that runs its first set unasked.
func (w way) runningFirst() way {
	w.runsFirst = true
	w.fields = append(slices.Clone(w.fields), guess("first_set", "runs", "the first set runs without a command"))
	return w
}

// waysToRun returns how the recording may have run its sets, if ask is the command for balances.
func (l *learner) waysToRun(ask *step) (ways []way) {
	fields, commands := l.dialogue(ask)
	runsItsSet := ask.lines.Has(setPlace) && (commands == nil || ask.lines.Has(TestSetPlace)) || l.isGivenNext(ask)
	if runsItsSet { // every question would run it again
		return nil
	}
	if typed := l.typedFields(commands); typed != nil {
		return []way{{fields: append(fields, typed...), next: l.usualTransfer(commands), typed: true, runsFirst: true, commands: commands}}
	}

	hasGivenNext := slices.ContainsFunc(commands, l.isGivenNext)
	for _, next := range commands {
		asksForBalance := (next.item != "" || next.node != "") && l.nodesShown(next, true) > 0
		if !l.isGivenNext(next) && (hasGivenNext || next.process != "" || asksForBalance) {
			continue
		}
		w := way{next: next, fields: fields, commands: commands, plausible: l.signsOfNext(next)}
		first := w.runningFirst()

		// If the command came before the first question for balances, it has more likely run the first set too.
		w.plausible += points(l.position(next) < l.position(ask), 2)
		first.plausible++
		ways = append(ways, w, first)
	}
	if hasGivenNext || slices.ContainsFunc(ways, l.clearlyRunsSets) {
		return ways
	}

	// The person may have seen only the first set. Or the program runs them all, if nothing else was typed.
	noNext := way{fields: fields, commands: commands}.runningFirst()
	onlyReports := !slices.ContainsFunc(ways, func(w way) bool { return !l.reports(w.next) })
	if onlyReports && !l.run.Keep {
		noNext.fields[len(fields)] = guess("next", none, "nothing was typed to run a set")
	}
	return append(ways, noNext)
}

// isGivenNext reports whether a command is the one that the person has given as `next`. No guess overrules that.
func (l *learner) isGivenNext(s *step) bool {
	if l.base.Next == "" {
		return false
	}
	anyNumber := func(line string) string { return digits.ReplaceAllLiteralString(line, setPlace) }
	typed := s.typed[len(s.typed)-1]
	return typed == l.base.Next || strings.Contains(l.base.Next, setPlace) && anyNumber(typed) == anyNumber(l.base.Next)
}

// signsOfNext scores a command as the one that runs sets. Its name, and an answer such as "Set 2:", count more
// than transfers in its output, which a ledger lists too. "Print next entry" is no such command, so a word for printing
// outweighs one for running.
func (l *learner) signsOfNext(s *step) int {
	isNamedSo := nextWords.MatchString(s.label()) || s.typed[0] == ""
	signsFor := points(isNamedSo, 3) + points(l.namesNewSet(s), 3) + points(l.namesTransfers(s), 2)
	signsAgainst := points(printWords.MatchString(s.label()), 4) + points(l.nodesShown(s, true) > 0, 2)
	return signsFor - signsAgainst
}

// namesNewSet reports whether the client has answered a command with a later set than it had named until then.
func (l *learner) namesNewSet(command *step) bool {
	latest := l.latestSetIn(l.commands[0].before)
	for i := range l.commands {
		s := &l.commands[i]
		named := l.latestSetIn(s.clientText())
		if s.same(command) && named > latest {
			return true
		}
		latest = max(latest, named)
	}
	return false
}

// latestSetIn returns the highest number of a set at the beginning or the end of a text, which may be a long log.
func (l *learner) latestSetIn(text string) (number int) {
	for _, m := range l.base.mentions(text[:min(len(text), endBytes)] + "\n" + End(text)) {
		number = max(number, m.set)
	}
	return number
}

// clearlyRunsSets reports whether the command of a way is named for that, and was typed more than once.
func (l *learner) clearlyRunsSets(w way) bool {
	label, later := w.next.label(), l.commands[l.position(w.next)+1:]
	again := slices.ContainsFunc(later, func(s step) bool { return s.same(w.next) })
	namesFileAndSet := w.next.lines.Has(TestSetPlace) && w.next.lines.Has(setPlace)
	return namesFileAndSet || again && nextWords.MatchString(label) && !printWords.MatchString(label)
}

// partsBySet returns the answers to ask, by the position of the set that a way puts them in.
func (l *learner) partsBySet(w way, ask *step) ([][]Part, *recordingEnd) {
	if w.unasked {
		return l.partsUnasked(w)
	}

	at := -1 // the position of the set that has run last
	if w.runsFirst && !w.typed {
		at = 0
	}
	parts := make([][]Part, len(l.run.Sets))
	var last step
	for _, s := range l.commands {
		s.runsSet = w.runsSet(&s)
		switch {
		case w.typed && s.inTypedSet:
			at = s.set
		case s.runsSet:
			at++
		case s.same(ask) && at >= 0 && at < len(parts):
			parts[at] = append(parts[at], s.answer(l.readsServers(ask))...)
		}
		last = s
	}
	return parts, &recordingEnd{run: l.run, last: last, set: min(at, len(parts)-1), whyUnpredictable: l.whyUnpredictable()}
}

// partsByHeading divides an output in which nothing was typed.
func (l *learner) partsByHeading(text string) (parts [][]Part) {
	var numbers []int
	for _, set := range l.run.Sets {
		numbers = append(numbers, set.Number)
	}
	bySet := l.base.Split(text, numbers, l.names.bank)
	for _, number := range numbers {
		for i := range bySet[number] {
			bySet[number][i].Asked = true
		}
		parts = append(parts, bySet[number])
	}
	return parts
}
