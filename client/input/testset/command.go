package testset

import (
	"fmt"
	"strconv"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/input/table"
	"paxbank/internal/topology"
)

var (
	faultPattern   = regexp.MustCompile(`^([A-Za-z][A-Za-z _]*?)\s*(?:([(\[{])([^()\[\]{}]*)[)\]}])?$`)
	spacedFault    = regexp.MustCompile(`^([A-Za-z]+)\s+([A-Za-z]*[0-9]+)$`)
	damagedRead    = regexp.MustCompile(`^-([0-9]+)(?:\.0*)?$`)
	numberPattern  = regexp.MustCompile(`^[+-]?[0-9]+(?:\.[0-9]*)?$`)
	numberedGroup  = regexp.MustCompile(`^[cC]?0*([1-9][0-9]*)$`)
	wholeNumberTip = "write whole numbers, such as (21, 700, 2)"
)

const commandTip = "write a transfer as (sender, receiver, amount) and a read as (item); " +
	"F(n3) fails a node, R(n3) recovers it, and F(c1.leader) fails a leader"

// guessedCommands are words that users try for a command that has another name.
var guessedCommands = []struct {
	words *regexp.Regexp
	tip   string
}{
	{regexp.MustCompile(`^(?i:sleep|pause|delay)`),
		"a pause is written Wait(2s); F, R and LF need none, since paxbank waits for the election by itself"},
	{regexp.MustCompile(`^(?i:(?:fail|kill|crash|stop)[ _]?leader|leader|elect)`),
		"F(c1.leader) fails the leader of c1, and LF the leader of every cluster"},
	{regexp.MustCompile(`^(?i:crash|stop|down|disconnect)`), "F(n3) fails a node"},
	{regexp.MustCompile(`^(?i:up|revive|resume|reconnect|restore)`), "R(n3) recovers a node"},
}

// tipFor returns advice for a text that is no command.
func tipFor(text string) string {
	for _, guess := range guessedCommands {
		if guess.words.MatchString(text) {
			return guess.tip
		}
	}
	return commandTip
}

// commandReader parses the commands of a cell and reports errors.
type commandReader struct {
	diag    *diagnostics
	*cursor // of the cell
}

func (r *commandReader) bad(offset int, format string, args ...any) {
	r.diag.Error(r.at(offset), format, args...)
}

func (r *commandReader) warn(offset int, format string, args ...any) {
	r.diag.Warn(r.at(offset), format, args...)
}

// command parses one command. It returns several for F(n1, n2), and none after an error,
// which it reports.
func (r *commandReader) command(p piece) []Command {
	p = p.unquote()
	var all []Command
	switch s := p.text; {
	case len(s) > maxWord:
		r.bad(p.offset, "%q is not a command (%s)", s, commandTip)
	case strings.HasPrefix(s, "("):
		all = r.tuple(p)
	case damagedRead.MatchString(s) && !table.Grouped(s):
		item, err := strconv.ParseInt(damagedRead.FindStringSubmatch(s)[1], 10, 64)
		if err != nil {
			r.bad(p.offset, "number %s is too large (%s)", s, wholeNumberTip)
			break
		}
		all = []Command{{Kind: Read, Item: item, Text: fmt.Sprintf("(%d)", item), written: writtenAs(part{place: r.at(p.offset)})}}
		r.warn(p.offset, "%s is read as %s, which spreadsheets turn into a negative number", s, all[0].Text)
	case numberPattern.MatchString(s):
		r.bad(p.offset, "%q is not a command (a read is written (%s), a transfer \"(sender, receiver, amount)\" in one cell)", s, s)
	case s != "" && strings.IndexByte("[{", s[0]) >= 0:
		r.bad(p.offset, "%q is not a command (put commands in round brackets; live nodes belong in the column after the command)", s)
	case !strings.ContainsAny(s, "()[]{}") && (len(p.split(",")) == len(transferParts) || spacedTriple.MatchString(s)):
		if all = r.tuple(piece{"(" + s + ")", p.offset - 1}); len(all) == 1 && !r.diag.bare {
			r.diag.bare = true
			r.warn(p.offset, "%q is read as %s, and so are others like it (write the parentheses)", s, all[0].Text)
		}
	default:
		all = r.fault(p)
	}
	for i := range all {
		if all[i].Line == 0 {
			at := r.at(p.offset)
			all[i].Line, all[i].Column = at.Line, at.Column
		}
	}
	return all
}

// fault parses the commands that begin with a word: F(n3), R(n3), LF, LF(c2), P(n1 | n2), H,
// H(n1), M(2007, c2) and PrintReshard.
func (r *commandReader) fault(p piece) []Command {
	if word, rest := p.firstWord(); stepKinds[word] != 0 {
		return r.step(stepKinds[word], p, rest)
	}
	s := p.text
	m := faultPattern.FindStringSubmatchIndex(s)
	if m == nil || m[4] < 0 {
		if sp := spacedFault.FindStringSubmatchIndex(s); sp != nil && faultWords[strings.ToLower(s[sp[2]:sp[3]])] != 0 {
			r.warn(p.offset, "%q is read as %s(%s) (write the parentheses)", s, s[sp[2]:sp[3]], s[sp[4]:sp[5]])
			m = []int{0, len(s), sp[2], sp[3], sp[4], sp[4], sp[4], sp[5]}
		}
	}
	if m == nil {
		if end := strings.IndexByte(s, ')'); end >= 0 && faultPattern.MatchString(s[:end+1]) {
			r.trailing(p, end)
			return nil
		}
		r.bad(p.offset, "%q is not a command (%s)", s, tipFor(s))
		return nil
	}
	word := s[m[2]:m[3]]
	kind := faultWords[strings.ToLower(strings.NewReplacer(" ", "", "_", "").Replace(word))]
	if kind == 0 {
		r.bad(p.offset, "unknown command %q (%s)", word, tipFor(word))
		return nil
	}
	arg := piece{"", p.offset + len(s)}
	if m[4] >= 0 {
		arg = piece{s[m[6]:m[7]], p.offset + m[6]}.unquote()
		if open := s[m[4]:m[5]]; open == "[" || open == "{" {
			r.warn(p.offset, "%q is read as if its bracket were a round one", s)
		}
	}
	return kind.declared().read(r, p, arg)
}

// onNodes returns the reader of a command that names nodes, such as F(n3).
func onNodes(kind Kind, letter string) func(*commandReader, piece, piece) []Command {
	return func(r *commandReader, p, arg piece) []Command {
		if arg.text == "" {
			word := faultPattern.FindStringSubmatch(p.text)[1]
			r.bad(p.offset, "%s names no node (write %s(n3))", word, letter)
			return nil
		}
		return r.each(kind, letter, p, arg)
	}
}

// each returns a command for every node of a list.
func (r *commandReader) each(kind Kind, letter string, p, arg piece) []Command {
	var all []Command
	for _, one := range arg.split(",;") {
		one = one.unquote()
		node, ok := canonicalNode(one.text)
		if !ok {
			r.bad(one.offset, "%q is not a node (write %[2]s(n3), or %[2]s(c1.leader) for a leader)", one.text, letter)
			continue
		}
		at := r.at(one.offset)
		c := Command{Kind: kind, Node: node, Text: fmt.Sprintf("%s(%s)", letter, node), written: writtenAs(part{place: at})}
		if len(all) > 0 {
			c.Line, c.Column = at.Line, at.Column
		}
		all = append(all, c)
	}
	if len(all) > 1 {
		r.warn(p.offset, "%q is read as %d commands, one for each node", p.text, len(all))
	}
	return all
}

func (r *commandReader) leaderFail(_, arg piece) []Command {
	c := Command{Kind: LeaderFail, Text: "LF", written: writtenAs(part{place: r.at(arg.offset)})}
	if arg.text != "" {
		cluster, ok := canonicalCluster(arg.text)
		if !ok {
			r.bad(arg.offset, "%q is not a cluster (write LF for all clusters, or LF(c2))", arg.text)
			return nil
		}
		c.Cluster, c.Text = cluster, fmt.Sprintf("LF(%s)", cluster)
	}
	return []Command{c}
}

// trailing reports text after the command that ends at byte end.
func (r *commandReader) trailing(p piece, end int) {
	rest := piece{p.text[end+1:], p.offset + end + 1}.trim()
	if next := strings.TrimLeft(rest.text, ", "); next != "" {
		rest = piece{next, rest.offset + len(rest.text) - len(next)}
	}
	r.bad(rest.offset, "%q after a command (one command per row, or separate them with ;)", rest.text)
}

// clusterName returns the topology's name of a cluster. A test set is read before its topology is
// known, so its C1 has become c1, whichever the topology has.
func clusterName(name string, t *topology.Topology) (id string, ok bool) {
	wanted, _ := canonicalCluster(name)
	for _, c := range t.Clusters {
		if strings.EqualFold(c.ID, name) {
			return c.ID, true
		}
		if canonical, _ := canonicalCluster(c.ID); canonical == wanted && !ok {
			id, ok = c.ID, true
		}
	}
	return id, ok
}

func canonicalCluster(s string) (string, bool) {
	if m := numberedGroup.FindStringSubmatch(s); m != nil {
		return "c" + m[1], true
	}
	return s, nodePattern.MatchString(s)
}
