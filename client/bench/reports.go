package bench

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"paxbank/client/input/setting"
	verdicts "paxbank/client/judge/result"
	"paxbank/client/report"
	"paxbank/client/support/textfmt"
)

// The files for a project report and for a CI job. Both a benchmark and a sweep write them.
const (
	// MarkdownFile has the tables of the screen, the plot, and a sentence on the method.
	MarkdownFile = "report.md"
	junitFile    = "junit.xml"

	benchPlotFile = "bench.svg"
	sweepPlotFile = "sweep.svg"
)

// markdown writes the report of a benchmark. before is a benchmark to compare with, or nil.
func (r *Result) markdown(w io.Writer, before *Result) error {
	doc := report.NewDocument(w)
	doc.Heading(1, "Throughput and latency")
	doc.Text(capitalized(r.cautionedVerdict()) + ": " + strings.Join(r.figures(), ", ") + ".")
	doc.Text(method(r.Settings.load(), r.Settings.setting(), r))
	doc.Image("Throughput and latency over time", benchPlotFile)

	sections := r.sections(screenStatistics)
	if before != nil {
		sections = append(sections, (&comparison{before, r}).section())
	}
	writeSections(doc, sections, r.remarks())
	return doc.Err()
}

// markdown writes the report of a sweep.
func (s *sweep) markdown(w io.Writer) error {
	doc := report.NewDocument(w)
	doc.Heading(1, s.headline())
	doc.Text("For each row, " + method(s.workload(), s.common(), s.results()...))
	doc.Image(s.headline(), sweepPlotFile)
	writeSections(doc, []section{s.section()}, append(s.remarks(), "Verdict: "+inWords(s.verdict())+s.afterVerdict()+"."))
	return doc.Err()
}

func writeSections(doc *report.Document, sections []section, remarks []string) {
	for _, s := range sections {
		doc.Heading(2, s.Title)
		doc.Table(s.Header, s.Rows)
		// A remark has one sentence or more in a paragraph. Only advice goes on in a line of flags.
		writeFacts(doc, strings.Split(strings.ReplaceAll(s.Remark, "\n--", " --"), "\n"))
	}
	writeFacts(doc, remarks)
}

// advice matches a sentence that tells the user what to run next.
var advice = regexp.MustCompile(`^(?:Raise|Lower|Try|Set|Add|Measure|To|For|That takes) `)

// writeFacts writes paragraphs without their advice, which is of no use to the readers of a project report.
func writeFacts(doc *report.Document, paragraphs []string) {
	for _, text := range paragraphs {
		sentences := strings.SplitAfter(strings.ReplaceAll(text, idleAdvice, ""), ". ")
		if facts := strings.Join(slices.DeleteFunc(sentences, advice.MatchString), ""); facts != "" {
			doc.Text(strings.TrimSpace(facts))
		}
	}
}

// method says in one sentence how some results with the same bank and the same length were measured.
func method(load string, bank setting.Description, results ...*Result) string {
	s := &results[0].Settings
	bank.Load = ""
	unchecked := slices.ContainsFunc(results, func(r *Result) bool { return r.Verdict != Pass && r.MoneyOK == nil })
	return "paxbank measured " + s.length() + when(s.WarmupSeconds > 0, fmt.Sprintf(" after a warm-up of %g s", s.WarmupSeconds)) +
		" (" + load + ")" + when(toReport(results...) == &underLightLoad, ", then a light load of one operation at a time,") +
		" on a fresh bank (" + bank.String() + "; machine: " + orUnknown(s.Host) + ")" + when(!unchecked, ", and checked the balances afterwards") + "."
}

// length says how much was measured, as in "the median of 6 runs of 10 s".
func (s *Settings) length() string {
	runs := cmp.Or(when(s.Repeat > 1, fmt.Sprintf("the median of %d runs", s.Repeat)), "one run")
	each := cmp.Or(when(s.Transactions > 0, textfmt.Thousands(s.Transactions)+" operations"), fmt.Sprintf("%g s", s.DurationSeconds))
	return runs + " of " + each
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
	if len(s.Points) < s.size() {
		tests = append(tests, report.Test{Class: "bench", Name: "all values", Verdict: verdicts.Unknown, Message: "stopped" + s.afterVerdict()})
	}
	return report.JUnitOf(w, "bench", tests)
}

// tests returns the audit and each threshold, as a CI job shows them.
func (r *Result) tests(class string) []report.Test {
	audited := *r
	audited.Thresholds = nil
	tests := []report.Test{{
		Class: class, Name: "audit", Verdict: verdicts.Verdict(audited.verdict()),
		Message: inWords(strings.Join(slices.Concat(r.Problems, beside(audited.verdict(), audited.cautions())), "; ")),
	}}
	return append(tests, thresholdTests(class, r.Thresholds)...)
}

func thresholdTests(class string, all []threshold) (tests []report.Test) {
	for _, t := range all {
		message := thresholdWords[t.Verdict] + when(t.busy, " because the machine was busy") + ", got " + t.gotText()
		tests = append(tests, report.Test{Class: class, Name: "threshold " + t.Threshold, Verdict: verdicts.Verdict(t.Verdict), Message: message})
	}
	return tests
}

// StoreUnmeasured writes the junit.xml of a benchmark that has no result.
func StoreUnmeasured(dir, why string) error {
	tests := []report.Test{{Class: "bench", Name: "audit", Verdict: verdicts.Unknown, Message: why}}
	return writeFiles(dir, []file{{junitFile, func(w io.Writer) error { return report.JUnitOf(w, "bench", tests) }}})
}

// Unmeasured reports whether a directory has no other result than that of StoreUnmeasured.
func Unmeasured(dir string) bool {
	has := func(name string) bool {
		_, err := os.Stat(filepath.Join(dir, name))
		return err == nil
	}
	return has(junitFile) && !slices.ContainsFunc([]string{"bench.json", "sweep.json", costFile, PageFile}, has)
}
