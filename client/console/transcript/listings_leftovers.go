package transcript

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"paxbank/internal/lazy/regexp"
)

// An item that a listing lacks is unchanged only if all of the listing was understood. Such an item gets a line pattern too,
// which includes the words that were not understood. A calibration can then show that these words are harmless:
//
//	n1: {21: 8}         missing
//	n1: {21: 8, ...}    missing beside ...
//	n1: {21: 8} 77      missing beside #

// understood is the line pattern of an item that is missing from a table without leftovers.
const understood = "missing"

// understoodBeside begins such a line pattern if the line has further words.
const understoodBeside = understood + " beside "

// IsOmission reports whether a line pattern is that of an item which a table lacks.
func IsOmission(linePattern string) bool {
	return linePattern == understood || strings.HasPrefix(linePattern, understoodBeside)
}

// ellipsis marks rows that were left out. Unlike that of "Loading...", it follows no word.
var ellipsis = regexp.MustCompile(`(?:^|\PL)(?:\.\.\.|…)`)

// listingLines keeps the lines of each node's table.
type listingLines struct {
	console *Console
	names   *names
	byNode  map[string][]listingLine

	process     string   // that has printed the present part, or ""
	lastNodes   []string // that had balances in the line before
	lastSubject string   // the node that was the subject after that line
}

type listingLine struct {
	text  string
	found []foundBalance
	// apart: it follows no row, so it counts only if it looks like one or like a mark for missing ones.
	apart bool
}

func newListingLines(c *Console, n *names) *listingLines {
	return &listingLines{console: c, names: n, byNode: map[string][]listingLine{}}
}

func (l *listingLines) beginPart(p *Part, subject string) {
	l.process, l.lastNodes, l.lastSubject = p.Process, nil, subject
}

// add keeps a line with its balances, for each node to whose table it belongs.
func (l *listingLines) add(text, subject string, found []foundBalance) {
	var nodes []string
	for _, b := range found {
		if !slices.Contains(nodes, b.printed.Node) {
			nodes = append(nodes, b.printed.Node)
		}
	}

	line, owners := listingLine{text: text, found: found}, nodes
	switch {
	case len(found) > 0:
	case l.lastNodes != nil && subject == l.lastSubject: // with another node it is the heading of the next table
		owners = l.lastNodes
	case subject != "":
		line.apart, owners = true, []string{subject}
	}
	for _, node := range owners {
		node = cmp.Or(l.process, node)
		l.byNode[node] = append(l.byNode[node], line)
	}
	l.lastNodes, l.lastSubject = nodes, subject
}

// leftovers returns the items that a node's table names without a balance, as in "22: ?", and the line pattern of those that
// it lacks. rows is the number of its balances.
func (l *listingLines) leftovers(node string, rows int) (named map[int64]bool, linePattern string) {
	named = map[int64]bool{}
	var left []string
	for _, line := range l.byNode[node] {
		if !l.belongsToTable(line) {
			continue
		}
		left = append(left, l.leftOf(line, rows, named)...)
		if len(line.found) == 0 && left != nil { // its words tell "3 rows" from "3 more rows"
			left = append(left, fixedWords(l.names, tokens(line.text))...)
		}
	}

	if left == nil {
		return named, understood
	}
	slices.Sort(left)
	return named, understoodBeside + strings.Join(slices.Compact(left), " ")
}

func (l *listingLines) belongsToTable(line listingLine) bool {
	if len(line.found) > 0 || ellipsis.MatchString(line.text) {
		return true
	}
	isPromptOrMenu := l.console.withoutPrompt(line.text+" ") == ""
	return !isPromptOrMenu && (!line.apart || l.beginsEntry(tokens(line.text), 0))
}

// leftOf returns what is not understood of a line, with # for a name or a number. It adds to the items in named.
func (l *listingLines) leftOf(line listingLine, rows int, named map[int64]bool) (left []string) {
	read := map[string]int{}
	for _, b := range line.found {
		read[l.names.nameOf(b.printed.Item)]++
		read[strconv.FormatInt(b.printed.Balance, 10)]++
	}

	all := tokens(line.text)
	beforeEntries := len(line.found) > 0 // what leads to the first entry, such as "[node 2, term 4]", is no part of the table
	for i, t := range all {
		text := t.text
		number, isWhole := whole(text)
		if isWhole {
			text = strconv.FormatInt(number, 10)
		}
		_, mayBeNode := l.names.node(t.text)
		namesNode := mayBeNode && (!isWhole || i > 0 && nodeLabels[all[i-1].key])
		countsRows := isWhole && number == int64(rows) // "3 items"

		switch {
		case read[text] > 0:
			read[text]--
			beforeEntries = false
		case l.beginsEntry(all, i):
			item, _ := l.names.item(t.text)
			named[item] = true
		case beforeEntries, namesNode, countsRows:
		case isWhole, l.names.isName(t.text):
			left = append(left, "#")
		}
	}

	dotsLeadToBalance := len(line.found) == 1 && dots.MatchString(line.text) // "A ..... 7"
	if ellipsis.MatchString(line.text) && !dotsLeadToBalance {
		left = append(left, "...")
	}
	return left
}

// beginsEntry reports whether an entry of a table begins at a position, as in "21: ".
func (l *listingLines) beginsEntry(all []token, i int) bool {
	signFollows := i+1 < len(all) && pairSigns[all[i+1].key]
	if !signFollows || i > 0 && word.MatchString(all[i-1].text) {
		return false
	}
	_, isItem := l.names.item(all[i].text)
	return isItem
}
