package transcript

import (
	"regexp"
	"slices"
	"strings"
)

// This file tells the main menu from questions at the start, and the keys of submenus from arguments.

// homeOf returns the position of the first step at the main menu of a terminal: the first question to which commands lead
// back. What comes before it is asked only at the start. If nothing leads back, it is the terminal's first step.
func homeOf(steps []step, process string) int {
	inTerminal := func(s step) bool { return s.process == process }
	for i := range steps {
		if inTerminal(steps[i]) && isMenu(steps[i:]) {
			return i
		}
	}
	return slices.IndexFunc(steps, inTerminal)
}

// isMenu reports whether the first of some steps has a question that comes back. One that only repeats, such as the
// question for each node's port, has to look like a menu too.
func isMenu(steps []step) bool {
	first := &steps[0]
	left := menuWords.MatchString(lastLine(first.before))
	for i := range steps {
		s := &steps[i]
		if s.process != first.process {
			continue
		}
		left = left || s.question != first.question
		if left && s.asksAgain(steps[:1]) {
			return true
		}
	}
	return false
}

// picksEntry reports whether a step has typed the key of an entry in the menu before it. An entry that only numbers
// something, as in "2) Server 2", stands for an argument.
func (s *step) picksEntry() bool {
	entry := s.menuEntry()
	numbered := strings.Contains(s.before, entry+s.typed[0])
	return entry != "" && !numbered
}

// menuEntry returns what the menu before a step says of its first line, or "".
func (s *step) menuEntry() string {
	entry := regexp.MustCompile(`(?m)(?:^|\s)\W?` + regexp.QuoteMeta(strings.ToValidUTF8(s.typed[0], "")) + `\s*[.):\]-]\s*(\pL[^\d\n]*)`)
	if all := entry.FindAllStringSubmatch(s.before, -1); all != nil && s.typed[0] != "" {
		return all[len(all)-1][1]
	}
	return ""
}

// isKey reports whether a further line of a command is a choice in a submenu: it picks an entry, or its question is one to
// which the command leads back.
func (s *step) isKey(line int) bool {
	if line == 0 || len(s.typed[line]) > 2 {
		return false
	}
	asked := s.asked[line-1]
	comesBack := slices.Contains(s.asked[line:], asked) || slices.Contains(s.asked[:line-1], asked)
	leadsOn := slices.ContainsFunc(s.asked, func(other string) bool { return other != asked })
	return !argumentWords.MatchString(asked) && (s.picks[line-1] || comesBack && leadsOn && menuWords.MatchString(asked))
}
