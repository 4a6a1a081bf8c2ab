package workbook

import (
	"fmt"
	"slices"
)

// maxMergedCells bounds the work for merged cells, whose ranges may overlap in a damaged file.
const maxMergedCells = 20_000_000

// Area is a range of merged cells, counted from 1.
type Area struct {
	Name                     string
	Left, Top, Right, Bottom int
}

// Spread gives the value of merged cells to the rows beside them for which wants holds. Without it, only the first
// row has the value. Spread warns wherever what is read may differ from what the sheet shows; with explain, also of
// every value that it repeats outside the first column.
func (s *Sheet) Spread(wants func(line int) bool, explain bool) error {
	used := map[int]int{} // filled cells by column
	for _, row := range s.cells {
		for i, text := range row {
			if text != "" {
				used[i+1]++
			}
		}
	}
	left := maxMergedCells
	for _, a := range s.merged {
		value, repeated, hidden, wide := s.cell(a.Left, a.Top), false, false, false
		for line := a.Top; line <= min(a.Bottom, len(s.cells)); line++ {
			row := s.cells[line-1]
			if left -= len(row) + 1; left < 0 {
				return fmt.Errorf("sheet %s has more than %d merged cells", s.Name, maxMergedCells)
			}
			for column := a.Left; column <= min(a.Right, len(row)); column++ {
				hidden = hidden || row[column-1] != "" && row[column-1] != value
			}
			first := slices.IndexFunc(row, func(text string) bool { return text != "" })
			if first < 0 || value == "" || isComment(row[first]) {
				continue
			}
			isTitle := first == a.Left-1 && len(row) <= a.Right
			wide = wide || !isTitle && a.Right > a.Left && used[a.Left+1] > 0
			if s.cell(a.Left, line) == "" && wants(line) {
				s.cells[line-1] = append(row, make([]string, max(0, a.Left-len(row)))...)
				s.cells[line-1][a.Left-1], repeated = value, true
			}
		}
		switch {
		case hidden:
			s.warn(a, "hide other values, which are read too")
		case wide:
			s.warn(a, "are read as the first of their columns only")
		case repeated && explain && a.Left > 1:
			s.warn(a, fmt.Sprintf("are read as %.40q in each of their rows", value))
		}
	}
	return s.render()
}

// HasMerged reports whether the sheet has merged cells.
func (s *Sheet) HasMerged() bool { return len(s.merged) > 0 }

func (s *Sheet) cell(column, line int) string {
	if line > len(s.cells) || column > len(s.cells[line-1]) {
		return ""
	}
	return s.cells[line-1][column-1]
}

func (s *Sheet) warn(a Area, text string) {
	s.Warnings = append(s.Warnings, fmt.Sprintf("the merged cells %s!%s %s", s.Name, a.Name, text))
}
