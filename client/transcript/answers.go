package transcript

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
	"paxbank/internal/topology"
)

// outcomeWords classify what a program says of a transfer. The first match counts.
var outcomeWords = []struct {
	words   *regexp.Regexp
	outcome outcome.Outcome
}{
	{regexp.MustCompile(`(?i)time[d _-]*out|unknown|pending|retry|deadline|cancel|error|quorum|majority|unavailable`), outcome.Unknown},
	{regexp.MustCompile(`(?i)insuffic|not enough`), outcome.InsufficientFunds},
	{regexp.MustCompile(`(?i)abort|reject|refus|fail|false|skip|denied|unsuccess|\bnot?\b`), outcome.Failed},
	{regexp.MustCompile(`(?i)commit|succe|true|executed|\b(?:ok|yes)\b`), outcome.Committed},
}

func outcomeOf(text string) outcome.Outcome {
	for _, o := range outcomeWords {
		if o.words.MatchString(text) {
			return o.outcome
		}
	}
	return outcome.Unknown
}

// Refused reports whether the program has said that it refused the transfer at a position of the set.
func Refused(c *record.Console, command int) bool {
	return slices.ContainsFunc(c.Answers, func(a record.Answer) bool { return a.Command == command && a.Outcome.WithoutEffect() }) ||
		slices.ContainsFunc(c.Said, func(s record.Said) bool { return s.Command == command && outcomeOf(s.Text).WithoutEffect() })
}

// maxSpan is the number of lines that a pattern with a line break is given.
const maxSpan = 5

// passage is a line with those that follow it in the same terminal.
type passage struct {
	at    Part
	lines []string
}

func passages(parts []Part) []passage {
	var all []passage
	var lines []string
	for at, line := range numbered(parts) {
		all, lines = append(all, passage{at: at}), append(lines, line)
	}
	for i := range all {
		end := i + 1
		for end < min(i+maxSpan, len(all)) && all[end].at.File == all[i].at.File {
			end++
		}
		all[i].lines = lines[i:end]
	}
	return all
}

// groups returns the named groups of the first pattern whose match begins in the first line, or nil.
func (s passage) groups(patterns []*regexp.Regexp) map[string]string {
	for _, p := range patterns {
		text := s.lines[0]
		if strings.Contains(p.String(), `\n`) {
			text = strings.Join(s.lines, "\n")
		}
		at := p.FindStringSubmatchIndex(text)
		if at == nil || at[0] > len(s.lines[0]) {
			continue
		}
		named := map[string]string{}
		for i, name := range p.SubexpNames() {
			if begin, end := at[2*i], at[2*i+1]; begin < end && (name == "balance" || name == "amount") {
				named[name] = numberAround(text, begin, end)
			} else if begin < end {
				named[name] = text[begin:end]
			}
		}
		return named
	}
	return nil
}

// answers returns the reads and outcomes that the description's patterns find. The last line about a
// command counts, since programs retry. Equal commands cannot be told apart, so they get answers only
// if there is one for each and all agree; otherwise the answers to reads are unattributed.
func (c *Console) answers(parts []Part, set *testset.Set, t *topology.Topology) (all, unattributed []record.Answer) {
	if c.reads == nil && c.outcomes == nil {
		return nil, nil
	}
	type key struct{ from, to, amount int64 } // a read has only from; amount is 0 if it is not printed
	commands, found, r := map[key][]int{}, map[key][]record.Answer{}, c.names(t)
	for i, cmd := range set.Commands {
		for _, k := range map[testset.Kind][]key{testset.Read: {{from: cmd.Item}}, testset.Transfer: {{cmd.From, cmd.To, cmd.Amount}, {cmd.From, cmd.To, 0}}}[cmd.Kind] {
			commands[k] = append(commands[k], i)
		}
	}
	for _, s := range passages(parts) {
		var k key
		a := record.Answer{Line: s.at.Line, Text: s.at.quote(row{text: s.lines[0]}, "").Text}
		if m := s.groups(c.outcomes); m != nil {
			k.from, _ = r.item(m["from"])
			k.to, _ = r.item(m["to"])
			k.amount, _ = whole(m["amount"])
			a.Outcome = taughtOutcome(m)
		}
		// A line that looks like an outcome and has no receiver may be a read.
		if m := s.groups(c.reads); m != nil && s.at.Item == "" && k.to == 0 {
			k = key{}
			k.from, _ = r.item(m["item"])
			a.Outcome = outcome.Failed
			if value, ok := whole(m["balance"]); ok {
				a.Outcome, a.Value = outcome.Value, value
			}
		}
		if commands[k] != nil {
			found[k] = append(found[k], a)
		}
	}
	for k, lines := range found {
		if len(commands[k]) == 1 {
			lines = lines[len(lines)-1:]
		}
		if len(lines) != len(commands[k]) || slices.ContainsFunc(lines, func(a record.Answer) bool { return a.Outcome != lines[0].Outcome || a.Value != lines[0].Value }) {
			for _, a := range lines {
				if a.Command = commands[k][0]; set.Commands[a.Command].Kind == testset.Read {
					unattributed = append(unattributed, a)
				}
			}
			continue
		}
		for i, a := range lines {
			a.Command = commands[k][i]
			all = append(all, a)
		}
	}
	slices.SortFunc(all, func(a, b record.Answer) int { return cmp.Or(a.Command-b.Command, b.Line-a.Line) })
	slices.SortFunc(unattributed, func(a, b record.Answer) int { return cmp.Or(a.Command-b.Command, a.Line-b.Line) })
	return slices.CompactFunc(all, func(a, b record.Answer) bool { return a.Command == b.Command }), unattributed
}

// selfReported returns what a program says of its own speed: the last match of each pattern.
func (c *Console) selfReported(parts []Part) string {
	var texts []string
	for _, p := range c.performance {
		last := ""
		for _, line := range numbered(parts) {
			last = cmp.Or(p.FindString(line), last)
		}
		if last != "" {
			texts = append(texts, strings.Join(strings.Fields(strings.ToValidUTF8(last[:min(len(last), maxQuoted)], "")), " "))
		}
	}
	return strings.Join(texts, ", ")
}
