package plan

import (
	"cmp"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/input/testset"
	"paxbank/client/input/workbook"
	"paxbank/client/support/escape"
)

// expectedSheet is the name of the sheet with the expected results, in any case.
const expectedSheet = "Expected"

// expectedName matches Expected, and "Week 2 expected", whose group is the sheet that it belongs to.
var expectedName = regexp.MustCompile(`(?i)^(?:(.*?)[ ._-]+)?expect(?:ed|ations)(?:[ _-]?(?:results?|values?|outputs?|outcomes?))?\s*$`)

func isExpectedSheet(name string) bool { return expectedName.MatchString(name) }

// expectedOf returns the sheet with the expected results of a test set's sheet, or "".
func expectedOf(tests string, all []string) string {
	for _, owner := range []string{tests, ""} {
		for _, name := range all {
			if m := expectedName.FindStringSubmatch(name); m != nil && strings.EqualFold(m[1], owner) {
				return name
			}
		}
	}
	return ""
}

var someCommand = regexp.MustCompile(`(?m)(^|,)"?\(([0-9]+|[A-Z], *[A-Z])(, *\w+)*\)`)

// mayBeUsed reports whether a sheet has commands or checks, and not instructions or a list of students.
func mayBeUsed(book workbook.Book, name string) bool {
	sheet, err := book.Sheet(name, false) // a negative number alone makes no test set
	if err != nil || someCommand.Match(sheet.CSV) {
		return true
	}
	rows, _ := testset.ParseExpected(name, sheet.CSV)
	file, _ := testset.Parse(name, sheet.CSV)
	return rows != nil || slices.ContainsFunc(file.Sets, func(s testset.Set) bool { return len(s.Commands) > 0 })
}

// sheets are those that a plan was read from, by the name of their file in messages.
type sheets map[string]*workbook.Sheet

// testSet returns the text of a test set, which may be a sheet of a workbook, and the sheet of that workbook
// with its expected results, or "".
func (read sheets) testSet(path string, data []byte, name string, layout testset.Layout) (text []byte, expected string, err error) {
	if !workbook.Is(data) {
		return data, "", nil
	}
	book, err := workbook.Open(data)
	if err != nil {
		return nil, "", fmt.Errorf("%s: %w", path, err)
	}
	visible, hidden := book.Sheets()
	tests := slices.DeleteFunc(slices.Clone(visible), isExpectedSheet)
	if name == "" && len(tests) > 1 {
		tests = slices.DeleteFunc(tests, func(name string) bool { return !mayBeUsed(book, name) })
	}
	switch {
	case name != "":
	case len(tests) == 0:
		return nil, "", fmt.Errorf("%s has no visible sheet with a test set", path)
	case len(tests) > 1:
		return nil, "", fmt.Errorf("%s has the sheets %s: choose one with --sheet NAME, or with `sheet` in the course (expected results belong on a sheet named %s)", path, strings.Join(tests, ", "), expectedSheet)
	default:
		name = tests[0]
	}
	sheet, err := read.sheet(book, path, name, true)
	if err == nil && sheet.HasMerged() {
		err = sheet.Spread(beginsSet(layout, sheet), false)
	}
	if err != nil {
		return nil, "", err
	}
	all := slices.Concat(visible, hidden)
	expected = expectedOf(name, all)
	for _, other := range all {
		if other != expected && !strings.EqualFold(other, name) && isStray(book, other, all) {
			sheet.Warnings = append(sheet.Warnings, fmt.Sprintf("the sheet %q %s (those of %q belong on a sheet named %q)", other, straySheet, name, name+" expected"))
		}
	}
	return sheet.CSV, expected, nil
}

// restoreTitles gives the sets of a sheet their titles as they were typed. In the text of the sheet, the rules for
// commands have changed every cell. That text has to stay as it is, since stored fingerprints are hashes of it.
func (read sheets) restoreTitles(p *Plan, layout testset.Layout) {
	sheet := read[filepath.Base(p.Path)]
	if sheet == nil || p.Generated || p.File.TitleColumn == 0 {
		return
	}
	text, err := sheet.WithFreeText(p.File.TitleColumn)
	if err != nil {
		return
	}

	typed, _ := layout.Parse(sheet.Name, text) // its errors are those of p.File
	titles := map[int]string{}
	for _, set := range typed.Sets {
		titles[set.Line] = set.Title
	}
	for i := range p.File.Sets {
		set := &p.File.Sets[i]
		set.Title = cmp.Or(titles[set.Line], set.Title)
	}
}

// beginsSet returns whether a set begins in a line. A merged cell holds for every set beside it, but once in each.
func beginsSet(layout testset.Layout, sheet *workbook.Sheet) func(line int) bool {
	lines := map[int]bool{}
	if file, _ := layout.Parse(sheet.Name, sheet.CSV); file != nil { // reading it again reports the errors
		for i := range file.Sets {
			lines[file.Sets[i].Line] = true
		}
	}
	return func(line int) bool { return lines[line] }
}

// isStray reports whether a sheet has expected results, by its name or its content, that belong to no sheet.
func isStray(book workbook.Book, name string, all []string) bool {
	if isExpectedSheet(name) {
		return !slices.ContainsFunc(all, func(tests string) bool { return !isExpectedSheet(tests) && expectedOf(tests, all) == name })
	}
	sheet, err := book.Sheet(name, false)
	if err != nil {
		return false
	}
	rows, _ := testset.ParseExpected(name, sheet.CSV)
	return rows != nil || someCheck.Match(sheet.CSV)
}

// someCheck matches the header of expected results, whose rows may have errors.
var someCheck = regexp.MustCompile(`(?im)(^|,)check,(.*,)?expected(,|$)`)

// expected returns the text of an expected file, which may be a workbook, and its name for messages. name is
// its sheet, if that is known.
func (read sheets) expected(path string, data []byte, name string) (text []byte, label string, err error) {
	if !workbook.Is(data) {
		return data, path, nil
	}
	book, err := workbook.Open(data)
	if err != nil {
		return nil, "", fmt.Errorf("%s: %w", path, err)
	}
	visible, hidden := book.Sheets()
	if name = cmp.Or(name, expectedOf("", slices.Concat(visible, hidden))); name == "" && len(visible) == 1 {
		name = visible[0]
	}
	label = path + " (expected)" // it may be the file of the test set
	sheet, err := read.sheet(book, label, cmp.Or(name, expectedSheet), false)
	if err == nil && sheet.HasMerged() {
		err = sheet.Spread(func(int) bool { return true }, true)
	}
	if err != nil {
		return nil, "", err
	}
	if slices.Contains(hidden, name) {
		sheet.Warnings = append(sheet.Warnings, fmt.Sprintf("the expected results are read from the hidden sheet %q", name))
	}
	return sheet.CSV, label, nil
}

func (read sheets) sheet(book workbook.Book, label, name string, reads bool) (*workbook.Sheet, error) {
	sheet, err := book.Sheet(name, reads)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", label, err)
	}
	read[filepath.Base(label)] = sheet
	return sheet, nil
}

// warnings returns what may differ between the sheets as they look and as they are read.
func (read sheets) warnings() (all []string) {
	for _, label := range slices.Sorted(maps.Keys(read)) {
		for _, text := range read[label].Warnings {
			all = append(all, label+": warning: "+escape.Text(text))
		}
	}
	return all
}

var position = regexp.MustCompile(`(?m)^(.+?):([0-9]+):([0-9]+):`)

// addressed replaces the lines and columns in messages by the addresses of cells.
func (read sheets) addressed(text string) string {
	return position.ReplaceAllStringFunc(text, func(prefix string) string {
		m := position.FindStringSubmatch(prefix)
		sheet := read[m[1]]
		if sheet == nil {
			return prefix
		}
		line, _ := strconv.Atoi(m[2])
		column, _ := strconv.Atoi(m[3])
		return m[1] + ":" + sheet.Address(line, column) + ":"
	})
}

// straySheet is what a warning says of a sheet that was meant to have the expected results.
const straySheet = "seems to have expected results, but is not read"
