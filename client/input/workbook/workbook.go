// Package workbook turns a sheet of an .xlsx file into the CSV text that package table reads, and positions in
// that text back into the addresses of cells.
//
// The file itself is read by package xlsx, which every program imports for that purpose, as with image/png. Its library
// is large, so the many tests that read no workbook do not link it.
package workbook

import "bytes"

// MaxUnpacked limits the unpacked size of a workbook, and the text of a sheet, in bytes.
const MaxUnpacked = 64 << 20

// Is reports whether data begins like a workbook, which is a zip archive.
func Is(data []byte) bool { return bytes.HasPrefix(data, []byte("PK\x03\x04")) }

// Book is an open workbook. All of it is in memory, so there is nothing to close.
type Book interface {
	// Sheets returns the names of the sheets that have rows or are damaged.
	Sheets() (visible, hidden []string)
	// Sheet converts a sheet with NewSheet.
	Sheet(name string, reads bool) (*Sheet, error)
}

// Open reads a workbook. Importing package xlsx sets it.
var Open = func([]byte) (Book, error) { panic("this program does not import client/input/workbook/xlsx") }
