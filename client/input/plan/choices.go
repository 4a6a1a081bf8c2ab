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

	"paxbank/client/input/course"
	"paxbank/client/input/setting"
	"paxbank/internal/topology"
	"paxbank/internal/yamlfile"
)

// choices are the bank of every set, built from the answer of package setting.
type choices struct {
	course *course.Course
	// said has what the flags and the files say.
	said   setting.Files
	answer setting.Answer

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
	c, err := s.readChoices(p)
	if err != nil {
		return nil, err
	}
	return c, s.buildBanks(p, c, own)
}

// readChoices finds out what the flags, the course and the files beside a test set say.
func (s *Options) readChoices(p *Plan) (*choices, error) {
	read, name, err := s.readCourse(p)
	if err != nil {
		return nil, err
	}
	c := &choices{course: read, files: map[int]*topology.Topology{}, sets: map[int]*topology.Topology{}}
	c.said = setting.Files{BankFlags: s.bankFlags(), Course: setting.OfCourse(name, read)}
	if err := s.topologyFiles(p, c); err != nil {
		return nil, err
	}

	// On another bank, all that follows would mislead. But a suite must still open, for the scores that it has stored.
	p.Overlooked = s.bankPassedOver(p, c)
	if s.Unattended {
		return c, nil
	}
	return c, p.Overlooked
}

// namesBank reports whether a topology file or the course describes the bank.
func (c *choices) namesBank() bool {
	return c.said.Topology != "" || !c.course.Bank.Empty() || c.course.ItemNames != nil || c.course.Topologies != nil
}

// buildBanks decides the setting of a plan, and builds the bank of each set.
func (s *Options) buildBanks(p *Plan, c *choices, own course.Bank) error {
	if p.written != nil && !s.ReplacesBank && !c.namesBank() {
		if p.written.Damaged != "" {
			return s.damagedRecord(p)
		}
		c.said.Recorded = setting.Source{Name: filepath.Base(p.ExpectedPath), Setting: p.written.OfBank()}
	}
	c.answer = setting.Decide(setting.Question{Files: c.said})

	p.said = c.said
	p.KeepState = c.answer.Kept()
	p.Order, p.Semantics = c.course.Order, c.course.Semantics
	p.Rules, p.Fault = c.course.Rules, cmp.Or(c.course.Fault, faultBeside(p))

	var err error
	if c.said.Topology != "" {
		c.common, err = p.readTopology(c.said.Topology, TopologyInput)
		return err
	}
	if c.common, err = c.course.Topology(nil, s.Bank.Over(own).Over(c.answer.Bank)); err != nil {
		return fmt.Errorf("bank (%s): %w", c.who(), err)
	}
	banks := []*topology.Topology{c.common}
	for number := range c.course.Topologies {
		t, err := c.course.Topology(&number, s.Bank)
		if err != nil {
			return fmt.Errorf("bank of set %d (%s): %w", number, c.who(), err)
		}
		// Sets with the same bank run on the same nodes.
		at := slices.IndexFunc(banks, func(other *topology.Topology) bool { return other.Hash() == t.Hash() })
		if at < 0 {
			at, banks = len(banks), append(banks, t)
		}
		c.sets[number] = banks[at]
	}
	return nil
}

// Decide returns the setting of the plan for one use of it. q has what the plan cannot know: the program, the flags for
// the rules, and the suite.
func (p *Plan) Decide(q setting.Question) setting.Answer {
	q.Files = p.said
	q.Course = p.OfCourse()
	return setting.Decide(q)
}

// OfCourse returns what the course says, with the rules that the test set itself needs.
func (p *Plan) OfCourse() setting.Source {
	said := p.said.Course
	// A recorded run and describe set these fields themselves.
	said.Order, said.Semantics, said.Fault, said.Delay = p.Order, p.Semantics, p.Fault, p.Rules.Delay
	return said
}

// RecordedBank returns what the plan has taken from the bank of its expected file.
func (p *Plan) RecordedBank() setting.Setting { return p.Decide(setting.Question{}).Recorded }

// BankFlags returns the flags for the bank that the plan needs besides its course and its topology files.
func (p *Plan) BankFlags() setting.Setting { return p.said.BankFlags.Over(p.RecordedBank()) }

func (s *Options) bankFlags() setting.Setting {
	return setting.Setting{Bank: s.Bank, KeepState: s.KeepState}
}

// withBank returns the options with other values for some flags of the bank.
func (s Options) withBank(flags setting.Setting) *Options {
	flags = flags.Over(s.bankFlags())
	s.Bank, s.KeepState = flags.Bank, flags.KeepState
	return &s
}

// Elsewhere returns the options that give a file in another directory the bank that a set of p has. p was read with s.
func (s *Options) Elsewhere(p *Plan, set int) *Options {
	if file := p.topologyOfSet[set]; file != "" {
		return &Options{Topology: []string{file}}
	}

	o := s.withBank(p.RecordedBank())
	o.Sets, o.Sheet, o.ExpectedFile, o.Topology = "", "", "", nil
	if p.Course != s.Default {
		o.Course = p.Course
	}
	if p.said.Topology != "" {
		o.Topology = []string{p.said.Topology}
	}
	return o
}

// stem returns the path of a test set without its extension.
func stem(path string) string { return strings.TrimSuffix(path, filepath.Ext(path)) }

// readCourse reads the course that the flag names, or the one beside the test set, or the default.
// Without any, the course says nothing.
func (s *Options) readCourse(p *Plan) (*course.Course, string, error) {
	name, from := s.Course, "--course"
	if name == "" {
		beside := stem(p.Path) + ".course.yaml"
		hasNoTopology := len(s.Topology) == 0 && topologiesBeside(p) == nil
		switch _, err := os.Stat(beside); {
		case p.Path != "" && !errors.Is(err, fs.ErrNotExist):
			name = beside
		case s.Default != "" && hasNoTopology:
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
	p.Warn(yamlfile.Warnings(name, data))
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
	p.topologyOfSet = map[int]string{}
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
			p.topologyOfSet[number] = m[2]
			continue
		}
		if c.said.Topology != "" {
			return fmt.Errorf("--topology: %s and %s are both given for all sets; write SET=FILE for a topology of one set", c.said.Topology, arg)
		}
		c.said.Topology, p.topologyAsked = arg, true
	}
	switch {
	case c.said.Topology != "" && !s.Bank.Empty():
		return fmt.Errorf("--topology %s cannot be combined with --clusters, --nodes-per-cluster, --items or --initial-balance: the file specifies all of these", c.said.Topology)
	case c.said.Topology != "" || !s.Bank.Empty():
		return nil
	}
	beside := topologiesBeside(p)
	switch {
	case len(beside) > 1:
		return fmt.Errorf("%s and %s both describe the bank of %s: remove one of them", beside[0], beside[1], p.Path)
	case len(beside) == 1 && c.namesBank():
		return fmt.Errorf("the course %s and the topology file %s both describe the bank of %s: remove one of them, or choose the file with --topology %s", c.said.Course.Name, beside[0], p.Path, beside[0])
	case len(beside) == 1:
		c.said.Topology = beside[0]
	}
	return nil
}

// who names what the bank of all sets comes from.
func (c *choices) who() string {
	return cmp.Or(strings.Join(c.answer.BankFrom, ", "), setting.ByDefault)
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
	if c.answer.Kept() {
		return text + separator + "balances kept from set to set"
	}
	return text + separator + "reset before each set"
}
