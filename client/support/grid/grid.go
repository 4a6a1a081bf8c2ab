// Package grid draws the tables of runs and benchmarks as text.
package grid

import (
	"bytes"
	"fmt"
	"io"
	"sync"

	"github.com/olekukonko/tablewriter"
	"github.com/olekukonko/tablewriter/renderer"
	"github.com/olekukonko/tablewriter/tw"
)

// drawer is a table of tablewriter that is used again and again: each new one would allocate a
// cache, which takes more time than drawing.
type drawer struct {
	out   bytes.Buffer
	table *tablewriter.Table
}

var drawers = sync.Pool{New: func() any {
	d := &drawer{}
	cell := tw.CellConfig{Formatting: tw.CellFormatting{AutoWrap: tw.WrapNone, AutoFormat: tw.Off}}
	d.table = tablewriter.NewTable(&d.out,
		tablewriter.WithRenderer(renderer.NewBlueprint(tw.Rendition{
			Symbols:  tw.NewSymbols(tw.StyleASCII),
			Borders:  tw.Border{Left: tw.Off, Right: tw.Off, Top: tw.Off, Bottom: tw.Off},
			Settings: tw.Settings{Separators: tw.Separators{BetweenRows: tw.Off}},
		})),
		tablewriter.WithConfig(tablewriter.Config{Header: cell, Row: cell, Behavior: tw.Behavior{TrimSpace: tw.Off}}),
		tablewriter.WithHeaderAutoFormat(tw.Off),
	)
	return d
}}

// Draw writes a table without borders, and with a line under its header. right has the columns that are
// right-aligned. Cells may have several lines.
func Draw(w io.Writer, header []string, rows [][]string, right map[int]bool) error {
	d := drawers.Get().(*drawer)
	defer drawers.Put(d)
	d.table.Reset()
	d.out.Reset()
	align := make([]tw.Align, len(header))
	for i := range align {
		align[i] = tw.AlignLeft
		if right[i] {
			align[i] = tw.AlignRight
		}
	}
	d.table.Configure(func(c *tablewriter.Config) {
		c.Header.Alignment.PerColumn, c.Row.Alignment.PerColumn = align, align
	})
	d.table.Header(header)
	if err := d.table.Bulk(rows); err != nil {
		return fmt.Errorf("table row: %w", err)
	}
	if err := d.table.Render(); err != nil {
		return fmt.Errorf("table: %w", err)
	}
	for line := range bytes.Lines(d.out.Bytes()) {
		// tablewriter pads the last column with blanks.
		if _, err := w.Write(append(bytes.TrimRight(line, " \n"), '\n')); err != nil {
			return err
		}
	}
	return nil
}
