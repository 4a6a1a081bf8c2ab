package transcript

import (
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/internal/textfile"
	"paxbank/internal/topology"
)

// Split divides a saved output into the parts of the sets, by set number. sets are the numbers of
// the sets that the program ran, in their order, and t is their bank.
//
// A line with "Set 4" begins the output of set 4. If the description says what is typed for the
// next set, and no pattern for such lines, it is the prompt with this answer that begins a set. If
// there is only one set, everything belongs to it.
func (c *Console) Split(text string, sets []int, t *topology.Topology) map[int][]Part {
	text = decoded(text)
	return c.split(text, sets, t, c.typedSets(text, sets, t)).parts
}

// decoded returns the text of a saved output, with line feeds.
func decoded(saved string) string {
	text := textfile.Decode([]byte(saved))
	if !strings.Contains(text, "\n") { // its lines end with carriage returns alone
		return strings.ReplaceAll(text, "\r", "\n")
	}
	return text
}

// typedSets reports whether the sets of an output begin where `next` was typed. That may be missing in it.
func (c *Console) typedSets(text string, sets []int, t *topology.Topology) bool {
	return c.Prompt != nil && c.setPart == nil && c.split(decoded(text), sets, t, true).found
}

// split divides at what was typed, or else at the lines that name sets.
func (c *Console) split(text string, sets []int, t *topology.Topology, typed bool) *splitting {
	s := &splitting{console: c, sets: sets, bank: t, parts: map[int][]Part{}, at: -1}
	if !typed {
		s.findNames(text)
	}
	if len(sets) == 1 || typed && c.RunsFirst {
		s.begin(0)
	}

	line, end := 0, 0 // the number of the present line, and its end in text
	for raw := range strings.Lines(text) {
		from, before := end, s.at
		line, end = line+1, end+len(raw)

		// A line that names its set is read like any other. But what precedes "Run set 2?" is still about set 1.
		if name := s.beginByName(line); name.ahead && before != s.at {
			cut := from + max(0, strings.LastIndex(raw, name.text))
			s.extend(before, text[:cut], from, line)
			from = cut
		}

		shown := visible(Plain(raw))
		switch {
		case typed && s.beginsByCommand(shown):
		case s.at >= 0:
			s.command(shown)
		}
		s.extend(s.at, text[:end], from, line)
	}
	return s
}

// extend adds text[from:], which is on a line, to the last part of the set at a position. That part ends at from.
func (s *splitting) extend(at int, text string, from, line int) {
	if at < 0 {
		return
	}
	parts := s.parts[s.sets[at]]
	last := &parts[len(parts)-1]
	if last.Text == "" {
		last.Line = line
	}
	last.Text = text[from-len(last.Text):] // appending would copy the part for each line
}

// splitting is a saved output that is being divided, line by line.
type splitting struct {
	console *Console
	sets    []int
	at      int // the position of the present set, or -1
	bank    *topology.Topology
	named   []mention // in the lines that follow
	found   bool      // something typed was found
	parts   map[int][]Part
	// tablesLast: the tables of the last set come after all that is said about it.
	tablesLast bool
	// afterLastName is the text from which that is still to be read, or "".
	afterLastName string
	// rest are the lines of the last command that were not typed yet.
	rest Command
}

func (s *splitting) begin(at int) {
	s.at, s.rest = at, nil
	s.parts[s.sets[at]] = append(s.parts[s.sets[at]], Part{})
}

// beginsByCommand begins the next set if a line has the command for it.
func (s *splitting) beginsByCommand(line string) bool {
	answer, asked := s.answer(line)
	if !asked || answer != strings.TrimSpace(s.console.Next) || s.at+1 >= len(s.sets) {
		return false
	}
	s.found = true
	s.begin(s.at + 1)
	return true
}

// answer returns what was typed at the prompt of a line.
func (s *splitting) answer(line string) (text string, asked bool) {
	if s.console.Prompt == nil {
		return "", false
	}
	// A pattern may want the blank at the end of the prompt.
	at := s.console.Prompt.FindAllStringIndex(line+" ", -1)
	if len(at) == 0 {
		return "", false
	}
	return strings.TrimSpace((line + " ")[at[len(at)-1][1]:]), true
}

// command begins a part if a line has a command that prints tables.
func (s *splitting) command(line string) {
	parts := s.parts[s.sets[s.at]]
	answer, asked := s.answer(line)
	if !asked && len(s.rest) > 0 { // such as: Account id: 21
		if s.typedAs(s.rest[0], line[strings.LastIndexAny(line, " :>?")+1:], &parts[len(parts)-1]) {
			s.rest = s.rest[1:]
		}
		return
	}
	if !asked || answer == "" {
		return
	}
	for _, c := range s.console.Ask {
		if p := (Part{Asked: true}); s.typedAs(c[0], answer, &p) {
			s.parts[s.sets[s.at]], s.rest, s.found = append(parts, p), c[1:], true
			return
		}
	}
}

// places has what can stand for a place in a line that was typed.
var places = strings.NewReplacer(
	regexp.QuoteMeta(ItemPlace), `(?P<item>[\pL\pN_]+)`, regexp.QuoteMeta(NodePlace), `(?P<node>[\pL\pN_.-]+)`, regexp.QuoteMeta(NumberPlace), `(?P<node>[0-9]+)`)

// typedAs reports whether text is a line of a command, and stores what it asked for.
func (s *splitting) typedAs(line, text string, p *Part) bool {
	pattern, err := regexp.Compile("^" + places.Replace(regexp.QuoteMeta(line)) + "$")
	if err != nil { // a place occurs twice
		return false
	}
	m := pattern.FindStringSubmatch(text)
	if m == nil {
		return false
	}
	for i, name := range pattern.SubexpNames() {
		switch name {
		case "item":
			p.Item = s.console.accounts.inTestSet(m[i])
		case "node":
			p.Node = m[i]
		}
	}
	return true
}
