package plan

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"paxbank/client/input/course"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/support/escape"
	"paxbank/client/support/invoked"
	"paxbank/internal/topology"
)

// examine looks for signs that the test set is for another bank. It returns an error with the
// command lines that would run it, or adds a warning.
func (s *Options) examine(p *Plan, c *choices, now *checked) []error {
	if c.traffic || c.said.Topology != "" || len(c.files) > 0 || len(now.sets) == 0 || len(now.others) > 0 {
		return nil
	}
	knowsBank := p.written != nil && !s.ReplacesBank && !s.lacksLayout(p, c)
	s = s.withBank(c.answer.Recorded)
	q := &course.Question{File: p.File, Course: c.course, Flags: s.Bank, Kept: p.KeepState, On: c.of}
	for i := range now.sets {
		q.Sets = append(q.Sets, &now.sets[i].Set)
	}
	m := course.Examine(q)
	if m == nil || m.Why == "" && len(now.rows) == 0 {
		return nil
	}
	base := filepath.Base(p.Path)
	// No guess stands against the bank of the expected file. That file does not record the names of items, though.
	lacksNames := slices.ContainsFunc(m.Answers, func(answer course.Course) bool { return answer.ItemNames != nil })
	if knowsBank && !lacksNames {
		return s.bankOfErrors(p, c, now)
	}
	if m.Warning && (m.Hint || !s.Unattended) {
		other := s.with(c, &m.Answers[0])
		p.Warnings = append(p.Warnings, fmt.Sprintf("%s:%d:%d: warning: %s. If that is its bank:\n    %s", base, m.Line, m.Column, m.Why, s.suggest(p.Path, other)))
		return nil
	}
	if p.File.LikelyByzantine != nil && len(now.rows) > 0 {
		now.rows = p.File.LikelyByzantine
		return nil
	}
	var lines []string
	if m.Why != "" {
		lines = append(lines, fmt.Sprintf("%s:%d:%d: %s", base, m.Line, m.Column, m.Why))
	}
	at := len(lines)
	lines = append(lines, "")
	for i := range m.Answers {
		o := s.with(c, &m.Answers[i])
		there, bank, left, err := o.try(p)
		if err != nil || len(left) > 0 && len(now.rows) == 0 {
			continue // such as more nodes than a bank may have
		}
		if len(left) > 0 {
			// No command works before these are corrected.
			now.rows = explained(now.rows, left)
			return nil
		}
		if i == 0 {
			now.rows = explained(now.rows, nil)
		}
		if c.said.Course.Name == "" && s.Bank.Empty() && len(m.Answers[i].Topologies) == 0 {
			for _, name := range m.Known(bank) {
				of := *s
				of.Course = name
				if there, _, left, err := of.try(p); err == nil && len(left) == 0 {
					lines = append(lines, fmt.Sprintf("  the course %s, %s:", name, there), "    "+s.suggest(p.Path, &of))
				}
			}
		}
		lines = append(lines, "  "+there+":", "    "+s.suggest(p.Path, o))
	}
	if len(lines) == at+1 {
		return nil
	}
	lines[at] = fmt.Sprintf("%s was written for another bank than this one (%s). Choose:", base, c.who())
	switch {
	case m.Warning:
		lines[at] = fmt.Sprintf("%s may be for another bank than this one (%s). Choose:", base, c.who())
	case m.Why == "":
		lines[at] = fmt.Sprintf("if %s is right, it is for another bank than this one (%s). Choose:", base, c.who())
	}
	if m.Warning {
		meant := s.withBank(setting.Setting{Bank: m.Meant})
		lines = append(lines, "  this bank, if it is meant:", "    "+s.suggest(p.Path, meant))
	}
	return []error{errors.New(strings.Join(lines, "\n"))}
}

// bankOfErrors says which bank lacks the nodes or the items that the errors of a test set name, and how to change it.
func (s *Options) bankOfErrors(p *Plan, c *choices, now *checked) []error {
	if len(now.rows) == 0 {
		return nil
	}
	return []error{fmt.Errorf("the bank (%s) has %s.\n"+
		"  If the test set needs another bank, rewrite its expected file with other\n"+
		"  numbers for --clusters, --nodes-per-cluster or --items:\n    %s --new-bank",
		c.who(), now.describe(c), s.UpdateLine(p))}
}

// suggest returns the line that runs the test set with other options.
func (s *Options) suggest(path string, o *Options) string {
	if s.Suggest != nil {
		return s.Suggest(path, o)
	}
	args := append([]string{invoked.Command(), "run", path}, o.Args()...)
	if o.Sets != "" {
		args = append(args, "--sets", o.Sets)
	}
	return escape.CommandLine(args)
}

// with returns the options that say in addition what the answer says: with flags if there are
// some for it, else as a course in braces.
func (s *Options) with(c *choices, answer *course.Course) *Options {
	o := *s
	o.Bank = answer.Bank.Over(s.Bank)
	if answer.ItemNames == nil && answer.Topologies == nil {
		return &o
	}
	all := *c.course
	all.Bank, o.Bank = o.Bank.Over(all.Bank), course.Bank{}
	if answer.ItemNames != nil {
		all.ItemNames = answer.ItemNames
	}
	if answer.Topologies != nil {
		all.Topologies = answer.Topologies
	}
	o.Course = all.Inline()
	return &o
}

// Inline returns the options as a course in one line.
func (s *Options) Inline() string {
	all := course.Course{}
	if s.Course != "" {
		if c, _, err := s.readCourse(&Plan{}); err == nil {
			all = *c
		}
	}
	all.Bank = s.Bank.Over(all.Bank)
	if s.bankFlags().Kept() {
		all.Sets = course.Kept
	}
	return all.Inline()
}

// try checks the test set with other options. It returns the bank, also in words, and the errors
// that are left.
func (s *Options) try(p *Plan) (words string, bank *topology.Topology, left testset.Errors, err error) {
	other := &Plan{Path: p.Path, File: p.File}
	c, err := s.choices(other, course.Bank{})
	if err != nil {
		return "", nil, nil, err
	}
	k := s.check(other, c)
	return k.describe(c), c.common, k.rows, nil
}

// explained returns the errors that another bank does not remove, and the first of the others.
func explained(rows, left testset.Errors) testset.Errors {
	for i := range rows {
		if !slices.Contains(left, rows[i]) {
			return testset.Join(testset.MaxErrors, rows[i:i+1], left)
		}
	}
	return left
}

// oneSet returns how to read a file without set numbers as one set.
func (s *Options) oneSet(p *Plan) []error {
	if !p.File.Unnumbered {
		return nil
	}
	o := *s
	o.Course = (&course.Course{Sets: course.One}).Inline()
	return []error{fmt.Errorf("if %s is right, choose:\n  all of it is set 1:\n    %s", filepath.Base(p.Path), s.suggest(p.Path, &o))}
}
