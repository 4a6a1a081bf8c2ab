package testset

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"paxbank/client/internal/table"
)

// expectedColumns are the columns of an expected file.
type expectedColumns struct {
	Set      table.Column `csv:"Set Number"`
	Check    table.Column `csv:"Check"`
	Target   table.Column `csv:"Target"`
	Expected table.Column `csv:"Expected"`
	Points   table.Column `csv:"Points"`
}

type expectedRow struct{ Set, Check, Target, Expected, Points cell }

// expectedTitles are in the usual order of the columns.
var expectedTitles = []struct {
	name    string
	pattern *regexp.Regexp
}{
	{"Set Number", regexp.MustCompile(`^(?:test )?(?:set|test|case|scenario) ?(?:number|num|no|nr|id|#)?$`)},
	{"Check", regexp.MustCompile(`^(?:checks?(?: type| name)?|type|kind|metric|what)$`)},
	{"Target", regexp.MustCompile(`^(?:targets?|item|account|subject|where)$`)},
	{"Expected", regexp.MustCompile(`^(?:expect(?:ed|ation)?(?: value| result)?|want|value|result)$`)},
	{"Points", regexp.MustCompile(`^(?:max )?(?:points?|pts|score|weight|marks?)$`)},
}

// expectedNames returns the names that the cells of a row answer to as titles, and how many do.
func expectedNames(row []table.Cell) (names []string, known int) {
	names = make([]string, len(row))
	for i, c := range row {
		title, _, _ := strings.Cut(c.Text, "(")
		for _, t := range expectedTitles {
			if t.pattern.MatchString(table.Words(title)) {
				names[i], known = t.name, known+1
			}
		}
	}
	return names, known
}

func isCheck(c table.Cell) bool { return slices.Contains(checkNames, strings.ToLower(c.Text)) }

func hasCheck(row []table.Cell) bool { return slices.ContainsFunc(row, isCheck) }

func expectedHeaderScore(row []table.Cell) int {
	_, known := expectedNames(row)
	_, numbered := setNumberOf(row[0].Text)
	switch cells := filled(cellsOf(row)); {
	case known < 3 && cells > 1 && (hasCheck(row) || numbered || row[0].Text == "*"):
		return -1
	case cells < 2:
		return 0
	}
	return 1 + known
}

// bindExpected returns the columns that a header names. A title that is not known stands for the usual column
// at its place, if all known ones are at theirs; any other has notes.
func bindExpected(header []table.Cell, diag *diagnostics) expectedColumns {
	names, _ := expectedNames(header)
	usual := true
	for i, name := range names {
		usual = usual && (name == "" || i < len(expectedTitles) && name == expectedTitles[i].name)
	}
	for i := 0; usual && i < len(expectedTitles); i++ {
		if i == len(names) {
			names = append(names, "")
		}
		if i >= len(header) || !noteTitle.MatchString(table.Words(header[i].Text)) {
			names[i] = expectedTitles[i].name
		}
	}
	for _, name := range []string{"Set Number", "Check", "Expected"} {
		if !slices.Contains(names, name) {
			diag.Error(header[0].Place(), "the header has no column %s (columns are Set Number, Check, Target, Expected, Points)", name)
		}
	}
	return table.Bind[expectedColumns](names, header, diag)
}

// ParseExpected parses an expected file with the columns Set Number, Check, Target, Expected and Points: in
// this order, or in any that a header gives. An empty set number means the set above, and empty points mean 1.
// Errors are like those of Parse.
func ParseExpected(name string, data []byte) ([]Expectation, error) {
	diag := &diagnostics{file: filepath.Base(name)}
	s := table.Open(data, diag, hasCheck)
	header, _ := s.Header(expectedHeaderScore)
	columns := bindExpected(header, diag)
	if diag.wrong > 0 {
		return nil, Join(MaxErrors, diag.errors)
	}
	var out []Expectation
	set := cell{}
	for _, cells := range s.Rows() {
		title := set.Text == "" && filled(cellsOf(cells)) == 1 && !strings.ContainsAny(cells[0].Text, ",;\t") && !hasCheck(cells)
		repeated := slices.EqualFunc(cells, header, func(a, b table.Cell) bool { return strings.EqualFold(a.Text, b.Text) })
		if title || repeated || !columns.fit(cells, header, diag) {
			continue
		}
		of := func(c table.Column) cell { return cellOf(c.Of(cells)) }
		r := expectedRow{of(columns.Set), of(columns.Check), of(columns.Target), of(columns.Expected), of(columns.Points)}
		if r.Set.Text != "" {
			set = r.Set
		}
		if e, ok := parseExpectation(r, set, diag); ok {
			if len(out) == cap(out) { // rows are large, and append would copy them five times over
				out = slices.Grow(out, len(out))
			}
			out = append(out, e)
		}
	}
	if diag.wrong > 0 {
		return nil, Join(MaxErrors, diag.errors)
	}
	return out, nil
}

// fit reports cells that have no column, or the wrong one. It returns false if the row cannot be read.
func (x *expectedColumns) fit(row, header []table.Cell, diag *diagnostics) bool {
	misplaced := !isCheck(x.Check.Of(row))
	for i, c := range row {
		column := table.Column(i + 1)
		title := ""
		if i < len(header) {
			title = header[i].Text
		}
		switch bound := slices.Contains([]table.Column{x.Set, x.Check, x.Target, x.Expected, x.Points}, column); {
		case c.Text == table.Unreadable:
			return false
		case bound && title != "" && misplaced && isCheck(c):
			diag.Error(c.Place(), "check %q contradicts the header, which calls its column %q", c.Text, title)
			return false
		case bound || c.Text == "":
		case title == "" && i > 0:
			diag.Error(c.Place(), "unexpected text %q in a further column (a row is: set number, check, target, expected, points)", c.Text)
		case x.Points == 0 && i > 0 && isNumber(c.Text) && roleOf(title) == byContent && !numberTitle.MatchString(table.Words(title)):
			diag.Error(c.Place(), "the header is ambiguous: %q may name the points (write Points, or Notes)", title)
		}
	}
	return true
}
