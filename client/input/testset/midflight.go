package testset

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/support/textfmt"
)

// Limits of a set with mid-flight commands.
const (
	// MaxMidflight bounds its commands. They run one by one, and all messages are recorded.
	MaxMidflight = 1000
	// maxDuration bounds a pause or a deadline.
	maxDuration = time.Minute
	maxTitle    = 200
)

// Step has the arguments of a mid-flight command: one that does not wait for the transfers
// before it. Nodes are selectors; see Selector.
type Step struct {
	// Nodes are those that the command is about, the senders of a link, or the only node that a
	// request is sent to.
	Nodes []string `json:"nodes,omitzero"`
	// To are the receivers of a link, the clusters whose transfers a Resend repeats, or the client
	// that a transfer is given to. Both: the opposite direction of the link is meant too.
	To    []string `json:"to,omitzero"`
	Both  bool     `json:"both,omitzero"`
	Until Until    `json:"until,omitzero"` // of a Wait
	// Millis is the length of a pause, the deadline of a request, or the limit of a wait.
	Millis int64 `json:"ms,omitzero"`
}

// Duration returns Millis as a duration.
func (s *Step) Duration() time.Duration { return time.Duration(s.Millis) * time.Millisecond }

// Until is what a Wait waits for. docs/reference/midflight.md defines each.
type Until string

// The conditions.
const (
	UntilElapsed  Until = ""
	UntilHeld     Until = "held"
	UntilLeader   Until = "leader"
	UntilQuiet    Until = "quiet"
	UntilAnswer   Until = "answer"
	UntilDeadline Until = "deadline"
	UntilIdle     Until = "idle"
)

// Midflight reports whether the set has mid-flight commands. Its results cannot be predicted then.
func (s *Set) Midflight() bool {
	return slices.ContainsFunc(s.Commands, func(c Command) bool { return c.Step != nil })
}

var sendOptions = regexp.MustCompile(`^(?i:at\s+(\S+))?\s*(?i:within\s+(.+))?$`)

const titleTip = "write Title(the coordinator fails)"

// firstWord splits p after its leading letters, which it returns in lower case.
func (p piece) firstWord() (word string, rest piece) {
	n := len(p.text) - len(strings.TrimLeftFunc(p.text, func(r rune) bool { return r|0x20 >= 'a' && r|0x20 <= 'z' }))
	return strings.ToLower(p.text[:n]), p.sub(n, len(p.text))
}

func (p piece) sub(from, to int) piece { return piece{p.text[from:to], p.offset + from}.trim() }

// stepReader parses one mid-flight command.
type stepReader struct {
	*commandReader
	Command
	tip    string
	failed bool
}

func (r *stepReader) fail(at piece, format string, args ...any) {
	if !r.failed {
		r.bad(at.offset, format+" ("+r.tip+")", args...)
	}
	r.failed = true
}

// step parses a mid-flight command of the given kind. rest follows its word.
func (r *commandReader) step(kind Kind, p, rest piece) []Command {
	s := &stepReader{commandReader: r, tip: cmp.Or(kind.declared().tip, titleTip), Command: Command{Kind: kind, Step: &Step{}}}
	tuple, arg := rest.sub(0, 0), rest.sub(0, 0)
	if strings.HasPrefix(rest.text, "(") {
		end := strings.IndexByte(rest.text, ')')
		if kind == titleKind {
			end = strings.LastIndexByte(rest.text, ')')
		}
		if end < 0 {
			s.fail(p, "%q has no closing parenthesis", p.text)
			return nil
		}
		tuple, arg, rest = rest.sub(0, end+1), rest.sub(1, end), rest.sub(end+1, len(rest.text))
	}
	switch {
	case arg.text == "" && kind != Resend && kind != Release && kind != Drop:
		s.fail(p, "%q needs an argument in parentheses", p.text)
	case kind == Transfer:
		request := r.tuple(tuple)
		if len(request) != 1 {
			return nil
		}
		s.Command = request[0]
		s.Step = &Step{}
		s.options(s.client(rest))
	case kind == Resend && arg.text != "":
		s.options(rest)
		s.Step.To = s.selectors(arg)
	case kind == Resend:
		s.options(rest)
	case kind == Wait:
		s.condition(arg)
		s.limit(rest)
	case rest.text != "":
		s.fail(rest, "%q after a command", rest.text)
	case kind == titleKind && len(arg.text) > maxTitle:
		s.fail(arg, "the title is longer than %d bytes", maxTitle)
	case kind == titleKind:
		return []Command{{Kind: titleKind, Text: strings.Join(strings.Fields(arg.text), " ")}}
	case !kind.NeedsLinks():
		s.Step.Nodes = s.selectors(arg)
	case arg.text != "":
		s.link(arg)
	}
	if s.failed {
		return nil
	}
	s.Text = s.stepText()
	return []Command{s.Command}
}

// client parses "by LETTER", and returns what follows.
func (r *stepReader) client(p piece) piece {
	word, rest := p.firstWord()
	if word != "by" {
		return p
	}
	name, rest := rest.firstWord()
	if len(name) != 1 || r.Kind != Transfer {
		r.fail(p, "write one letter after by, as in by B: it names the client that sends the transfer")
	}
	r.Step.To = []string{strings.ToUpper(name)}
	return rest
}

// options parses "at NODE within DURATION".
func (r *stepReader) options(p piece) {
	m := sendOptions.FindStringSubmatchIndex(p.text)
	if m == nil {
		r.fail(p, "%q after a command", p.text)
		return
	}
	if m[2] >= 0 {
		if r.Step.Nodes = r.selectors(p.sub(m[2], m[3])); r.Level.Local() {
			r.fail(p, "a read of this level chooses its node itself")
		}
	}
	if m[4] >= 0 {
		r.duration(p.sub(m[4], m[5]))
	}
}

// limit parses "within DURATION" after a Wait.
func (r *stepReader) limit(p piece) {
	switch word, rest := p.firstWord(); {
	case p.text == "":
	case word != "within":
		r.fail(p, "%q after a command", p.text)
	case r.Step.Until != UntilHeld && r.Step.Until != UntilLeader && r.Step.Until != UntilAnswer:
		r.fail(p, "only a wait for a held message, a leader or an answer can have a time limit (within)")
	default:
		r.duration(rest)
	}
}

func (r *stepReader) duration(p piece) {
	d, err := time.ParseDuration(strings.ToLower(strings.ReplaceAll(p.text, " ", "")))
	if err != nil || d < time.Millisecond || d > maxDuration {
		r.fail(p, "%q is not a time from 1ms to 60s", p.text)
	}
	r.Step.Millis = d.Milliseconds()
}

func (r *stepReader) condition(p piece) {
	word, rest := p.firstWord()
	switch r.Step.Until = Until(word); r.Step.Until {
	case UntilElapsed:
		r.duration(p)
	case UntilHeld:
		r.link(rest)
	case UntilLeader:
		r.Step.Nodes = r.selectors(rest)
	case UntilQuiet, UntilAnswer, UntilDeadline, UntilIdle:
		if rest.text != "" {
			r.fail(rest, "%q after %s", rest.text, word)
		}
	default:
		r.fail(p, "unknown condition %q", p.text)
	}
}

// link parses "A > B" and "A | B".
func (r *stepReader) link(p piece) {
	sides := p.split(oneWay + bothWays)
	if len(sides) != 2 {
		r.fail(p, "%q does not name the two ends of a link", p.text)
		return
	}
	from := sides[0].sub(0, len(strings.TrimSuffix(sides[0].text, "-"))) // A -> B
	r.Step.Nodes, r.Step.To, r.Step.Both = r.selectors(from), r.selectors(sides[1]), strings.Contains(p.text, bothWays)
}

// selectors parses a list of nodes, clusters and roles. File.Check resolves them.
func (r *stepReader) selectors(p piece) (names []string) {
	var group []part
	for _, one := range p.split(",;") {
		one = one.unquote()
		name, ok := canonicalMember(one.text)
		if !ok {
			r.fail(one, "%q is not a node, a cluster or a role", one.text)
		}
		names, group = append(names, name), append(group, part{name, r.at(one.offset)})
	}
	r.addMembers(group)
	return names
}

// startedRequest matches the canonical form of a Start. Its groups are the request and the deadline's number and unit.
var startedRequest = regexp.MustCompile(`^Start(\(.*\)).*?(?: within (\S*\d)(\D+))?$`)

// InWords returns the text of a command as a sentence about its answer names it. That is the text itself, but for a
// Start: "Start(1, 2, 3) at n1 within 600ms" is "(1, 2, 3) with a deadline of 600 ms".
func InWords(text string) string {
	parts := startedRequest.FindStringSubmatch(text)
	if parts == nil {
		return text
	}
	return parts[1] + textfmt.If(parts[2] != "", " with a deadline of %s %s", parts[2], parts[3])
}

// InWords returns InWords of the command's text.
func (c *Command) InWords() string { return InWords(c.Text) }

// stepText returns the canonical form of a mid-flight command. Text of a request is its tuple so far.
func (c *Command) stepText() string {
	s, name := c.Step, c.Kind.word()
	arg := strings.Join(s.Nodes, ", ")
	within := ""
	if s.Millis != 0 {
		within = " within " + s.Duration().String()
	}
	if !c.Marker() || c.Kind == Resend {
		if c.Kind != Resend {
			name = "Start" + c.Text
		} else if s.To != nil {
			name += "(" + strings.Join(s.To, ", ") + ")"
		}
		if c.Kind == Transfer && len(s.To) > 0 {
			name += " by " + s.To[0]
		}
		if arg != "" {
			name += " at " + arg
		}
		return name + within
	}
	switch {
	case s.Both:
		arg += " | " + strings.Join(s.To, ", ")
	case s.To != nil:
		arg += " > " + strings.Join(s.To, ", ")
	case s.Millis != 0 && s.Until == UntilElapsed:
		arg, within = s.Duration().String(), ""
	}
	if arg = strings.TrimSpace(string(s.Until) + " " + arg); arg == "" {
		return name
	}
	return fmt.Sprintf("%s(%s)%s", name, arg, within)
}
