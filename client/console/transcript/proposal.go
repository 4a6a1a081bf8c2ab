package transcript

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/judge/result"
)

// Proposal is a description that was learned, and what a recording shows when it is read by it.
type Proposal struct {
	Console *Console
	Fields  []Field
	// Read has, by set, the number of balances that were read. Right and Wrong are those that are, and are
	// not, what the test set gives.
	Read, Right, Wrong []int
	Verdicts           []result.SetVerdict

	base      string         // the fields that the user gave
	plausible int            // what speaks for it besides the balances
	moved     map[int64]bool // the right balances that are not the initial ones
	anyOpen   bool           // other values would be right too for some balance
	local     bool           // the course has local execution
	menu      string         // what the program had printed before the command for a set
	script    script
	times     recordedTimes
	leftOut   []string      // what was typed in the recording and is not in the description, with the reason
	replay    *replay       // that has confirmed it, or nil
	end       *recordingEnd // or nil
}

// Field is a field of a description, with what speaks for it.
type Field struct {
	Text string // YAML
	Sure bool
	Why  string
}

// Sure begins the comment of a field that a trial run has confirmed. Stored descriptions have it, so it never changes.
const Sure = "sure:"

// Line returns the field with its comment, as a line of a description.
func (f Field) Line() string {
	certainty := "guess: "
	if f.Sure {
		certainty = Sure + " "
	}
	if f.Key() == "confirmed" { // it is about the description, and not about the program
		certainty = ""
	}
	return fmt.Sprintf("%-36s # %s%s\n", f.Text, certainty, f.Why)
}

// YAML returns the description.
func (p *Proposal) YAML(start string) string {
	var b strings.Builder
	if start != "" {
		fmt.Fprintf(&b, "start: %s\n", scalar(start))
	}
	b.WriteString(p.base)
	for _, f := range p.Fields {
		b.WriteString(f.Line())
	}
	for _, text := range p.leftOut {
		fmt.Fprintf(&b, "# left out: %s\n", text)
	}
	return b.String()
}

var plainScalar = regexp.MustCompile(`^[A-Za-z0-9./][A-Za-z0-9_./-]*( [A-Za-z0-9_./-]+)*$`)

// scalar returns a string in YAML.
func scalar(s string) string {
	if plainScalar.MatchString(s) && s != "null" {
		return s
	}
	return quoted(s)
}

func typedScalar(s string) string {
	if s == "" {
		return enter
	}
	return scalar(s)
}

// listed returns what is typed as an element of a list in brackets.
func listed(s string) string {
	if text := typedScalar(s); !strings.ContainsAny(s, ",[]{}") || text[0] == '\'' {
		return text
	}
	return "'" + s + "'"
}

func guess(key, value, why string) Field { return Field{Text: key + ": " + value, Why: why} }

// Key returns the name of the field.
func (f Field) Key() string {
	key, _, _ := strings.Cut(f.Text, ":")
	return key
}

// given reports whether the user gave a field.
func (p *Proposal) given(key string) bool { return strings.Contains("\n"+p.base, "\n"+key+":") }

// fieldOrder is that of a learned description.
var fieldOrder = strings.Fields(`confirmed testset restart prompt answers listening ready load between_sets next first_set type
	done on_timeout timeout silence deadline
	ask read_from balance node item numbering forms replicas tables read outcome view performance`)

// without returns the proposal without some of the learned fields. Its Console is outdated until with is called.
func (p *Proposal) without(keys ...string) *Proposal {
	next := *p
	next.Fields = slices.DeleteFunc(slices.Clone(p.Fields), func(f Field) bool { return slices.Contains(keys, f.Key()) })
	return &next
}

// with returns the proposal with further fields, except those that the user gave. It returns nil if
// they do not make a valid description, or if p is nil.
func (p *Proposal) with(fields ...Field) *Proposal {
	if p == nil {
		return nil
	}
	next := p.without()
	for _, f := range fields {
		if !p.given(f.Key()) {
			next = next.without(f.Key())
			next.Fields = append(next.Fields, f)
		}
	}
	slices.SortStableFunc(next.Fields, func(a, b Field) int { return slices.Index(fieldOrder, a.Key()) - slices.Index(fieldOrder, b.Key()) })
	var err error
	if next.Console, err = ParseConsole("the description", []byte(cmp.Or(next.YAML(""), "{}"))); err != nil {
		return nil
	}
	return next
}

// WithTestSet returns the proposal for a program that reads its test set from a path, or nil.
func (p *Proposal) WithTestSet(path string) *Proposal {
	return p.with(guess("testset", scalar(path), "the project has the test set there"))
}

// yaml returns a command as one line, or as a list.
func (c Command) yaml() string {
	var lines []string
	for _, line := range c {
		lines = append(lines, listed(line))
	}
	if len(lines) == 1 {
		return lines[0]
	}
	return "[" + strings.Join(lines, ", ") + "]"
}

func quoted(s string) string { return "'" + strings.ReplaceAll(s, "'", "''") + "'" }

// recorded returns the proposal with what its way to run sets makes of the recording.
func (p *Proposal) recorded(plausible int, times recordedTimes, end *recordingEnd, menu string) *Proposal {
	next := *p
	next.plausible, next.times, next.end, next.menu = plausible, times, end, menu
	return &next
}
