package transcript

import (
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/input/outcome"
)

// A program may show its prompt at once, run the set in the background, and print a line at its end:
//
//	> go
//	> Round 1 is over.    done: 'Round +\S+ +is +over\.'

var setWord = regexp.MustCompile(`(?i)\b(?:set|test|batch|round|all)\b`)

var endWords = regexp.MustCompile(`(?i)\b(?:complete|finish|done|over\b|end(?:ed)?\b|processed)`)

// doneField returns `done` if the person has waited for a line that came once after each set, and there were several.
// A wrong one makes every set wait for its deadline, so it is the last line or says that a set has ended.
func (l *learner) doneField(w way) []Field {
	if w.next == nil || w.typed {
		return nil
	}
	var awaited, sets []string // patterns, and the output from each set to the next
	for i := range l.commands {
		s := &l.commands[i]
		if s.same(w.next) {
			awaited, sets = append(awaited, l.closingLines(s)...), append(sets, "")
		}
		if sets != nil {
			sets[len(sets)-1] += s.clientText()
		}
	}

	for _, pattern := range slices.Backward(awaited) {
		line := regexp.MustCompile(pattern)
		notOnce := func(text string) bool { return len(line.FindAllString(text, 2)) != 1 }
		if len(sets) > 1 && !slices.ContainsFunc(sets, notOnce) {
			return []Field{guess("done", scalar(pattern), "you waited for this line after a set")}
		}
	}
	return nil
}

func (s *step) clientText() (text string) {
	for _, p := range s.output {
		if p.File == "" {
			text += Plain(p.Text)
		}
	}
	return text
}

// closingLines returns patterns for the lines after the prompt that can mark the end of a set.
func (l *learner) closingLines(s *step) (patterns []string) {
	if cameAtOnce := s.timing.Output < DefaultSettle/2; s.question == "" || cameAtOnce { // nobody had to wait then
		return nil
	}
	around := regexp.MustCompile("(?m)"+s.question).Split(s.clientText()+"\n", -1)
	lines := strings.Split(strings.TrimSpace(strings.Join(around[1:], "")), "\n")

	const looked = 20 // of the last lines; late outcomes and a menu may follow the one that is wanted
	for i := max(0, len(lines)-looked); i < len(lines); i++ {
		line := strings.ToValidUTF8(strings.TrimSpace(lines[i]), "")
		endsSet := endWords.MatchString(line) && setWord.MatchString(line)
		// The last line counts also without such words, unless it is a message of one transfer or one node.
		plainLast := i == len(lines)-1 && outcomeOf(line) == outcome.Unknown && !placeName.MatchString(line)
		ofTransfer := l.namesTransfers(&step{output: []Part{{Text: line + "\n"}}})
		if (endsSet || plainLast) && !ofTransfer && phrase.MatchString(line) {
			patterns = append(patterns, loose(line))
		}
	}
	return patterns
}
