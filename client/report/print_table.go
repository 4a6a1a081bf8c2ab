package report

import (
	"io"
	"os"
	"strings"
)

// PrintTable prints a table in the layout of this package. A column whose name begins with ">"
// is right-aligned. On a terminal the table fits its width. PrintTable panics if a row has not as many cells as the header.
func PrintTable(w io.Writer, header []string, rows [][]string) error {
	t := newTable(header...)
	for i, name := range header {
		t.header[i] = lines(strings.TrimPrefix(name, ">"), maxCell) // a name may have several lines
	}
	for _, r := range rows {
		t.add(r...)
	}
	if f, ok := w.(*os.File); ok && isTerminal(f) {
		columns, _ := Size(f)
		w = Fit(w, columns)
	}
	return t.render(w)
}

// Points formats a number of points, such as 3 or 0.5.
func Points(v float64) string { return points(v) }
