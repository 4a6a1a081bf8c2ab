package suite

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"paxbank/internal/lazy/regexp"

	"go.yaml.in/yaml/v4"

	"paxbank/client/grade/disk"
	"paxbank/client/grade/roster"
	"paxbank/client/grade/score"
	"paxbank/client/input/course"
	"paxbank/client/input/plan"
	"paxbank/client/input/project"
	"paxbank/client/input/setting"
	"paxbank/internal/yamlfile"
)

// Suite defines how a class is graded. docs/reference/suites.md describes the fields of the file.
type Suite struct {
	Name string
	Path string // as given by the user
	// warnings are those about the text of the file.
	warnings []string
	// Build and Node are the commands for submissions without a manifest. Build is
	// optional, and so is Node if every submission must have a manifest.
	Build, Node string
	// Console is the description of the console by which submissions are run, in place of Node;
	// ConsolePath is its file, or "".
	Console, ConsolePath string
	// Consoles is a directory with descriptions that staff supply, as SUBMISSION.yaml, or "".
	Consoles string
	// OwnConsole: a submission's manifest may name its own description.
	OwnConsole bool
	// UnjudgedReads is UnjudgedPass if a console earns the points of a set whose reads its description does not show.
	UnjudgedReads string
	// UnjudgedLeaderStops is UnjudgedPass if a console earns the points of a set in which nothing shows that LF stopped a leader.
	UnjudgedLeaderStops string
	// Overrides are the scores that staff have set, by submission; OverridesPath is their file, or "".
	Overrides     map[string]score.Override
	OverridesPath string
	// Adjustments are the points that staff add or take in that file, by submission.
	Adjustments map[string][]score.Adjustment
	// Attempts says which of a student's attempts counts for the roster: latest (or ""), first or best.
	Attempts string
	// Manifest determines how paxbank.yaml in a submission is used: allowed, ignored or
	// required.
	Manifest string
	// Provide has the files and directories that are copied into every submission before
	// it is built, by their name in the submission.
	Provide map[string]string
	// Env has environment variables for builds and nodes, as NAME=value.
	Env []string
	// added are those of Provide and Env that come from flags.
	added []score.Added
	// Tools are files and directories that submissions may read in addition to their own
	// and those of the system, such as a compiler in a home directory.
	Tools []string
	// PythonPackages are fetched for the Python projects that declare none.
	PythonPackages []string
	Building
	Limits   Limits
	Sections []Section
	// Course is that of sections without their own; see the flag --course.
	Course string
	// Leaderboard is nil if the suite has none.
	Leaderboard *score.Leaderboard
	// Semantics are those of sections without their own; see the flag --semantics.
	Semantics string

	OwnConsoleGiven bool // OwnConsole is no default

	submissionLimitGiven bool // Limits.Submission is no default; see SubmissionTime

	scaleTo float64 // see RosterMax
}

// Limits apply to one submission. Times refer to the reference machine.
type Limits struct {
	Build      time.Duration // one build
	Submission time.Duration // build and all sections
	Bytes      int64         // total size of the submitted files
	Files      int           // number of submitted files
	// Memory of a node in bytes; 0 means the limit of the sandbox.
	Memory int64 `json:",omitempty"`
	// BytesByDefault and FilesByDefault: the suite does not name that limit. They change no run, and so no fingerprint.
	BytesByDefault, FilesByDefault bool `json:"-"`
}

// Section is a test set with its options and points.
type Section struct {
	Name     string
	TestSet  string   // path
	Sets     string   // as for --sets; "" means all
	Topology []string // topology files, as for --topology
	Course   string   // as for --course; that of the suite if the section has none
	// Points for correctness. The points of Performance are added.
	Points     float64
	Visibility string // of Gradescope: visible, hidden, after_due_date, after_published
	// Commands determines what students see of the sets: shown, or hidden, which leaves
	// verdicts, points and the kinds of mistakes.
	Commands string
	// Rules has those that a section can choose. The others come with the files of its test set.
	setting.Rules
	// Limit is the time limit of a run of the test set.
	Limit   time.Duration
	Repeats int
	// Passes determines how several runs are combined: all, any or majority.
	Passes string
	// Randomise permutes the items and the order of the sets.
	Randomise   bool
	Performance []score.Threshold
	// OneTest: the section earns all of Points or none, and a run ends at its first failure.
	OneTest bool

	Plan  *plan.Plan
	line  int
	wrong *wrongRows
	// Generated is nil unless the section has generated sets. TestSet is then only a name, or their model.
	Generated *Generated
	// Timed: its speed counts, for points or for the leaderboard.
	Timed                                          bool
	passesUnjudgedReads, passesUnjudgedLeaderStops bool // as the suite says
	// orderGiven and limitGiven: the values are no defaults, which differ for a console.
	orderGiven, limitGiven bool
	// Inputs and Expected are hashes of the test set with its topologies, and of the
	// expected file.
	Inputs, Expected string
	Gist             string // Inputs without the comments of YAML files
}

// UnjudgedPass is a value of Suite.UnjudgedReads and Suite.UnjudgedLeaderStops.
const UnjudgedPass = "pass"

// The values of Section.Commands.
const (
	CommandsShown  = "shown"
	CommandsHidden = "hidden"
)

// The values of Suite.Manifest.
const (
	ManifestAllowed  = "allowed"
	ManifestIgnored  = "ignored"
	ManifestRequired = "required"
)

// Defaults of optional fields, and limits.
const (
	defaultBuildLimit = 5 * time.Minute
	defaultTotalLimit = 30 * time.Minute
	defaultRunLimit   = 3 * time.Minute
	DefaultBytes      = 256 << 20
	DefaultFiles      = 50_000
	maxRepeats        = 100
	maxLimit          = 24 * time.Hour
	// maxRandomised is the maximum number of items to randomise, because the permutation
	// is kept in memory.
	maxRandomised = 1_000_000
)

// sectionName restricts names so that they can be used as column headings and
// directories.
var sectionName = regexp.MustCompile(`^[\p{L}\p{N}][\p{L}\p{M}\p{N} ._()+/-]{0,59}$`)

// Read reads a suite and the test sets, topologies and expected files that it
// names. The error lists everything that is wrong, with positions.
func Read(path string) (*Suite, error) {
	data, err := plan.ReadFile(path, plan.MaxSuite)
	if err != nil {
		return nil, fmt.Errorf("suite %s cannot be read: %w", path, disk.Reason(err))
	}
	r := &suiteReader{reader: reader{yamlfile.Reader{Name: path}}}
	s := r.suite(data)
	if err := r.Err(); err != nil {
		return nil, err
	}
	s.Path, s.warnings = path, yamlfile.Warnings(path, data)
	return s, nil
}

// Files returns the suite and the files of its sections, without the provided files. It
// includes the default names of expected files and topologies, whether these exist or
// not.
func (s *Suite) Files() []string {
	files := []string{s.Path}
	for _, path := range []string{s.ConsolePath, s.Consoles, s.OverridesPath} {
		if path != "" {
			files = append(files, path)
		}
	}
	for i := range s.Sections {
		sec := &s.Sections[i]
		if stem := strings.TrimSuffix(sec.TestSet, filepath.Ext(sec.TestSet)); !Midflight(sec.Generated) {
			files = append(files, sec.TestSet, stem+".expected.csv", stem+".expected.xlsx", stem+".yaml", stem+".topology.yaml", stem+".course.yaml")
		}
		if course.IsFile(sec.Course) {
			files = append(files, sec.Course)
		}
		files = append(files, sec.Topology...)
	}
	return files
}

// program returns how submissions are run, unless they have a description of their own.
func (s *Suite) program() setting.Program {
	if s.Console != "" {
		return setting.Console
	}
	return setting.Nodes
}

// suiteReader reads a suite. Paths in it are relative to its directory.
type suiteReader struct {
	reader
	course, semantics string // of the suite
	program           setting.Program
}

func (r *suiteReader) path(p string) string {
	if filepath.IsAbs(p) {
		return p
	}
	return filepath.Join(filepath.Dir(r.Name), p)
}

// Fields are the fields of a suite's file, and SectionFields those of a section.
var (
	Fields = slices.Concat(
		[]string{"name", "build", "node", "console", "consoles", "own_console", "unjudged_reads", "unjudged_leader_stops", "overrides", "attempts", "manifest"},
		[]string{"scale_to", "provide", "env", "tools"}, buildingFields,
		[]string{"limits", "course", "semantics", "sections", "leaderboard"})
	SectionFields = slices.Concat(
		[]string{"name", "testset", "explore", "sets", "course", "topology", "points", "visibility", "commands"}, ruleFields(),
		[]string{"limit", "repeats", "passes", "randomise", "one_test", "performance"})
)

func (r *suiteReader) suite(data []byte) *Suite {
	root := r.Document(data)
	if root == nil {
		return nil
	}
	f := r.Mapping(root, "the suite", Fields...)
	s := &Suite{
		Name: strings.TrimSuffix(filepath.Base(r.Name), filepath.Ext(r.Name)), Manifest: ManifestAllowed,
		Limits: Limits{Build: defaultBuildLimit, Submission: defaultTotalLimit, Bytes: DefaultBytes, Files: DefaultFiles},
	}
	r.Text(f, "name", &s.Name)
	r.Choice(f, "attempts", &s.Attempts, AttemptsLatest, AttemptsFirst, AttemptsBest)
	r.scale(f, s)
	r.Choice(f, "manifest", &s.Manifest, ManifestAllowed, ManifestIgnored, ManifestRequired)
	r.Choice(f, "semantics", &s.Semantics, setting.Strict, setting.Lenient)
	project.Commands(&r.Reader, f, &s.Build, &s.Node)
	r.console(f, s)
	r.Choice(f, "unjudged_reads", &s.UnjudgedReads, "review", UnjudgedPass)
	r.Choice(f, "unjudged_leader_stops", &s.UnjudgedLeaderStops, "review", UnjudgedPass)
	if s.Node == "" && f["consoles"] == nil && s.Manifest == ManifestIgnored {
		r.Bad(root.Line, "the suite needs `node`, because it ignores the manifests of the submissions")
	}
	r.readCourse(f, &s.Course)
	r.course, r.semantics, r.program = s.Course, s.Semantics, s.program()
	r.provide(f, s)
	r.env(f, s)
	r.tools(f, s)
	r.building(f, s)
	l := r.Mapping(f["limits"], "limits", "build", "submission", "bytes", "files", "memory")
	r.duration(l, "build", &s.Limits.Build, time.Second, maxLimit)
	r.duration(l, "submission", &s.Limits.Submission, time.Second, maxLimit)
	s.submissionLimitGiven = l["submission"] != nil
	r.size(l, "bytes", &s.Limits.Bytes)
	r.Number(l, "files", &s.Limits.Files, 1, 10_000_000)
	s.Limits.BytesByDefault, s.Limits.FilesByDefault = l["bytes"] == nil, l["files"] == nil
	r.size(l, "memory", &s.Limits.Memory)
	if f["sections"] == nil {
		r.Bad(root.Line, "the suite has no `sections`")
		return s
	}
	where := map[string]int{} // name → line
	for i, n := range r.List(f["sections"], "sections") {
		sec, ok := r.section(n, i+1)
		if !ok {
			continue
		}
		if first, twice := where[sec.Name]; twice {
			r.Bad(n.Line, "section %s: line %d has a section with the same name", sec.Name, first)
		}
		where[sec.Name] = n.Line
		sec.passesUnjudgedReads = s.UnjudgedReads == UnjudgedPass
		sec.passesUnjudgedLeaderStops = s.UnjudgedLeaderStops == UnjudgedPass
		if s.Console != "" && Midflight(sec.Generated) {
			r.Bad(n.Line, "section %s: `explore` holds the messages between nodes, which it cannot do with a console; "+
				"name the course's test file in its field `like`", sec.Name)
		}
		s.Sections = append(s.Sections, sec)
	}
	s.Semantics = cmp.Or(s.Semantics, setting.Lenient)
	r.leaderboard(f, s)
	r.consoles(f, s)
	r.overrides(f, s)
	return s
}

// console reads the description of a console.
func (r *suiteReader) console(f yamlfile.Fields, s *Suite) {
	n := f["console"]
	if n == nil {
		return
	}
	if s.Node != "" {
		r.Bad(n.Line, "the suite has `node` and `console`: submissions are run by one of them")
	}
	var path string
	if r.Text(f, "console", &path); path == "" {
		return
	}
	s.ConsolePath = r.path(path)
	data, err := plan.ReadFile(s.ConsolePath, plan.MaxCourse)
	if err != nil {
		r.Bad(n.Line, "console: %s cannot be read: %v", s.ConsolePath, disk.Reason(err))
		return
	}
	c, err := ParseConsole(s.ConsolePath, data)
	if err != nil {
		r.Bad(n.Line, "console:\n%v", err)
		return
	}
	s.Console, s.Node, s.Build = string(data), c.Start, cmp.Or(s.Build, c.Build)
}

func (r *suiteReader) provide(f yamlfile.Fields, s *Suite) {
	r.Pairs(f["provide"], "provide", "a mapping of names in the submission to paths beside the suite", func(key, value *yaml.Node) {
		if err := s.provideOne(key.Value, r.path(value.Value)); err != nil {
			r.Bad(key.Line, "%v", err)
		}
	})
}

func (s *Suite) provideOne(name, path string) error {
	if !filepath.IsLocal(name) || filepath.Clean(name) == "." {
		return fmt.Errorf("provide: %q is not a name inside the submission", name)
	}
	if _, err := os.Stat(path); err != nil {
		return fmt.Errorf("provide: %s cannot be read: %w", path, disk.Reason(err))
	}
	if s.Provide == nil {
		s.Provide = map[string]string{}
	}
	s.Provide[filepath.Clean(name)] = path
	return nil
}

var envName = regexp.MustCompile(`^[A-Za-z_][A-Za-z0-9_]*$`)

func (r *suiteReader) env(f yamlfile.Fields, s *Suite) {
	r.Pairs(f["env"], "env", "a mapping of variables to values", func(key, value *yaml.Node) {
		if value.Kind != yaml.ScalarNode || yamlfile.IsNull(value) {
			r.Bad(key.Line, "env: %q is not a variable with a value", key.Value)
		} else if err := s.setEnv(key.Value, value.Value); err != nil {
			r.Bad(key.Line, "%v", err)
		}
	})
}

func (r *suiteReader) tools(f yamlfile.Fields, s *Suite) {
	for _, n := range r.List(f["tools"], "tools") {
		path := n.Value
		if below, inHome := strings.CutPrefix(path, "~/"); inHome {
			path = filepath.Join(os.Getenv("HOME"), below)
		}
		path, err := filepath.Abs(r.path(path))
		if err == nil {
			_, err = os.Stat(path)
		}
		if n.Kind != yaml.ScalarNode || err != nil {
			r.Bad(n.Line, "tools: %q is not a file or directory that can be read", n.Value)
			continue
		}
		s.Tools = append(s.Tools, path)
	}
}

func (s *Suite) setEnv(name, value string) error {
	if !envName.MatchString(name) {
		return fmt.Errorf("env: %q is not a variable with a value", name)
	}
	s.Env = append(s.Env, name+"="+value)
	return nil
}

func (r *suiteReader) section(n *yaml.Node, number int) (Section, bool) {
	before := r.Errors()
	f := r.Mapping(n, fmt.Sprintf("section %d", number), SectionFields...)
	s := Section{
		Points: 1, Visibility: "visible", Commands: CommandsShown, Limit: defaultRunLimit, Repeats: 1, Passes: score.PassesAll,
		Course: r.course, line: n.Line, wrong: &wrongRows{},
	}
	r.Text(f, "testset", &s.TestSet)
	r.generated(f, &s)
	if f["testset"] == nil && s.Generated == nil && n.Kind == yaml.MappingNode {
		r.Bad(n.Line, "section %d has no `testset`", number)
	}
	s.Name = strings.TrimSuffix(filepath.Base(s.TestSet), filepath.Ext(s.TestSet))
	r.Text(f, "name", &s.Name)
	if s.TestSet != "" && !sectionName.MatchString(s.Name) {
		r.Bad(n.Line, "section %d: the name %q is not valid: use up to 60 letters, digits, spaces and . _ ( ) + / -", number, s.Name)
	}
	r.Text(f, "sets", &s.Sets)
	if top := f["topology"]; top != nil {
		var path string
		r.Text(f, "topology", &path)
		s.Topology = []string{r.path(path)}
	}
	r.readCourse(f, &s.Course)
	r.points(f, "points", &s.Points)
	r.Choice(f, "visibility", &s.Visibility, "visible", "hidden", "after_due_date", "after_published")
	r.Choice(f, "commands", &s.Commands, CommandsShown, CommandsHidden)
	r.duration(f, "limit", &s.Limit, time.Second, maxLimit)
	r.Number(f, "repeats", &s.Repeats, 1, maxRepeats)
	r.Choice(f, "passes", &s.Passes, score.PassesAll, score.PassesAny, score.PassesMajority)
	question := setting.Question{Section: r.rules(f), Suite: setting.Rules{Semantics: r.semantics}, Program: r.program}
	r.boolean(f, "randomise", &s.Randomise)
	r.boolean(f, "one_test", &s.OneTest)
	for _, t := range r.List(f["performance"], "performance") {
		s.Performance = append(s.Performance, r.threshold(t))
	}
	if r.Errors() > before {
		return s, false
	}
	s.TestSet = r.path(s.TestSet)
	if s.Plan = r.plan(&s, question); s.Plan == nil {
		return s, false
	}
	s.limitGiven = f["limit"] != nil
	if s.Plan.Sets[0].Traffic && !s.limitGiven {
		s.Limit += time.Duration(len(s.Plan.Sets)) * trafficLimit
	}
	question.Section.Fault = cmp.Or(question.Section.Fault, s.Plan.Fault) // also for a console, since a submission may have nodes
	if s.Plan.Fault != "" && question.Section.Fault != s.Plan.Fault {
		r.Bad(f["fault"].Line, "section %s: its test set needs `fault: %s`", s.Name, s.Plan.Fault)
		return s, false
	}
	s.setRules(s.Plan.Decide(question))
	if s.Randomise && s.Plan.KeepState {
		r.Bad(n.Line, "section %s: randomise changes the order of the sets, but balances are kept from set to set (%s)", s.Name, s.Plan.Bank)
		return s, false
	}
	s.Inputs, s.Gist, s.Expected = HashInputs(s.Plan), hashInputs(s.Plan, true), HashExpected(s.Plan)
	for i := range s.Plan.Sets {
		if items := s.Plan.Sets[i].Topology.ItemCount(); s.Randomise && items > maxRandomised {
			r.Bad(n.Line, "section %s: %d items are too many to randomise; the limit is %d", s.Name, items, maxRandomised)
			return s, false
		}
	}
	return s, true
}

// plan reads the test set of the section.
func (r *suiteReader) plan(s *Section, use setting.Question) *plan.Plan {
	options := plan.Options{Topology: s.Topology, Sets: s.Sets, Course: s.Course, Unattended: true, Suggest: inSuite, Use: &use}
	p, err := ReadPlan(s.TestSet, s.Generated, options)
	if err != nil {
		r.Bad(s.line, "section %s: the test set has errors:\n%v", s.Name, err)
		return nil
	}
	return p
}

// inSuite returns the line of a section that has other options.
func inSuite(_ string, o *plan.Options) string {
	if _, shipped := course.Shipped(o.Course); shipped && o.Bank.Empty() && o.KeepState == nil {
		return "course: " + o.Course
	}
	return "course: " + o.Inline()
}

// readCourse stores a course as for --course: the name of a shipped one, a file, or its content.
func (r *suiteReader) readCourse(f yamlfile.Fields, to *string) {
	n := f["course"]
	if n == nil {
		return
	}
	if n.Kind != yaml.MappingNode {
		r.Text(f, "course", to)
		if course.IsFile(*to) {
			*to = r.path(*to)
		}
		return
	}
	n.Style = yaml.FlowStyle
	text, err := yaml.Marshal(n)
	if err != nil {
		r.Bad(n.Line, "course: %v", err)
		return
	}
	*to = strings.TrimSpace(string(text))
}

// The values of Suite.Attempts.
const (
	AttemptsLatest = string(roster.Latest)
	AttemptsFirst  = string(roster.First)
	AttemptsBest   = string(roster.Best)
)
