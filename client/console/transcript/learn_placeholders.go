package transcript

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/input/testset"
)

// This file replaces what varies in a typed command by placeholders:
//
//	pay 21 22 3    pay {from} {to} {amount}
//	show S2 21     show S{number} {item}
//	db :5002       db :{number+5000}

const (
	setPlace = "{set}"
	// maxChoice is more than menus have entries.
	maxChoice = 20
)

// withPlaceholders sets the lines of each command, with the item, the node or the transfer that it names.
func (m commandMaker) withPlaceholders(commands []step) []step {
	for i := range commands {
		s := &commands[i]
		if s.lines, s.transfer = m.asTransfer(s); s.lines == nil {
			s.lines, s.item, s.node = m.withNames(s)
		}

		if node, ok := m.names.nodeIn(s.process, fromOne); ok {
			s.node, s.lines[0] = node, "@"+NodePlace+" "+s.lines[0]
		} else if s.process != "" {
			s.lines[0] = "@" + s.process + " " + s.lines[0]
		}
	}
	m.findClusters(commands)
	return commands
}

// findClusters corrects a number that was taken for a node, as in "show 2 3001". It stands for the cluster if it names
// no node of the item in one use of the command, and the item's cluster in all.
func (m commandMaker) findClusters(commands []step) {
	number := m.names.console.numbering.placeholder()
	notNode, notCluster := map[string]bool{}, map[string]bool{}
	for _, s := range commands {
		item, namesItem := m.names.ownItem(s.item)
		if !namesItem || s.node == "" || s.process != "" || !s.lines.Has(number) {
			continue
		}
		owner, _ := m.names.bank.Items.Cluster(item)
		command := s.lines.yaml()
		notNode[command] = notNode[command] || !m.names.holds(s.node, item)
		notCluster[command] = notCluster[command] || testset.NodeNumber(s.node) != owner+1
	}

	cluster := strings.Replace(number, "number", "cluster", 1)
	for i := range commands {
		s := &commands[i]
		if command := s.lines.yaml(); notNode[command] && !notCluster[command] {
			text := strings.ReplaceAll(strings.Join(s.lines, "\n"), number, cluster)
			s.lines, s.node = strings.Split(text, "\n"), ""
		}
	}
}

// withNames returns a command with placeholders for a set, a cluster, a node and an item, and the latter two.
func (m commandMaker) withNames(s *step) (lines Command, item, node string) {
	found := &arguments{run: m.run, names: m.names}
	for i, line := range s.typed {
		context, asked := line, lastLine(s.before)
		if i > 0 {
			context, asked = s.asked[i-1], s.asked[i-1]
		}

		words, position := len(word.FindAllString(line, -1)), 0
		lines = append(lines, word.ReplaceAllStringFunc(line, func(w string) string {
			position++
			isBareNumber := w == line && isNumber(w)
			choosesSetOfFile := strings.Contains(line, TestSetPlace) && position > 1 && m.isSetNumber(w)
			if slices.Contains(s.setLines, i) || isBareNumber && setWords.MatchString(asked) || choosesSetOfFile {
				return setPlace
			}

			// The first word is a command or a key, unless the prompt takes an item by itself.
			number, _ := m.names.item(w)
			isBareItem := isBareNumber && number > maxChoice && m.run.names(number)
			if isCommand := i == 0 && position == 1 && !isBareItem; isCommand || s.isKey(i) {
				return w
			}
			return found.placeholder(w, line, context, position == words)
		}))
	}
	return lines, found.item, found.node
}

func (m commandMaker) isSetNumber(w string) bool {
	return slices.ContainsFunc(m.run.Sets, func(set *testset.Set) bool { return strconv.Itoa(set.Number) == w })
}

// arguments are the item and the node that a command has named so far.
type arguments struct {
	run        *Run
	names      *names
	item, node string
}

// placeholder returns what stands for a word of a line, which may be the word itself. context has the words that say
// what it is: the question for it, or else its line.
func (a *arguments) placeholder(w, line, context string, endsLine bool) string {
	item, namesItem := a.names.item(w)
	node, namesNode := a.names.nodeOrPort(w)
	isPort := namesNode && isNumber(w) && len(w) > 3
	isNodeName := namesNode && !isPort

	// A small number can be a node or an item. The item usually comes last, and the sets name it.
	meansNode := !a.run.names(item) || a.item != "" || !endsLine || nodeWords.MatchString(context)

	switch {
	case clusterName.MatchString(w) && !namesItem:
		return w[:1] + "{cluster}"
	case isNodeName && strings.Contains(strings.ToLower(context), "cluster"):
		return strings.TrimRight(w, "0123456789") + "{cluster}"
	case isPort && (strings.Contains(line, ":"+w) || !namesItem):
		port, _ := strconv.Atoi(w)
		a.node = node
		return fmt.Sprintf("{number+%d}", port-testset.NodeNumber(node))
	case isNodeName && a.node == "" && meansNode:
		a.node = node
		return a.nodePlaceholder(w)
	case namesItem:
		a.item = a.names.console.accounts.inTestSet(w)
		return ItemPlace
	}
	return w
}

// nodePlaceholder returns what spells every node as this one was typed.
func (a *arguments) nodePlaceholder(typed string) string {
	if typed == a.node {
		return NodePlace
	}
	return strings.TrimRight(typed, "0123456789") + a.names.console.numbering.placeholder()
}

// asTransfer returns a command with placeholders, and its transfer, if it ends with two items and an amount. The keys of
// submenus do not count.
func (m commandMaker) asTransfer(s *step) (Command, *testset.Command) {
	text := strings.Join(s.typed, "\n")
	spans := slices.DeleteFunc(word.FindAllStringIndex(text, -1), func(at []int) bool {
		w := text[at[0]:at[1]]
		_, isItem := m.names.item(w)
		line := min(strings.Count(text[:at[0]], "\n"), len(s.typed)-1)
		return !isItem && !isNumber(w) || s.isKey(line)
	})
	if len(spans) < 3 {
		return nil, nil
	}
	spans = spans[len(spans)-3:]

	var words [3]string
	placeholders := [3]string{"{from}", "{to}", "{amount}"}
	for i, at := range slices.Backward(spans) {
		words[i] = text[at[0]:at[1]]
		text = text[:at[0]] + placeholders[i] + text[at[1]:]
	}

	from, fromKnown := m.names.item(words[0])
	to, toKnown := m.names.item(words[1])
	senderIsKey := len(s.typed) > 1 && spans[0][1] == len(s.typed[0]) // of a menu's entry with two arguments
	if !fromKnown || !toKnown || !isNumber(words[2]) || senderIsKey {
		return nil, nil
	}
	amount, _ := strconv.ParseInt(words[2], 10, 64) // one that is too large is refused like the largest
	return strings.Split(text, "\n"), new(testset.NewTransfer(m.names.bank, from, to, amount))
}
