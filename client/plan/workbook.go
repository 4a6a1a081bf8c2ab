package plan

import (
	"cmp"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/internal/workbook"
	"paxbank/client/testset"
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
func mayBeUsed(book *workbook.Book, name string) bool {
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
func (read sheets) testSet(path string, data []byte, name string) (text []byte, expected string, err error) {
	if !workbook.Is(data) {
		return data, "", nil
	}
	book, err := workbook.Open(data)
	if err != nil {
		return nil, "", fmt.Errorf("%s: %w", path, err)
	}
	all := book.Sheets()
	tests := slices.DeleteFunc(slices.Clone(all), isExpectedSheet)
	if name == "" && len(tests) > 1 {
		tests = slices.DeleteFunc(tests, func(name string) bool { return !mayBeUsed(book, name) })
	}
	switch {
	case name != "":
	case len(tests) == 0:
		return nil, "", fmt.Errorf("%s has no sheet with a test set", path)
	case len(tests) > 1:
		return nil, "", fmt.Errorf("%s has the sheets %s: choose one with --sheet NAME, or with `sheet` in the course (expected results belong on a sheet named %s)", path, strings.Join(tests, ", "), expectedSheet)
	default:
		name = tests[0]
	}
	text, err = read.sheet(book, path, name, true)
	return text, expectedOf(name, all), err
}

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
	if all := book.Sheets(); name == "" && len(all) == 1 {
		name = all[0]
	} else {
		name = cmp.Or(name, expectedOf("", all), expectedSheet)
	}
	label = path + " (expected)" // it may be the file of the test set
	text, err = read.sheet(book, label, name, false)
	return text, label, err
}

func (read sheets) sheet(book *workbook.Book, label, name string, reads bool) ([]byte, error) {
	sheet, err := book.Sheet(name, reads)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", label, err)
	}
	read[filepath.Base(label)] = sheet
	return sheet.CSV, nil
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

// ExpectedText returns the text of an expected file, which may be a workbook.
func ExpectedText(path string, data []byte) ([]byte, error) {
	text, _, err := sheets{}.expected(path, data, "")
	return text, err
}
