// Package workbook turns a sheet of an .xlsx file into the CSV text that package table reads, and positions in
// that text back into the addresses of cells.
package workbook

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/xuri/excelize/v2"
)

// maxUnpacked limits the unpacked size of a workbook, and the text of a sheet, in bytes.
const maxUnpacked = 64 << 20

// Is reports whether data begins like a workbook, which is a zip archive.
func Is(data []byte) bool { return bytes.HasPrefix(data, []byte("PK\x03\x04")) }

// Book is an open workbook.
type Book struct {
	file     *excelize.File
	formulas bool // some cell has one; looking them up is slow
}

// Open reads a workbook. All of it is in memory, so there is nothing to close.
func Open(data []byte) (*Book, error) {
	f, err := excelize.OpenReader(bytes.NewReader(data), excelize.Options{RawCellValue: true, UnzipSizeLimit: maxUnpacked, UnzipXMLSizeLimit: maxUnpacked})
	if err != nil {
		return nil, fmt.Errorf("not an .xlsx workbook of at most %d MiB unpacked (save it as CSV): %w", maxUnpacked>>20, err)
	}
	b := &Book{file: f}
	f.Pkg.Range(func(_, part any) bool {
		xml, _ := part.([]byte)
		b.formulas = bytes.Contains(xml, []byte("</f>"))
		return !b.formulas
	})
	return b, nil
}

// Sheets returns the names of the visible sheets that have rows.
func (b *Book) Sheets() []string {
	return slices.DeleteFunc(b.file.GetSheetList(), func(name string) bool {
		visible, _ := b.file.GetSheetVisible(name)
		rows, err := b.file.Rows(name)
		if err != nil {
			return true // a chart
		}
		defer rows.Close()
		return !visible || !rows.Next()
	})
}

// Sheet is a sheet as CSV, with one line for each row.
type Sheet struct {
	Name   string
	CSV    []byte
	starts [][]int32 // by row: the column of the text at which each cell begins
}

var (
	negative = regexp.MustCompile(`^-([0-9]+)$`)
	computed = regexp.MustCompile(`^-?[0-9]+\.[0-9]{12,}$|^-?[0-9](?:\.[0-9]+)?E[+-]?[0-9]{1,2}$`)
	wrapped  = regexp.MustCompile(`([,;(\[])\s*\n\s*`)
	breaks   = regexp.MustCompile(`\s*\n\s*`)
)

// Sheet converts a sheet. With reads, -1002 becomes the (1002) that was typed.
func (b *Book) Sheet(name string, reads bool) (*Sheet, error) {
	rows, err := b.file.Rows(name)
	if err != nil {
		return nil, fmt.Errorf("there is no sheet %q (sheets are %s)", name, strings.Join(b.file.GetSheetList(), ", "))
	}
	defer rows.Close()
	s, width := &Sheet{Name: name}, 0
	for rows.Next() {
		cells, err := rows.Columns(excelize.Options{RawCellValue: true})
		if err == nil {
			err = b.calculated(name, len(s.starts)+1, cells)
		}
		if err != nil {
			return nil, fmt.Errorf("sheet %s: %w", name, err)
		}
		width = max(width, len(cells)) // programs that read the text themselves expect all columns
		if !s.add(append(cells, make([]string, width-len(cells))...), reads) || len(s.starts) > excelize.TotalRows {
			return nil, fmt.Errorf("sheet %s has more than %d MiB of text or %d rows", name, maxUnpacked>>20, excelize.TotalRows)
		}
	}
	return s, rows.Error()
}

// calculated reports a formula that was saved without its result, and would pass for an empty cell.
func (b *Book) calculated(sheet string, row int, cells []string) error {
	for i, text := range cells {
		if text != "" || !b.formulas {
			continue
		}
		at, _ := excelize.CoordinatesToCellName(i+1, row)
		if formula, _ := b.file.GetCellFormula(sheet, at); formula != "" && !strings.Contains(formula, `""`) {
			return fmt.Errorf("the formula in %s has no saved result (open and save the file in a spreadsheet)", at)
		}
	}
	return nil
}

// add appends a row, and reports whether the text is within its limit.
func (s *Sheet) add(cells []string, reads bool) bool {
	starts, column := make([]int32, len(cells)), 1
	for i, text := range cells {
		if strings.Contains(text, "\n") {
			text = breaks.ReplaceAllString(wrapped.ReplaceAllString(strings.TrimSpace(text), "$1 "), "; ")
		}
		if strings.ContainsAny(text, ".E") && computed.MatchString(text) {
			text = displayed(text)
		}
		if reads && strings.HasPrefix(text, "-") {
			text = negative.ReplaceAllString(text, "($1)")
		}
		// Outside of quotes, a bracket that is not closed would take in the next cells.
		if strings.ContainsAny(text, ",;\t\"") || strings.ContainsAny(text, "([{") && !strings.ContainsAny(text[len(text)-1:], ")]}") {
			text = `"` + strings.ReplaceAll(text, `"`, `""`) + `"`
		}
		if i > 0 {
			s.CSV = append(s.CSV, ',')
		}
		if s.CSV = append(s.CSV, text...); len(s.CSV) > maxUnpacked {
			return false
		}
		starts[i], column = int32(column), column+utf8.RuneCountInString(text)+1
	}
	s.CSV, s.starts = append(s.CSV, '\n'), append(s.starts, starts)
	return true
}

// displayed rounds a stored number to the 15 digits that spreadsheets show: 0.1*30 is stored as 3.0000000000000004.
func displayed(number string) string {
	v, _ := strconv.ParseFloat(number, 64) // it matches computed
	v, _ = strconv.ParseFloat(strconv.FormatFloat(v, 'g', 15, 64), 64)
	return strconv.FormatFloat(v, 'f', -1, 64)
}

// Address returns the cell at a position of the text, such as Tests!B4.
func (s *Sheet) Address(line, column int) string {
	cell := 1
	if line >= 1 && line <= len(s.starts) {
		cell, _ = slices.BinarySearch(s.starts[line-1], int32(column+1))
	}
	at, _ := excelize.CoordinatesToCellName(max(cell, 1), max(line, 1))
	return s.Name + "!" + at
}
