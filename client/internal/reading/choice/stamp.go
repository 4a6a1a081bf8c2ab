package choice

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/course"
)

// The results of a test set depend on its bank. So `expect --update` says in a comment which bank a file is for:
//
//	# For the bank: --clusters 2 --nodes-per-cluster 3 --items 9000 --initial-balance 10 --no-keep-state (all 5 results)
//
// It ends with a checksum of each set, as in (sets 1=3fa2c1 2~90be77), by which rows follow a renumbered set. A set
// with ~ has no rows. The comment has no comma, so a spreadsheet keeps it in one cell.

// StampPrefix begins that comment.
const StampPrefix = "# For the bank:"

// Stamp is what the comment says.
type Stamp struct {
	// Bank is empty if the clusters differ in size, or in other ways that four numbers cannot say.
	Bank course.Bank
	// Layout is a checksum of what Bank does not say, including the banks of single sets, or "". LayoutFrom names the
	// files that describe it.
	Layout, LayoutFrom string
	KeepState          bool

	// Order and Semantics are set if flags have chosen rules that allow more results than the usual ones.
	Order, Semantics string
	// AllResults is the number of predicted rows in a file that lists every result, and otherwise 0.
	AllResults int
	// Sets are the sets as they were at the last update.
	Sets []SetStamp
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
	words := slices.Concat([]string{StampPrefix}, s.Bank.Args(), []string{KeepFlag(s.KeepState)})
	if s.Order != "" {
		words = append(words, "--order", s.Order)
	}
	if s.Semantics != "" {
		words = append(words, "--semantics", s.Semantics)
	}
	if s.Layout != "" {
		words = append(words, fmt.Sprintf("(layout %s of %s)", s.Layout, notInName.ReplaceAllString(s.LayoutFrom, "_")))
	}
	if s.AllResults > 0 {
		words = append(words, fmt.Sprintf("(all %d results)", s.AllResults))
	}
	if len(s.Sets) > 0 {
		words = append(words, "(sets "+strings.Trim(fmt.Sprint(s.Sets), "[]")+")")
	}
	return strings.Join(words, " ")
}

// ParseStamp reads a comment. It passes over what it does not know, and returns nil for any other comment.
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

	const count = `[ =]([0-9]{1,18})\b`
	s := &Stamp{
		Bank: course.Bank{
			Clusters: number[int](find(`--clusters` + count)), NodesPerCluster: number[int](find(`--nodes-per-cluster` + count)),
			Items: number[int64](find(`--items` + count)), InitialBalance: number[int64](find(`--initial-balance` + count)),
		},
		Layout:     find(`\(layout ([0-9a-f]+) of`),
		LayoutFrom: find(`\(layout [0-9a-f]+ of ([\w.= -]*)\)`),
		KeepState:  find(`(--keep-state)`) != "",
		Order:      find(`--order (free)`),
		Semantics:  find(`--semantics (course)`),
	}
	s.AllResults, _ = strconv.Atoi(find(`\(all ([0-9]{1,9}) results\)`)) // 0 if the comment does not say so
	for _, match := range setInComment.FindAllStringSubmatch(find(`\(sets ([^)]*)\)`), -1) {
		s.Sets = append(s.Sets, SetStamp{Number: *number[int](match[1]), Checksum: match[3], HasRows: match[2] == "="})
	}
	return s
}

func number[T int | int64](digits string) *T {
	n, err := strconv.ParseInt(digits, 10, 64)
	if err != nil {
		return nil
	}
	return new(T(n))
}

// Rules returns what a stamp says about the rules. s may be nil.
func (s *Stamp) Rules() Source {
	if s == nil {
		return Source{}
	}
	return Source{Name: byExpectedFile, Order: s.Order, Semantics: s.Semantics}
}

const byExpectedFile = "the expected file"

// WithRules returns the stamp with those rules that the next update must not forget: the wider ones, if no course or
// project will name them again.
func (s Stamp) WithRules(a Answer) *Stamp {
	if a.Order == (Value[string]{Free, "--order"}) || a.Order.From == byExpectedFile {
		s.Order = Free
	}
	if a.Semantics == (Value[string]{Lenient, "--semantics"}) || a.Semantics.From == byExpectedFile {
		s.Semantics = Lenient
	}
	return &s
}

// Mismatch is how the bank of an expected file differs from the one that a command assumes.
type Mismatch struct {
	// Differences are in words, such as "clusters: 2, not 3". The file's value comes first.
	Differences []string
	// Flags choose the bank of the file, unless NeedsFiles is set: then only its topology or course does.
	Flags      Source
	NeedsFiles bool
	// Asked is true if the command line names every value that differs, so that none is a forgotten flag.
	Asked bool
}

// Compare returns how the bank of an expected file differs from the assumed one, or nil if it does not. flags are
// those of the command.
func Compare(written, assumed *Stamp, flags Source) *Mismatch {
	if written == nil {
		return nil
	}
	m := &Mismatch{Asked: true}
	was, now, given := written.Bank, assumed.Bank, flags.Bank

	byFile := flags.Topology != ""
	m.Flags.Bank = course.Bank{
		Clusters:        compare(m, "clusters", was.Clusters, now.Clusters, byFile || given.Clusters != nil),
		NodesPerCluster: compare(m, "nodes in a cluster", was.NodesPerCluster, now.NodesPerCluster, byFile || given.NodesPerCluster != nil),
		Items:           compare(m, "items", was.Items, now.Items, byFile || given.Items != nil),
		InitialBalance:  compare(m, "initial balance", was.InitialBalance, now.InitialBalance, byFile || given.InitialBalance != nil),
	}

	if written.KeepState != assumed.KeepState {
		words := map[bool]string{true: "kept", false: "reset"}
		m.add(fmt.Sprintf("balances between sets: %s, not %s", words[written.KeepState], words[assumed.KeepState]), flags.KeepState != nil)
		m.Flags.KeepState = &written.KeepState
	}
	if written.Layout != assumed.Layout {
		m.add("layout: "+describeLayout(written)+", not "+describeLayout(assumed), false)
		m.NeedsFiles = true
	}

	if m.Differences == nil {
		return nil
	}
	return m
}

// compare adds the difference in one number. It returns the number of the file if there is a difference.
func compare[T int | int64](m *Mismatch, what string, written, assumed *T, asked bool) *T {
	if written == nil || assumed == nil || *written == *assumed {
		return nil
	}
	m.add(fmt.Sprintf("%s: %d, not %d", what, *written, *assumed), asked)
	return written
}

func (m *Mismatch) add(difference string, asked bool) {
	m.Differences = append(m.Differences, difference)
	m.Asked = m.Asked && asked
}

func describeLayout(s *Stamp) string {
	if s.Layout == "" {
		return "equal clusters in all sets"
	}
	return s.Layout + " of " + cmp.Or(s.LayoutFrom, "another file")
}

// Summary says the differences in one sentence, without its subject.
func (m *Mismatch) Summary() string {
	return "is for another bank (" + strings.Join(m.Differences, "; ") + ")"
}
