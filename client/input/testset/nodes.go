package testset

import (
	"slices"
	"strconv"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/input/table"
	"paxbank/internal/topology"
)

var (
	nodePattern  = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9_.-]*$`)
	numberedNode = regexp.MustCompile(`^(?i:node|server|replica|n|s)?[ _-]?0*([1-9][0-9]*)$`)
	nodeRange    = regexp.MustCompile(`^([A-Za-z]*)0*([1-9][0-9]*)\s*(?:-|\.{2,3}|…|to)\s*([A-Za-z]*)0*([1-9][0-9]*)$`)
	allNodes     = regexp.MustCompile(`^(?i:\*|all(?: live)?(?: nodes| servers)?)$`)
)

// maxWord is the maximum length of a list or command in bytes, enough for a thousand nodes
// with long names.
const maxWord = table.MaxWord

const listTip = `write "[n1, n2, n3]"`

const outageTip = "to test an outage, fail the nodes with commands such as F(n1), or list only the live nodes of other clusters"

// Names of the lists in messages.
const (
	liveList    = "list of live nodes"
	failedList  = "list of failed nodes"
	contactList = "list of contact nodes"
)

// canonicalNode returns n3 for n3, N3, S3 and 3, and other names unchanged. File.Check
// replaces the result by the name in the topology.
func canonicalNode(s string) (string, bool) {
	if m := numberedNode.FindStringSubmatch(s); m != nil {
		return "n" + m[1], true
	}
	return s, nodePattern.MatchString(s)
}

// listed is a list of nodes with their positions.
type listed struct {
	nodes []string // nil means all
	at    []place
}

func (l *listed) add(node string, at place) {
	l.nodes = append(l.nodes, node)
	l.at = append(l.at, at)
}

// equal reports whether both lists contain the same nodes, in any order.
func (l listed) equal(other []string) bool {
	a, b := slices.Sorted(slices.Values(l.nodes)), slices.Sorted(slices.Values(other))
	return (l.nodes == nil) == (other == nil) && slices.Equal(slices.Compact(a), slices.Compact(b))
}

// nodeList parses [n1, n2], with other brackets, or without. what is the name of the list
// in messages. ok is false after an error; the list then contains the valid nodes.
func nodeList(c cell, what string, diag *diagnostics) (list listed, ok bool) {
	if len(c.Text) > maxWord {
		diag.Error(c.Place(), "%q… is too long for a %s (a bank has at most %d nodes)", c.Text[:20], what, topology.MaxNodes)
		return list, false
	}
	p, positions := piece{flat(c.Text), 0}.unquote(), cursorOf(c)
	const opening, closing = "[{(", "]})"
	open := p.text != "" && strings.IndexByte(opening, p.text[0]) >= 0
	closed := p.text != "" && strings.IndexByte(closing, p.text[len(p.text)-1]) >= 0
	round := open && p.text[0] == '('
	if open || closed {
		if !open || !closed || strings.IndexByte(opening, p.text[0]) != strings.IndexByte(closing, p.text[len(p.text)-1]) {
			at := positions.at(p.offset)
			diag.Error(at, "%s %q lacks a bracket (%s)", what, p.text, listTip)
			return list, false
		}
		p = piece{p.text[1 : len(p.text)-1], p.offset + 1}
	}
	if p = p.unquote(); p.text == "" || allNodes.MatchString(p.text) {
		return list, true
	}
	parts := p.split(",;\n")
	if len(parts) == 1 {
		parts = wordsOf(parts[0])
	}
	if round && !slices.ContainsFunc(parts, letteredNode) {
		// (1, 2, 3) is ambiguous, and usually a transfer.
		diag.Error(positions.at(p.offset-1), "%q is not a %s (%s; one command per row)", c.Text, what, listTip)
		return list, false
	}
	before := diag.wrong
	for i, one := range parts {
		one = one.unquote()
		at := positions.at(one.offset)
		switch node, good := canonicalNode(one.text); {
		case one.text == "" && i > 0 && i == len(parts)-1:
			diag.Warn(at, "the %s ends with a comma (%s)", what, listTip)
		case one.text == "":
			diag.Error(at, "a node is missing in the %s %q (%s)", what, c.Text, listTip)
		case one.text == "…" || strings.Trim(one.text, ".") == "":
			list.gap(at, one, parts[i+1:], diag)
		case nodeRange.MatchString(one.text):
			list.span(at, one, diag)
		case !good:
			diag.Error(at, "%q is not a node (%s)", one.text, listTip)
		default:
			list.add(node, at)
		}
	}
	return list, diag.wrong == before
}

// nested matches a list with a list for each cluster, such as [[n1, n2], [n3, n4]].
var nested = regexp.MustCompile(`^[\[{(]?\s*(?:[\[{(][^\[\](){}]*[\])}]\s*,?\s*){2,}[\])}]?$`)

// flat replaces the brackets in a nested list by blanks, so that all positions stay correct.
func flat(text string) string {
	if !nested.MatchString(text) {
		return text
	}
	inside := strings.NewReplacer("[", " ", "]", " ", "(", " ", ")", " ", "{", " ", "}", " ").Replace(text)
	return "[" + inside[1:len(inside)-1] + "]"
}

// letteredNode reports whether p is a numbered node with a letter, such as n1.
func letteredNode(p piece) bool {
	text := p.unquote().text
	return NodeNumber(text) > 0 && !numberPattern.MatchString(text)
}

// wordsOf splits a list at blanks if all words are numbered nodes with a letter.
func wordsOf(p piece) []piece {
	var words []piece
	for i := 0; i < len(p.text); {
		n := strings.IndexAny(p.text[i:], blankRunes)
		if n < 0 {
			n = len(p.text) - i
		}
		if n > 0 {
			word := piece{p.text[i : i+n], p.offset + i}
			if !letteredNode(word) {
				return []piece{p}
			}
			words = append(words, word)
		}
		i += n + 1
	}
	return words
}

// span adds the nodes of n1-n9.
func (l *listed) span(at place, p piece, diag *diagnostics) {
	m := nodeRange.FindStringSubmatch(p.text)
	first, errA := strconv.Atoi(m[2])
	last, errB := strconv.Atoi(m[4])
	_, known := canonicalNode(m[1] + m[2])
	if errA != nil || errB != nil || !known || m[3] != "" && !strings.EqualFold(m[1], m[3]) || last <= first || last-first >= topology.MaxNodes {
		diag.Error(at, "%q is not a range of nodes (write [n1-n3], or name them one by one)", p.text)
		return
	}
	diag.Warn(at, "%q is read as n%d to n%d", p.text, first, last)
	for n := first; n <= last; n++ {
		l.add("n"+strconv.Itoa(n), at)
	}
}

// gap adds the nodes between n3 and n9 in [n1, n2, n3, …, n9].
func (l *listed) gap(at place, p piece, following []piece, diag *diagnostics) {
	before, after := 0, 0
	if n := len(l.nodes); n > 0 {
		before = NodeNumber(l.nodes[n-1])
	}
	if len(following) > 0 {
		after = NodeNumber(following[0].unquote().text)
	}
	if before == 0 || after <= before || after-before > topology.MaxNodes {
		diag.Error(at, "%q does not stand between two numbered nodes (name the nodes one by one)", p.text)
		return
	}
	diag.Warn(at, "%q is read as the nodes between n%d and n%d", p.text, before, after)
	for n := before + 1; n < after; n++ {
		l.add("n"+strconv.Itoa(n), at)
	}
}

// NodeNumber returns the number of a numbered node, or 0.
func NodeNumber(s string) int {
	m := numberedNode.FindStringSubmatch(s)
	if m == nil {
		return 0
	}
	n, err := strconv.Atoi(m[1])
	if err != nil {
		return 0
	}
	return n
}

// nodeName returns the name in the topology for a node from Parse.
func nodeName(node string, t *topology.Topology) (string, bool) {
	if _, _, ok := t.Lookup(node); ok {
		return node, true
	}
	for _, n := range t.Nodes() {
		if canonical, _ := canonicalNode(n.ID); canonical == node {
			return n.ID, true
		}
	}
	return node, false
}

// namesOfNodes formats the names of all nodes, shortened if there are many.
func namesOfNodes(t *topology.Topology) string { return shortList(topology.IDs(t.Nodes())) }
