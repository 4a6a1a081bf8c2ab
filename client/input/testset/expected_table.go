package testset

import (
	"path/filepath"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/input/condition"
	"paxbank/client/input/rowkind"
	"paxbank/client/input/table"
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
	{"Expected", regexp.MustCompile(`^(?:expect(?:ed|ation)?(?: value| result| output| outcome| balance| answer)?|want(?:ed)?|value|result|answer|should be)$`)},
	{"Points", regexp.MustCompile(`^(?:max(?:imum)? |total |expected )?(?:points?|pts?|score|weight|marks?|credits?|worth|grade)(?: possible| each| value| awarded)?$`)},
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
	numbers := len(slices.DeleteFunc(slices.Clone(row), func(c table.Cell) bool { return !isNumber(c.Text) }))
	switch cells := filled(row); {
	case known < 3 && cells > 1 && (hasCheck(row) || numbered || row[0].Text == "*" || cells > 2 && numbers > 1):
		return -1
	case cells < 2:
		return 0
	}
	return 1 + known
}

// bindExpected returns the columns that a header names. A title that is not known stands for the usual column
// at its place, if all known ones are at theirs; any other has notes. Points are optional, so behind a known title
// any column may follow in their place.
func bindExpected(header []table.Cell, diag *diagnostics) expectedColumns {
	names, _ := expectedNames(header)
	usual := true
	for i, name := range names {
		usual = usual && (name == "" || i < len(expectedTitles) && name == expectedTitles[i].name)
	}
	titled := slices.Contains(names, "Expected")
	for i := 0; usual && i < len(expectedTitles); i++ {
		if i == len(names) {
			names = append(names, "")
		}
		switch name := expectedTitles[i].name; {
		case i >= len(header) || header[i].Text == "":
			names[i] = name
		case names[i] == "" && !noteTitle.MatchString(table.Words(header[i].Text)) && !(titled && name == "Points"):
			names[i] = name
			diag.Warn(header[i].Place(), "the title %q is not known, so its column is read as %s", header[i].Text, name)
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
	rows, _, err := ReadExpected(name, data)
	return rows, err
}

// ReadExpected is ParseExpected with the warnings about the file.
func ReadExpected(name string, data []byte) (rows []Expectation, warnings Errors, err error) {
	return readExpected(data, &diagnostics{file: filepath.Base(name)})
}

// ReadStoredExpected is ReadExpected for the copy that a run of the file has stored. A condition with two
// meanings keeps the one that it had then, with a warning.
func (*File) ReadStoredExpected(name string, data []byte) (rows []Expectation, warnings Errors, err error) {
	return readExpected(data, &diagnostics{file: filepath.Base(name), stored: true})
}

func readExpected(data []byte, diag *diagnostics) (rows []Expectation, warnings Errors, err error) {
	if rows = expectations(data, diag); diag.wrong > 0 {
		return nil, nil, Join(MaxErrors, diag.errors)
	}
	return rows, Join(MaxWarnings, diag.warnings), nil
}

var checkInText = regexp.MustCompile(`^\W*(?:[0-9]+|\*)\W+(?i:` + strings.Join(checkNames, "|") + `)\W`)

// skipExpectedTitle reports a title that may be meant as a row.
func skipExpectedTitle(row []table.Cell, diag *diagnostics) {
	switch cells := filled(row); {
	case cells == 1 && checkInText.MatchString(row[0].Text):
		diag.Error(row[0].Place(), "the row %q is a single cell (separate the columns with commas, semicolons or tabs)", row[0].Text)
	case cells > 2:
		diag.Warn(row[0].Place(), "this row is skipped as a title (put # in front of what is no check)")
	}
}

var unitInTitle = regexp.MustCompile(`\((us|µs|ms|s)\)$`)

func expectations(data []byte, diag *diagnostics) []Expectation {
	s := table.Open(data, diag, hasCheck)
	diag.scanner = s
	commented := s.CommentedHeader(func(row []table.Cell) bool {
		_, known := expectedNames(row)
		return known > 3
	})
	header, titles := s.Header(expectedHeaderScore)
	for _, title := range titles {
		skipExpectedTitle(title, diag)
	}
	_, known := expectedNames(header)
	written := header
	if known == 0 && commented != nil {
		header, written = commented, nil
	}
	columns := bindExpected(header, diag)
	if diag.wrong > 0 {
		return nil
	}
	s.Comment = func(at table.Place, marker string, row []table.Cell) {
		if columns.Set != 1 && len(row) > 0 && row[0].Text != "" && isCheck(columns.Check.Of(row)) {
			diag.Warn(at, "this row is skipped as a comment, since its %q begins with %s", header[0].Text, marker)
		}
	}
	if diag.scan != nil {
		diag.scan.layout = table.Layout{Delimiter: s.Delimiter(), Set: columns.Set, Check: columns.Check,
			Target: columns.Target, Expected: columns.Expected, Points: columns.Points, Header: written}
	}

	var unit []string
	if header != nil {
		unit = unitInTitle.FindStringSubmatch(columns.Expected.Of(header).Text)
	}
	var out []Expectation
	set := cell{}
	text := slices.Concat(slices.Concat(titles...), written) // the cells that are no rows
	for _, cells := range s.Rows() {
		if strings.HasPrefix(cells[0].Text, "<<<<<<<") {
			diag.Error(cells[0].Place(), "a merge conflict begins here (keep one version, and delete the lines with <<<<<<<, ======= and >>>>>>>)")
			return nil
		}

		title := set.Text == "" && filled(cells) == 1 && !strings.ContainsAny(cells[0].Text, ",;\t") && !hasCheck(cells)
		repeated := slices.EqualFunc(cells, header, func(a, b table.Cell) bool { return strings.EqualFold(a.Text, b.Text) })
		if title {
			skipExpectedTitle(cells, diag)
			text = append(text, cells[0])
		}
		if title || repeated || !columns.fit(cells, header, diag) {
			continue
		}
		r := expectedRow{columns.Set.Of(cells), columns.Check.Of(cells), columns.Target.Of(cells), columns.Expected.Of(cells), columns.Points.Of(cells)}
		if r.Set.Text != "" {
			set = r.Set
		}
		check := strings.ToLower(r.Check.Text)
		isTime := rowkind.Of(check).Result == condition.Latency
		if unit != nil && isTime && !strings.HasSuffix(r.Expected.Text, "s") {
			r.Expected.Text = strings.ReplaceAll(r.Expected.Text, "|", unit[1]+"|") + unit[1]
		}
		// --update fills in a result that follows from the test set, if the row has a cell for it.
		fills := diag.scan != nil && rowkind.IsPredicted(check) && int(columns.Expected) <= len(cells)
		if e, ok := parseExpectation(r, set, fills, diag); ok {
			if len(out) == cap(out) { // rows are large, and append would copy them five times over
				out = slices.Grow(out, len(out))
			}
			out = append(out, e)
			if diag.scan != nil {
				diag.scan.cells = append(diag.scan.cells, cells)
			}
		}
	}

	// --update must not add rows to a file that is about something else.
	if isOtherText := len(text) > 0 && len(out) == 0 && known < 2 && commented == nil; isOtherText && diag.scan != nil && diag.wrong == 0 {
		diag.Error(text[0].Place(), "this is no expected file, since it has no header and no row")
	}
	return out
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
		case NodeNumber(c.Text) > 0 && nodesTitle.MatchString(table.Words(title)):
			diag.Error(c.Place(), "the column %q is not read (write the node after the item, as in 1002@n3)", title)
		case x.Points == 0 && i > 0 && isNumber(c.Text) && roleOf(title) == byContent && !numberTitle.MatchString(table.Words(title)):
			diag.Error(c.Place(), "the header is ambiguous: %q may name the points (write Points, or Notes)", title)
		}
	}
	return true
}
