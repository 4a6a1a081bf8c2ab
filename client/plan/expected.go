package plan

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"paxbank/client/escape"
	"paxbank/client/internal/reading/workbook"
	"paxbank/client/testset"
	"paxbank/internal/topology"
)

// readExpected reads the named expected file, or the one beside the test set if it
// exists. sheet is optional. valid reports that the test set and its topologies have no errors.
func (p *Plan) readExpected(read sheets, named, sheet string, valid bool) error {
	path := cmp.Or(named, expectedBeside(p.Path))
	if named == "" || named == p.Path { // the user has not chosen one
		p.Warn(overlooked(p.Path, path))
	}
	if path == "" {
		return nil
	}
	data, err := readFile(path, "expected file", MaxExpected)
	if err != nil {
		return err
	}
	label, err := p.parseExpected(read, path, data, sheet, testset.ReadExpected)
	if err != nil || !valid { // compared with an invalid test set, a correct row would be reported as wrong
		return err
	}
	if named == "" {
		p.Notes = append(p.Notes, "Expected results: "+label)
	}
	return p.checkExpected(label)
}

// expectedBeside returns the expected file that belongs to a test set by its name, or "".
func expectedBeside(testSet string) string {
	names := []string{stem(testSet) + ".expected.csv", stem(testSet) + ".expected.xlsx"}
	return cmp.Or(slices.DeleteFunc(names, func(path string) bool {
		_, err := os.Stat(path)
		return errors.Is(err, fs.ErrNotExist)
	})...)
}

// meantAsExpected matches the name of a table that consists of a word for expected results, perhaps misspelt, and
// perhaps the name of the test set, which is its argument. Programs add extensions, and numbers to copies.
const meantAsExpected = `(?i)^(?:%[1]s(?:\.csv|\.xlsx)?[ ._(-]*)?(?:ex[cp]{1,2}e[a-z]{0,2}t(?:ed|d|s|ations?)?|exp|answers)` +
	`(?:[ ._-]?(?:results?|outputs?|values?))?\)?(?:[ ._-]*%[1]s)?(?: ?\([0-9]+\)| (?:- )?copy)? *(?:\.(?:csv|tsv|txt|xlsx?|ods))*$`

// overlooked returns a warning for each file beside a test set that was meant as its expected file, but is not
// the one that is used.
func overlooked(testSet, used string) (warnings []string) {
	dir, name := filepath.Dir(testSet), filepath.Base(stem(testSet))
	meant := regexp.MustCompile(fmt.Sprintf(meantAsExpected, regexp.QuoteMeta(strings.ToValidUTF8(name, "\uFFFD"))))
	usedFile, _ := os.Stat(used)  // nil if there is none
	entries, _ := os.ReadDir(dir) // what cannot be listed cannot be named
	for _, entry := range entries {
		if !meant.MatchString(entry.Name()) || entry.Name() == filepath.Base(testSet) {
			continue
		}
		if file, err := os.Stat(filepath.Join(dir, entry.Name())); err == nil && !file.IsDir() && !os.SameFile(file, usedFile) {
			text := fmt.Sprintf("%s: warning: this file is not read (the expected results of %s are those in %s, or in the file that --expected names)",
				entry.Name(), filepath.Base(testSet), filepath.Base(cmp.Or(used, name+".expected.csv")))
			warnings = append(warnings, escape.Text(text))
		}
	}
	return warnings
}

// rowReader is testset.ReadExpected, or its form for stored runs.
type rowReader func(name string, data []byte) ([]testset.Expectation, testset.Errors, error)

// parseExpected adds the rows of an expected file to the plan, with their warnings. It returns the name of the
// file in messages.
func (p *Plan) parseExpected(read sheets, path string, data []byte, sheet string, parse rowReader) (label string, err error) {
	p.ExpectedPath, p.inWorkbook = path, workbook.Is(data)
	if data, label, err = read.expected(path, data, sheet); err != nil {
		return "", err
	}
	p.written = stampIn(data)
	var warnings testset.Errors
	if p.Expected, warnings, err = parse(label, data); err != nil {
		return "", err
	}
	for _, w := range warnings {
		p.Warnings, p.Warned = append(p.Warnings, read.addressed(w.Error())), p.Warned+max(w.More, 1)
	}
	if len(p.Expected) == 0 {
		p.Warn([]string{filepath.Base(label) + ":1:1: warning: the expected file has no rows, so each set is worth one point"})
	}
	p.Inputs = append(p.Inputs, Input{ExpectedInput, data})
	return label, nil
}

// checkExpected compares the rows with the sets, and resolves their names.
func (p *Plan) checkExpected(label string) error {
	banks := map[int]*topology.Topology{}
	for i := range p.Sets {
		banks[p.Sets[i].Number] = p.Sets[i].Topology
	}
	if errs := p.File.CheckExpected(label, p.Expected, func(set int) *topology.Topology { return banks[set] }); len(errs) > 0 {
		return staleRows{errs}
	}
	return nil
}

// staleRows are rows of an expected file whose targets the test set does not have.
type staleRows struct{ rows testset.Errors }

func (e staleRows) Error() string { return e.rows.Error() }
func (e staleRows) Unwrap() error { return e.rows }

// withRemedy adds the command that mends stale rows to an error about them.
func (s *Options) withRemedy(err error, p *Plan) error {
	if !errors.As(err, new(staleRows)) {
		return err
	}
	if warning := s.otherBankWarning(p); warning != "" {
		return fmt.Errorf("%w\n%s", err, warning)
	}
	return fmt.Errorf("%w\n  If you have edited the test set, bring its expected file up to date:\n    %s", err, s.UpdateLine(p))
}

// InWorkbook reports whether the expected file is a workbook.
func (p *Plan) InWorkbook() bool { return p.inWorkbook }

// ExpectedText reads the expected file, whatever its rows say. It returns nothing if there is no such file. For a
// workbook, it returns the sheet, and its text as CSV.
func (p *Plan) ExpectedText() (text []byte, sheet *workbook.Sheet, err error) {
	if _, err := os.Stat(p.ExpectedPath); errors.Is(err, fs.ErrNotExist) {
		return nil, nil, nil
	}
	data, err := readFile(p.ExpectedPath, "expected file", MaxExpected)
	if err != nil {
		return nil, nil, err
	}
	read := sheets{}
	text, label, err := read.expected(p.ExpectedPath, data, p.expectedSheet)
	return text, read[filepath.Base(label)], err
}

// isExpectedFile reports whether a table begins with the rows of an expected file.
func isExpectedFile(data []byte) bool {
	const sampleLines = 20
	lines := bytes.SplitAfterN(data, []byte("\n"), sampleLines+1)
	rows, _ := testset.ParseExpected("", bytes.Join(lines[:min(len(lines), sampleLines)], nil))
	return len(rows) > 0
}
