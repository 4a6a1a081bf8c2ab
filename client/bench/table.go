package bench

import (
	"fmt"
	"io"
	"strings"

	"github.com/olekukonko/tablewriter/pkg/twwarp"

	"paxbank/client/support/grid"
	"paxbank/client/support/textfmt"
)

// screen is a writer that lays out tables itself, for its width.
type screen interface {
	Table(header []string, rows [][]string) error
}

// table prints rows below a header. A column whose name begins with ">" is right-aligned.
func table(w io.Writer, header []string, rows [][]string) error {
	if s, ok := w.(screen); ok {
		return s.Table(header, rows)
	}
	right, names := map[int]bool{}, make([]string, len(header))
	for i, h := range header {
		names[i], right[i] = strings.CutPrefix(h, ">")
	}
	for _, r := range rows {
		// tablewriter accepts ragged rows silently.
		if len(r) != len(header) {
			panic(fmt.Sprintf("bench: row of %d cells in a table of %d columns", len(r), len(header)))
		}
	}
	return grid.Draw(w, names, rows, right)
}

// wrapped breaks the names of columns into lines that are about as wide as a figure.
func wrapped(header []string) (names []string) {
	const figureWidth = 8
	for _, h := range header {
		name, right := strings.CutPrefix(h, ">")
		lines, _ := twwarp.WrapString(name, figureWidth)
		names = append(names, textfmt.If(right, ">")+strings.Join(lines, "\n"))
	}
	return names
}
