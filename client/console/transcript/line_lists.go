package transcript

import (
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"
)

// This file reads lists that lack the names or the signs of usual lines.

// balanceList is a list of numbers that are called balances, and end their line.
var balanceList = regexp.MustCompile(`(?i)\bbalances?\b[^\[\]]*\[([-\d., ]+)\]\s*$`)

// readList reads an answer such as "Balances of 21: [8, 8, 10]", which has a number for each node of the item's cluster.
// It reports false for other lines.
func (p *lineParser) readList(found *findings) bool {
	if p.asked == 0 || p.subject.node != "" {
		return false
	}
	list := balanceList.FindStringSubmatch(p.row.text)
	namesOthers := func(t token) bool { // as in "balance on servers [1, 2, 3]"
		return nodeLabels[strings.TrimSuffix(t.key, "s")] || p.names.isName(t.text) && t.text != p.names.nameOf(p.asked)
	}
	if list == nil || slices.ContainsFunc(p.tokens, namesOthers) {
		return false
	}

	bank := p.names.bank
	owner, _ := bank.Items.Cluster(p.asked)
	nodes := bank.Clusters[owner].Nodes
	numbers := strings.Fields(strings.ReplaceAll(list[1], ",", " "))
	if len(numbers) != len(nodes) {
		return false
	}
	for i, node := range nodes {
		found.add(p.row, place{node.ID, p.asked}, numbers[i], plainLinePattern("list", numbers[i]))
	}
	return true
}

// withPairSigns gives "A 7, B 13" and "[{S1 8} {S2 8}]" their colons. All that follows the last sign of the line must be
// such pairs, which "(S1, S2, 3)" is not.
func withPairSigns(line []token, n *names) []token {
	afterSigns := 0
	for i, t := range line {
		if pairSigns[t.key] {
			afterSigns = i + 1
		}
	}

	signed := slices.Clone(line[:afterSigns])
	for rest := line[afterSigns:]; len(rest) > 0; {
		name := rest[0]
		signed, rest = append(signed, name), rest[1:]
		if !word.MatchString(name.text) {
			continue
		}

		if len(rest) > 0 && rest[0].key == "," { // "A,7"
			rest = rest[1:]
		}
		if !n.isName(name.text) || len(rest) == 0 || !numberLike.MatchString(rest[0].text) {
			return line
		}
		signed, rest = append(signed, token{text: ":", key: ":"}, rest[0]), rest[1:]
	}
	return signed
}
