package transcript

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/outcome"
	"paxbank/client/testset"
)

// learnedSpan is the number of lines that a learned pattern may span. Further ones are too likely another request's.
const learnedSpan = 3

var (
	// variable is a word with a digit, such as a number, a time, an id or a node; or one that names an item by its letter.
	variable = regexp.MustCompile(`[\pL\pN]*\pN(?:[\pL\pN]|[.:-]\pN)*|\b\p{Ll}*\p{Lu}\b`)
	// phrase is a run of words without digits.
	phrase = regexp.MustCompile(`\b\pL+(?:[^\pL\pN\n]+\pL+\b)*\b`)
	// lead are the last words of a text.
	lead   = regexp.MustCompile(`(?:\b\pL+[^\pL\pN\n]*){0,2}[^\pL\pN\n]?$`)
	spaces = regexp.MustCompile(` +`)
	// value is a word, or a number with a fraction of zero.
	value = regexp.MustCompile(`\b\w+(?:\.0+)?\b`)
)

// loose returns a pattern for a text whose numbers, ids and alignment may change.
func loose(text string) string {
	parts := variable.Split(text, -1)
	for i := range parts {
		parts[i] = spaces.ReplaceAllString(strings.ReplaceAll(regexp.QuoteMeta(parts[i]), "\n", `\n`), " +")
	}
	return strings.Join(parts, `\S+`)
}

// capture is a part of a text that a group of a pattern stands for.
type capture struct {
	from, to int
	group    string
}

// patternOf returns a pattern for a text with these captures, or "" if they overlap or the first line has none.
func patternOf(text string, captures []capture) string {
	captures = slices.SortedFunc(slices.Values(captures), func(a, b capture) int { return a.from - b.from })
	end := captures[0].from
	if strings.Contains(text[:end], "\n") {
		return ""
	}
	pattern := cmp.Or(loose(strings.TrimLeft(lead.FindString(text[:end]), " ")), `\b`)
	for _, s := range captures {
		if s.from < end {
			return ""
		}
		pattern, end = pattern+loose(text[end:s.from])+s.group, s.to
	}
	return pattern
}

// capturesOf returns where a text has a value, from a position on.
func capturesOf(text string, from int, name, group string) (all []capture) {
	for _, at := range value.FindAllStringIndex(text, maxAtoms) {
		if whole, _, _ := strings.Cut(text[at[0]:at[1]], "."); whole == name && at[0] >= from {
			all = append(all, capture{at[0], at[1], group})
		}
	}
	return all
}

// clientTexts returns each line that the client printed by itself, with the lines after it.
func clientTexts(parts []Part) (all []string) {
	for _, s := range passages(parts) {
		if s.at.File == "" && !s.at.Asked {
			all = append(all, strings.Join(s.lines[:min(len(s.lines), learnedSpan)], "\n"))
		}
	}
	return all
}

// shortestFirst orders patterns so that one within a line is tried before one that spans lines.
func shortestFirst(patterns []string) []string {
	patterns = slices.DeleteFunc(patterns, func(p string) bool { return p == "" })
	slices.SortStableFunc(patterns, func(a, b string) int { return strings.Count(a, `\n`) - strings.Count(b, `\n`) })
	return patterns[:min(len(patterns), maxPatterns)]
}

// readField returns `read` if a pattern finds a possible answer for each read of a probe, and nothing else. The
// answers must come before the prompt: later ones would be mixed with the balances, and the set would be unknown.
func (p *Proposal) readField(probe *Calibration, parts []Part) []Field {
	set, t := &probe.Sets[0], probe.Topology
	after, possible := serialBalances(set, t), map[string][]string{}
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
	for _, pattern := range shortestFirst(patterns) {
		re, err := regexp.Compile("(?m)" + pattern)
		if err == nil && answersReads(re, parts, possible) && answersReads(re, p.Console.beforePrompt(parts), possible) {
			return []Field{{Text: "read: " + quoted(pattern), Sure: true, Why: fmt.Sprintf("%d reads answered in a trial run", len(possible))}}
		}
	}
	return nil
}

// readPatterns returns a pattern for each place where some texts have an item and a balance.
func readPatterns(texts []string, item, balance string) (patterns []string) {
	for _, text := range texts {
		for _, named := range capturesOf(text, 0, item, groups["item"]) {
			for _, shown := range capturesOf(text, 0, balance, groups["balance"]) {
				patterns = append(patterns, patternOf(text, []capture{named, shown}))
			}
		}
	}
	return patterns
}

func answersReads(pattern *regexp.Regexp, parts []Part, possible map[string][]string) bool {
	answered := map[string]bool{}
	for _, s := range passages(parts) {
		m := s.groups([]*regexp.Regexp{pattern})
		if m == nil || s.at.Item != "" {
			continue
		}
		if balance, ok := whole(m["balance"]); !ok || !slices.Contains(possible[m["item"]], strconv.FormatInt(balance, 10)) {
			return false
		}
		answered[m["item"]] = true
	}
	return len(answered) == len(possible)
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
	set, t := &probe.Sets[0], probe.Topology
	refused := func(c testset.Command) bool { return c.Amount > t.Balance(c.From) }
	var commits, refusals []testset.Command
	for _, c := range set.Commands {
		if c.Kind == testset.Transfer && refused(c) {
			refusals = append(refusals, c)
		} else if c.Kind == testset.Transfer {
			commits = append(commits, c)
		}
	}
	if refusals == nil { // nothing would tell "sent, ok" from a commit
		return nil
	}
	// right returns how many transfers some patterns answer, or 0 if they answer one wrongly.
	right := func(patterns ...string) int {
		d := Console{accounts: p.Console.accounts}
		for _, pattern := range patterns {
			re, err := regexp.Compile("(?m)" + pattern)
			if err != nil {
				return 0
			}
			d.outcomes = append(d.outcomes, re)
		}
		answers, _ := d.answers(parts, set, t)
		for _, a := range answers {
			if refused(set.Commands[a.Command]) != a.Outcome.WithoutEffect() {
				return 0
			}
		}
		return len(answers)
	}
	var found []string
	patterns := outcomePatterns(p.Console.names(t), parts, commits[0], func(o outcome.Outcome) bool { return o == outcome.Committed })
	if at := slices.IndexFunc(patterns, func(p string) bool { return right(p) == len(commits) }); at >= 0 {
		found = append(found, patterns[at])
	}
	answered := right(found...)
	patterns = outcomePatterns(p.Console.names(t), parts, refusals[0], outcome.Outcome.WithoutEffect)
	if at := slices.IndexFunc(patterns, func(p string) bool { return right(append([]string{p}, found...)...) == answered+len(refusals) }); at >= 0 {
		found, answered = append([]string{patterns[at]}, found...), answered+len(refusals)
	}
	// Neighbouring lines belong together only if the program handles one transfer at a time.
	if found == nil || strings.Contains(strings.Join(found, ""), `\n`) && answered < len(commits)+len(refusals) {
		return nil
	}
	for i := range found {
		found[i] = quoted(found[i])
	}
	return []Field{{Text: "outcome: [" + strings.Join(found, ", ") + "]", Sure: true, Why: fmt.Sprintf("%d outcomes right in a trial run", answered)}}
}

// transferCaptures returns each place where a text names a transfer.
func transferCaptures(text string, transfer testset.Command, n *names) (all [][]capture) {
	for _, from := range capturesOf(text, 0, n.nameOf(transfer.From), `(?P<from>\w+)`) {
		to := capturesOf(text, from.to, n.nameOf(transfer.To), `(?P<to>\w+)`)
		if to == nil {
			continue
		}
		captures := []capture{from, to[0]}
		if amounts := capturesOf(text, to[0].to, strconv.FormatInt(transfer.Amount, 10), `(?P<amount>\d+(?:\.\d+)?)`); amounts != nil {
			captures = append(captures, amounts[0])
		}
		all = append(all, captures)
	}
	return all
}

// outcomePatterns returns a pattern for each place where a transfer is named beside words for a wanted outcome. The
// last lines come first: an earlier one, such as "not the leader", may only precede the outcome.
func outcomePatterns(n *names, parts []Part, transfer testset.Command, wanted func(outcome.Outcome) bool) (patterns []string) {
	for _, text := range slices.Backward(clientTexts(parts)) {
		for _, captures := range transferCaptures(text, transfer, n) {
			masked := variable.ReplaceAllFunc([]byte(text), func(word []byte) []byte { return bytes.Repeat([]byte("0"), len(word)) })
			for _, at := range phrase.FindAllIndex(masked, maxAtoms) {
				if words := text[at[0]:at[1]]; wanted(outcomeOf(words)) {
					patterns = append(patterns, patternOf(text, append(slices.Clone(captures), capture{at[0], at[1], "(?P<outcome>" + loose(words) + `)\b`})))
				}
			}
		}
	}
	return shortestFirst(patterns)
}
