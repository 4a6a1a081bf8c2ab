// Package xlsx reads .xlsx files for package workbook. Import it for that effect alone.
package xlsx

import (
	"bytes"
	"fmt"
	"strings"

	"github.com/xuri/excelize/v2"

	"paxbank/client/input/workbook"
	"paxbank/client/support/textfmt"
)

func init() { workbook.Open = open }

// maxCells bounds the cells of a sheet in memory. Empty ones before the last of a row count.
const maxCells = 16 << 20

// book implements workbook.Book.
type book struct {
	file *excelize.File
	// parts and surveys are by the name of the sheet, in lower case.
	parts        map[string]string
	surveys      map[string]*survey
	uncalculated bool
	textSizes    []int           // of the shared texts
	dateStyles   map[string]bool // the results of showsDate
}

func open(data []byte) (workbook.Book, error) {
	f, err := excelize.OpenReader(bytes.NewReader(data), excelize.Options{RawCellValue: true, UnzipSizeLimit: workbook.MaxUnpacked, UnzipXMLSizeLimit: workbook.MaxUnpacked})
	b := &book{file: f, parts: map[string]string{}, surveys: map[string]*survey{}, dateStyles: map[string]bool{}}
	if err == nil {
		err = b.findSheets()
	}
	if err != nil {
		return nil, fmt.Errorf("not an .xlsx workbook of at most %s unpacked (save it as CSV): %w", textfmt.Size(workbook.MaxUnpacked), err)
	}
	return b, nil
}

func (b *book) Sheets() (visible, hidden []string) {
	for _, name := range b.file.GetSheetList() {
		if s := b.survey(name); s == nil || !s.hasRows && s.err == nil {
			continue
		}
		if shown, _ := b.file.GetSheetVisible(name); shown {
			visible = append(visible, name)
		} else {
			hidden = append(hidden, name)
		}
	}
	return visible, hidden
}

func (b *book) Sheet(name string, reads bool) (*workbook.Sheet, error) {
	found := b.survey(name)
	if found != nil && found.err != nil {
		return nil, fmt.Errorf("sheet %s: %w", name, found.err)
	}
	if found != nil && found.sharedText > workbook.MaxUnpacked { // the library would copy a text for each of its cells
		return nil, workbook.TooMuchText(name)
	}
	rows, err := b.file.Rows(name)
	if found == nil || err != nil {
		return nil, fmt.Errorf("there is no sheet %q (sheets are %s)", name, strings.Join(b.file.GetSheetList(), ", "))
	}
	defer rows.Close()
	var all [][]string
	size := 0
	for rows.Next() {
		cells, err := rows.Columns(excelize.Options{RawCellValue: true})
		if err != nil {
			return nil, fmt.Errorf("sheet %s: %w", name, err)
		}
		all = append(all, cells)
		size += len(cells)
		if size > maxCells || len(all) > excelize.TotalRows {
			return nil, fmt.Errorf("sheet %s has more than %d cells or %d rows", name, maxCells, excelize.TotalRows)
		}
	}
	if err := rows.Error(); err != nil {
		return nil, err
	}
	showDates(all, found.dates)
	return workbook.NewSheet(name, all, found.merged, reads)
}
