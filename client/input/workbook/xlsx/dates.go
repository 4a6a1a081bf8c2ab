package xlsx

import (
	"errors"
	"slices"
	"strconv"
	"time"

	"paxbank/internal/lazy/regexp"

	"github.com/xuri/excelize/v2"
)

// A spreadsheet makes a date of 1/2 or 1-3, and stores the number of its day. Such a cell is read as the date that
// it shows, which no column of numbers accepts, and which does no harm in a note.

// date is a cell, counted from 1, with the text that replaces its number.
type date struct {
	column, row int
	text        string
}

var (
	// dateFormats are the built-in formats of dates and times in ECMA-376, with those of East Asia.
	dateFormats = [][2]int{{14, 22}, {27, 36}, {45, 47}, {50, 58}}
	// literals are the parts of a format whose letters stand for no part of a date.
	literals  = regexp.MustCompile(`"[^"]*"|\[[^\]]*\]|[\\_*].|(?i:standard)`)
	dateParts = regexp.MustCompile(`(?i)[dmyhs]`)
)

// showsDate reports whether the style with a number shows a date or a time.
func (b *book) showsDate(number string) bool {
	if shows, known := b.dateStyles[number]; known {
		return shows
	}
	index, _ := strconv.Atoi(number) // a cell without one has the first
	style, err := b.file.GetStyle(index)
	b.dateStyles[number] = err == nil && isDateStyle(style)
	return b.dateStyles[number]
}

func isDateStyle(style *excelize.Style) bool {
	if style.CustomNumFmt != nil {
		return dateParts.MatchString(literals.ReplaceAllString(*style.CustomNumFmt, ""))
	}
	return slices.ContainsFunc(dateFormats, func(ids [2]int) bool { return ids[0] <= style.NumFmt && style.NumFmt <= ids[1] })
}

// addDate ignores a cell that is empty, or whose number is no day.
func (s *survey) addDate(c cell) {
	column, row, errOfPlace := excelize.CellNameToCoordinates(c.at)
	days, errOfNumber := strconv.ParseFloat(c.value, 64)
	day, err := excelize.ExcelDateToTime(days, false)
	if errors.Join(errOfPlace, errOfNumber, err) == nil {
		s.dates = append(s.dates, date{column, row, day.Format(time.DateOnly)})
	}
}

// showDates replaces the numbers of days by their dates.
func showDates(cells [][]string, dates []date) {
	for _, d := range dates {
		if d.row <= len(cells) && d.column <= len(cells[d.row-1]) {
			cells[d.row-1][d.column-1] = d.text
		}
	}
}
