package transcript

import (
	"cmp"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/internal/topology"
)

// This file reads what a program reports by itself: the outcomes of transfers, the results of reads, and its speed.

// outcomeWords classify what a program says of a transfer. The first match counts, so "not committed" has failed, and
// "failed: no quorum" may still commit.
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

// requestKey is what a line can say of the command that it answers. A read has only from, and amount is 0 if the line has none.
type requestKey struct{ from, to, amount int64 }

// commandsByRequest returns the positions of a set's reads and transfers, by each way to name them.
func commandsByRequest(set *testset.Set) map[requestKey][]int {
	commands := map[requestKey][]int{}
	for i, c := range set.Commands {
		var keys []requestKey
		switch c.Kind {
		case testset.Read:
			keys = []requestKey{{from: c.Item}}
		case testset.Transfer:
			keys = []requestKey{{c.From, c.To, c.Amount}, {c.From, c.To, 0}}
		}
		for _, key := range keys {
			commands[key] = append(commands[key], i)
		}
	}
	return commands
}

// answers returns the reads and outcomes that the patterns `read` and `outcome` find. The last line about a command
// counts, since programs retry. Equal commands cannot be told apart, so they get answers only if there is one for each
// and all agree; otherwise the answers to reads are unattributed.
func (c *Console) answers(parts []Part, set *testset.Set, t *topology.Topology) (all, unattributed []record.Answer) {
	if c.reads == nil && c.outcomes == nil {
		return nil, nil
	}
	commands, names := commandsByRequest(set), c.names(t)
	found := map[requestKey][]record.Answer{}
	for _, s := range passages(parts) {
		if key, answer := answerIn(s, names); commands[key] != nil {
			found[key] = append(found[key], answer)
		}
	}

	for key, answers := range found {
		equal := commands[key]
		if len(equal) == 1 {
			answers = answers[len(answers)-1:]
		}
		differs := func(a record.Answer) bool { return a.Outcome != answers[0].Outcome || a.Value != answers[0].Value }
		oneForEach := len(answers) == len(equal) && !slices.ContainsFunc(answers, differs)

		for i, a := range answers {
			if oneForEach {
				a.Command = equal[i]
				all = append(all, a)
			} else if set.Commands[equal[0]].Kind == testset.Read {
				a.Command = equal[0]
				unattributed = append(unattributed, a)
			}
		}
	}

	// A transfer may have been answered both with and without its amount. The later line stays.
	slices.SortFunc(all, func(a, b record.Answer) int { return cmp.Or(a.Command-b.Command, b.Line-a.Line) })
	all = slices.CompactFunc(all, func(a, b record.Answer) bool { return a.Command == b.Command })
	slices.SortFunc(unattributed, func(a, b record.Answer) int { return cmp.Or(a.Command-b.Command, a.Line-b.Line) })
	return all, unattributed
}

// answerIn returns the answer that begins a passage. Its key is zero if there is none.
func answerIn(s passage, n *names) (key requestKey, answer record.Answer) {
	answer = record.Answer{Line: s.at.Line, Text: s.at.quote(row{text: s.lines[0]}, "").Text}
	if groups := s.groups(n.console.outcomes); groups != nil {
		key.from, _ = n.item(groups["from"])
		key.to, _ = n.item(groups["to"])
		key.amount, _ = whole(groups["amount"])
		answer.Outcome = outcomeIn(groups)
	}

	// A line that looks like an outcome and has no receiver may be a read. An answer to `ask` is none.
	if groups := s.groups(n.console.reads); groups != nil && s.at.Item == "" && key.to == 0 {
		item, _ := n.item(groups["item"])
		key, answer.Outcome = requestKey{from: item}, outcome.Failed
		if value, ok := whole(groups["balance"]); ok {
			answer.Outcome, answer.Value = outcome.Value, value
		}
	}
	return key, answer
}

// outcomeIn returns what the groups of a match say of a transfer. A taught pattern has a group that says it.
func outcomeIn(groups map[string]string) outcome.Outcome {
	byWords := outcomeOf(groups["outcome"])
	switch {
	case groups["committed"] != "":
		return outcome.Committed
	case groups["refused"] != "" && byWords != outcome.InsufficientFunds:
		return outcome.Failed
	}
	return byWords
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
