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
	"paxbank/client/yamlfile"
	"paxbank/internal/topology"
)

// choices are the bank of every set and the rules of a run, with who chose them. Flags come
// first, then the course, then a topology file beside the test set, then the built-in bank.
type choices struct {
	course *course.Course
	// source is the name of the course, "" if there is none.
	source string
	flags  course.Bank

	common *topology.Topology
	// file is the topology file of all sets, if they have one, and files those of single sets.
	file  string
	files map[int]*topology.Topology
	// sets are the banks that the course gives to single sets.
	sets map[int]*topology.Topology
	kept bool
	// keptFlag is the flag that decided about kept, or "".
	keptFlag string
	// traffic: the sets were generated for this bank.
	traffic bool
}

// of returns the topology of a set.
func (c *choices) of(set int) *topology.Topology { return cmp.Or(c.files[set], c.sets[set], c.common) }

// choices reads the course and the topology files of a test set. own is that of Blank.
func (s *Options) choices(p *Plan, own course.Bank) (*choices, error) {
	c := &choices{flags: s.Bank, files: map[int]*topology.Topology{}, sets: map[int]*topology.Topology{}}
	var err error
	if c.course, c.source, err = s.readCourse(p); err != nil {
		return nil, err
	}
	if err := s.topologyFiles(p, c); err != nil {
		return nil, err
	}
	c.kept = c.course.Sets == course.Kept
	if s.KeepState != nil {
		c.kept, c.keptFlag = *s.KeepState, keepFlag(*s.KeepState)
		p.KeepStateAsked = c.kept
	}
	p.KeepState, p.Order, p.Semantics = c.kept, c.course.Order, c.course.Semantics
	p.Rules, p.Fault = c.course.Rules, cmp.Or(c.course.Fault, faultBeside(p))
	if c.file != "" {
		c.common, err = p.readTopology(c.file, TopologyInput)
		return c, err
	}
	if c.common, err = c.course.Topology(nil, c.flags.Over(own)); err != nil {
		return nil, fmt.Errorf("bank (%s): %w", c.who(), err)
	}
	banks := []*topology.Topology{c.common}
	for number := range c.course.Topologies {
		t, err := c.course.Topology(&number, c.flags)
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
		if c.file != "" {
			return fmt.Errorf("--topology: %s and %s are both given for all sets; write SET=FILE for a topology of one set", c.file, arg)
		}
		c.file = arg
	}
	switch {
	case c.file != "" && !s.Bank.Empty():
		return fmt.Errorf("--topology %s cannot be combined with --clusters, --nodes-per-cluster, --items or --initial-balance: the file specifies all of these", c.file)
	case c.file != "" || !s.Bank.Empty():
		return nil
	}
	beside := topologiesBeside(p)
	onlyFault := c.course.Inline() == "{fault: kill}"
	switch {
	case len(beside) > 1:
		return fmt.Errorf("%s and %s both describe the bank of %s: remove one of them", beside[0], beside[1], p.Path)
	case len(beside) == 1 && c.source != "" && !onlyFault:
		return fmt.Errorf("the course %s and the topology file %s both describe the bank of %s: remove one of them, or choose the file with --topology %s", c.source, beside[0], p.Path, beside[0])
	case len(beside) == 1:
		c.file = beside[0]
	}
	return nil
}

// byDefault is what who returns if nothing has chosen a bank.
const byDefault = "the default"

// who names what the bank of all sets comes from.
func (c *choices) who() string {
	var from []string
	for flag := range slices.Chunk(c.flags.Args(), 2) {
		from = append(from, flag[0])
	}
	if c.keptFlag != "" {
		from = append(from, c.keptFlag)
	}
	switch {
	case c.file != "":
		from = append(from, c.file)
	case c.source != "":
		from = append(from, c.source)
	case len(from) == 0:
		return byDefault
	}
	return strings.Join(from, ", ")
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
	if c.kept {
		return text + separator + "balances kept from set to set"
	}
	return text + separator + "reset before each set"
}
