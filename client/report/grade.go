package report

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"paxbank/client/input/testset"
	"paxbank/client/judge"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/record/speed"
	"paxbank/client/support/escape"
	"paxbank/client/support/textfmt"
)

// Grade is the result of one run of a test set, or of one submission that was graded by a
// suite. Gradescope, JUnit, Annotations, Markdown and HTML render it.
type Grade struct {
	Submission string // "" for a run of a test set
	Suite      string // the suite, or the test set of a single run
	Bank       string // what was run, or ""
	Setting    string // what a single run has measured, or ""
	Command    string // the command line of a single run, or ""
	Course     string // the course of a single run, or ""
	Version    string // of the paxbank that ran it, or ""
	Started    time.Time
	Duration   time.Duration
	Verdict    result.Verdict
	Score, Max float64  // of all sections; computed by Total
	Override   *float64 // the score, if staff have set it
	Sections   []Section
	// Leaderboard is empty unless everything passed, since the speed of a wrong
	// implementation means nothing.
	Leaderboard []Metric
	// LeaderboardNote says what its figures mean, if that is not the speed of the bank.
	LeaderboardNote string
	// Containment describes the sandbox of the submission, or that there was none; "" if
	// this is not known.
	Containment string
	// Compilers names those that the submission got, with their versions, or is "".
	Compilers string
	// MachineFactor is how much slower the machine was than the reference. Deadlines were
	// multiplied by it. It is 0 if it was not measured.
	MachineFactor float64
	// Note is the reason why the grading is incomplete (interrupted, budget spent).
	Note string
	// ForStudents leaves out advice that only staff can follow.
	ForStudents bool
	// ClassPage is the URL of the class page. Only the page for staff has it, which then says that it is not for students.
	ClassPage string
	// PageDir is the directory of a page for staff, which links to the logs below it.
	PageDir string
	// ToRun leads from the page of an attempt to the run directory, which has the logs.
	ToRun string
}

// Visibility specifies when students can see a section, as defined by Gradescope.
type Visibility string

// The visibilities. "" means Visible.
const (
	Visible        Visibility = "visible"
	Hidden         Visibility = "hidden"
	AfterDueDate   Visibility = "after_due_date"
	AfterPublished Visibility = "after_published"
)

// Section is a part of the grade with its own points: a set of a run, or a section of a
// suite.
type Section struct {
	Name string
	// Number is a section number, such as "2" or "2.1"; "" means its position, from 1.
	Number     string
	TestSet    string // file, as specified by the user
	Line       int    // first line in the test set, or 0
	Setting    string // what was measured, if the grade has no Setting for all sections
	Visibility Visibility
	Verdict    result.Verdict
	Score, Max float64 // points
	// NotGraded: there is no result, for a reason that is not the implementation's fault.
	// This is no score of 0: totals leave the section out.
	NotGraded bool
	// Output is a text for the student, which precedes the results of the checks.
	Output string
	// Note is the reason why there are no further results, such as NotRun.
	Note string
	// NotReached: the run or the grading has not come to the section.
	NotReached bool
	Duration   time.Duration
	Sets       []GradedSet
}

// GradedSet is one set that was run for a section.
type GradedSet struct {
	result.SetVerdict
	Line   int         // in the test set
	Repeat int         // number of the run, from 1, if there are several; 0 otherwise
	Result *record.Set // nil if its tables are not to be included
	// Note describes the run if there were several.
	Note string
	// Earlier are the attempts of the set that do not count.
	Earlier []record.Attempt
	// Findings are the mistakes; nil means those of the verdict. See result.Findings.
	Findings []result.Finding
	// Again has the commands for a shell that repeat the set, or is "".
	Again string
	// Dir is the run directory, or "". HTML reads from its logs what a console printed around the
	// lines that the checks quote.
	Dir string
	// Before are the sets that ran before Result.
	Before []record.Set
}

// Metric is one column of a leaderboard.
type Metric struct {
	Name  string
	Value float64
	// Ascending: the smallest value ranks first.
	Ascending bool
}

// NotRun is the note of a section that has not been started. It has no points until then.
const NotRun = "not run yet"

// endOfRun names the section that is no set, and says why a run has not passed.
const endOfRun = "End of the run"

// cutOff is the note for a run whose history has no end.
const cutOff = "the run was cut off, so sets may be missing"

// Planned is a set that will be run, with its points.
type Planned struct {
	Set, Line int
	Max       float64
}

// Passed reports whether the section passed. Unknown is not a pass.
func (s *Section) Passed() bool { return s.Verdict == result.Pass }

// counts returns the verdict of a check as it applies to the section, and false if the check
// is to be ignored. A section of several runs can pass although checks failed in some of
// them. A check is therefore never reported as more severe than the section's verdict.
func (s *Section) counts(c *result.Check) (v result.Verdict, ok bool) {
	switch {
	case s.Passed() && c.Verdict != result.Pass:
		return "", false
	case s.Verdict == result.Unknown && c.Verdict == result.Fail:
		return result.Unknown, true
	}
	return c.Verdict, true
}

// Total computes the points and the verdict of the grade from its sections. Sections that
// were not graded have no influence on the points, but the verdict is not pass. A grade
// without sections is unknown.
func (g *Grade) Total() {
	sets := make([]result.SetVerdict, len(g.Sections))
	for i := range g.Sections {
		s := &g.Sections[i]
		sets[i] = result.SetVerdict{Verdict: s.Verdict, Score: s.Score, MaxScore: s.Max}
		if s.NotGraded {
			sets[i] = result.SetVerdict{Verdict: result.Unknown}
		}
	}
	all := judge.Combine(sets)
	g.Verdict, g.Score, g.Max = all.Verdict, all.Score, all.MaxScore
}

// FromRun returns the grade of a run, with a section for each set. verdicts[i] is the verdict
// of run.Sets[i]. Planned sets that have not been run are sections without points.
func FromRun(run *record.Run, verdicts []result.SetVerdict, planned ...Planned) *Grade {
	g := &Grade{Suite: run.TestSet, Bank: run.Bank, Setting: run.Setting().String(), Started: run.Started, Containment: run.Containment}
	g.Version, g.Course = run.Version, run.Course
	if len(run.Args) > 0 {
		g.Command = escape.CommandLine(append([]string{"paxbank"}, run.Args...))
	}
	section := func(set, line int) Section {
		return Section{Name: setName(set), Number: fmt.Sprint(set), TestSet: run.TestSet, Line: line, Verdict: result.Unknown}
	}
	done := map[int]bool{}
	for i := range run.Sets {
		r := &run.Sets[i]
		v := verdictAt(run, verdicts, i)
		s := section(r.Set.Number, r.Set.Line)
		s.Verdict, s.Score, s.Max, s.Duration = v.Verdict, v.Score, v.MaxScore, r.Ended-r.Started
		s.Sets = []GradedSet{{SetVerdict: v, Line: r.Set.Line, Result: r, Earlier: r.Earlier, Before: run.Sets[:i]}}
		if v.Verdict != result.Pass && !r.Skipped {
			s.Sets[0].Again = again(run, i, judge.NeedsSetsBefore(&v))
		}
		if r.Skipped {
			s.Note = "skipped"
		}
		g.Sections = append(g.Sections, s)
		g.Duration = max(g.Duration, r.Ended)
		done[r.Set.Number] = true
	}
	missing := NotRun
	switch {
	case run.NodesFailed != "":
		g.Note, missing = run.NodesFailed, "not run: "+oneLine(nodesFailed(run), maxName)
	case run.Interrupted:
		g.Note, missing = "interrupted", "not run: interrupted"
	case run.Error != "":
		g.Note, missing = run.Error, "not run"
	}
	for _, p := range run.NotRun { // a stored run has no plan
		planned = append(slices.Clip(planned), Planned{Set: p.Set, Max: p.MaxScore})
	}
	for _, p := range planned {
		if !done[p.Set] {
			s := section(p.Set, p.Line)
			s.Max, s.Note, s.NotReached = p.Max, missing, true
			s.Output = strings.Join(triedTexts(run.Ahead[p.Set]), "\n")
			g.Sections = append(g.Sections, s)
			done[p.Set] = true
		}
	}
	g.Total()

	// Formats such as JUnit have no verdict but those of their sections.
	noSetShowsIt := run.EndedBadly() && !slices.ContainsFunc(g.Sections, func(s Section) bool { return !s.Passed() })
	if run.CutOff || noSetShowsIt {
		g.Sections = append(g.Sections, Section{Name: endOfRun, TestSet: run.TestSet, Verdict: result.Unknown, Note: cmp.Or(g.Note, cutOff)})
		g.Total()
	}
	if g.Verdict == result.Pass {
		g.measure(run)
	}
	return g
}

// Join combines the grades of several runs into one, for formats that accept only one. The
// names of the sections then contain the name of the test set. A single grade is returned
// unchanged.
func Join(grades []*Grade) *Grade {
	if len(grades) == 1 {
		return grades[0]
	}
	all := &Grade{Suite: textfmt.Count(len(grades), "test set")}
	var notes []string
	for i, g := range grades {
		if i == 0 {
			all.Submission, all.Bank, all.Started, all.Containment, all.MachineFactor = g.Submission, g.Bank, g.Started, g.Containment, g.MachineFactor
			all.Version = g.Version
		}
		all.Duration += g.Duration
		for j, s := range g.Sections {
			s.Name, s.Number = g.Suite+": "+s.Name, fmt.Sprintf("%d.%s", i+1, g.number(j))
			s.Setting = cmp.Or(s.Setting, g.Setting)
			all.Sections = append(all.Sections, s)
		}
		if g.Note != "" {
			notes = append(notes, g.Suite+": "+g.Note)
		}
	}
	all.Note = strings.Join(notes, "\n")
	all.Total()
	return all
}

// measure sets the leaderboard to the throughput and latency of all sets of a run.
func (g *Grade) measure(run *record.Run) {
	measured := speed.Measure(run.Sets...)
	tps, ok := measured.Throughput()
	if !ok {
		return
	}
	l := measured.All.Latency()
	g.Leaderboard = []Metric{{Name: "throughput (transactions/s)", Value: rounded(tps)}, {Name: "p50 (ms)", Value: l.P50 / 1000, Ascending: true}, {Name: "p99 (ms)", Value: l.P99 / 1000, Ascending: true}}
	if measured.MostlyWaiting() {
		g.LeaderboardNote = "The throughput " + mostlyWaiting + ". "
	}
	if measured.Overlapped {
		g.LeaderboardNote += sentence(overlapped) + ". "
	}
	if _, atLeast := l.Statistic(testset.CheckP99); atLeast {
		g.LeaderboardNote += "The true latencies are higher: " + textfmt.Count(l.Unanswered, "command") + " had no answer."
	}
	g.LeaderboardNote = strings.TrimSpace(g.LeaderboardNote)
}

// public reports whether the section is visible to students.
func (s *Section) public() bool { return s.Visibility == Visible || s.Visibility == "" }

// Public returns the grade without the sections that are not visible to students, and without
// their points. Formats that students can read and that do not support visibility must use it.
func (g *Grade) Public() *Grade {
	p := *g
	p.Sections = nil
	for i := range g.Sections {
		s := g.Sections[i]
		if !s.public() {
			continue
		}
		s.Number = cmp.Or(s.Number, fmt.Sprint(i+1))
		p.Sections = append(p.Sections, s)
	}
	hidden := len(g.Sections) - len(p.Sections)
	if hidden == 0 {
		return g
	}
	p.Total()
	// A rank would reveal whether the hidden sections passed.
	p.Leaderboard, p.LeaderboardNote = nil, ""
	p.Note = strings.TrimSpace(fmt.Sprintf("%s\n%s not shown here", g.Note, textfmt.Count(hidden, "section is", "sections are")))
	return &p
}

// title returns the name of the grade on one line.
func (g *Grade) title() string { return oneLine(cmp.Or(g.Submission, g.Suite), maxName) }

// notGradedPoints returns the points of the sections without a result.
func (g *Grade) notGradedPoints() (open float64) {
	for i := range g.Sections {
		if s := &g.Sections[i]; s.NotGraded {
			open += s.Max
		}
	}
	return open
}

// notGraded takes the place of the verdict of a section without a result.
const notGraded = "not graded"

// result returns the verdict of a section, or notGraded.
func (s *Section) result() string {
	if s.NotGraded {
		return notGraded
	}
	return string(s.Verdict)
}

// points returns a text such as "2 of 3". A section that was not graded has no points yet.
func (s *Section) points() string {
	if s.NotGraded {
		return "– of " + points(s.Max)
	}
	return points(s.Score) + " of " + points(s.Max)
}

// facts returns the names and values at the end of a report: how the grade came about.
func (g *Grade) facts() [][2]string {
	var out [][2]string
	add := func(name, value string) {
		if value != "" {
			out = append(out, [2]string{name, oneLine(value, maxMessage)})
		}
	}
	if g.Submission != "" {
		add("Suite", g.Suite)
	} else {
		add("Command", g.Command)
		add("Course", g.Course)
		for _, fact := range settingFacts(g.records()) {
			add(fact[0], fact[1])
		}
	}
	if !g.Started.IsZero() {
		add("Started", g.Started.UTC().Format(time.RFC3339))
	}
	if g.Duration > 0 {
		add("Took", span(g.Duration))
	}
	add("Version of paxbank", g.Version)
	add("Compilers", g.Compilers)
	add("Sandbox", g.Containment)
	add("Faults", faultsText(g.records()))
	add("Delay", delayText(g.records()))
	if g.MachineFactor > 1 {
		add("Machine", fmt.Sprintf("slower than usual, so deadlines were %.2f times as long", g.MachineFactor))
	}
	return out
}

// number returns the number of section i on one line.
func (g *Grade) number(i int) string {
	return oneLine(cmp.Or(g.Sections[i].Number, fmt.Sprint(i+1)), maxName)
}

// brief returns the text for the column Note of a table of sections: its visibility, if it is
// restricted, its note, and which sets were run again.
func (s *Section) brief() string {
	return oneLine(strings.Join(textfmt.NonEmpty(s.restriction(), firstLine(s.Note), s.runAgain()), "; "), maxCell)
}

// restriction returns the visibility in words, or "" if students see the section.
func (s *Section) restriction() string {
	if s.public() {
		return ""
	}
	return strings.ReplaceAll(string(s.Visibility), "_", " ")
}

// measured returns the metrics that have a value.
func (g *Grade) measured() []Metric {
	return slices.DeleteFunc(slices.Clone(g.Leaderboard), func(m Metric) bool { return math.IsNaN(m.Value) || math.IsInf(m.Value, 0) })
}

// text returns the details of a section with limited length: its output, the mistakes of
// each set with the command that repeats it, its note, and the details of the sets that did
// not pass, on request with their tables. The details come last, so that they are cut first.
func (s *Section) text(tables bool) string {
	var parts []string
	switch {
	case s.NotGraded:
		parts = append(parts, "Not graded. This is not a result of 0 points.")
	case s.Verdict == result.Unknown && s.Note == "":
		parts = append(parts, "The result could not be determined. There are no points for this section, but the implementation is not necessarily wrong.")
	}
	parts = append(parts, s.Output)
	again := 0 // commands are of use only whole, so they get further room
	for i := range s.Sets {
		set := &s.Sets[i]
		text := strings.Join(slices.Concat([]string{set.headline()}, set.remarks(), triedTexts(set.Earlier)), "\n  ")
		for _, f := range set.findings() {
			text += "\n  " + strings.Join(append([]string{f.Title}, f.Details()...), "\n    ")
		}
		if set.Again != "" {
			text += "\n\nRepeat it in the directory of your project:\n\n" + set.Again
			again += len(set.Again)
		}
		parts = append(parts, text)
	}
	parts = append(parts, s.Note)
	for i := range s.Sets {
		set := &s.Sets[i]
		if set.Verdict == result.Pass {
			continue
		}
		if tables {
			parts = append(parts, set.printed())
		}
		parts = append(parts, set.failures())
	}
	return lines(strings.Join(textfmt.NonEmpty(parts...), "\n\n"), maxOutput+min(again, maxAgain))
}

// title says what the set tests, or is "". It comes from the record, which the view of a hidden set lacks.
func (s *GradedSet) title() string {
	if s.Result == nil {
		return ""
	}
	return oneLine(s.Result.Set.Title, maxName)
}

// setName returns the name of the section that has just one set of a run.
func setName(number int) string { return fmt.Sprintf("Set %d", number) }

// titledName returns the name of the section. That of a single set is followed by its title.
func (s *Section) titledName() string {
	if len(s.Sets) == 1 && strings.HasSuffix(s.Name, setName(s.Sets[0].Set)) {
		return strings.Join(textfmt.NonEmpty(s.Name, s.Sets[0].title()), ": ")
	}
	return s.Name
}

// headline returns the heading of a set within its section: "Set 3 (a leader fails): fail, 0 of 2 points".
func (s *GradedSet) headline() string {
	text := setName(s.Set)
	if title := s.title(); title != "" {
		text += " (" + title + ")"
	}
	text += fmt.Sprintf(": %s, %s of %s points", s.Verdict, points(s.Score), points(s.MaxScore))
	if s.Repeat > 0 {
		text += fmt.Sprintf(" in run %d", s.Repeat)
	}
	if n := len(s.Earlier); n > 0 && !s.Skipped {
		text += fmt.Sprintf(" (attempt %d)", n+1)
	}
	if passedWithoutFault(&s.SetVerdict) {
		text += ", " + withoutItsFault
	}
	return text
}

// about returns the circumstances of a set: its line and the live nodes.
func (s *GradedSet) about() string {
	parts := textfmt.NonEmpty(oneLine(s.Note, maxMessage))
	if s.Line > 0 {
		parts = append(parts, fmt.Sprintf("line %d", s.Line))
	}
	if s.Result != nil {
		switch live := s.Result.Set.Live; {
		case s.Result.Skipped:
			parts = append(parts, "skipped")
		case live == nil:
			parts = append(parts, "all nodes live at the start")
		default:
			parts = append(parts, "live at the start: "+oneLine(strings.Join(live, " "), maxMessage))
		}
	}
	return strings.Join(append(parts, s.remarks()...), "; ")
}

// remarks says in what the set was easier than it is written. They come from the record, which the view of a hidden
// set lacks.
func (s *GradedSet) remarks() (remarks []string) {
	if s.Result == nil {
		return nil
	}
	for _, remark := range faultRemarks(s.Result) {
		remarks = append(remarks, "it "+oneLine(remark, maxMessage))
	}
	for _, note := range s.Result.BadReplays {
		remarks = append(remarks, oneLine(note, maxMessage))
	}
	if s.Result.LeftOut > 0 {
		remarks = append(remarks, "it had failed, so "+notRun(s.Result.LeftOut))
	}
	return remarks
}

// isSet reports whether the section consists of this set and has its name, as in the grade
// of a run.
func (s *Section) isSet(set *GradedSet) bool {
	return len(s.Sets) == 1 && s.Name == setName(set.Set)
}
