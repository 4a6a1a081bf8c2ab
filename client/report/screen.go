package report

import (
	"cmp"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"paxbank/client/input/plan"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/support/textfmt"
)

// Screen prints a run while it is in progress: a line for each set, and after the last set the
// tables of one set, the performance of all, the mistakes and the verdict.
type Screen struct {
	// Waited is the time for the last line, which End prints. If it is 0, that is the time up to the end of the last set.
	Waited time.Duration
	// Quiet leaves out all but the verdicts, their causes, and what they do not cover.
	Quiet bool
	// Reference says that the bank is the reference server, whose nodes are known to fail when they are asked to.
	Reference bool
	// Program names the bank in the last line, or is "".
	Program string
	// Shrink returns the command that shrinks a set, or "" if there is none. It may be nil.
	Shrink func(v *result.SetVerdict) string
	// Stopped says that the user has ended the run between two sets.
	Stopped bool
	// Explore is the command that runs random sets like those of the run, or "".
	Explore string
	// Next is the command that tests faults during transfers, if the run has tested only faults between them; or "".
	Next string
	// PassedEarlier is the number of sets that the run leaves out because they have passed before.
	PassedEarlier int
	// Remedy returns the lines that say how to correct the expected file. It may be nil.
	Remedy func() string

	printer
	opts Options
	plan *plan.Plan
	// group is the number of passing sets that share a line, so that hundreds of sets fit
	// too. passed are those that were not printed yet.
	group  int
	passed []line
	label  int  // width of the first column
	ended  int  // sets so far
	headed bool // the names of the columns were printed
}

// line is what Screen prints about a set.
type line struct {
	title       string
	set         int
	score, max  float64
	commands    int
	faults      []string
	verdict     result.Verdict
	firstOfMany int  // first set of a group, or 0
	attempts    int  // that do not count
	missed      bool // its fault did not happen
}

// screenSets is the number of sets above which passing sets share lines.
const screenSets = 30

// NewScreen returns a Screen for a run of p. w should be a writer of Fit.
func NewScreen(w io.Writer, p *plan.Plan, opts Options) *Screen {
	s := &Screen{printer: printer{w: w}, opts: opts, plan: p, group: 1}
	last, untitled := 0, 0 // a set with a title never shares its line
	for i := range p.Sets {
		if last = max(last, p.Sets[i].Number); p.Sets[i].Title == "" {
			untitled++
		}
	}
	for _, size := range []int{10, 20, 50, 100, 200, 500, 1000} {
		if !opts.showsEachSet() && s.group*screenSets < untitled {
			s.group = size
		}
	}
	s.label = max(len(strconv.Itoa(last)), 3)
	if s.group > 1 {
		s.label = 2*len(strconv.Itoa(last)) + 1
	}
	return s
}

// LinesAreIn names the file that has the lines of the sets, so that a mistake is shown as file:line.
func (s *Screen) LinesAreIn(path string) { s.source = path }

// Begin prints what is run: the name of the test set, the implementation and the semantics.
func (s *Screen) Begin(testset, implementation, semantics string) error {
	if s.Quiet {
		return nil
	}
	least, most, hasLocks := 0, 0, false
	for i := range s.plan.Sets {
		n := len(s.plan.Sets[i].Topology.Nodes())
		if i == 0 || n < least {
			least = n
		}
		most = max(most, n)
		hasLocks = hasLocks || len(s.plan.Sets[i].Topology.Clusters) > 1
	}
	nodes := textfmt.Count(most, "node")
	if least < most {
		nodes = fmt.Sprintf("%d to %s", least, nodes)
	}
	text := fmt.Sprintf("%s: %s on %s, %s", testset, textfmt.Count(len(s.plan.Sets), "set"), nodes, implementation)
	if semantics == setting.Lenient && hasLocks {
		text += ", lenient rules (your bank may abort a transfer whose item is locked)"
	}
	s.text("", 0, 2, text)
	return s.err
}

// Set prints a set that has ended, with its reason and the tables that opts selects. End explains its mistakes.
func (s *Screen) Set(set *record.Set, v *result.SetVerdict) error {
	l := line{set: set.Set.Number, score: v.Score, max: v.MaxScore, commands: ownCommands(set) + set.LeftOut, verdict: v.Verdict, attempts: len(set.Earlier)}
	for _, c := range faultCommands(set) {
		l.faults = append(l.faults, c.Text)
	}
	l.title = set.Set.Title
	l.missed = passedWithoutFault(v)
	s.ended++
	remarks := faultRemarks(set)
	if v.Verdict == result.Pass && s.group > 1 && l.attempts == 0 && set.Set.Prints == nil && l.title == "" && remarks == nil {
		if s.passed = append(s.passed, l); s.ended%s.group == 0 {
			s.flush()
		}
		return s.err
	}
	s.flush()
	if s.opts.Outcomes {
		s.outcomes(set)
	}
	s.line(&l)
	s.reason(set, v)
	for _, remark := range remarks {
		s.text("", 0, 2, fmt.Sprintf("Set %d %s", v.Set, remark))
	}
	if !s.Quiet {
		s.asked(set)
	}
	if s.opts.Balance { // the other tables begin with an empty line
		s.printf("\n")
	}
	if s.opts.selectsMainTables() {
		s.mainTables(set, v, s.opts, s.opts.maxItems(), math.MaxInt)
	}
	s.optional(set, s.opts)
	if s.opts.Outcomes || s.opts.selectsMainTables() { // the last heading is far above the next line
		s.headed = false
		s.printf("\n")
	}
	return s.err
}

// reason prints below the line of a set why it has not passed. If a prompt follows, which is the place to look into it,
// it prints the whole cause.
func (s *Screen) reason(set *record.Set, v *result.SetVerdict) {
	findings := result.Findings(v)
	if len(findings) == 0 || set.EndedBy == record.ByUser {
		return
	}
	if s.opts.Outcomes {
		_ = s.Cause(v) // the printer keeps the error
		s.hang("", set, v, stackLines)
		return
	}

	first := findings[0]
	text := first.Title + textfmt.InBrackets(s.place(first.Line))
	if len(v.Causes) == 0 && first.Evidence != "" {
		text = first.Evidence // the title is only the name of a check
	}
	s.printLines(fitFact(strings.Repeat(" ", s.label+2), text, s.stallWidth()))
}

// flush prints the passed sets that share a line.
func (s *Screen) flush() {
	if len(s.passed) == 0 {
		return
	}
	all := s.passed[0]
	for _, l := range s.passed[1:] {
		all.firstOfMany = s.passed[0].set
		all.set = l.set
		all.score += l.score
		all.max += l.max
		all.commands += l.commands
		all.faults = append(all.faults, l.faults...)
	}
	s.passed = nil
	s.line(&all)
}

func (s *Screen) line(l *line) {
	const layout = "%*s  %-7s  %9s  "
	if !s.headed {
		s.headed = true
		s.printf(layout+"Contents\n", s.label, "Set", "Result", "Points")
	}

	label := strconv.Itoa(l.set)
	if l.firstOfMany > 0 {
		label = fmt.Sprintf("%d-%d", l.firstOfMany, l.set)
	}
	verdict := string(l.verdict)
	if l.verdict == result.Fail {
		verdict = "FAIL"
	}
	head := fmt.Sprintf(layout, s.label, label, verdict, points(l.score)+"/"+points(l.max))
	if l.missed { // in front, since the rest may be cut
		head += withoutItsFault + ": "
	}
	text := cmp.Or(l.title, textfmt.Count(l.commands, "command"))
	if l.attempts > 0 {
		text += fmt.Sprintf(", attempt %d", l.attempts+1)
	}
	words := strings.Split(text, " ")
	if len(l.faults) > 0 && l.title == "" {
		words = append(strings.Split(text+",", " "), l.faults...) // a command counts once, also if it has spaces
		text = strings.Join(words, " ")
	}
	if columns := columnsOf(s.w); columns > 0 && l.title != "" {
		text = Clip(oneLine(text, maxMessage), max(columns-widthOf(head), 10))
	} else if columns > 0 {
		text = shortenList(words, columns-widthOf(head))
	}
	s.printf("%s%s\n", safe(strings.Replace(head, verdict, string(s.opts.paintText(l.verdict, verdict)), 1)), text)
}

// shortenList cuts a list of words to n characters, and appends the number of missing words.
func shortenList(list []string, n int) string {
	s := strings.Join(list, " ")
	for left := min(len(list), max(n, 1)+1); widthOf(s) > n && left > 1; {
		left--
		s = fmt.Sprintf("%s and %d more", strings.Join(list[:left], " "), len(list)-left)
	}
	return s
}

// Cause prints the first mistake of a set that has not passed.
func (s *Screen) Cause(v *result.SetVerdict) error {
	first := result.SetVerdict{Set: v.Set, Verdict: v.Verdict, Checks: v.Checks, Causes: v.Causes[:min(1, len(v.Causes))]}
	s.causes(&record.Set{}, &first, 1)
	return s.err
}

// cause prints the i-th mistake of a set, with the place where it shows. It returns the words on the further checks that
// the mistake has failed, or "".
func (p *printer) cause(v *result.SetVerdict, i int) (further string) {
	list := result.FindingsOfChecks(v)
	if i >= len(list) {
		return ""
	}
	f := &list[i]
	if len(v.Causes) == 0 && v.Verdict == result.Unknown {
		p.text("", 0, 2, fmt.Sprintf("Set %d is unknown: %s", v.Set, result.Findings(v)[i].Evidence))
		return ""
	}

	p.heading(v, i)
	if p.missedRows(v, i) {
		return ""
	}
	p.text("  ", 2, 4, strings.Join(textfmt.NonEmpty(p.place(f.Line), oneLine(testset.InWords(f.Command), maxName), f.Evidence), ": "))
	return f.Rest()
}

// heading prints the title of the i-th mistake of a set, if it has one. Below the first it prints the facts of the set.
func (p *printer) heading(v *result.SetVerdict, i int) {
	list := result.FindingsOfChecks(v)
	if i >= len(list) {
		return
	}

	p.text("", 0, 2, fmt.Sprintf("Set %d: %s", v.Set, list[i].Title))
	if facts := result.FactsOfSet(v); i == 0 && len(facts) > 0 {
		p.text("  ", 2, 4, strings.Join(facts, "; "))
	}
}

// place returns "pay.csv:4" for a line of the test set, or "line 4" if the file is not known.
func (p *printer) place(line int) string {
	switch {
	case line == 0:
		return ""
	case p.source == "":
		return fmt.Sprintf("line %d", line)
	}
	return fmt.Sprintf("%s:%d", p.source, line)
}

// causes prints why a set did not pass: at most limit mistakes.
func (p *printer) causes(set *record.Set, v *result.SetVerdict, limit int) {
	all := len(result.Findings(v))
	for i := range min(all, limit) {
		if further := p.cause(v, i); further != "" {
			p.text("  ", 2, 4, further)
		}
	}
	if len(v.Causes) == 0 {
		return
	}

	p.deadlineHint(set, v)
	if more := all - limit; more > 0 {
		p.printf("  %s in the report\n", textfmt.Count(more, "more cause is", "more causes are"))
	}
	explained, others := map[int]bool{}, 0
	for i := range v.Causes {
		for _, at := range v.Causes[i].Checks {
			explained[at] = true
		}
	}
	for i := range v.Checks {
		if v.Checks[i].Verdict == result.Fail && !explained[i] {
			others++
		}
	}
	if others > 0 {
		p.printf("  %s\n", textfmt.Count(others, "other check failed too", "other checks failed too"))
	}
}

// late reports whether commands of a set reached their deadline, and no call that the nodes lack is the reason.
func late(set *record.Set) bool {
	return set.Deadline > 0 && slices.ContainsFunc(set.Calls, func(c record.Call) bool { return c.Latency() >= set.Deadline && !c.Errored }) &&
		!slices.ContainsFunc(set.Problems, func(p record.Problem) bool { return p.Kind == record.Unimplemented || p.Hidden })
}

// End prints the tables of the set to begin with, or of the last one if all passed, and then
// the mistakes and the verdict. repeat returns the command that runs a set again, and file the path of the report.
func (s *Screen) End(run *record.Run, rv *result.RunVerdict, repeat func(v *result.SetVerdict) string, file string) error {
	s.flush()
	if !run.Interrupted && !s.Quiet && !s.opts.selectsMainTables() {
		s.tables(run, rv, file)
		if hasSpeed(run, rv) {
			s.performance(run, s.group)
		}
	}
	s.otherMistakes(run, rv, cmp.Or(s.plan.ExpectedPath, "the expected file"), summaryBeside(file))
	s.historyAboveVerdict(run, rv, repeat, file)
	s.closing(run, rv)
	return s.Advise(run, rv, repeat, file)
}

// closing prints the verdict, points and duration of the run. If nodes failed, the caller
// prints the reason, with the end of their logs.
func (s *Screen) closing(run *record.Run, rv *result.RunVerdict) {
	s.printf("\n")
	s.countExcused(rv.Sets)
	s.faults(run, !s.Reference && !s.Quiet)
	s.notJudged(slices.DeleteFunc(slices.Clone(rv.NotJudged), isToldBySetsRemark))
	verdict, plain := s.opts.paint(rv.Verdict), string(rv.Verdict)
	if run.Interrupted && rv.Verdict != result.Fail {
		verdict, plain = "interrupted", "interrupted"
	}
	if s.Stopped && plain == string(result.Unknown) {
		verdict, plain = "stopped", "stopped"
	}
	head := safe(visible(run.TestSet, "")) + ": " + verdict + ", "
	used := widthOf(run.TestSet + ": " + plain + ", ")
	ran, passed := 0, 0
	var took time.Duration
	for i := range run.Sets {
		if !run.Sets[i].Skipped {
			ran++
		}
		if i < len(rv.Sets) && rv.Sets[i].Verdict == result.Pass {
			passed++
		}
		took = max(took, run.Sets[i].Ended)
	}
	all := len(s.plan.Sets)
	if ran == 0 {
		s.text(head, used, 2, "no set was run")
		return
	}

	score := fmt.Sprintf("%s of %s points", points(rv.Score), points(rv.MaxScore))
	end := fmt.Sprintf("%.1f s%s", cmp.Or(s.Waited, took).Seconds(), textfmt.InBrackets(s.Program))
	if s.PassedEarlier > 0 && plain == string(result.Pass) { // the other sets may fail by now, so the file gets no verdict
		s.text("", 0, 2, fmt.Sprintf("%s: %s passed now (%s%s) and %d earlier, %s", visible(run.TestSet, ""),
			textfmt.Count(passed, "set"), score, withoutFaults(rv.Sets, ""), s.PassedEarlier, end))
		return
	}

	tally := fmt.Sprintf("%d of %s passed%s", passed, textfmt.Count(all, "set"), withoutFaults(rv.Sets, ""))
	if ran < all {
		tally += fmt.Sprintf(", %d not run", all-ran)
	}
	s.text(head, used, 2, fmt.Sprintf("%s, %s, %s", score, tally, end))
}

// PrintContinued prints what happened between two states of a set: the outcome of each further
// command, in the order in which they began, and what timed out.
func PrintContinued(w io.Writer, before, after *record.Set) error {
	p := &printer{w: w}
	type entry struct {
		at   time.Duration
		text string
	}
	var list []entry
	reshards := reshardsOf(after)[len(before.Reshards):]
	for _, e := range after.Events[len(before.Events):] {
		if e.Kind == record.Resharded && len(reshards) > 0 {
			for _, line := range reshards[0].lines(after, excerptRows) {
				list = append(list, entry{e.At, line})
			}
			reshards = reshards[1:]
			continue
		}
		list = append(list, entry{e.At, e.Text})
	}
	for i := len(before.Calls); i < len(after.Calls); i++ {
		c := &after.Calls[i]
		list = append(list, entry{c.Start, c.Command.Text + ": " + answerOf(c) + " (" + span(c.SinceDue()) + ")"})
	}
	slices.SortStableFunc(list, func(a, b entry) int { return cmp.Compare(a.at, b.at) })
	for _, e := range list {
		p.text("", 0, 2, e.text)
	}
	for _, problem := range after.Problems {
		p.text("", 0, 2, problem.Text)
	}
	return p.err
}
