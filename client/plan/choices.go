package plan

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v4"

	"paxbank/client/course"
	"paxbank/client/internal/reading/choice"
	"paxbank/client/yamlfile"
	"paxbank/internal/topology"
)

// choices are the bank of every set, built from the answer of package choice.
type choices struct {
	course *course.Course
	// question has what the flags and the files say.
	question choice.Question
	answer   choice.Answer

	common *topology.Topology
	// files are the banks that --topology gives to single sets, and sets those that the course gives to them.
	files, sets map[int]*topology.Topology
	// traffic: the sets were generated for this bank.
	traffic bool
}

// of returns the topology of a set.
func (c *choices) of(set int) *topology.Topology { return cmp.Or(c.files[set], c.sets[set], c.common) }

// choices reads the course and the topology files of a test set into its plan, and builds the banks. own is that of
// Blank.
func (s *Options) choices(p *Plan, own course.Bank) (*choices, error) {
	c := &choices{files: map[int]*topology.Topology{}, sets: map[int]*topology.Topology{}}
	if err := s.readQuestion(p, c); err != nil {
		return nil, err
	}
	c.answer = choice.Decide(c.question)

	p.question = c.question
	p.KeepState, p.KeepStateAsked = c.answer.KeepState.Is, s.KeepState != nil && *s.KeepState
	p.Order, p.Semantics = c.course.Order, c.course.Semantics
	p.Rules, p.Fault = c.course.Rules, cmp.Or(c.course.Fault, faultBeside(p))

	var err error
	if c.answer.Topology != "" {
		c.common, err = p.readTopology(c.answer.Topology, TopologyInput)
		return c, err
	}
	if c.common, err = c.course.Topology(nil, s.Bank.Over(own).Over(c.answer.Bank)); err != nil {
		return nil, fmt.Errorf("bank (%s): %w", c.who(), err)
	}
	banks := []*topology.Topology{c.common}
	for number := range c.course.Topologies {
		t, err := c.course.Topology(&number, s.Bank)
		if err != nil {
			return nil, fmt.Errorf("bank of set %d (%s): %w", number, c.who(), err)
		}
		// Sets with the same bank run on the same nodes.
		at := slices.IndexFunc(banks, func(other *topology.Topology) bool { return other.Hash() == t.Hash() })
		if at < 0 {
			at, banks = len(banks), append(banks, t)
		}
		c.sets[number] = banks[at]
	}
	return c, nil
}

// readQuestion finds out what the flags, the course and the files beside a test set say.
func (s *Options) readQuestion(p *Plan, c *choices) error {
	read, name, err := s.readCourse(p)
	if err != nil {
		return err
	}
	c.course = read
	c.question = choice.Question{
		Flags:  choice.Source{Bank: s.Bank, KeepState: s.KeepState},
		Course: choice.OfCourse(name, read),
	}
	return s.topologyFiles(p, c)
}

// Decide returns the bank and the rules of the plan for one use of it. q has what the plan cannot know: the program,
// the flags for the rules, and the suite.
func (p *Plan) Decide(q choice.Question) choice.Answer {
	read := p.question
	q.Flags.Bank, q.Flags.Topology, q.Flags.KeepState = read.Flags.Bank, read.Flags.Topology, read.Flags.KeepState
	q.Course, q.Beside = read.Course, read.Beside

	// A program may have set these fields itself.
	q.Course.Order, q.Course.Semantics, q.Course.Fault = p.Order, p.Semantics, p.Fault
	return choice.Decide(q)
}

// stem returns the path of a test set without its extension.
func stem(path string) string { return strings.TrimSuffix(path, filepath.Ext(path)) }

// readCourse reads the course that the flag names, or the one beside the test set, or the default.
// Without any, the course says nothing.
func (s *Options) readCourse(p *Plan) (*course.Course, string, error) {
	name, from := s.Course, "--course"
	if name == "" {
		beside := stem(p.Path) + ".course.yaml"
		switch _, err := os.Stat(beside); {
		case p.Path != "" && !errors.Is(err, fs.ErrNotExist):
			name = beside
		case s.Default != "" && len(s.Topology) == 0 && topologiesBeside(p) == nil:
			name, from = s.Default, s.DefaultFrom
		default:
			return &course.Course{}, "", nil
		}
	}
	c, data, err := ReadCourse(name, from)
	if err != nil {
		return nil, "", err
	}
	p.Inputs, p.Course = append(p.Inputs, Input{CourseInput, data}), name
	if name == s.Default || strings.Contains(name, "{") {
		name = from
	}
	return c, name, nil
}

// faultBeside returns the kind of fault that the course beside a test set asks for. The test set needs it also when a
// flag or a suite names another course, which is why errors in the file do not count here.
func faultBeside(p *Plan) string {
	if c, _, err := ReadCourse(stem(p.Path)+".course.yaml", ""); p.Path != "" && err == nil {
		return c.Fault
	}
	return ""
}

// ReadCourse reads a course by the name of a shipped one, of a file, or from its content in braces. from is
// where the name stands, such as a flag.
func ReadCourse(name, from string) (*course.Course, []byte, error) {
	data, known := course.Source(name)
	switch {
	case !known:
		var err error
		if data, err = readFile(name, "course", MaxCourse); err != nil {
			return nil, nil, fmt.Errorf("%w; shipped courses are %s", err, strings.Join(course.Names(), ", "))
		}
	case strings.Contains(name, "{"):
		name = from
	}
	c, err := course.Parse(name, data)
	if err == nil && c.Byzantine() {
		err = fmt.Errorf("%s: this course is about another protocol, in which nodes may lie (Byzantine faults, as in PBFT); here nodes only fail and recover, so its test sets cannot be run", name)
	}
	return c, data, err
}

// topologiesBeside returns the topology files beside a test set.
func topologiesBeside(p *Plan) (files []string) {
	for _, path := range []string{stem(p.Path) + ".yaml", stem(p.Path) + ".topology.yaml"} {
		if _, err := os.Stat(path); p.Path != "" && err == nil && !isSuiteOrConsole(path) {
			files = append(files, path)
		}
	}
	return files
}

// isSuiteOrConsole reports whether a file is the suite of a class or the description of a console. Both often have
// the name of their test set.
func isSuiteOrConsole(path string) bool {
	data, err := ReadFile(path, MaxSuite)
	if err != nil {
		return false
	}
	r, found := yamlfile.Reader{Name: path}, false
	r.Pairs(r.Document(data), "the file", "a mapping", func(key, _ *yaml.Node) {
		found = found || key.Value == "sections" || key.Value == "start"
	})
	return found
}

// topologyFiles reads the topology files of single sets, and finds the one of all others.
func (s *Options) topologyFiles(p *Plan, c *choices) error {
	flags := &c.question.Flags
	for _, arg := range s.Topology {
		if m := setTopology.FindStringSubmatch(arg); m != nil && p.Path != "" {
			number, err := strconv.Atoi(m[1])
			if err != nil {
				return fmt.Errorf("--topology %s: bad set number", arg)
			}
			if c.files[number] != nil {
				return fmt.Errorf("--topology: set %d has two topology files", number)
			}
			if c.files[number], err = p.readTopology(m[2], fmt.Sprintf("topology-%d.yaml", number)); err != nil {
				return err
			}
			continue
		}
		if flags.Topology != "" {
			return fmt.Errorf("--topology: %s and %s are both given for all sets; write SET=FILE for a topology of one set", flags.Topology, arg)
		}
		flags.Topology = arg
	}
	switch {
	case flags.Topology != "" && !s.Bank.Empty():
		return fmt.Errorf("--topology %s cannot be combined with --clusters, --nodes-per-cluster, --items or --initial-balance: the file specifies all of these", flags.Topology)
	case flags.Topology != "" || !s.Bank.Empty():
		return nil
	}
	beside := topologiesBeside(p)
	onlyFault := c.course.Inline() == "{fault: kill}"
	switch {
	case len(beside) > 1:
		return fmt.Errorf("%s and %s both describe the bank of %s: remove one of them", beside[0], beside[1], p.Path)
	case len(beside) == 1 && c.question.Course.Name != "" && !onlyFault:
		return fmt.Errorf("the course %s and the topology file %s both describe the bank of %s: remove one of them, or choose the file with --topology %s", c.question.Course.Name, beside[0], p.Path, beside[0])
	case len(beside) == 1:
		c.question.Beside.Topology = beside[0]
	}
	return nil
}

// who names what the bank of all sets comes from.
func (c *choices) who() string {
	return cmp.Or(strings.Join(c.answer.BankFrom, ", "), choice.ByDefault)
}

// describe returns the banks of the sets in words.
func (k *checked) describe(c *choices) string {
	sets := map[*topology.Topology][]string{}
	var banks []*topology.Topology
	for i := range k.sets {
		t := k.sets[i].Topology
		if sets[t] == nil {
			banks = append(banks, t)
		}
		sets[t] = append(sets[t], strconv.Itoa(k.sets[i].Number))
	}
	slices.SortStableFunc(banks, func(a, b *topology.Topology) int { return len(sets[b]) - len(sets[a]) })
	text := course.Describe(banks[0])
	for _, t := range banks[1:] {
		text += fmt.Sprintf("; set %s: %s", strings.Join(sets[t], ", "), course.Describe(t))
	}
	separator := ", "
	if len(banks) > 1 {
		separator = "; "
	}
	if c.answer.KeepState.Is {
		return text + separator + "balances kept from set to set"
	}
	return text + separator + "reset before each set"
}
