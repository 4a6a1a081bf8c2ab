package transcript

import (
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"
)

// This file finds the question that each step has answered, as a pattern that will match it in later runs too.

var (
	// invitation is a question that ends with a line break: "Press Enter", "Well?", or a menu's last entry, "4. Exit".
	invitation = regexp.MustCompile(`(?i)\b(?:enter|press|type|choose|select|choice|option)\b|[>?]\s*$|^\W*\d{1,2}\s*[.):\]-]\s*\pL\D*$|^\W*(?:exit|quit)\b`)
	// request is one whose options or example follow its first words, at any length: "Type next, or show and an item".
	request = regexp.MustCompile(`(?i)^\W*(?:please )?(?:(?:enter|press|type|choose|select|input) [^:=]|(?:wh\w+|how) .*\?)`)
	// hinted is one that goes on after its mark, as in "Whose? (digits only)" or "Account: [a number]".
	hinted = regexp.MustCompile(`\? +\S|: *[(\[]\pL+[ .][^)\]]*[)\]]$`)
)

// findQuestions sets the question of each step, where there is one. An unfinished line is surely a question, so these
// are taken first. A finished line has to look like one.
func findQuestions(steps []step) {
	var known []*regexp.Regexp
	for _, finished := range []bool{false, true} {
		for i := range steps {
			s := &steps[i]
			if s.question != "" || s.timing.Unawaited || strings.HasSuffix(s.before, "\n") != finished {
				continue
			}
			if finished {
				s.question = finishedQuestion(steps, i)
			} else {
				s.question = question(s.before)
			}
			if s.question != "" {
				known = append(known, regexp.MustCompile("(?m)"+s.question))
			}
		}

		// Late messages may have followed a question, so those of other steps are looked for too.
		for i := range steps {
			if steps[i].question == "" {
				steps[i].question = lastMatching(known, steps[i].before)
			}
		}
	}

	// A marker such as " > " stands for all questions that end with it. So does any question after a line that was
	// typed ahead, since the prompt at which the program took that line is left on the same row.
	for _, pattern := range known {
		end := sourceOf(pattern)
		for i := range steps {
			followsUnawaited := i > 0 && steps[i-1].timing.Unawaited
			standsForAll := !word.MatchString(end) || followsUnawaited
			if standsForAll && strings.HasSuffix(steps[i].question, end) {
				steps[i].question = end
			}
		}
	}
}

func sourceOf(pattern *regexp.Regexp) string { return strings.TrimPrefix(pattern.String(), "(?m)") }

// lastMatching returns the pattern whose match ends last in a text, or "".
func lastMatching(patterns []*regexp.Regexp, text string) (source string) {
	latest := -1
	for _, pattern := range patterns {
		all := pattern.FindAllStringIndex(text, -1)
		if all != nil && all[len(all)-1][1] > latest {
			source, latest = sourceOf(pattern), all[len(all)-1][1]
		}
	}
	return source
}

// finishedQuestion returns the question of a step that was typed after a whole line, or "" if that line asks nothing.
func finishedQuestion(steps []step, i int) string {
	s := &steps[i]
	line := strings.TrimRight(s.before, " \r\n")
	line = line[strings.LastIndexAny(line, "\r\n")+1:]

	asksForSet := setWords.MatchString(line) && !setPattern.MatchString(line) || s.setLines != nil
	requests := request.MatchString(line) || hinted.MatchString(line) || asksForSet
	if !strings.HasSuffix(line, ":") {
		line = lastLine(line) // a long message may have any word
	}
	isFirstInTerminal := !slices.ContainsFunc(steps[:i], func(o step) bool { return o.process == s.process })
	opens := isFirstInTerminal && strings.HasSuffix(line, ":")

	switch recurs := endsEveryAnswer(steps, s); {
	case recurs && !word.MatchString(line):
		return ruledPrompt(s.before)
	case recurs || opens || requests || invitation.MatchString(line):
		return question(s.before)
	}
	return ""
}

// endsEveryAnswer reports whether the line before a step is also the last one before most other steps in that
// terminal, whatever was typed. It is a prompt then, although it is a whole line.
func endsEveryAnswer(steps []step, s *step) bool {
	line, all, same := general(lastLine(s.before)), 0, 0
	after := map[string]bool{} // the commands whose answers end with it
	previous := "the start"
	for _, o := range steps {
		if o.process != s.process {
			continue
		}
		all++
		if general(lastLine(o.before)) == line {
			same++
			after[previous] = true
		}
		previous = general(o.typed[0])
	}

	mostSteps := 4*same >= 3*all // the other quarter is for arguments and late messages
	return line != "" && len(after) > 1 && mostSteps
}

// ruledPrompt returns a pattern for a rule of dashes with the line above it, since tables have such rules too.
func ruledPrompt(printed string) string {
	text := strings.TrimRight(printed, " \r\n")
	above := lastLine(text[:strings.LastIndexByte(text, '\n')+1])
	mayBeRow := strings.ContainsAny(above, "0123456789") && !menuLine.MatchString(above)
	if !word.MatchString(above) || mayBeRow {
		return question(printed)
	}
	return general(above) + `\s+` + strings.TrimPrefix(question(printed), "^")
}

// lastLine returns the end of the last line that a program has written.
func lastLine(text string) string {
	text = strings.TrimRight(Plain(text), "\r\n")
	text = text[strings.LastIndexAny(text, "\r\n")+1:]

	const most = 40 // characters: enough to tell questions apart, and a late message may stand before these
	if r := []rune(text); len(r) > most {
		text = string(r[len(r)-most:])
		text = text[strings.IndexByte(text, ' ')+1:]
	}
	return text
}

var (
	// marker is the end of a prompt that is a word of its own, as in "Type a command > ".
	marker = regexp.MustCompile(` [>$#]+ $`)
	// choices tell menus apart, so their numbers stay in a pattern: (1-7), [1/2].
	choices = regexp.MustCompile(`\b[01] ?(?:-|to|\.\.) ?\d+|\b1/2(?:/\d)+`)
	// nodeList matches several names in a pattern. The list of another set may be shorter or longer.
	nodeList = regexp.MustCompile(`\b([nNsS]\\d\+)(?:(, ?| )[nNsS]\\d\+)+`)
)

// question returns a pattern for what a program has written last.
func question(printed string) string {
	line := withoutRepeats(strings.ToValidUTF8(lastLine(printed), ""))

	// "Enter runs set 2 > " has other words after the last set, so only its marker is kept.
	namesSet := setPattern.MatchString(printed[strings.LastIndexByte(printed, '\n')+1:])
	if end := marker.FindString(line); end != "" && namesSet {
		return regexp.QuoteMeta(end)
	}

	switch {
	case strings.TrimSpace(line) == "":
		return ""
	case !word.MatchString(line): // "> " is also in "1 -> 2"
		return "^" + regexp.QuoteMeta(line)
	case choices.MatchString(line) && !setPattern.MatchString(line):
		return regexp.QuoteMeta(line)
	}
	return nodeList.ReplaceAllString(general(line), `$1(?:$2$1)*`)
}

// withoutRepeats gives "bank> " for "bank> bank> ", which a program shows if commands were typed ahead.
func withoutRepeats(line string) string {
	for size := 2; 2*size <= len(line); size++ {
		prompt := line[:size]
		if strings.HasSuffix(prompt, " ") && strings.Repeat(prompt, len(line)/size) == line {
			return prompt
		}
	}
	return line
}
