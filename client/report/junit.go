package report

import (
	"cmp"
	"encoding/xml"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"paxbank/client/judge/result"
	"paxbank/client/support/textfmt"
)

// The elements of JUnit XML, as defined by Jenkins and Surefire.
type (
	junitSuites struct {
		XMLName  xml.Name     `xml:"testsuites"`
		Name     string       `xml:"name,attr"`
		Time     string       `xml:"time,attr"` // seconds
		Tests    int          `xml:"tests,attr"`
		Failures int          `xml:"failures,attr"`
		Errors   int          `xml:"errors,attr"`
		Suites   []junitSuite `xml:"testsuite"`
	}
	junitSuite struct {
		Name       string          `xml:"name,attr"`
		Tests      int             `xml:"tests,attr"`
		Failures   int             `xml:"failures,attr"`
		Errors     int             `xml:"errors,attr"`
		Skipped    int             `xml:"skipped,attr"`
		Time       string          `xml:"time,attr"`
		Timestamp  string          `xml:"timestamp,attr,omitempty"` // UTC
		Properties []junitProperty `xml:"properties>property"`
		Cases      []junitCase     `xml:"testcase"`
	}
	junitProperty struct {
		Name  string `xml:"name,attr"`
		Value string `xml:"value,attr"`
	}
	junitCase struct {
		Name      string       `xml:"name,attr"`
		ClassName string       `xml:"classname,attr"`
		Time      string       `xml:"time,attr"`
		Error     *junitDefect `xml:"error"`
		Failure   *junitDefect `xml:"failure"`
		Skipped   *junitSkip   `xml:"skipped"`
	}
	junitSkip struct {
		Message string `xml:"message,attr"`
	}
	junitDefect struct {
		Message string `xml:"message,attr"`
		Type    string `xml:"type,attr"`
		Text    string `xml:",chardata"`
	}
)

// maxReason has room for the output that is kept of a failed build, whose end has the error.
const maxReason = 256 << 10

// JUnit writes the grade as JUnit XML, with a test suite for each section and a test case for
// each check. A check that failed is a failure. One that is unknown or was not run is an
// error, since it does not show that the implementation is wrong. Some readers count "skipped"
// as a success, so it is used only for what costs nothing: a fault that did not happen.
func JUnit(w io.Writer, g *Grade) error {
	out := junitSuites{Name: g.title(), Time: seconds(g.Duration)}
	firstNotRun := slices.IndexFunc(g.Sections, func(s Section) bool { return s.notRun() })
	for i := range g.Sections {
		s := g.junitSuite(i)
		if i == firstNotRun && g.Submission == "" { // only once, since the reason may quote a whole build
			s.addToError(lines(g.Note, maxReason))
		}
		out.Tests += s.Tests
		out.Failures += s.Failures
		out.Errors += s.Errors
		out.Suites = append(out.Suites, s)
	}
	return out.write(w)
}

// Test is a check of a command that has no grade, such as a threshold of a benchmark.
type Test struct {
	Class, Name string
	Verdict     result.Verdict
	Message     string // says why it did not pass
}

// JUnitOf writes some tests as one suite, with failures and errors as in JUnit.
func JUnitOf(w io.Writer, name string, tests []Test) error {
	s := junitSuite{Name: name, Time: seconds(0)}
	for _, t := range tests {
		defect := &junitDefect{Message: oneLine(t.Message, maxName), Type: string(t.Verdict), Text: lines(t.Message, maxMessage)}
		s.add(junitCase{Name: oneLine(t.Name, maxName), ClassName: oneLine(t.Class, maxName)}, defect, t.Verdict)
	}
	out := junitSuites{Name: name, Time: s.Time, Tests: s.Tests, Failures: s.Failures, Errors: s.Errors, Suites: []junitSuite{s}}
	return out.write(w)
}

// add adds a test case. It gets the defect unless it has passed.
func (s *junitSuite) add(c junitCase, d *junitDefect, v result.Verdict) {
	c.Time = seconds(0)
	switch v {
	case result.Pass:
	case result.Fail:
		c.Failure = d
		s.Failures++
	default:
		c.Error = d
		s.Errors++
	}
	s.Tests++
	s.Cases = append(s.Cases, c)
}

func (s *junitSuites) write(w io.Writer) error {
	text, err := xml.MarshalIndent(s, "", " ")
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(w, "%s%s\n", xml.Header, text)
	return err
}

func (g *Grade) junitSuite(i int) junitSuite {
	s := &g.Sections[i]
	out := junitSuite{Name: oneLine(s.titledName(), maxName), Time: seconds(s.Duration)}
	if !g.Started.IsZero() {
		out.Timestamp = g.Started.UTC().Format("2006-01-02T15:04:05")
	}
	for _, p := range [][2]string{{"testset", s.TestSet}, {"verdict", string(s.Verdict)}, {"score", points(s.Score)}, {"max_score", points(s.Max)}, {"containment", g.Containment}, {"bank", g.Bank}} {
		if p[1] != "" {
			out.Properties = append(out.Properties, junitProperty{p[0], oneLine(p[1], maxName)})
		}
	}
	if measured := cmp.Or(s.Setting, g.Setting); measured != "" {
		out.Properties = append(out.Properties, junitProperty{"setting", oneLine(measured, maxMessage)})
	}
	class := oneLine(s.Name, maxName)               // without the title, so that a test keeps its history when that changes
	if g.Submission == "" && s.TestSet == g.Suite { // every test set has a "Set 1", and readers keep one test of a class and name
		class = oneLine(s.TestSet, maxName) + ": " + class
	}
	seen := map[string]int{}
	add := func(name string, d *junitDefect, v result.Verdict) {
		name = oneLine(name, maxName)
		if seen[name]++; seen[name] > 1 { // readers merge tests with the same name
			name = fmt.Sprintf("%s #%d", name, seen[name])
		}
		out.add(junitCase{Name: name, ClassName: class}, d, v)
	}
	explained := false
	for j := range s.Sets {
		set := &s.Sets[j]
		if set.Skipped { // it has no check to report
			continue
		}
		if title := set.title(); title != "" && set.Repeat <= 1 {
			out.Properties = append(out.Properties, junitProperty{fmt.Sprintf("title of set %d", set.Set), title})
		}
		prefix := ""
		if len(s.Sets) > 1 {
			prefix = fmt.Sprintf("set %d ", set.Set)
		}
		if set.Repeat > 0 {
			prefix += fmt.Sprintf("run %d ", set.Repeat)
		}
		if passedWithoutFault(&set.SetVerdict) {
			add(prefix+"fault", nil, result.Pass)
			why := strings.Join(textfmt.NonEmpty("passed "+withoutItsFault, set.about()), ": ")
			out.Cases[len(out.Cases)-1].Skipped = &junitSkip{oneLine(why, maxMessage)}
			out.Skipped++
		}
		for k := range set.Checks {
			c := &set.Checks[k]
			v, counts := s.counts(c)
			if !counts {
				continue
			}
			explained = explained || v == s.Verdict
			add(prefix+c.Demand(), junitOf(c), v)
		}
	}
	// If no check explains the verdict of the section (not run, not built, too slow), add a
	// test case for the section itself. Otherwise the section would appear to have passed.
	if !explained {
		add(s.Name, &junitDefect{Message: oneLine(firstLine(s.Note, s.Output, string(s.Verdict)), maxName), Type: string(s.Verdict), Text: s.text(false)}, s.Verdict)
	}
	return out
}

// addToError adds a paragraph to the errors of a suite.
func (s *junitSuite) addToError(text string) {
	for _, c := range s.Cases {
		if c.Error != nil {
			c.Error.Text = strings.TrimSpace(c.Error.Text + "\n\n" + text)
		}
	}
}

func junitOf(c *result.Check) *junitDefect {
	text := c.Message
	if c.FirstDifference != "" {
		text += "\nfirst difference: " + c.FirstDifference
	}
	return &junitDefect{
		Message: oneLine(firstLine(whatWasSeen(c)), maxName),
		Type:    oneLine(c.Source+" "+c.Check, maxName), Text: lines(text, maxMessage),
	}
}

// whatWasSeen returns the message of a check, below a line with both values if the check shows them.
func whatWasSeen(c *result.Check) string {
	return strings.TrimSpace(textfmt.If(c.ShowsValues(), "want %s, got %s\n", orDash(c.Expected), orDash(c.Actual)) + c.Message)
}

// firstLine returns the first line of the first text that is not empty.
func firstLine(texts ...string) string {
	for _, t := range texts {
		if line, _, _ := strings.Cut(strings.TrimSpace(t), "\n"); line != "" {
			return line
		}
	}
	return ""
}

// seconds formats a duration as JUnit's attributes require: in seconds with three decimals.
func seconds(d time.Duration) string { return fmt.Sprintf("%.3f", d.Seconds()) }
