package testset

import (
	"strings"

	"paxbank/client/input/table"
)

// WithoutTitleColumn returns the text of a parsed test set as it was before it got a column of titles. Every row begins
// on the same line as before. The result is UTF-8, unless the file has no such column.
func WithoutTitleColumn(file *File, data []byte) []byte {
	if file.TitleColumn == 0 {
		return data
	}

	scanner := table.Open(data, table.Unheard{}, func([]table.Cell) bool { return true })
	scanner.FreeText(table.Column(file.TitleColumn))
	scanner.IsRow = file.IsRow
	lines := strings.SplitAfter(scanner.Text(), "\n")
	for at, row := range scanner.Rows() {
		hasCell := at.Line >= file.HeaderLine && len(row) >= max(file.TitleColumn, 2)
		if at.Line == file.HeaderLine && (!hasCell || row[file.TitleColumn-1].Text != file.TitleHeading) {
			return data // the column is gone already
		}
		if hasCell {
			removeCell(lines, row, file.TitleColumn-1, scanner.Delimiter())
		}
	}
	return []byte(strings.Join(lines, ""))
}

// removeCell removes the i-th cell of a row, and one delimiter beside it, from the lines of its file.
func removeCell(lines []string, row []table.Cell, i int, delimiter byte) {
	last := row[len(row)-1]
	span := lines[row[0].Line-1 : min(last.Line+strings.Count(last.Text, "\n"), len(lines))]
	text := strings.Join(span, "")
	content := strings.TrimRight(text, "\r\n")

	delimiterBefore := func(c table.Cell) int {
		above := c.Line - row[0].Line
		line := []rune(span[above])
		before := strings.Join(span[:above], "") + string(line[:min(c.Column-1, len(line))])
		return strings.LastIndexByte(before, delimiter)
	}
	from, to := delimiterBefore(row[i]), len(content)
	if i+1 < len(row) {
		to = delimiterBefore(row[i+1])
	}
	if i == 0 {
		from, to = 0, to+1
	}
	if from < 0 || to < from {
		return
	}

	emptyLines := strings.Repeat("\n", strings.Count(text[from:to], "\n"))
	clear(span)
	span[0] = text[:from] + text[to:] + emptyLines
}
