package overview

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode/utf8"

	"github.com/xuri/excelize/v2"
)

// WriteWorkbook writes the sheets Grades, Sets and Needs a look. Cells have types, so Excel neither takes
// a name for a number, date or formula, nor reads scores by its locale.
func (c *Class) WriteWorkbook(w io.Writer) error {
	grades := [][]any{{"Submission", "Pseudonym", "Status", fmt.Sprintf("Score (of %g)", c.Max)}}
	sets := [][]any{{"Submission"}}
	attention := [][]any{{"Submission", "Why", "Next step", "Note"}}
	for _, section := range c.Sections {
		grades[0] = append(grades[0], fmt.Sprintf("%s (of %g)", section.Name, section.Max))
		for _, set := range section.Sets {
			sets[0] = append(sets[0], fmt.Sprintf("%s %d", section.Name, set))
		}
	}
	grades[0] = append(grades[0], "Note", "Files and repairs", "Handed in by", "Attempt")
	for _, s := range c.Submissions {
		scores, verdicts := []any{s.Name, s.Pseudonym, s.Status, scoreCell(s.Score)}, []any{s.Name}
		for _, result := range s.Sections {
			scores = append(scores, scoreCell(result.Score))
			for _, set := range result.Sets {
				verdicts = append(verdicts, set.Verdict)
			}
		}
		grades, sets = append(grades, append(scores, s.Note, strings.Join(s.Notices, "; "), s.Who, s.HandIn)), append(sets, verdicts)
		if s.Attention != "" {
			attention = append(attention, []any{s.Name, s.Attention, s.Next, s.Note})
		}
		for _, d := range s.Doubts {
			attention = append(attention, []any{s.Name, d.Title, d.Next, d.Where})
		}
	}
	book := excelize.NewFile()
	defer book.Close()
	if err := errors.Join(book.SetSheetName("Sheet1", "Grades"), addSheet(book, "Grades", grades), addSheet(book, "Sets", sets), addSheet(book, "Needs a look", attention)); err != nil {
		return err
	}
	return book.Write(w)
}

func scoreCell(score *float64) any {
	if score == nil {
		return nil
	}
	return *score
}

// Widths of columns, in characters.
const (
	maxWidth    = 70
	filterWidth = 4 // of the button in the heading
)

// addSheet writes a table with a fixed, bold heading and filters.
func addSheet(book *excelize.File, name string, rows [][]any) error {
	_, err := book.NewSheet(name)
	columns := min(len(rows[0]), excelize.MaxColumns)
	for i, row := range rows {
		row = row[:columns]
		err = errors.Join(err, book.SetSheetRow(name, fmt.Sprint("A", i+1), &row))
	}
	var column string
	for i := range columns {
		width := 0
		for _, row := range rows {
			width = max(width, utf8.RuneCountInString(fmt.Sprint(row[i])))
		}
		column, _ = excelize.ColumnNumberToName(i + 1) // within MaxColumns
		err = errors.Join(err, book.SetColWidth(name, column, column, float64(min(width+filterWidth, maxWidth))))
	}
	bold, styleErr := book.NewStyle(&excelize.Style{Font: &excelize.Font{Bold: true, Family: "Calibri", Size: 11}})
	return errors.Join(err, styleErr, book.SetRowStyle(name, 1, 1, bold),
		book.SetPanes(name, &excelize.Panes{Freeze: true, XSplit: 1, YSplit: 1, TopLeftCell: "B2", ActivePane: "bottomRight"}),
		book.AutoFilter(name, fmt.Sprint("A1:", column, len(rows)), nil))
}
