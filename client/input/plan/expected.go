package plan

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"paxbank/client/input/testset"
	"paxbank/client/input/workbook"
	"paxbank/internal/topology"
)

// expectedFile is an expected file that was opened, and whose rows are not yet parsed.
type expectedFile struct {
	text   []byte // as CSV
	label  string // its name in messages
	sheets sheets // empty unless it is a workbook
	err    error
}

// openExpected opens the named expected file, or else the sheet of the test set's workbook, or else the file beside the
// test set. sheet is "" if the workbook has none with expected results.
func (s *Options) openExpected(p *Plan, sheet string) expectedFile {
	path := s.ExpectedFile
	if sheet != "" && cmp.Or(path, p.Path) == p.Path {
		path, p.expectedSheet = p.Path, sheet
	}
	p.ExpectedPath = cmp.Or(path, expectedBeside(p.Path))
	if s.SkipExpected {
		p.ExpectedPath = cmp.Or(p.ExpectedPath, stem(p.Path)+".expected.csv")
	}

	data, err := readFile(p.ExpectedPath, "expected file", MaxExpected)
	if err != nil {
		return expectedFile{err: err}
	}
	return p.decodeExpected(data)
}

// decodeExpected returns the expected file with this content, and notes the bank that it records.
func (p *Plan) decodeExpected(data []byte) expectedFile {
	f := expectedFile{sheets: sheets{}}
	f.text, f.label, f.err = f.sheets.expected(p.ExpectedPath, data, p.expectedSheet)
	p.inWorkbook, p.written = workbook.Is(data), stampIn(f.text)
	return f
}

// addExpected adds the rows of the expected file to a plan, if it has one, and the file's sheet to read. valid reports
// that the test set and its topologies have no errors.
func (s *Options) addExpected(p *Plan, f expectedFile, read sheets, valid bool) []error {
	if cmp.Or(s.ExpectedFile, p.Path) == p.Path { // the user has not chosen one
		p.Overlooked = errors.Join(p.Overlooked, expectedKind.passedOver(p.Path, p.ExpectedPath))
	}
	if p.ExpectedPath == "" {
		return nil
	}
	maps.Copy(read, f.sheets)
	if err := p.parseExpected(f, testset.ReadExpected); err != nil {
		return []error{err}
	}
	if isDamaged := strings.EqualFold(filepath.Ext(p.ExpectedPath), ".xlsx") && !p.inWorkbook; isDamaged && len(p.Expected) == 0 {
		return []error{fmt.Errorf("%s is empty or no workbook: save it again as .xlsx, or move it away", f.label)}
	}
	if s.ExpectedFile == "" && p.expectedSheet == "" {
		p.Notes = append(p.Notes, "Expected results: "+f.label)
	}
	if !valid { // compared with an invalid test set, a correct row would be reported as wrong
		return nil
	}

	switch stale := p.checkExpected(f.label); {
	case stale == nil:
		return nil
	case p.OtherBank() != nil: // the warning about that has the remedy
		return []error{stale}
	default:
		return []error{fmt.Errorf("%w\n  If you have edited the test set, bring its expected file up to date:\n    %s", stale, s.UpdateLine(p))}
	}
}

// expectedBeside returns the expected file that belongs to a test set by its name, or "".
func expectedBeside(testSet string) string {
	names := []string{stem(testSet) + ".expected.csv", stem(testSet) + ".expected.xlsx"}
	return cmp.Or(slices.DeleteFunc(names, func(path string) bool {
		_, err := os.Stat(path)
		return errors.Is(err, fs.ErrNotExist)
	})...)
}

// rowReader is testset.ReadExpected, or its form for stored runs.
type rowReader func(name string, data []byte) ([]testset.Expectation, testset.Errors, error)

// parseExpected adds the rows of an expected file to the plan, with their warnings.
func (p *Plan) parseExpected(f expectedFile, parse rowReader) (err error) {
	if f.err != nil {
		return f.err
	}
	var warnings testset.Errors
	if p.Expected, warnings, err = parse(f.label, f.text); err != nil {
		return err
	}
	for _, w := range warnings {
		p.Warnings, p.Warned = append(p.Warnings, f.sheets.addressed(w.Error())), p.Warned+max(w.More, 1)
	}
	if len(p.Expected) == 0 {
		p.Warn([]string{filepath.Base(f.label) + ":1:1: warning: the expected file has no rows, so each set is worth one point"})
	}
	p.Inputs = append(p.Inputs, Input{ExpectedInput, f.text})
	return nil
}

// checkExpected compares the rows with the sets, and resolves their names.
func (p *Plan) checkExpected(label string) error {
	banks := map[int]*topology.Topology{}
	for i := range p.Sets {
		banks[p.Sets[i].Number] = p.Sets[i].Topology
	}
	if errs := p.File.CheckExpected(label, p.Expected, func(set int) *topology.Topology { return banks[set] }); len(errs) > 0 {
		return testset.Errors(errs)
	}
	return nil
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
