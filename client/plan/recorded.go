package plan

import (
	"fmt"
	"path/filepath"

	"paxbank/client/course"
	"paxbank/client/testset"
	"paxbank/internal/topology"
)

// RecordedCourse returns the course of the run in dir. A run without one has the empty course.
func RecordedCourse(dir string) (*course.Course, error) {
	data, err := ReadFile(filepath.Join(dir, CourseInput), MaxCourse)
	if err != nil {
		return &course.Course{}, nil
	}
	c, err := course.Parse(CourseInput, course.Upgrade(data))
	if err != nil {
		return nil, fmt.Errorf("the recorded course cannot be read any more: %w", err)
	}
	return c, nil
}

// RecordedExpected reads an expected file as Read does, for the test set of the run in dir. ran has the sets
// that were run, as they were recorded, and on returns their topologies. text is the file as CSV.
func RecordedExpected(dir, path string, data []byte, ran []testset.Set, on func(set int) *topology.Topology) (rows []testset.Expectation, text []byte, err error) {
	if text, err = ExpectedText(path, data); err != nil {
		return nil, nil, err
	}
	if rows, err = testset.ParseExpected(path, text); err != nil {
		return nil, nil, err
	}
	c, err := RecordedCourse(dir)
	if err != nil {
		return nil, nil, err
	}
	name := filepath.Join(dir, TestSetInput)
	if data, err = ReadFile(name, MaxTestSet); err != nil {
		return nil, nil, fmt.Errorf("%s: %w", name, err)
	}
	file, err := c.Layout().Parse(name, data) // rows may name sets that did not run
	if err != nil {
		return nil, nil, fmt.Errorf("the recorded test set cannot be parsed any more: %w", err)
	}
	for i := range file.Sets {
		for _, set := range ran {
			if file.Sets[i].Number == set.Number {
				file.Sets[i] = set
			}
		}
	}
	if errs := file.CheckExpected(path, rows, on); len(errs) > 0 {
		return nil, nil, testset.Errors(errs)
	}
	return rows, text, nil
}
