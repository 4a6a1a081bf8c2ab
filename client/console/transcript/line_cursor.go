package transcript

import (
	"slices"
	"strings"
)

// cursor is a position in a line, as the rules of line_mentions.go look at it.
type cursor struct {
	line   *lineParser
	i      int
	nameAt int // the position of the name: after the label, or i

	item                 int64 // that the name stands for
	node                 string
	namesItem, namesNode bool
}

// labelAt takes the token at a position for a label, such as "account" in "account id: 21".
func (p *lineParser) labelAt(i int) cursor {
	nameAt := p.skip(i+1, afterLabel)
	item, namesItem := p.names.item(p.at(nameAt).text)
	return cursor{line: p, i: i, nameAt: nameAt, item: item, namesItem: namesItem}
}

// nameAt takes the token at a position for a name without a label, such as "n1" or "21".
func (p *lineParser) nameAt(i int) cursor {
	name := p.at(i).text
	item, namesItem := p.names.item(name)
	node, namesNode := p.names.node(name)
	if isArticle := name == "a" && valueLabels[p.at(i+1).key] && p.at(i+2).key == "of"; isArticle { // b has a balance of 8
		namesItem = false
	}

	// An address right after a node, as in "Server 1 (localhost:6000)", is only a remark.
	isAddress := strings.HasPrefix(name, "@") && (p.count[isNode] == 0 || p.count[isValue] > 0)
	mayBePort := isNumber(name) && p.asked != 0 && item != p.asked && p.names.console.Ports != nil
	if isAddress || mayBePort {
		node, namesNode = p.names.nodeOrPort(name)
	}

	if mayBeBoth := namesNode && (isNumber(name) || namesItem); mayBeBoth { // 1, or S1 in a bank with such an item
		namesNode = p.headsLine(i) || pairSigns[p.at(i+1).key] && p.answersByNode(node, item)
	}
	return cursor{line: p, i: i, nameAt: i, item: item, node: node, namesItem: namesItem, namesNode: namesNode}
}

// headsLine reports whether a name is the line's first, and no balance follows it: "1: {21: 8}", "S1 holds".
func (p *lineParser) headsLine(i int) bool {
	opensList := pairSigns[p.at(i+1).key] && slices.Contains([]string{"{", "[", "map"}, p.at(i+2).key)
	lacksValue := !isNumber(p.at(i).text) && !numberLike.MatchString(p.at(i+2).text)
	return len(p.terms) == 0 && (opensList && i <= 1 || lacksValue)
}

// answersByNode reports whether "2: 8" is the balance of a known item on node 2, and not that of item 2 on a known node.
func (p *lineParser) answersByNode(node string, item int64) bool {
	knownItem := p.subject.item
	itemHeadsLine := len(p.terms) > 0 && p.terms[0].role == isItem && (len(p.terms) == 1 || p.terms[1].role != isValue)
	if itemHeadsLine {
		knownItem = p.terms[0].item
	}

	nodeAwaitsValue := p.count[isNode] > p.count[isValue]
	nodeHeadsLine := p.count[isItem] > 0 && p.terms[0].role == isNode
	nodeHeadsPart := p.subject.node != "" && p.count[isNode] == 0
	if nodeAwaitsValue || nodeHeadsLine || nodeHeadsPart {
		return false
	}

	repeatsItem := item == knownItem && p.names.console.OneReplica
	return knownItem != 0 && p.names.holds(node, knownItem) && !repeatsItem
}

// ruleIn returns the position of the first rule that fits, or -1.
func (c cursor) ruleIn(rules []mentionRule) int {
	return slices.IndexFunc(rules, func(rule mentionRule) bool { return rule.fits(c) })
}

// readBy applies the first rule that fits, and returns the position after what it has read.
func (c cursor) readBy(rules []mentionRule) int {
	if k := c.ruleIn(rules); k >= 0 {
		return rules[k].read(c)
	}
	return c.i
}

// These methods look at the tokens around the cursor.

func (c cursor) key(offset int) string       { return c.line.at(c.i + offset).key }
func (c cursor) afterName(offset int) string { return c.line.at(c.nameAt + offset).key }
func (c cursor) hasNumber(offset int) bool {
	return numberLike.MatchString(c.line.at(c.i + offset).text)
}
func (c cursor) name() string      { return c.line.at(c.nameAt).text }
func (c cursor) numeric() bool     { return isNumber(c.name()) }
func (c cursor) namesNumber() bool { return numberLike.MatchString(c.name()) }

func (c cursor) mayBeAsked() bool {
	return c.namesItem && (c.line.asked == 0 || c.line.asked == c.item)
}

// These methods read a mention, and return the position after it.

func (c cursor) skipName() int { return c.nameAt + 1 }
func (c cursor) asItem() int   { return c.line.named(term{role: isItem, item: c.item}, c.nameAt+1) }

func (c cursor) itemWithValue(offset int) int {
	c.line.emit(term{role: isItem, item: c.item})
	return c.line.value(c.i + offset)
}

func (c cursor) labelledNode() int {
	if node, ok := c.line.names.nodeOrPort(c.name()); ok {
		return c.line.named(term{role: isNode, node: node}, c.nameAt+1)
	}
	if !c.namesNumber() {
		return c.i
	}

	// The bank has no "Server 77". A term without a node keeps its balances from the node that was named before.
	if c.line.count[isNode] == 0 && c.line.part.Process == "" {
		c.line.emit(term{role: isNode})
	}
	return c.skipName()
}
