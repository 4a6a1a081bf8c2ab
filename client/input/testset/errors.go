package testset

import (
	"cmp"
	"fmt"
	"slices"
	"unicode/utf8"

	"paxbank/client/input/table"
	"paxbank/client/support/textfmt"
)

// Error is an error or a warning about a test set or an expected file.
type Error struct {
	File         string
	Line, Column int // from 1; columns count characters, as editors do
	Text         string
	// Warning is set if the file can be used anyway.
	Warning bool
	// More, when it is not 0, is the number of further errors that are not listed. The
	// position is that of the first one.
	More int
}

func (e Error) Error() string {
	kind := ""
	if e.Warning {
		kind = "warning: "
	}
	return fmt.Sprintf("%s:%d:%d: %s%s", e.File, e.Line, e.Column, kind, e.Text)
}

// Errors contains all errors of a file, in file order.
type Errors []Error

// Error returns one line for each error.
func (e Errors) Error() string { return joinTexts(e, "\n", Error.Error) }

// MaxErrors and MaxWarnings limit the listed errors and warnings of a file. Only the number
// of the others is reported: many errors usually have the same cause.
const (
	MaxErrors   = 20
	MaxWarnings = 1000
)

// diagnostics collects the errors and warnings of a file.
type diagnostics struct {
	file         string
	errors       Errors
	wrong        int // errors, listed or not
	warnings     Errors
	commentedSet place // the first comment that could be a set, such as #3,(7)
	bare         bool  // there was a warning about transfers without parentheses
	levelled     bool  // and one about transfers with a consistency level
	stored       bool  // the file was accepted once, so what is ambiguous is only warned of
	// scanner is that of the file, once it is open.
	scanner *table.Scanner
	// scan is set by ScanExpected.
	scan *expectedScan
}

// Error and Warn make diagnostics a table.Reporter.
func (d *diagnostics) Error(at place, format string, args ...any) {
	if d.scanner != nil {
		if flawAt, message := d.scanner.NotUTF8(at.Line); message != "" {
			at, format, args = flawAt, "%s", []any{message}
		}
	}
	d.wrong++
	d.errors = d.list(d.errors, MaxErrors, false, at, format, args)
}

func (d *diagnostics) Warn(at place, format string, args ...any) {
	d.warnings = d.list(d.warnings, MaxWarnings, true, at, format, args)
}

// list appends an error or a warning to a list or, beyond most, only counts it.
func (d *diagnostics) list(list Errors, most int, warning bool, at place, format string, args []any) Errors {
	if len(list) <= most {
		list = append(list, d.make(at, format, args))
		list[len(list)-1].Warning = warning
	}
	if len(list) > most {
		list[most].count(1)
	}
	return list
}

func (e *Error) count(more int) {
	e.More += more
	kind := "error"
	if e.Warning {
		kind = "warning"
	}
	e.Text = "and " + textfmt.Count(e.More, "more "+kind)
}

// Join merges lists of errors, or of warnings, about one file in file order, and limits the
// result to most.
func Join(most int, lists ...Errors) Errors {
	var all Errors
	var more *Error
	for _, e := range sorted(slices.Concat(lists...)) {
		if e.More <= 0 && len(all) != most {
			all = append(all, e)
			continue
		}
		more = cmp.Or(more, &Error{File: e.File, Line: e.Line, Column: e.Column, Warning: e.Warning})
		more.count(max(e.More, 1))
	}
	if more != nil {
		all = append(all, *more)
	}
	return all
}

func (d *diagnostics) make(at place, format string, args []any) Error {
	if format != "%s" { // otherwise the argument is a complete message
		args = clip(args)
	}
	return Error{File: d.file, Line: at.Line, Column: at.Column, Text: fmt.Sprintf(format, args...)}
}

// sorted sorts errors in file order, and drops repetitions.
func sorted(list Errors) Errors {
	slices.SortStableFunc(list, func(a, b Error) int {
		return cmp.Or(cmp.Compare(a.Line, b.Line), cmp.Compare(a.Column, b.Column))
	})
	return slices.Compact(list)
}

// clipRunes is the maximum length of a quoted text in a message. Without a limit, a missing
// quote could put the rest of the file into it.
const clipRunes = 200

func clip(args []any) []any {
	out := slices.Clone(args)
	for i, a := range out {
		if s, ok := a.(string); ok && utf8.RuneCountInString(s) > clipRunes {
			out[i] = fmt.Sprintf("%.*s…", clipRunes, s)
		}
	}
	return out
}
