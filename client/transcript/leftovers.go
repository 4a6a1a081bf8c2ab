package transcript

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// An item that a table of changed items lacks is unchanged only if all of the table was understood. What is left
// over of its lines is part of the form of that conclusion. So a calibration can show that it is harmless.

// understood is the form of an item that is missing from a table without leftovers.
const understood = "missing"

// IsOmission reports whether a form is that of an item which a table lacks.
func IsOmission(form string) bool {
	return form == understood || strings.HasPrefix(form, understood+" beside ")
}

// tableLine is a line below the heading of a node's table.
type tableLine struct {
	text  string
	found []foundBalance
	// apart: it follows no row, so it counts only if it looks like one or like a mark for missing ones.
	apart bool
}

// ellipsis marks rows that were left out. Unlike that of "Loading...", it follows no word.
var ellipsis = regexp.MustCompile(`(?:^|\PL)(?:\.\.\.|…)`)

// noteTableLine keeps the present line if it belongs to a table. found are its balances.
func (r *reading) noteTableLine(found []foundBalance) {
	after, sameNode := r.rowNodes, r.lineNode == r.node
	r.rowNodes, r.lineNode = nil, r.node
	for _, b := range found {
		if !slices.Contains(r.rowNodes, b.Node) {
			r.rowNodes = append(r.rowNodes, b.Node)
		}
	}
	add := func(node string, line tableLine) {
		node = cmp.Or(r.part.Process, node)
		r.tableLines[node] = append(r.tableLines[node], line)
	}
	switch {
	case len(found) > 0:
		for _, node := range r.rowNodes {
			add(node, tableLine{text: r.text, found: found})
		}
	case sameNode && after != nil: // with another node it is the heading of the next table
		for _, node := range after {
			add(node, tableLine{text: r.text})
		}
	case r.node != "":
		add(r.node, tableLine{text: r.text, apart: true})
	}
}

// namesItemWithSign reports whether an entry of a table begins at a position, as in "21: ".
func (r *reading) namesItemWithSign(all []token, i int) bool {
	if i+1 >= len(all) || !pairSigns[all[i+1].key] || i > 0 && word.MatchString(all[i-1].text) {
		return false
	}
	_, isItem := r.itemOf(all[i].text)
	return isItem
}

// leftovers returns the items that a node's table names without a balance, and the form of those that it lacks.
func (r *reading) leftovers(node string, rows int) (named map[int64]bool, form string) {
	named = map[int64]bool{}
	var left []string
	for _, line := range r.tableLines[node] {
		isRow := len(line.found) > 0
		unrelated := line.apart && !ellipsis.MatchString(line.text) && !r.namesItemWithSign(tokens(line.text), 0)
		if unrelated || !isRow && r.isDialogue(line.text) {
			continue
		}
		read := map[string]int{}
		for _, b := range line.found {
			read[r.t.ItemName(b.Item)]++
			read[strconv.FormatInt(b.Balance, 10)]++
		}
		all, begun := tokens(line.text), !isRow
		for i, t := range all {
			value, isWhole := whole(t.text)
			text := t.text
			if isWhole {
				text = strconv.FormatInt(value, 10)
			}
			_, isNode := r.nodeOf(t.text)
			switch {
			case read[text] > 0:
				read[text]--
				begun = true
			case r.namesItemWithSign(all, i):
				item, _ := r.itemOf(t.text)
				named[item] = true
			case !begun, isNode && (!isWhole || i > 0 && nodeLabels[all[i-1].key]), isWhole && value == int64(rows):
			case isWhole, r.isName(t.text):
				left = append(left, "#")
			}
		}
		leadsToBalance := len(line.found) == 1 && dots.MatchString(line.text)
		if ellipsis.MatchString(line.text) && !leadsToBalance {
			left = append(left, "...")
		}
		if !isRow && left != nil {
			left = append(left, r.wordsOf(all)...)
		}
	}
	if left == nil {
		return named, understood
	}
	slices.Sort(left)
	return named, understood + " beside " + strings.Join(slices.Compact(left), " ")
}

// isDialogue reports whether a line is the prompt or a part of the menu.
func (r *reading) isDialogue(line string) bool {
	return !ellipsis.MatchString(line) && r.withoutPrompt(line+" ") == ""
}
