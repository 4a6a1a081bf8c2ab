package plan

import (
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/internal/workbook"
)

// expectedSheet is the name of the sheet with the expected results, in any case.
const expectedSheet = "Expected"

func isExpectedSheet(name string) bool { return strings.EqualFold(name, expectedSheet) }

// sheets are those that a plan was read from, by the name of their file in messages.
type sheets map[string]*workbook.Sheet

// testSet returns the text of a test set, which may be a sheet of a workbook, and whether that workbook has its
// expected results.
func (read sheets) testSet(path string, data []byte, name string) (text []byte, expected bool, err error) {
	if !workbook.Is(data) {
		return data, false, nil
	}
	book, err := workbook.Open(data)
	if err != nil {
		return nil, false, fmt.Errorf("%s: %w", path, err)
	}
	all := book.Sheets()
	tests := slices.DeleteFunc(slices.Clone(all), isExpectedSheet)
	switch {
	case name != "":
	case len(tests) == 0:
		return nil, false, fmt.Errorf("%s has no sheet with a test set", path)
	case len(tests) > 1:
		return nil, false, fmt.Errorf("%s has the sheets %s: choose one with --sheet NAME, or with `sheet` in the course", path, strings.Join(tests, ", "))
	default:
		name = tests[0]
	}
	text, err = read.sheet(book, path, name, true)
	return text, len(tests) < len(all), err
}

// expected returns the text of an expected file, which may be a workbook, and its name for messages.
func (read sheets) expected(path string, data []byte) (text []byte, label string, err error) {
	if !workbook.Is(data) {
		return data, path, nil
	}
	book, err := workbook.Open(data)
	if err != nil {
		return nil, "", fmt.Errorf("%s: %w", path, err)
	}
	name := expectedSheet
	if all := book.Sheets(); len(all) == 1 {
		name = all[0]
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
	text, _, err := sheets{}.expected(path, data)
	return text, err
}
