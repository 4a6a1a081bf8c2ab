package setting

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"paxbank/internal/lazy/regexp"
)

// The results of a test set depend on its bank. So `expect --update` records it in a comment:
//
//	# For the bank: --clusters 2 --nodes-per-cluster 3 --items 9000 --initial-balance 10 --no-keep-state (all 5 results)
//
// Then comes a checksum of each set, as in (sets 1=3fa2c1 2~90be77), by which rows follow a renumbered set. A set
// with ~ has no rows. The comment has no comma, so a spreadsheet keeps it in one cell.

// StampPrefix begins that comment.
const StampPrefix = "# For the bank:"

// Stamp is what the comment says.
type Stamp struct {
	// Setting has no numbers if the clusters differ in size, or in other ways that four numbers cannot say. It has rules
	// only if flags have chosen ones that allow more results than the usual ones.
	Setting
	// Layout is a checksum of what the numbers do not say, including the banks of single sets, or "". LayoutFrom names
	// the files that describe it.
	Layout, LayoutFrom string

	// AllResults is the number of predicted rows in a file that lists every result, and otherwise 0.
	AllResults int
	// Sets are the sets as they were at the last update.
	Sets []SetStamp

	// Damaged is a part of the comment that should describe the bank and cannot be read, or "".
	Damaged string
}

// SetStamp is what the comment remembers of one set.
type SetStamp struct {
	Number   int
	Checksum string // of its commands
	HasRows  bool
}

var setInComment = regexp.MustCompile(`\b([0-9]{1,9})([=~])([0-9a-f]+)`)

func (s SetStamp) String() string {
	if s.HasRows {
		return fmt.Sprintf("%d=%s", s.Number, s.Checksum)
	}
	return fmt.Sprintf("%d~%s", s.Number, s.Checksum)
}

var notInName = regexp.MustCompile(`[^\w.= -]+`)

// Comment returns the line for the file.
func (s *Stamp) Comment() string {
	words := append([]string{StampPrefix}, s.Args()...)
	if s.Layout != "" {
		words = append(words, fmt.Sprintf("(layout %s of %s)", s.Layout, notInName.ReplaceAllString(s.LayoutFrom, "_")))
	}
	if s.AllResults > 0 {
		words = append(words, fmt.Sprintf("(all %d results)", s.AllResults))
	}
	if len(s.Sets) > 0 {
		words = append(words, "(sets "+strings.Trim(fmt.Sprint(s.Sets), "[]")+")", "(paxbank keeps this line up to date)")
	}
	return strings.Join(words, " ")
}

// ParseStamp reads a comment. It returns nil for any other comment.
func ParseStamp(comment string) *Stamp {
	if !strings.HasPrefix(comment, StampPrefix) {
		return nil
	}
	find := func(pattern string) string {
		if match := regexp.MustCompile(pattern).FindStringSubmatch(comment); match != nil {
			return match[1]
		}
		return ""
	}

	s := &Stamp{
		Setting:    ParseArgs(strings.Fields(comment)).Over(Setting{KeepState: new(false)}),
		Layout:     find(`\(layout ([0-9a-f]+) of`),
		LayoutFrom: find(`\(layout [0-9a-f]+ of ([\w.= -]*)\)`),
	}
	s.Rules, s.Damaged = s.Rules.onlyWider(), unreadableFlag(comment)
	if s.Layout == "" {
		s.Damaged = cmp.Or(s.Damaged, find(`(\(layout\b[^)]*\)?)`))
	}
	s.AllResults, _ = strconv.Atoi(find(`\(all ([0-9]{1,9}) results\)`)) // 0 if the comment does not say so
	for _, match := range setInComment.FindAllStringSubmatch(find(`\(sets ([^)]*)\)`), -1) {
		number, _ := strconv.Atoi(match[1]) // nine digits always fit
		s.Sets = append(s.Sets, SetStamp{Number: number, Checksum: match[3], HasRows: match[2] == "="})
	}
	return s
}

var flagInComment = regexp.MustCompile(`--[^\s=,;"]+(?:[ =]+[^\s,;"-][^\s,;"]*)?`)

// unreadableFlag returns the first flag of a comment that is not known or lacks a valid value, or "".
func unreadableFlag(comment string) string {
	flags, _, _ := strings.Cut(comment, "(")
	for _, flag := range flagInComment.FindAllString(flags, -1) {
		words := strings.Fields(strings.Replace(flag, "=", " ", 1))
		if !slices.Equal(ParseArgs(words).Args(), words) {
			return flag
		}
	}
	return ""
}

// onlyWider returns those of the rules that allow more results than the usual ones.
func (r Rules) onlyWider() Rules {
	given, wider := Setting{Rules: r}, Setting{Order: Free, Semantics: Lenient}
	return wider.Only(func(p Part) bool { return p.Value(given) == p.Value(wider) }).Rules
}

// Remembered returns what a stamp says about the rules. s may be nil.
func (s *Stamp) Remembered() Rules {
	if s == nil {
		return Rules{}
	}
	return s.Rules
}

// OfBank returns the setting without its rules.
func (s Setting) OfBank() Setting { return Setting{Bank: s.Bank, KeepState: s.KeepState} }

const byExpectedFile = "the expected file"

// WithRules returns the stamp with those rules that the next update must not forget: the wider ones, if no course or
// project will name them again.
func (s Stamp) WithRules(a Answer) *Stamp {
	wouldBeLost := func(p Part) bool { return a.From[p.Flag] == p.Flag || a.From[p.Flag] == byExpectedFile }
	s.Rules = a.Only(wouldBeLost).onlyWider()
	return &s
}

// Mismatch is how the bank of an expected file differs from the one that a command assumes.
type Mismatch struct {
	// Flags choose the bank of the file, unless NeedsFiles is set: then only its topology or course does.
	Flags      Setting
	NeedsFiles bool
	// Asked is true if the command line names every value that differs, so that none is an oversight.
	Asked bool

	differences []string // in words
}

// Compare returns how the bank of an expected file differs from the assumed one, or nil if it does not. asked has the
// parts that the command line names.
func Compare(written, assumed *Stamp, asked Setting) *Mismatch {
	if written == nil {
		return nil
	}
	// A bank that numbers do not describe differs in its layout.
	was := written.OfBank().Without(assumed.Setting).Only(func(p Part) bool { return p.IsSet(assumed.Setting) })
	now := assumed.Only(func(p Part) bool { return p.IsSet(was) })
	m := &Mismatch{Flags: was, NeedsFiles: written.Layout != assumed.Layout}
	if was != (Setting{}) {
		m.differences = []string{fmt.Sprintf("it was written with %s, but is now used with %s", strings.Join(was.Args(), " "), strings.Join(now.Args(), " "))}
	}

	switch {
	case m.NeedsFiles:
		m.differences = append(m.differences, describeLayouts(written, assumed))
	case was == Setting{}:
		return nil
	default:
		m.Asked = now.Without(asked) == Setting{}
	}
	return m
}

func describeLayouts(written, assumed *Stamp) string {
	if written.Layout == "" {
		return "it was written without the clusters that " + cmp.Or(assumed.LayoutFrom, "another file") + " describes"
	}
	return "it needs the clusters that " + cmp.Or(written.LayoutFrom, "another file") + " described when it was written"
}

// Summary says the differences in one sentence, without its subject.
func (m *Mismatch) Summary() string {
	return "is for another bank: " + strings.Join(m.differences, "; ")
}
