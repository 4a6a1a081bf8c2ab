package transcript

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/record"
)

// This file learns the patterns `read` and `outcome` from a probe, in which the right answers are known.

// readField returns `read` if a pattern finds a possible answer for each read of a probe, and nothing else. The
// answers must come before the prompt: later ones would be mixed with the balances, and the set would be unknown.
func (p *Proposal) readField(probe *Calibration, parts []Part) []Field {
	set, t := &probe.Sets[0], probe.Topology
	after := serialBalances(set, t)
	possible := map[string][]string{} // by item: its balance before and after its transfer
	for _, c := range set.Commands {
		if c.Kind == testset.Read {
			possible[p.Console.names(t).nameOf(c.Item)] = []string{strconv.FormatInt(t.Balance(c.Item), 10), strconv.FormatInt(after[c.Item], 10)}
		}
	}

	var patterns []string
	for _, text := range clientTexts(parts) {
		for _, item := range slices.Sorted(maps.Keys(possible)) {
			for _, balance := range possible[item] {
				patterns = append(patterns, readPatterns([]string{text}, item, balance)...)
			}
		}
	}

	// Another number of the line may be the initial balance by chance. So a pattern that has seen a change comes first,
	// and one that has not counts only if its lines have that number once.
	var unproven []Field
	for _, pattern := range shortestFirst(patterns) {
		re, err := regexp.Compile("(?m)" + pattern)
		if err != nil || !answersReads(re, p.Console.beforePrompt(parts), possible).fits {
			continue
		}
		field := []Field{{Text: "read: " + quoted(pattern), Sure: true, Why: fmt.Sprintf("%d reads answered in a trial run", len(possible))}}
		switch found := answersReads(re, parts, possible); {
		case found.fits && found.showsChange:
			return field
		case found.fits && !found.isAmbiguous && unproven == nil:
			unproven = field
		}
	}
	return unproven
}

// readAnswers is what a pattern finds in the output of a probe.
type readAnswers struct {
	fits        bool // it finds one of the possible balances for each item, and no other
	showsChange bool // one is not the initial balance
	isAmbiguous bool // a line has its number twice
}

// answersReads takes the initial balance of each item, and that after its transfer.
func answersReads(pattern *regexp.Regexp, parts []Part, possible map[string][]string) (found readAnswers) {
	answered := map[string]bool{}
	for _, s := range passages(parts) {
		m := s.groups([]*regexp.Regexp{pattern})
		if m == nil || s.at.Item != "" {
			continue
		}
		balance, ok := whole(m["balance"])
		number := strconv.FormatInt(balance, 10)
		which := slices.Index(possible[m["item"]], number)
		if !ok || which < 0 {
			return readAnswers{}
		}

		answered[m["item"]] = true
		found.showsChange = found.showsChange || which > 0
		found.isAmbiguous = found.isAmbiguous || len(capturesOf(withoutTimes(s.lines[0]), 0, number, "")) > 1
	}
	found.fits = len(answered) == len(possible)
	return found
}

// beforePrompt returns what the client printed of a set before it showed its prompt again.
func (c *Console) beforePrompt(parts []Part) []Part {
	at := slices.IndexFunc(parts, func(p Part) bool { return p.File == "" })
	if at < 0 || parts[at].Asked {
		return nil
	}
	text := Plain(parts[at].Text)
	if c.Prompt != nil && c.Done == nil && c.Silence == 0 {
		if prompts := c.Prompt.FindAllStringIndex(text, -1); prompts != nil {
			text = text[:prompts[len(prompts)-1][0]]
		}
	}
	return []Part{{Text: text}}
}

// outcomeField returns `outcome` if patterns tell the transfers of a probe that committed from those that were
// refused. They match only the words that were seen, so a message about a retry is never taken for an outcome.
func (p *Proposal) outcomeField(probe *Calibration, parts []Part) []Field {
	test := outcomeTest{names: p.Console.names(probe.Topology), set: &probe.Sets[0], parts: parts}
	commits, refusals := test.transfers()
	if refusals == nil { // nothing would tell "sent, ok" from a commit
		return nil
	}

	isCommit := func(o outcome.Outcome) bool { return o == outcome.Committed }
	found := test.extend(nil, commits, isCommit)
	found = test.extend(found, refusals, outcome.Outcome.WithoutEffect)

	// Neighbouring lines belong together only if the program handles one transfer at a time. All are answered then.
	answered := test.answered(found)
	spansLines := strings.Contains(strings.Join(found, ""), `\n`)
	if found == nil || spansLines && answered < len(commits)+len(refusals) {
		return nil
	}
	field := PatternsField("outcome", found)
	return []Field{{Text: field.Text, Sure: true, Why: fmt.Sprintf("%d outcomes right in a trial run", answered)}}
}

// outcomeTest tries patterns for `outcome` on the output of a probe's first set.
type outcomeTest struct {
	names *names
	set   *testset.Set
	parts []Part
}

func (t outcomeTest) mustBeRefused(c testset.Command) bool {
	return c.Amount > t.names.bank.Balance(c.From)
}

func (t outcomeTest) transfers() (commits, refusals []testset.Command) {
	for _, c := range t.set.Commands {
		switch {
		case c.Kind != testset.Transfer:
		case t.mustBeRefused(c):
			refusals = append(refusals, c)
		default:
			commits = append(commits, c)
		}
	}
	return commits, refusals
}

// extend puts a pattern before some others that answers all of some further transfers, if there is one.
func (t outcomeTest) extend(patterns []string, transfers []testset.Command, wanted func(outcome.Outcome) bool) []string {
	goal := t.answered(patterns) + len(transfers)
	for _, pattern := range outcomePatterns(t.names, t.parts, transfers[0], wanted) {
		if extended := append([]string{pattern}, patterns...); t.answered(extended) == goal {
			return extended
		}
	}
	return patterns
}

// answered returns how many transfers some patterns answer, or 0 if they answer one wrongly.
func (t outcomeTest) answered(patterns []string) int {
	var compiled []*regexp.Regexp
	for _, pattern := range patterns {
		re, err := regexp.Compile("(?m)" + pattern)
		if err != nil {
			return 0
		}
		compiled = append(compiled, re)
	}

	d := Console{accounts: t.names.console.accounts, outcomes: compiled}
	answers, _ := d.answers(t.parts, t.set, t.names.bank)
	isWrong := func(a record.Answer) bool {
		return t.mustBeRefused(t.set.Commands[a.Command]) != a.Outcome.WithoutEffect()
	}
	if slices.ContainsFunc(answers, isWrong) {
		return 0
	}
	return len(answers)
}

// outcomePatterns returns a pattern for each place where a transfer is named beside words for a wanted outcome. The
// last lines come first: an earlier one, such as "not the leader", may only precede the outcome.
func outcomePatterns(n *names, parts []Part, transfer testset.Command, wanted func(outcome.Outcome) bool) (patterns []string) {
	for _, text := range slices.Backward(clientTexts(parts)) {
		for _, captures := range transferCaptures(text, transfer, n) {
			// Names and numbers are masked, so that a phrase ends at them.
			masked := variable.ReplaceAllFunc([]byte(text), func(word []byte) []byte { return bytes.Repeat([]byte("0"), len(word)) })
			for _, at := range phrase.FindAllIndex(masked, maxAtoms) {
				if words := text[at[0]:at[1]]; wanted(outcomeOf(words)) {
					said := capture{at[0], at[1], "(?P<outcome>" + loose(words) + `)\b`}
					patterns = append(patterns, patternOf(text, append(slices.Clone(captures), said)))
				}
			}
		}
	}
	return shortestFirst(patterns)
}
