package transcript

import (
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"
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

// menuEntry returns what the menu before a step says of the key that was typed, or "".
func (s *step) menuEntry() string { return entryOf(s.before, s.typed[0]) }

// longestKey is the number of characters that a key of a menu can have, as in "12".
const longestKey = 2

var (
	// markedEntry begins an entry such as "2) Print" or "[n] Next".
	markedEntry = regexp.MustCompile(`(?m)(?:^|\s)\W?(\d{1,2}|\pL)\s*[.):\]-]\s*\pL`)
	// spelledEntry begins an entry that is a sentence: "n for the next set", "'n' to go on", "n = next", "n -> next".
	spelledEntry = regexp.MustCompile(`(?m)(?:^|[\s,;|])['"<(\[]?(\pL|\d{1,2})['">)\]]?(?: +(?:for|to) +| *[-=]+>? *)(\pL)`)
	// initialEntry has its key as the first letter: "(n)ext", "[R]un a set".
	initialEntry = regexp.MustCompile(`[(\[](\pL)[)\]](\p{Ll}[\pL ]*)`)
)

// entryOf returns what the last menu in a text says of a key, or "". For the key 2 that is "Print" in "2) Print",
// "[2] Print", "1. Next 2. Print" and "2 for Print".
func entryOf(text, key string) string {
	if key == "" {
		return ""
	}
	for _, m := range slices.Backward(initialEntry.FindAllStringSubmatch(text, -1)) {
		if strings.EqualFold(m[1], key) {
			return m[1] + m[2]
		}
	}

	quotedKey := regexp.QuoteMeta(strings.ToValidUTF8(key, ""))
	marked := regexp.MustCompile(`(?m)(?:^|\s)\W?` + quotedKey + `\s*[.):\]-]\s*(\pL[^\d\n]*)`)
	if all := marked.FindAllStringSubmatch(text, -1); all != nil {
		entry := all[len(all)-1][1]
		if next := markedEntry.FindStringIndex(entry); next != nil && next[0] > 0 { // "a) Print b) Next"
			entry = entry[:next[0]]
		}
		return entry
	}

	end := len(text) // where the entry after the present one begins
	for _, at := range slices.Backward(spelledEntry.FindAllStringSubmatchIndex(text, -1)) {
		if strings.EqualFold(text[at[2]:at[3]], key) {
			entry, _, _ := strings.Cut(text[at[4]:end], "\n")
			return entry
		}
		end = at[0]
	}
	return ""
}

// keysOf returns the keys of the menus in a text.
func keysOf(text string) (keys []string) {
	for _, entry := range []*regexp.Regexp{markedEntry, spelledEntry, initialEntry} {
		for _, m := range entry.FindAllStringSubmatch(text, -1) {
			if !slices.Contains(keys, m[1]) {
				keys = append(keys, m[1])
			}
		}
	}
	return keys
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
