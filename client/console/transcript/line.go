package transcript

import "slices"

// A usual line is read in two steps. First its tokens become terms: nodes, items and values. line_mentions.go has the
// rules for that. Then each value is given its node and its item:
//
//	Server 1: {21: 8, 22: 12}    node, item, value, item, value
//	8 on n1, 7 on n2             value, node, value, node; the item is the subject's

// role is what a word or a column stands for.
type role int

const (
	isNode role = iota + 1
	isItem
	isValue
)

type term struct {
	role  role
	node  string
	item  int64
	value string
	at    int // the position of the value among the tokens
}

// lineParser finds the terms of one line.
type lineParser struct {
	names   *names
	part    *Part
	asked   int64 // the item that the part answers, or 0
	subject place // that the lines above have set
	row     row
	tokens  []token

	terms      []term
	count      [isValue + 1]int // of terms, by role
	aboutStore bool             // the line has one of storeWords
}

// at returns the token at a position, or an empty one.
func (p *lineParser) at(i int) token {
	if i < 0 || i >= len(p.tokens) {
		return token{}
	}
	return p.tokens[i]
}

// skip returns the position after some tokens of a kind.
func (p *lineParser) skip(i int, keys map[string]bool) int {
	const most = 4 // as in ": is now USD"; more words are a sentence about something else
	for end := i + most; i < end && keys[p.at(i).key]; {
		i++
	}
	return i
}

func (p *lineParser) emit(t term) {
	p.terms = append(p.terms, t)
	p.count[t.role]++
}

// parse finds the terms. It reports false for a line of a log, such as "n1 accepted seq 21: 7".
func (p *lineParser) parse() bool {
	p.aboutStore = slices.ContainsFunc(p.tokens, func(t token) bool { return storeWords[t.key] })
	for i := 0; i < len(p.tokens); {
		key, hasValue := p.at(i).key, p.count[isValue] > 0
		aboutProtocol := protocolWords[key] && !p.aboutStore && !hasValue
		if notBalances[key] || aboutProtocol {
			return hasValue
		}

		next := p.labelAt(i).readBy(labelledMentions)
		if next == i {
			next = p.nameAt(i).readBy(bareMentions)
		}
		i = max(next, i+1)
	}
	return true
}

// readBalances gives each value the node and the item before it, or after it if the line names these after its first
// value. It returns the subject of the next line.
func (p *lineParser) readBalances(found *findings) place {
	if isHeading := p.count[isNode] > 0 || p.count[isValue] == 0 && p.count[isItem] > 0; isHeading {
		found.beginHeading()
	}

	firstValue := p.first(isValue)
	namedAfter := [isValue]bool{isNode: p.first(isNode) > firstValue, isItem: p.first(isItem) > firstValue}
	at := p.subject
	taken := false // at has its value, so the 9 of "n1: 8, amount 9" is none
	for i, t := range p.terms {
		if t.role != isValue {
			at, taken = at.with(t), false
			continue
		}
		for _, next := range p.terms[i+1:] {
			if next.role == isValue {
				break
			}
			if namedAfter[next.role] {
				at = at.with(next)
			}
		}
		if !taken {
			found.add(p.row, at, t.value, p.linePatternOf(t, p.terms[firstValue]))
		}
		taken = true
	}
	return p.nextSubject(at)
}

// first returns the position of the first term with a role, or -1.
func (p *lineParser) first(r role) int {
	return slices.IndexFunc(p.terms, func(t term) bool { return t.role == r })
}

// with returns the place with the node or the item of a term.
func (at place) with(t term) place {
	if t.role == isNode {
		return place{t.node, at.item}
	}
	return place{at.node, t.item}
}

func (p *lineParser) linePatternOf(value, firstValue term) lazyLinePattern {
	return func() string {
		return linePatternOf(p.names, p.tokens[:firstValue.at], p.tokens[:value.at], value.value, p.tokens[value.at+1:])
	}
}

// nextSubject returns whose balances the following lines have. named is what this line has named last.
func (p *lineParser) nextSubject(named place) place {
	next := p.subject
	nodes, items, values := p.count[isNode], p.count[isItem], p.count[isValue]

	headsNode := nodes == 1 && (values == 0 || items > 0) // "Server 1:" and "Server 1: 21 has 8", but not "n1: 8"
	inOwnTable := p.part.Process != "" && p.asked == 0    // where "ping from n1" is no heading
	switch {
	case headsNode && !inOwnTable:
		next.node = named.node
	case !headsNode && nodes > 0:
		next.node = p.part.Process
	}

	headsItem := items == 1 && (values == 0 || nodes > 0)
	if headsItem && !p.isAside() {
		next.item = named.item
	}
	return next
}

// isAside reports whether the line is a message within an answer, such as "Client 5 has connected".
func (p *lineParser) isAside() bool {
	last := p.at(len(p.tokens) - 1).text
	_, endsWithItem := p.names.item(last)
	return p.asked != 0 && !p.aboutStore && word.MatchString(last) && !endsWithItem
}
