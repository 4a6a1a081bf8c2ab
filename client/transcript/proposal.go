package transcript

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"paxbank/client/check"
	"paxbank/client/record"
	"paxbank/internal/topology"
)

// Proposal is a description that was learned, and what a session shows when it is read by it.
type Proposal struct {
	Console *Console
	Fields  []Field
	// Read has, by set, the number of balances that were read. Right and Wrong are those that are, and are
	// not, what the test set gives.
	Read, Right, Wrong []int
	Verdicts           []check.SetVerdict

	base      string // the fields that the user gave
	plausible int    // what speaks for it besides the balances
}

// Field is a field of a description, with what speaks for it.
type Field struct {
	Text string // YAML
	Sure bool
	Why  string
}

// YAML returns the description.
func (p *Proposal) YAML(start string) string {
	var b strings.Builder
	if start != "" {
		fmt.Fprintf(&b, "start: %s\n", scalar(start))
	}
	b.WriteString(p.base)
	for _, f := range p.Fields {
		word := "guess"
		if f.Sure {
			word = "sure"
		}
		fmt.Fprintf(&b, "%-36s # %s: %s\n", f.Text, word, f.Why)
	}
	return b.String()
}

var plainScalar = regexp.MustCompile(`^[A-Za-z0-9./][A-Za-z0-9_./-]*( [A-Za-z0-9_./-]+)*$`)

// scalar returns a string in YAML.
func scalar(s string) string {
	if plainScalar.MatchString(s) && s != "null" {
		return s
	}
	return "'" + strings.ReplaceAll(s, "'", "''") + "'"
}

func typedScalar(s string) string {
	if s == "" {
		return enter
	}
	return scalar(s)
}

// agreed returns how many balances are, and are not, what the test set gives, and in how many sets all are.
func (p *Proposal) agreed() (right, wrong, sets int) {
	for i := range p.Read {
		right, wrong = right+p.Right[i], wrong+p.Wrong[i]
		if p.Right[i] > 0 && p.Wrong[i] == 0 {
			sets++
		}
	}
	return right, wrong, sets
}

// Agreement says how many of the balances that were read are what the test set gives.
func (p *Proposal) Agreement() string {
	switch right, wrong, _ := p.agreed(); {
	case wrong == 0:
		return "all as the test set gives"
	case right == 0:
		return "none as the test set gives"
	default:
		return fmt.Sprintf("%d of them not as the test set gives", wrong)
	}
}

// listed returns what is typed as an element of a list in brackets.
func listed(s string) string {
	if text := typedScalar(s); !strings.ContainsAny(s, ",[]{}") || text[0] == '\'' {
		return text
	}
	return "'" + s + "'"
}

// compare orders proposals, the best first. Few sessions print all balances of a set, which a set needs
// to pass, so single balances count.
func (p *Proposal) compare(o *Proposal) int {
	right, wrong, _ := p.agreed()
	otherRight, otherWrong, _ := o.agreed()
	return cmp.Or(cmp.Compare(otherRight-otherWrong, right-wrong), cmp.Compare(o.plausible, p.plausible))
}

func guess(key, value, why string) Field { return Field{Text: key + ": " + value, Why: why} }

func (f Field) key() string {
	key, _, _ := strings.Cut(f.Text, ":")
	return key
}

// with returns the proposal with further fields, except those that the user gave. It returns nil if
// they do not make a valid description.
func (p *Proposal) with(fields ...Field) *Proposal {
	next := *p
	next.Fields = slices.Clone(p.Fields)
	for _, f := range fields {
		if !strings.Contains("\n"+p.base, "\n"+f.key()+":") {
			next.Fields = append(slices.DeleteFunc(next.Fields, func(o Field) bool { return o.key() == f.key() }), f)
		}
	}
	var err error
	if next.Console, err = ParseConsole("the description", []byte(cmp.Or(next.YAML(""), "{}"))); err != nil {
		return nil
	}
	return &next
}

// WithTestSet returns the proposal for a program that reads its test set from a path, or nil.
func (p *Proposal) WithTestSet(path string) *Proposal {
	return p.with(guess("testset", scalar(path), "the project has the test set there"))
}

// readings returns the proposal with each way to read answers that have the wanted balances. Those
// that check all replicas come first.
func (p *Proposal) readings(t *topology.Topology, parts []Part, want map[int64]int64) []*Proposal {
	plain := *p
	plain.Fields = slices.DeleteFunc(slices.Clone(p.Fields), func(f Field) bool { return slices.Contains([]string{"balance", "node", "replicas"}, f.key()) })
	all := []*Proposal{plain.with()}
	for _, found := range derivePatterns(p.Console, t, parts, want) {
		fields := []Field{guess("balance", scalar(found.balance), "where the known balances appear")}
		if found.node != "" {
			fields = append(fields, guess("node", scalar(found.node), "the node of the balances after it"))
		}
		if next := plain.with(fields...); next != nil {
			all = append(all, next)
		}
	}
	for _, each := range all {
		all = append(all, each.with(guess("replicas", "one", "no item was shown on several nodes")))
	}
	return all
}

// Confirmed returns the proposal as a replay of the calibration confirms it, or nil. parts has what
// was printed for each set. The patterns for balances are derived again from it.
func (p *Proposal) Confirmed(c *Calibration, parts [][]Part) *Proposal {
	if len(parts) == 0 {
		return nil
	}
	var best *Proposal
	most, sets := 0, 0
	for _, reading := range p.readings(c.Topology, parts[0], serialBalances(&c.Sets[0], c.Topology)) {
		right, n := 0, 0
		for ; n < len(parts); n++ {
			result := c.Compare(reading.Console, n, parts[n])
			if result.Fault != nil {
				break
			}
			right += result.Right
		}
		if n >= c.Needed(reading.Console) && right > most {
			best, most, sets = reading, right, n
		}
	}
	if best == nil {
		return nil
	}
	byItem := slices.ContainsFunc(best.Console.Ask, func(c Command) bool { return c.Has(ItemPlace) })
	if !byItem && c.spare != 0 && !slices.ContainsFunc(best.Console.Read(parts[0], c.Topology).Balances, func(b record.Printed) bool { return b.Item == c.spare }) {
		best = best.with(guess("tables", "changed", "they lack an item that no transfer names"))
	}
	for i := range best.Fields {
		if f := &best.Fields[i]; best.replayed(f.key(), sets, slices.Concat(parts...)) {
			f.Sure, f.Why = true, fmt.Sprintf("%d balances right in a replay", most)
		}
	}
	return best
}

// replayed reports whether a replay of so many sets has depended on a field.
func (p *Proposal) replayed(key string, sets int, parts []Part) bool {
	switch c := p.Console; key {
	case "next":
		return sets > 1 || !c.RunsFirst || c.SkipNext
	case "type":
		return len(c.Type) == 1
	case "answers":
		return !slices.ContainsFunc(c.Answers, func(a Answer) bool {
			return a.Type != TestSetPlace && !slices.ContainsFunc(parts, func(p Part) bool { return a.Question.MatchString(Plain(p.Text)) })
		})
	}
	return slices.Contains([]string{"testset", "prompt", "first_set", "load", "ask", "read_from", "balance", "node"}, key)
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
