// Package wording makes text of grades fit for one line, a column or a cell of a spreadsheet. It is pure.
package textfmt
