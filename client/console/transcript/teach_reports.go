package transcript

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
)

// This file derives the patterns `outcome`, `read` and `view` from words that a person quotes, as in `@ committed: done`.

// Outcome returns a pattern for the lines that say of a transfer, in these words, that it committed or was refused.
func (t *Teacher) Outcome(words string, committed bool) (string, error) {
	group := map[bool]string{true: "committed", false: "refused"}[committed]
	var found []string
	for _, text := range t.texts() {
		at := strings.Index(text, words)
		if at < 0 {
			continue
		}
		said := capture{at, at + len(words), "(?P<outcome>(?P<" + group + ">" + loose(words) + "))"}
		for _, c := range t.commands(testset.Transfer) {
			for _, captures := range transferCaptures(text, c, t.learner.names) {
				found = append(found, patternOf(text, append(captures, said)))
			}
		}
	}
	if found = shortestFirst(found); len(found) == 0 {
		return "", fmt.Errorf("no output has %q together with the sender and the receiver of a transfer", words)
	}
	return found[0], nil
}

// Read returns a pattern for the lines that answer a read as this one was answered.
func (t *Teacher) Read(item string, balance int64) (string, error) {
	if known, ok := t.learner.names.item(item); ok {
		item = t.learner.names.nameOf(known)
	}
	var found []string
	for _, s := range slices.Backward(t.learner.commands) {
		if s.item == "" { // the others answer `ask`
			found = append(found, readPatterns(clientTexts(s.output), item, strconv.FormatInt(balance, 10))...)
		}
	}
	if found = shortestFirst(found); len(found) == 0 {
		return "", fmt.Errorf("no output of a set has %s and %d together", item, balance)
	}
	return found[0], nil
}

// View returns the field that takes lines with these words for new views.
func (t *Teacher) View(words string) (Field, error) {
	for _, line := range numbered(t.all()) {
		if at := strings.Index(line, words); at >= 0 && digits.MatchString(line[at:]) {
			f := viewField(t.learner.names, strings.TrimSpace(line[at:]))
			f.Why = taught
			return f, nil
		}
	}
	return Field{}, fmt.Errorf("no output has %q followed by a ballot number", words)
}

// Reports says how many outcomes, reads and views the given patterns find in the recording.
func (t *Teacher) Reports() string {
	all := testset.Set{Commands: slices.Concat(t.commands(testset.Transfer), t.commands(testset.Read))}
	parts, count := t.all(), map[outcome.Outcome]int{}
	answers, unattributed := t.learner.base.answers(parts, &all, t.learner.names.bank)
	for _, a := range append(answers, unattributed...) {
		count[a.Outcome]++
	}
	refusals, views := count[outcome.Failed]+count[outcome.InsufficientFunds], len(t.learner.base.Read(parts, t.learner.names.bank).Views)
	return fmt.Sprintf("Read so far: %d committed, %d refused, %d answers to reads, %d views.", count[outcome.Committed], refusals, count[outcome.Value], views)
}

// all returns the output of all terminals.
func (t *Teacher) all() []Part {
	return append([]Part{{Text: t.recording.Text()}}, slices.Concat(t.recording.Others...)...)
}

// texts returns the lines of the recording, the latest first, each with those after it.
func (t *Teacher) texts() (all []string) {
	for _, s := range slices.Backward(t.learner.commands) {
		all = append(all, clientTexts(s.output)...)
	}
	return all
}

// commands returns those of a kind in the first sets, which are all that a recording gets to.
func (t *Teacher) commands(kind testset.Kind) (all []testset.Command) {
	for _, set := range t.learner.run.Sets {
		for _, c := range set.Commands {
			if c.Kind == kind && len(all) < maxAtoms {
				all = append(all, c)
			}
		}
	}
	return all
}
