package plan

import (
	"fmt"
	"path/filepath"
	"slices"

	"paxbank/client/input/course"
	"paxbank/client/input/legacy"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
)

// RecordedCourse returns the course of the run in dir. A run without one has the empty course.
func RecordedCourse(dir string) (*course.Course, error) {
	data, err := ReadFile(filepath.Join(dir, CourseInput), MaxCourse)
	if err != nil {
		return &course.Course{}, nil
	}
	c, err := course.Parse(CourseInput, course.Upgrade(legacy.Migrate(data)))
	if err != nil {
		return nil, fmt.Errorf("the recorded course cannot be read any more: %w", err)
	}
	return c, nil
}

// ReadRecorded completes a plan that has the sets of the run in dir, as they were recorded. It reads an expected
// file as Read does, and adds it as CSV to the inputs.
func (p *Plan) ReadRecorded(dir, path string, data []byte) error {
	if err := p.readRecordedTestSet(dir); err != nil {
		return err
	}
	parse := testset.ReadExpected
	if path == filepath.Join(dir, ExpectedInput) {
		parse, data = p.File.ReadStoredExpected, legacy.Migrate(data)
	}
	p.ExpectedPath = path
	f := p.decodeExpected(data)
	if err := p.parseExpected(f, parse); err != nil {
		return err
	}
	p.Warn(f.sheets.warnings())
	p.warnOfRecordedBank()
	return p.checkExpected(f.label)
}

// readRecordedTestSet reads the whole file of a run, since rows may name sets that did not run.
func (p *Plan) readRecordedTestSet(dir string) error {
	c, err := RecordedCourse(dir)
	if err != nil {
		return err
	}
	p.Path, p.Semantics, p.Rules = filepath.Join(dir, TestSetInput), c.Semantics, c.Rules
	data, err := ReadFile(p.Path, MaxTestSet)
	if err != nil {
		return fmt.Errorf("%s: %w", p.Path, err)
	}
	if p.File, err = c.Layout().Parse(p.Path, legacy.Migrate(data)); err != nil {
		return fmt.Errorf("the recorded test set cannot be parsed any more: %w", err)
	}
	for i := range p.File.Sets {
		if at := slices.IndexFunc(p.Sets, func(s Set) bool { return s.Number == p.File.Sets[i].Number }); at >= 0 {
			written, ran := p.File.Sets[i], &p.Sets[at]
			p.File.Sets[i] = ran.Set
			// A record has the nodes that were elected in place of roles, and a plan those that are assumed.
			if ran.Topology != nil && len(p.File.Check(&written, ran.Topology)) == 0 {
				ran.Set = written
			}
		}
	}
	return nil
}

// warnOfRecordedBank warns if the expected file is for other numbers of clusters, nodes or items than a run had. A
// record does not say which of several banks was the common one, so such runs are not compared.
func (p *Plan) warnOfRecordedBank() {
	if p.written == nil || p.written.Layout != "" || len(p.Sets) == 0 || p.Sets[0].Topology == nil {
		return
	}
	ran := *p.written
	ran.Bank = numbersOf(p.Sets[0].Topology)
	if m := setting.Compare(p.written, &ran, setting.Setting{}); m != nil {
		p.Warn([]string{fmt.Sprintf("%s: warning: this file %s", filepath.Base(p.ExpectedPath), m.Summary())})
	}
}
