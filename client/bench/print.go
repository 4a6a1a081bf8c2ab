package bench

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"

	"paxbank/client/input/setting"
	"paxbank/client/support/textfmt"
)

// print writes the settings and the result as tables, and compares it with an earlier one, if there is one.
func (r *Result) print(w io.Writer, before *Result) error {
	p := &printer{w: w}
	p.table("", settingsHeader, r.Settings.rows())
	r.printResult(p, before, allStatistics)
	return p.err
}

// printBrief writes the result without the settings, which are in the files, and compares it
// with an earlier one, if there is one.
func (r *Result) printBrief(w io.Writer, before *Result) error {
	p := &printer{w: w}
	p.line("%s", r.Settings.setting())
	r.printResult(p, before, screenStatistics)
	return p.err
}

func (r *Result) printResult(p *printer, before *Result, columns []statistic) {
	for _, s := range r.sections(columns) {
		p.section(s)
	}
	if before != nil {
		p.section((&comparison{before, r}).section())
	}
	p.line("")
	for _, text := range sentences(r.remarks()) {
		p.line("%s", text)
	}
	if facts := r.hang(); facts != "" {
		p.line("\n%s", facts)
	}
	p.line("\n%s", r.closing())
}

var settingsHeader = []string{"Setting", "Value"}

// shown returns the position of the run at the top level.
func (r *Result) shown() int { return max(slices.Index(r.Runs, r.Run), 0) }

// printer writes to w and keeps the first error.
type printer struct {
	w   io.Writer
	err error
}

func (p *printer) line(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	if s, ok := p.w.(interface{ Wrap(string) string }); ok {
		text = s.Wrap(text)
	}
	if p.err == nil {
		_, p.err = fmt.Fprintln(p.w, text)
	}
}

func (p *printer) section(s section) {
	if s.narrow {
		s.Header = wrapped(s.Header)
	}
	p.table(s.Title, s.Header, s.Rows)
	if text := s.Below(); text != "" {
		p.line("%s", text)
	}
}

func (p *printer) table(title string, header []string, rows [][]string) {
	if len(rows) == 0 {
		return
	}
	if title != "" {
		p.line("\n%s", title)
	}
	if p.err == nil {
		p.err = table(p.w, header, rows)
	}
}

func (s *Settings) rows() [][]string {
	rows := append(s.setting().Rows(), []string{"commit", orUnknown(s.Commit)})
	for _, line := range s.Mapping {
		rows = append(rows, []string{"mix", line})
	}
	return rows
}

// load returns the workload in one line.
func (s *Settings) load() string { return s.operations() + ", " + s.pressure() }

// operations says what the load consists of.
func (s *Settings) operations() string {
	text := s.Mix
	if s.Preset != "" {
		text = s.Preset + ": " + text
	}
	if s.CrossPercent > 0 {
		text += fmt.Sprintf(", %g %% of the transfers across clusters", s.CrossPercent)
	}
	return text + setting.Skew(s.Skew, s.Hot)
}

// pressure says how hard the load drives the bank.
func (s *Settings) pressure() string {
	switch {
	case s.TargetPerS > 0:
		return textfmt.Number(s.TargetPerS) + " operations/s"
	case s.Clients*s.Inflight == 1:
		return "1 operation in flight"
	case s.Transactions > 1 && s.Transactions < int64(s.Clients*s.Inflight):
		return "all " + textfmt.Thousands(s.Transactions) + " operations sent at once"
	}
	return textfmt.Thousands(int64(s.Clients*s.Inflight)) + " operations in flight"
}

// perClient says how the operations in flight come about, where that is not plain.
func (s *Settings) perClient() string {
	spread := s.TargetPerS == 0 && s.Transactions == 0 && s.Clients > 1 && s.Inflight > 1
	return textfmt.If(spread, "%s", fmt.Sprintf(" (%d clients × %s)", s.Clients, textfmt.Thousands(int64(s.Inflight))))
}

func orUnknown(s string) string { return cmp.Or(s, "not known") }

// optional formats a value; "" if it is missing.
func optional(v *float64, show func(float64) string) string {
	if v == nil {
		return ""
	}
	return show(*v)
}

func tenths(v float64) string  { return strconv.FormatFloat(v, 'f', 1, 64) }
func percent(v float64) string { return fmt.Sprintf("%.1f %%", 100*v) }
