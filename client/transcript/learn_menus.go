package transcript

import (
	"regexp"
	"slices"
	"strings"
)

// This file tells the main menu from questions at the start, and the keys of submenus from arguments:
//
//	Test file: lab.csv    asked once, at the start
//	1) Next set
//	2) Print
//	main> 2               the main menu, since commands lead back to it
//	1) Balance
//	0) Back
//	print> 1              a key, although 1 is also an item and a node
//	Account: 1            an argument

// homeOf returns the position of the first step at the main menu of a terminal: the first question to which commands lead
// back. If nothing leads back, it is the terminal's first step.
func homeOf(steps []step, process string) int {
	inTerminal := func(s step) bool { return s.process == process }
	for i := range steps {
		if inTerminal(steps[i]) && isMenu(steps[i:]) {
			return i
		}
	}
	return slices.IndexFunc(steps, inTerminal)
}

// isMenu reports whether the first of some steps has a question that comes back. It must come back after another
// question, or have the words of a menu, since "Port of the next node: " repeats too.
func isMenu(steps []step) bool {
	first := &steps[0]
	returnCounts := menuWords.MatchString(lastLine(first.before))
	for i := range steps {
		s := &steps[i]
		if s.process != first.process {
			continue
		}
		returnCounts = returnCounts || s.question != first.question
		if returnCounts && s.asksAgain(steps[:1]) {
			return true
		}
	}
	return false
}

// menuEntry returns what the menu before a step says of the key that was typed, or "". For the key 2 that is "Print"
// in "2) Print", "[2] Print" and "1. Next 2. Print".
func (s *step) menuEntry() string {
	key := regexp.QuoteMeta(strings.ToValidUTF8(s.typed[0], ""))
	entry := regexp.MustCompile(`(?m)(?:^|\s)\W?` + key + `\s*[.):\]-]\s*(\pL[^\d\n]*)`)
	all := entry.FindAllStringSubmatch(s.before, -1)
	if all == nil || s.typed[0] == "" {
		return ""
	}
	return all[len(all)-1][1]
}

// picksEntry reports whether a step has typed the key of an entry in the menu before it. An entry that only numbers
// something, as in "2) Server 2", stands for an argument.
func (s *step) picksEntry() bool {
	entry := s.menuEntry()
	onlyNumbers := strings.Contains(s.before, entry+s.typed[0])
	return entry != "" && !onlyNumbers
}

// isKey reports whether a further line of a command is a choice in a submenu.
func (s *step) isKey(line int) bool {
	const longestKey = 2 // characters, as in "12"
	if line == 0 || len(s.typed[line]) > longestKey {
		return false
	}
	asked := s.asked[line-1]
	if argumentWords.MatchString(asked) {
		return false
	}

	// A submenu may show only its prompt. It is one if the command leaves it for another question, and comes back.
	comesBack := slices.Contains(s.asked[line:], asked) || slices.Contains(s.asked[:line-1], asked)
	leadsOn := slices.ContainsFunc(s.asked, func(other string) bool { return other != asked })
	return s.picks[line-1] || comesBack && leadsOn && menuWords.MatchString(asked)
}
