package workbook

import (
	"fmt"
	"slices"
)

// maxMergedCells bounds the work for merged cells, whose ranges may overlap in a damaged file.
const maxMergedCells = 20_000_000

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
		value, repeated, hidden, wide := s.cell(a.left, a.top), false, false, false
		for line := a.top; line <= min(a.bottom, len(s.cells)); line++ {
			row := s.cells[line-1]
			if left -= len(row) + 1; left < 0 {
				return fmt.Errorf("sheet %s has more than %d merged cells", s.Name, maxMergedCells)
			}
			for column := a.left; column <= min(a.right, len(row)); column++ {
				hidden = hidden || row[column-1] != "" && row[column-1] != value
			}
			first := slices.IndexFunc(row, func(text string) bool { return text != "" })
			if first < 0 || value == "" || isComment(row[first]) {
				continue
			}
			isTitle := first == a.left-1 && len(row) <= a.right
			wide = wide || !isTitle && a.right > a.left && used[a.left+1] > 0
			if s.cell(a.left, line) == "" && wants(line) {
				s.cells[line-1] = append(row, make([]string, max(0, a.left-len(row)))...)
				s.cells[line-1][a.left-1], repeated = value, true
			}
		}
		switch {
		case hidden:
			s.warn(a, "hide other values, which are read too")
		case wide:
			s.warn(a, "are read as the first of their columns only")
		case repeated && explain && a.left > 1:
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

func (s *Sheet) warn(a area, text string) {
	s.Warnings = append(s.Warnings, fmt.Sprintf("the merged cells %s!%s %s", s.Name, a.name, text))
}
