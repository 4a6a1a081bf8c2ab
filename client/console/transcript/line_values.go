package transcript

import "strings"

// This file finds the value that follows a name or a label. Its methods take the position of a token, add the terms
// that they find there, and return the position after these.

// named adds a node or an item, and its value if that follows.
func (p *lineParser) named(name term, i int) int {
	p.emit(name)
	i = p.afterRemarks(i)

	inTuple := name.role == isNode && p.at(i-2).key == "(" && p.at(i).key == "," && p.at(i+2).key == ")" // (S1, 8)
	if inTuple {
		return max(p.value(i+1), i)
	}
	if at := p.inBrackets(i); at > 0 && (p.asked != 0 || name.role == isItem) {
		return max(p.value(at), i)
	}

	at := p.skip(i, beforeValue)
	hasSign, endsLine := at > i, at == len(p.tokens)-1 // "n1: 8", "node_1 8"
	if hasSign || endsLine {
		return max(p.value(at), i)
	}
	return i
}

// afterRemarks skips what may follow a name in "[n1]: 8", "n1 (leader): 8" and "n1 in cluster 1: 8".
func (p *lineParser) afterRemarks(i int) int {
	if key := p.at(i).key; key == ")" || key == "]" || key == ">" {
		i++
	}

	open, first := p.at(i).key, p.at(i+1)
	_, namesNode := p.names.node(first.text)
	namesSomething := namesNode || nodeLabels[first.key] || itemLabels[first.key]
	if (open == "(" || open == "[") && !namesSomething {
		const longest = 10 // tokens, enough for "(leader, ballot 3, localhost:5001)"
		for end := i; end < i+longest; end++ {
			if key := p.at(end).key; (key == ")" || key == "]") && pairSigns[p.at(end+1).key] {
				i = end + 1
				break
			}
		}
	}

	if key := p.at(i).key; (key == "in" || key == "of") && p.at(i+1).key == "cluster" {
		i += 3
	}
	return i
}

// inBrackets returns the position of a single number in brackets that follows a name, or 0. That is S1(8), and after a
// sign what languages print for a result, such as Some(8), [(8,)] and &{8}.
func (p *lineParser) inBrackets(i int) int {
	at := p.skip(i, pairSigns)
	touchesName := strings.HasPrefix(p.at(i-1).rest, "(") // unlike the port of "Server 1 (5001)"
	if at == i && !touchesName {
		return 0
	}

	at = p.skip(at, wrappers)
	end := at + 1
	if p.at(end).key == "," {
		end++
	}
	isEnclosed := opening[p.at(at-1).key] && closing[p.at(end).key]
	isKey := pairSigns[p.at(end+1).key]
	if !isEnclosed || !numberLike.MatchString(p.at(at).text) || isKey {
		return 0
	}
	return at
}

// afterValueLabel reads what follows the word "balance" at a position: its value, or whose it is.
func (p *lineParser) afterValueLabel(i int) int {
	name, link := i+1, p.at(i+1).key
	linked := link == "of" || link == "for" || link == "(" || link == "["
	if linked {
		name++
	}
	if link == "of" && (p.count[isItem] > 0 || p.at(i-1).key == "a") { // has a balance of 8
		return max(p.value(name), name)
	}

	// The number is an item in "balance of 21", in "balance 21: 8", and in a line that begins with "balance 21".
	item, mayBeItem := p.names.item(p.at(name).text)
	beginsLine := len(p.terms) == 0 && (p.asked == 0 || p.asked == item)
	if mayBeItem && (linked || pairSigns[p.at(name+1).key] || beginsLine) {
		return p.named(term{role: isItem, item: item}, name+1)
	}
	return max(p.value(p.skip(i+1, beforeValue)), i)
}

// value adds the balance at a position. It returns 0 if there is none.
func (p *lineParser) value(i int) int {
	number, next := p.at(i), p.at(i+1)
	isKey := pairSigns[next.key]                                             // 21: 8
	beginsRange := next.key == "-" && numberLike.MatchString(p.at(i+2).text) // 21 - 8
	if !numberLike.MatchString(number.text) || isKey || beginsRange || p.inOtherTable(i) || p.countsSomething(i) {
		return 0
	}
	p.emit(term{role: isValue, value: number.text + continuation(number.rest), at: i})
	return i + 1
}

// inOtherTable reports whether a number is a cell of a row that has more than a name and a balance.
func (p *lineParser) inOtherTable(i int) bool {
	const pairTokens = 9 // as in "| Server 1 (leader) | 8 |"
	before := p.at(i - 1).key
	afterBar := before == "|" || before == "│"
	return afterBar && (len(p.tokens) > pairTokens || len(cells(p.row.text, gap)) > 2)
}

// countsSomething reports whether the word after a number makes it no balance, as in "n1: 3 messages".
func (p *lineParser) countsSomething(i int) bool {
	next, afterNext := p.at(i+1), p.at(i+2)
	if continuation(p.at(i).rest) != "" || !word.MatchString(next.text) {
		return false
	}
	_, isNode := p.names.node(next.text)
	isLabel := nodeLabels[next.key] || itemLabels[next.key] || valueLabels[next.key] && opening[afterNext.key]
	beginsEntry := isNode || isLabel || pairSigns[afterNext.key]
	return !beginsEntry && !afterValue[next.key]
}

// beginsBalances reports whether a balance or a list of nodes begins at a position: "8", "balance 8", "{n1: 8}".
func (p *lineParser) beginsBalances(i int) bool {
	if key := p.at(i).key; key == "{" || key == "[" {
		i++
	}
	_, isNode := p.names.node(p.at(i).text)
	isLabelled := valueLabels[p.at(i).key] && numberLike.MatchString(p.at(p.skip(i+1, beforeValue)).text)
	return isNode || numberLike.MatchString(p.at(i).text) || isLabelled
}
