package bench

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"

	verdicts "paxbank/client/judge/result"
	"paxbank/client/report"
	"paxbank/client/support/textfmt"
)

// However a benchmark ends, its exit code, junit.xml, report.md and --json have one verdict.

// ending is a result that is about to be stored and shown.
type ending struct {
	// stop takes back a pass, since the command has not come to its end.
	stop    func(why string)
	verdict func() string
	wasBusy bool // the machine, in some run
	// refuseSaving takes back a pass, since no limit can be met against a baseline from a busy machine.
	refuseSaving func()
	// files end with the two reports, so that these do not pass unless all others are written.
	files        []file
	screen, json func(io.Writer) error
}

// conclude stores and shows the result, and returns the exit code. code and cause say what has ended the command early.
func (e ending) conclude(env *Env, asJSON bool, code int, cause error) (int, error) {
	if code != exitPass && code != exitFail {
		e.stop(WhyStopped(cause))
	}
	if env.Save != nil && e.wasBusy && e.verdict() == Pass {
		e.refuseSaving()
	}
	withdraw := func(err error) {
		code, cause = exitInternal, errors.Join(cause, err)
		e.stop(err.Error())
		_ = writeFiles(env.Dir, e.files) // the command ends with an error anyway
	}

	if err := writeFiles(env.Dir, e.files); err != nil {
		withdraw(err)
	}
	if env.Save != nil && e.verdict() == Pass {
		if err := env.Save(); err != nil {
			withdraw(err)
		}
	}

	show := e.screen
	if asJSON {
		show = e.json
	}
	if err := show(env.Stdout); err != nil {
		withdraw(fmt.Errorf("printing: %w", err))
	}
	return cmp.Or(code, exitCodes[e.verdict()]), cause
}

// WhyStopped puts into words what has ended a command early. An interrupt has no error.
func WhyStopped(cause error) string {
	if cause == nil {
		return "the benchmark was interrupted"
	}
	return cause.Error()
}

// ending returns that of a single benchmark. before is its baseline, or nil.
func (r *Result) ending(before *Result) ending {
	return ending{
		stop: func(why string) { r.Stopped = why }, verdict: r.verdict, files: r.files(before), wasBusy: r.wasBusy(),
		screen: func(w io.Writer) error { return r.printBrief(w, before) }, json: r.json,
		refuseSaving: func() { r.NotSaved = true },
	}
}

func (s *sweep) ending() ending {
	return ending{
		stop: func(why string) { s.Stopped = why }, verdict: s.verdict, files: s.files(), screen: s.print, json: s.json,
		wasBusy: slices.ContainsFunc(s.results(), (*Result).wasBusy), refuseSaving: func() { s.NotSaved = true },
	}
}

func (r *costResult) ending() ending {
	stop := func(why string) {
		r.Problems = append(r.Problems, why)
		r.audited, r.Verdict = worse(r.audited, Unknown), worse(r.Verdict, Unknown)
	}
	return ending{stop: stop, verdict: func() string { return r.Verdict }, files: r.files(), screen: r.print, json: r.json}
}

// Summary is the result of a command that has none of this package's own: it has measured nothing, or a console.
type Summary struct {
	Verdict  string   `json:"verdict"`
	Problems []string `json:"problems,omitempty"`

	// The rest of report.md. All may be empty.
	Reason          string     `json:"-"` // follows the verdict
	Figures, Method []string   `json:"-"`
	Header          []string   `json:"-"`
	Rows            [][]string `json:"-"`
}

// VerdictOf returns the verdict that belongs to an exit code.
func VerdictOf(exitCode int) string {
	return cmp.Or(textfmt.If(exitCode == exitPass, "%s", Pass), textfmt.If(exitCode == exitFail, "%s", Fail), Unknown)
}

// Store writes report.md and junit.xml.
func (s *Summary) Store(dir string) error {
	return writeFiles(dir, []file{{MarkdownFile, s.markdown}, {junitFile, s.junit}})
}

func (s *Summary) markdown(w io.Writer) error {
	doc := report.NewDocument(w)
	doc.Heading(1, reportTitle)
	doc.Text(verdictLead + s.Verdict + enclosed(": ", cmp.Or(textfmt.If(len(s.Rows) == 0, "nothing was measured"), s.Reason), "") + ".")
	doc.Code(paragraphs(s.Problems...))
	for _, text := range slices.Concat(s.Method, s.Figures) {
		doc.Text(text)
	}
	doc.Table(s.Header, s.Rows)
	return doc.Err()
}

func (s *Summary) junit(w io.Writer) error {
	audit := report.Test{Class: "bench", Name: "audit", Verdict: verdicts.Verdict(s.Verdict), Message: paragraphs(s.Problems...)}
	return report.JUnitOf(w, "bench", []report.Test{audit})
}

// HasResult reports whether a directory has the figures of a benchmark, of a sweep or of the preset cost.
func HasResult(dir string) bool {
	return slices.ContainsFunc([]string{resultFile, sweepFile, costFile}, func(name string) bool {
		return exists(filepath.Join(dir, name))
	})
}
