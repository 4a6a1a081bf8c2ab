package bench

import (
	"cmp"
	"io"
	"slices"
	"strings"

	verdicts "paxbank/client/judge/result"
	"paxbank/client/report"
	"paxbank/client/support/textfmt"
)

// The files for a project report and for a CI job. Both a benchmark and a sweep write them.
const (
	// MarkdownFile has the tables of the screen, the plot, and the method.
	MarkdownFile = "report.md"
	junitFile    = "junit.xml"

	benchPlotFile = "bench.svg"
	sweepPlotFile = "sweep.svg"

	reportTitle = "Throughput and latency"
	verdictLead = "Verdict: "
)

// markdown writes the report of a benchmark. before is a benchmark to compare with, or nil.
func (r *Result) markdown(w io.Writer, before *Result) error {
	doc := report.NewDocument(w)
	doc.Heading(1, reportTitle)
	doc.Text(verdictLead + r.cautionedVerdict() + ": " + strings.TrimSuffix(strings.Join(r.figures(), ", "), ".") + ".")

	sections := r.sections(screenStatistics)
	if before != nil {
		sections = append(sections, (&comparison{before, r}).section())
	}
	doc.Text(r.method().text())
	doc.Text(terms(sections, r))
	doc.Image("Throughput and latency over time", benchPlotFile)
	writeSections(doc, sections, r.remarks())
	doc.Code(r.lastFacts())
	return doc.Err()
}

// markdown writes the report of a sweep.
func (s *sweep) markdown(w io.Writer) error {
	doc := report.NewDocument(w)
	doc.Heading(1, s.headline())
	doc.Text(s.method().text())
	doc.Text(terms(s.sections(), s.results()...))
	doc.Image(s.headline(), sweepPlotFile)
	writeSections(doc, s.sections(), s.remarks())
	doc.Code(s.hangs())
	doc.Text(verdictLead + inWords(s.verdict()) + s.afterVerdict() + ".")
	return doc.Err()
}

// writeSections leaves out all advice, which is of no use to the readers of a project report.
func writeSections(doc *report.Document, sections []section, remarks []remark) {
	for _, s := range sections {
		doc.Heading(2, s.Title)
		doc.Table(s.Header, s.Rows)
		for line := range strings.Lines(s.Remark) {
			doc.Text(line)
		}
	}
	for _, r := range remarks {
		doc.Text(r.fact)
	}
}

func (r *Result) junit(w io.Writer) error { return report.JUnitOf(w, "bench", r.tests("bench")) }

func (s *sweep) junit(w io.Writer) error {
	var tests []report.Test
	for _, p := range s.Points {
		for _, t := range p.Result.tests("bench " + s.name(p)) {
			t.Message = s.locateLogs(p, t.Message)
			tests = append(tests, t)
		}
	}
	if s.isUnfinished() {
		why := cmp.Or(s.Stopped, "stopped") + s.afterVerdict()
		tests = append(tests, report.Test{Class: "bench", Name: "all values", Verdict: verdicts.Unknown, Message: why})
	}
	return report.JUnitOf(w, "bench", tests)
}

// tests returns the audit and each threshold, as a CI job shows them.
func (r *Result) tests(class string) []report.Test {
	audited := *r
	audited.Thresholds = nil
	why := slices.Concat(r.Problems, []string{r.Advice, r.Stopped}, beside(audited.verdict(), audited.cautions()))
	tests := []report.Test{{
		Class: class, Name: "audit", Verdict: verdicts.Verdict(audited.verdict()),
		Message: paragraphs(inWords(strings.ReplaceAll(strings.Join(nonEmpty(why), "; "), ".; ", ". ")), r.lastFacts()),
	}}
	return append(tests, thresholdTests(class, r.Thresholds)...)
}

func thresholdTests(class string, all []threshold) (tests []report.Test) {
	for _, t := range all {
		message := thresholdWords[t.Verdict] + textfmt.If(t.busy, " because the machine was busy") + ", got " + t.gotText() + enclosed(". ", t.advice, "")
		tests = append(tests, report.Test{Class: class, Name: "threshold " + t.Threshold, Verdict: verdicts.Verdict(t.Verdict), Message: message})
	}
	return tests
}
