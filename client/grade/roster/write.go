package roster

import (
	"bytes"
	"encoding/csv"
	"io"
	"slices"
	"strings"

	"paxbank/client/grade/identity"
	"paxbank/client/input/table"
)

// blankRows returns the lines without any text, by the row that follows them. Some sites count rows: Sakai skips
// three, of which one is empty.
func (r *Roster) blankRows(data []byte) map[int][]string {
	text := table.Open(data, table.Unheard{}, func([]table.Cell) bool { return true }).Text()
	blanks, row, covered, number := map[int][]string{}, 0, 0, 0
	for line := range strings.Lines(text) {
		number++
		line = strings.TrimRight(line, "\r\n")
		switch {
		case row < len(r.rows) && r.lines[row] == number:
			covered = number + strings.Count(strings.Join(r.rows[row], ""), "\n")
			row++
		case number > covered && strings.Trim(line, `" `+string(r.delimiter)) == "":
			blanks[row] = append(blanks[row], line)
		}
	}
	return blanks
}

// uploadDelimiter returns a delimiter that the site reads. Only Blackboard exports tabs. In the export of another site
// they come from a spreadsheet's "Unicode text".
func (r *Roster) uploadDelimiter() rune {
	wantsCommas := r.site != "" && r.site != identity.Blackboard
	if r.delimiter == '\t' && wantsCommas {
		return ','
	}
	return rune(r.delimiter)
}

// isUploaded reports whether the upload needs a column.
func (r *Roster) isUploaded(column, leading int) bool {
	is := r.roles[column]
	switch {
	case column == r.score:
		return true
	case r.has(participant):
		return is == participant || column == r.worksheet.gradedAt
	case r.site == identity.Brightspace: // its manual forbids names and addresses
		return column < leading || is == studentID || is == account || column == r.key || column == len(r.roles)-1
	}
	names := is != unknown && is != group
	return column < leading || column == r.key || names
}

// leadingColumns returns how many of the first columns a site expects in their places.
func (r *Roster) leadingColumns() int {
	header := r.rows[r.header]
	switch r.site {
	case identity.Brightspace:
		return r.afterKeys()
	case identity.Canvas: // it refuses a file without Section
		section := slices.IndexFunc(header, func(text string) bool { return heading(text) == "section" })
		if section >= 0 {
			return section + 1
		}
		return max(slices.IndexFunc(header, canvasColumn.MatchString), 0)
	}
	for column, is := range r.roles {
		if is != unknown || column == r.key {
			return column
		}
	}
	return 0
}

// WriteUpload writes the scores of Fill and what the site needs to take them, in UTF-8, with the line endings and empty
// rows of the export. Any other cell would bring back the state of the export, and an empty one may erase a grade.
func (r *Roster) WriteUpload(w io.Writer) error {
	leading, delimiter := r.leadingColumns(), r.uploadDelimiter()
	var columns []int
	for column := range r.roles {
		if r.isUploaded(column, leading) {
			columns = append(columns, column)
		}
	}
	var text bytes.Buffer
	if r.bom {
		text.WriteString("\ufeff")
	}
	out := csv.NewWriter(&text)
	out.Comma, out.UseCRLF = delimiter, r.crlf
	for i, row := range r.rows {
		r.writeBlanks(&text, delimiter, i, len(columns))
		if r.unscored[i] {
			continue
		}
		if i >= r.header {
			row = pick(row, columns)
		}
		if err := out.WriteAll([][]string{row}); err != nil {
			return err
		}
	}
	r.writeBlanks(&text, delimiter, len(r.rows), len(columns))
	_, err := text.WriteTo(w)
	return err
}

func pick(row []string, columns []int) (cells []string) {
	for _, column := range columns {
		cells = append(cells, row[column])
	}
	return cells
}

// writeBlanks writes the empty rows before a row. Those of the table that had cells get as many as the table has now.
func (r *Roster) writeBlanks(text *bytes.Buffer, delimiter rune, row, width int) {
	end := "\n"
	if r.crlf {
		end = "\r\n"
	}
	for _, line := range r.blanks[row] {
		if row > r.header && strings.Contains(line, string(r.delimiter)) {
			line = strings.Repeat(string(r.delimiter), width-1)
		}
		text.WriteString(strings.ReplaceAll(line, string(r.delimiter), string(delimiter)) + end)
	}
}
