package plan

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/input/course"
	"paxbank/client/input/outcome"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/support/lists"
	"paxbank/internal/topology"
	"paxbank/internal/yamlfile"
)

// Plan is a checked test set with its topologies and expectations.
type Plan struct {
	// Overlooked says what to rename, if a file or sheet seems to be meant for the test set, and is not read.
	Overlooked error

	Path     string
	File     *testset.File
	Sets     []Set
	Expected []testset.Expectation
	// Bank says on which bank the test set runs, and who said so.
	Bank string
	// Course is the name or the file of the course, or "".
	Course string
	// KeepState: balances carry over from set to set.
	KeepState bool
	// Order and Semantics are those of the course; "" if it has none. Flags come before them.
	Order, Semantics string
	Rules            outcome.Rules // of the course
	// Fault is kill if the test set needs --fault kill, else "".
	Fault string
	// Generated: the file only says how to generate the sets. Their lines are those of TestSetInput.
	Generated bool
	Seed      uint64 // of the generated sets
	// ExpectedPath is the expected file; "" when there is none.
	ExpectedPath string
	// Notes tell the user which files were found beside the test set and read.
	Notes    []string
	Warnings []string
	// Warned is the number of warnings; Warnings is limited to testset.MaxWarnings.
	Warned int
	Inputs []Input

	said          setting.Files  // see Decide
	topologyOfSet map[int]string // the files of --topology SET=FILE
	topologyAsked bool           // --topology gives the bank of all sets
	assumed       setting.Stamp  // see Stamps
	written       *setting.Stamp
	// expectedSheet is the sheet with the expected results, if they are in the workbook of the test set.
	expectedSheet string
	inWorkbook    bool
}

// Input is an unchanged copy of a file that was read. Name is the name of the copy in
// a run directory: testset.csv, expected.csv, course.yaml, topology.yaml, or
// topology-15.yaml for the topology of set 15.
type Input struct {
	Name string
	Data []byte
}

// Names of the copies in a run directory.
const (
	TestSetInput  = "testset.csv"
	TopologyInput = "topology.yaml"
	ExpectedInput = "expected.csv"
	CourseInput   = "course.yaml"
	// GivenInput is optional. It has the test set with renamed items, and a console gets it in place of the original.
	GivenInput = "given.csv"
)

// Set is a set and the topology it runs on.
type Set struct {
	testset.Set
	Topology *topology.Topology
	// Departure names the first earlier set that is not selected, if balances are kept; else it is "".
	Departure string
}

// Options are the flags that choose the bank of a test set, and which of its sets are run.
type Options struct {
	// ExpectedFile is the expected file; "" selects NAME.expected.csv beside NAME.csv,
	// if it exists. Not every command has a flag for it.
	ExpectedFile string `kong:"-"`
	// SkipExpected: the rows of the expected file are not read. ExpectedPath is where it is, or where it would belong.
	SkipExpected bool `kong:"-"`
	// ReplacesBank: the bank that the expected file records is neither used nor missed.
	ReplacesBank bool `kong:"-"`
	// Unattended: a test set that is probably for another bank is refused, not only warned
	// about. Suites are read so, and the advice names their fields.
	Unattended bool `kong:"-"`
	// Default is the course of test sets that nothing else gives a bank, "" for none. DefaultFrom is the file
	// that names it.
	Default     string `kong:"-"`
	DefaultFrom string `kong:"-"`
	// OwnProgram is the kind of bank that the user's project names. Use is how the command runs the test set, or nil.
	// Both are for UpdateLine.
	OwnProgram setting.Program   `kong:"-"`
	Use        *setting.Question `kong:"-"`
	// Suggest returns the line that uses other options for a test set. By default it is a
	// client run.
	Suggest func(path string, o *Options) string `kong:"-"`

	Course   string   `placeholder:"NAME|FILE" help:"Take the clusters, items and rules from a course. Give the name of a course that paxbank knows, a YAML file, or the YAML itself, as in '{bank: {clusters: 2}}' (docs/reference/testsets.md). Default: NAME.course.yaml beside NAME.csv, else the course of paxbank.yaml."`
	Topology []string `placeholder:"[SET=]FILE" sep:"none" help:"Topology file (YAML); with SET= only for that set. May be repeated. Default: NAME.yaml or NAME.topology.yaml beside NAME.csv, else 3 clusters of 3 nodes, items 1 to 9000, balance 10."`
	course.Bank
	KeepState *bool  `negatable:"" help:"Keep the balances from set to set. The first set begins with the initial ones."`
	Sheet     string `placeholder:"NAME" help:"Sheet with the test set, if it is an .xlsx workbook with several."`
	Sets      string `placeholder:"1,4-6" help:"Only these sets."`
}

var setTopology = regexp.MustCompile(`^([0-9]+)=(.+)$`)

// Args returns the options as command line arguments.
func (s *Options) Args() []string {
	var args []string
	if s.Course != "" {
		args = append(args, "--course", s.Course)
	}
	for _, t := range s.Topology {
		args = append(args, "--topology", t)
	}
	args = append(args, s.bankFlags().Args()...)
	if s.Sheet != "" {
		args = append(args, "--sheet", s.Sheet)
	}
	if s.ExpectedFile != "" {
		args = append(args, "--expected", s.ExpectedFile)
	}
	return args
}

// Read reads and checks a test set, its topologies and its expected file. The error
// lists everything that is wrong.
func (s *Options) Read(path string) (*Plan, error) { return s.read(path, testset.Layout.Parse) }

// Skim is Read for a plan that is checked or printed, but not run. Its sets have no
// commands, so a large test set takes little more memory than its file; File can
// still print them.
func (s *Options) Skim(path string) (*Plan, error) { return s.read(path, testset.Layout.Skim) }

func (s *Options) read(path string, parse func(testset.Layout, string, []byte) (*testset.File, error)) (*Plan, error) {
	data, err := readFile(path, "test set", MaxTestSet)
	if err != nil {
		return nil, err
	}
	p := &Plan{Path: path, Inputs: []Input{{TestSetInput, data}}}
	c, err := s.readChoices(p)
	if err != nil {
		return nil, err
	}
	read := sheets{}
	data, own, err := read.testSet(path, data, cmp.Or(s.Sheet, c.course.Sheet), c.course.Layout())
	if err != nil {
		return nil, err
	}

	// The expected file may name the bank, so it is opened before the sets are looked at.
	expected := s.openExpected(p, own)
	if err := s.buildBanks(p, c, course.Bank{}); err != nil {
		return nil, err
	}
	if data, err = p.expand(data, c); err != nil {
		return nil, err
	}
	p.Inputs[0].Data, p.assumed = data, c.stamp(s)
	if err := s.refuseMissingLayout(p, c); err != nil {
		return nil, err
	}

	var errs []error
	var rows testset.Errors // errors in rows of the test set
	p.File, err = parse(c.course.Layout(), path, data)
	if err != nil && isExpectedFile(data) {
		return nil, fmt.Errorf("%s is an expected file, not a test set. Name the test set: paxbank reads NAME.expected.csv "+
			"beside NAME.csv by itself, and any other expected file with --expected", path)
	}
	if err != nil && !errors.As(err, &rows) {
		errs = append(errs, err)
	}
	var checked *checked
	if parsed := err == nil; p.File != nil && !p.File.Byzantine && !p.File.TooLarge {
		read.restoreTitles(p, c.course.Layout())
		checked = s.check(p, c)
		if parsed {
			errs = append(errs, checked.others...)
			errs = append(errs, s.examine(p, c, checked)...)
		}
		rows = testset.Join(testset.MaxErrors, rows, checked.rows)
		p.Sets, p.Warnings, p.Warned = checked.sets, append(checked.warnings, p.Warnings...), checked.warned+len(p.Warnings)
	}
	errs = append(errs, s.oneSet(p)...)
	if len(rows) > 0 {
		errs = slices.Insert(errs, 0, error(rows))
	}
	if !s.SkipExpected {
		errs = append(errs, s.addExpected(p, expected, read, len(errs) == 0)...)
	}
	if warning := s.otherBankWarning(p); warning != "" && len(errs) > 0 {
		errs = append(errs, errors.New(warning))
	} else if warning != "" {
		p.Warnings, p.Warned = slices.Insert(p.Warnings, 0, warning), p.Warned+1
	}
	if len(errs) > 0 && len(read) > 0 {
		return nil, errors.New(read.addressed(errors.Join(errs...).Error()))
	}
	if len(errs) > 0 {
		return nil, errors.Join(errs...)
	}
	ofSheets := read.warnings()
	if at := slices.IndexFunc(ofSheets, func(w string) bool { return strings.Contains(w, straySheet) }); at >= 0 && p.ExpectedPath == "" {
		p.Overlooked = errors.Join(p.Overlooked, errors.New(strings.Replace(ofSheets[at], "warning: ", "", 1)))
	}
	p.Warnings, p.Warned = append(ofSheets, p.Warnings...), p.Warned+len(ofSheets)
	if more := p.Warned - testset.MaxWarnings; more > 0 {
		p.Warnings = append(p.Warnings[:testset.MaxWarnings], fmt.Sprintf("%s: warning: and %d more", filepath.Base(path), more))
	}
	p.Warnings, p.Warned = append(slices.Clone(p.File.Warnings), p.Warnings...), p.File.Warned+p.Warned
	for i := range p.Warnings {
		p.Warnings[i] = read.addressed(p.Warnings[i])
	}
	p.Bank = fmt.Sprintf("Bank (%s): %s", c.who(), checked.describe(c))
	if c.who() == setting.ByDefault {
		p.Bank = "Default bank: " + checked.describe(c)
	}
	return p, nil
}

// checked is the result of checking the selected sets against their topologies.
type checked struct {
	sets     []Set
	warnings []string
	warned   int
	rows     testset.Errors // errors in the test set
	others   []error        // errors in the selection
}

func (s *Options) check(p *Plan, c *choices) *checked {
	k := &checked{}
	wanted, err := ParseSets(s.Sets)
	if err != nil {
		k.others = []error{err}
		return k
	}
	on := func(set int) *topology.Topology {
		if wanted != nil && !wanted(set) {
			return nil
		}
		return c.of(set)
	}
	var warnings []testset.Error
	k.rows, warnings = p.File.CheckSets(on)
	for _, e := range warnings {
		if k.warned += max(e.More, 1); e.More == 0 && len(k.warnings) < testset.MaxWarnings {
			k.warnings = append(k.warnings, e.Error())
		}
	}
	known := map[int]bool{}
	departure := ""
	for i := range p.File.Sets {
		set := &p.File.Sets[i]
		known[set.Number] = true
		if t := on(set.Number); t != nil {
			set.SafetyOnly = c.course.Progress == "optional"
			set.Traffic = c.traffic
			k.sets = append(k.sets, Set{Set: *set, Topology: t, Departure: departure})
		} else if p.KeepState {
			departure = cmp.Or(departure, fmt.Sprintf("set %d was not selected", set.Number))
		}
	}
	for number := range c.files {
		if !known[number] {
			k.others = append(k.others, fmt.Errorf("--topology %d=…: %s has no set %d", number, p.Path, number))
		}
	}
	if len(k.sets) == 0 {
		if wanted != nil {
			k.others = append(k.others, fmt.Errorf("--sets %s: %s has none of these sets", s.Sets, p.Path))
		} else {
			k.others = append(k.others, fmt.Errorf("%s: the file contains no set", p.Path))
		}
	}
	return k
}

// ParseSets parses a list of sets such as "1,4-6" and returns a function that reports
// whether a set is in it; nil selects all sets.
func ParseSets(s string) (func(int) bool, error) {
	if s == "" {
		return nil, nil
	}
	type interval struct{ first, last int }
	var intervals []interval
	for part := range strings.SplitSeq(s, ",") {
		first, last, isRange := strings.Cut(strings.TrimSpace(part), "-")
		if !isRange {
			last = first
		}
		a, errA := strconv.Atoi(strings.TrimSpace(first))
		b, errB := strconv.Atoi(strings.TrimSpace(last))
		if errA != nil || errB != nil || b < a {
			return nil, fmt.Errorf("--sets %s: %q is neither a set number nor a range such as 4-6", s, strings.TrimSpace(part))
		}
		intervals = append(intervals, interval{a, b})
	}
	return func(n int) bool {
		return slices.ContainsFunc(intervals, func(i interval) bool { return i.first <= n && n <= i.last })
	}, nil
}

// readTopology reads a topology file; inputName is the name of its copy.
func (p *Plan) readTopology(path, inputName string) (*topology.Topology, error) {
	data, err := readFile(path, "topology", MaxTopology)
	if err != nil {
		return nil, err
	}
	p.Inputs = append(p.Inputs, Input{inputName, data})
	p.Warn(yamlfile.Warnings(path, data))
	return topology.ParseYAML(path, data)
}

// readFile reads a file and adds to an error what the file is and where.
func readFile(path, what string, limit int64) ([]byte, error) {
	data, err := ReadFile(path, limit)
	if err != nil {
		return nil, fmt.Errorf("%s %s cannot be read: %w", what, path, err)
	}
	return data, nil
}

// Warn adds warnings to a plan. It counts all, and keeps the first.
func (p *Plan) Warn(warnings []string) {
	p.Warnings = append(p.Warnings, warnings[:min(len(warnings), testset.MaxWarnings)]...)
	if more := len(warnings) - testset.MaxWarnings; more > 0 {
		p.Warnings = append(p.Warnings, fmt.Sprintf("… and %d more", more))
	}
	p.Warned += len(warnings)
}

// KeptSets returns the sets that continue each other's balances, which is all or none.
func (p *Plan) KeptSets() (sets []testset.Set) {
	if !p.KeepState {
		return nil
	}
	for i := range p.Sets {
		sets = append(sets, p.Sets[i].Set)
	}
	return sets
}

// SetsToRepeat returns the value of --sets that runs a set again: alone, or after the sets before it. Kept balances
// need all of those in the file, whether they are selected now or not.
func (p *Plan) SetsToRepeat(number int, withEarlier bool) string {
	if !withEarlier {
		return strconv.Itoa(number)
	}
	numbers := lists.Map(p.Sets, func(set Set) int { return set.Number })
	if p.KeepState && p.File != nil {
		numbers = lists.Map(p.File.Sets, func(set testset.Set) int { return set.Number })
	}
	at := max(slices.Index(numbers, number), 0)
	return FormatSets(append(numbers[:at], number))
}

// FormatSets returns the value of --sets for some sets. A long list has ranges.
func FormatSets(numbers []int) string {
	const mostListed = 20
	var parts []string
	for len(numbers) > 0 {
		first, n := numbers[0], 1
		for n < len(numbers) && numbers[n] == first+n {
			n++
		}
		part := fmt.Sprintf("%d-%d", first, first+n-1)
		if n <= mostListed {
			part, n = strconv.Itoa(first), 1
		}
		parts, numbers = append(parts, part), numbers[n:]
	}
	return strings.Join(parts, ",")
}
