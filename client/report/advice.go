package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"paxbank/client/judge"
	"paxbank/client/judge/result"
	"paxbank/client/judge/statement"
	"paxbank/client/record"
	"paxbank/client/support/textfmt"
)

// adviceLines is the room for the end of a run on a terminal of 24 lines. The verdict above may take two lines, and the
// shell's prompt takes one.
const adviceLines = defaultLines - 3

// longSet is the number of commands from which a set is worth shrinking.
const longSet = 20

// statementSize is how much of a statement is printed. The report has all of it.
type statementSize struct {
	rows, notes int
	// evidence also prints the line below the cause if the statement repeats it.
	evidence bool
	// facts also prints those of a stall.
	facts bool
}

// statementSizes are tried in this order, until the end of the run fits on the screen. The last has no room for the
// statement, which then stands above the verdict.
var statementSizes = []statementSize{
	{10, 4, true, true}, {10, 2, true, true}, {10, 2, false, true}, {10, 1, false, true}, {8, 1, false, true},
	{6, 1, false, true}, {4, 1, false, true}, {10, 2, true, false}, {6, 1, false, false}, {4, 1, false, false},
	{0, 0, true, true},
}

// Advise prints the last lines of a run. After a failure they say, without the lines above, what went wrong, where, and
// what to type next. repeat returns the command that runs a set again, and file is the path of the report.
func (s *Screen) Advise(run *record.Run, rv *result.RunVerdict, repeat func(v *result.SetVerdict) string, file string) error {
	text, _ := s.fittedAdvice(run, rv, repeat, file)
	s.printf("%s", safe(text))
	return s.err
}

// fittedAdvice returns the text of Advise, and how much of the statement it has room for.
func (s *Screen) fittedAdvice(run *record.Run, rv *result.RunVerdict, repeat func(v *result.SetVerdict) string, file string) (string, statementSize) {
	columns := columnsOf(s.w)

	var text strings.Builder
	var size statementSize
	for _, size = range statementSizes {
		if !size.facts && needsItsStall(run, rv) {
			continue
		}
		text.Reset()
		draft := *s
		draft.w = Fit(&text, columns)
		draft.firstMistake(run, rv, repeat, size)
		draft.interruptedSet(run, rv)
		draft.despitePasses(run, rv)
		draft.explore(run, rv)
		draft.printf("Report: %s\n", file)

		if linesOnScreen(text.String(), columns) <= adviceLines {
			break
		}
	}
	return text.String(), size
}

// historyAboveVerdict prints the history of the clearest wrong item, if Advise has no room for it.
func (s *Screen) historyAboveVerdict(run *record.Run, rv *result.RunVerdict, repeat func(v *result.SetVerdict) string, file string) {
	i := setToBeginWith(run, rv)
	if i < 0 || len(rv.Sets[i].Statements) == 0 {
		return
	}
	if _, size := s.fittedAdvice(run, rv, repeat, file); size.rows == 0 {
		s.title("A wrong item of set %d", rv.Sets[i].Set)
		s.clearestStatement(&rv.Sets[i], statementSizes[0])
	}
}

// linesOnScreen counts the lines that a text takes. A command is printed whole, so the terminal may wrap it.
func linesOnScreen(text string, columns int) int {
	n := 0
	for line := range strings.Lines(text) {
		n++
		if columns > 0 {
			n += (widthOf(strings.TrimSuffix(line, "\n")) - 1) / columns
		}
	}
	return n
}

// firstMistake prints the set to begin with: its first cause, the history of a wrong item, and the next commands.
func (s *Screen) firstMistake(run *record.Run, rv *result.RunVerdict, repeat func(v *result.SetVerdict) string, size statementSize) {
	i := setToBeginWith(run, rv)
	if i < 0 {
		return
	}
	set, v := &run.Sets[i], &rv.Sets[i]
	if onlyRowsAreWrong(v) {
		s.correctRows(v)
		return
	}

	bad := 0
	for i := range rv.Sets {
		if rv.Sets[i].Verdict != result.Pass && !rv.Sets[i].Skipped {
			bad++
		}
	}
	if bad > 1 {
		s.printf("%d sets did not pass. Begin with this one:\n", bad)
	}
	if size.evidence {
		s.cause(v, 0)
	} else {
		s.causeAboveStatement(v)
	}
	s.deadlineHint(set, v)
	s.clearestStatement(v, size)
	s.factsBelowExplanation(set, v, size)
	s.leftOut(set)
	if mistakes := mistakesOf(rv.Sets, i); mistakes != nil {
		s.alsoIn(mistakes[0])
	}

	s.printf("Run this set again: %s\n", safe(oneLine(repeat(v), maxMessage)))
	if s.Shrink == nil || !breaksRules(v) || len(set.Set.Commands) < longSet {
		return
	}
	if command := s.Shrink(v); command != "" {
		s.printf("Find a smaller set that fails: %s\n", safe(oneLine(command, maxMessage)))
	}
}

// leftOut says that the rest of a set was not run, if that is so.
func (p *printer) leftOut(set *record.Set) {
	if set.LeftOut > 0 {
		p.text("  ", 2, 4, "The set had failed, so "+notRun(set.LeftOut)+".")
	}
}

func notRun(commands int) string {
	return textfmt.Count(commands, "further command was", "further commands were") + " not run"
}

// interruptedSet prints in which set the user has stopped the run, and what the bank had not done by then.
func (s *Screen) interruptedSet(run *record.Run, rv *result.RunVerdict) {
	i := slices.IndexFunc(run.Sets, func(set record.Set) bool { return set.EndedBy == record.ByUser })
	if i < 0 || i >= len(rv.Sets) || i == setToBeginWith(run, rv) {
		return
	}

	set, v := &run.Sets[i], &rv.Sets[i]
	lead := fmt.Sprintf("Stopped in set %d", v.Set)
	first := setToBeginWith(run, rv)
	switch {
	case set.Stall == nil:
		s.text("", 0, 2, lead+textfmt.If(v.Exception != "", "; %s", v.Exception)+".")
	case first >= 0 && run.Sets[first].Stall != nil: // the screen has no room for two hangs
		s.text("", 0, 2, lead+": "+stallHeadline(set.Stall))
	case set.Stall.IsOver:
		s.hang(lead+". Shortly before, ", set, v, stackLines)
	default:
		s.hang(lead+": ", set, v, stackLines)
	}
}

// causeAboveStatement prints the first cause of a set, but only its heading if the statement says the rest.
func (p *printer) causeAboveStatement(v *result.SetVerdict) {
	if statementRepeatsCause(v) {
		p.heading(v, 0)
	} else {
		p.cause(v, 0)
	}
}

// statementRepeatsCause reports whether the first statement of a set is about the item of its first cause, and the
// cause does not quote the bank. A quotation is often the whole bug, so the statement has to make room for it.
func statementRepeatsCause(v *result.SetVerdict) bool {
	if len(v.Statements) == 0 || len(v.Causes) == 0 {
		return false
	}
	cause := &v.Causes[0]
	return cmp.Or(cause.Items...) == v.Statements[0].Item && !cause.QuotesBank
}

// explore tells a bank that has passed how to look for the mistakes that its sets do not show.
func (s *Screen) explore(run *record.Run, rv *result.RunVerdict) {
	passedAll := rv.Verdict == result.Pass && !run.Interrupted
	switch {
	case !passedAll || s.Quiet:
	case s.Explore != "":
		s.printf("These few sets can miss a mistake. To try random ones:\n  %s\n", safe(oneLine(s.Explore, maxMessage)))
	case s.Next != "":
		s.printf("Nodes failed only between transfers. Next: %s\n", safe(oneLine(s.Next, maxMessage)))
	}
}

// clearestStatement prints the history of the item that shows the mistake of a set best, if there is one.
func (p *printer) clearestStatement(v *result.SetVerdict, size statementSize) {
	if len(v.Statements) == 0 || size.rows == 0 {
		return
	}

	folded := v.Statements[0]
	folded.Rows = statement.Fold(folded.Rows)

	// The first cause stands above. If the statement shows another one, it must not seem to explain the first.
	isShown := func(c result.Cause) bool { return cmp.Or(c.Items...) == folded.Item }
	if at := slices.IndexFunc(v.Causes, isShown); at > 0 {
		p.text("", 0, 2, "Another mistake in this set: "+v.Causes[at].Title)
	}
	p.statement(&folded, size.rows, size.notes)

	var legend []string
	if marks := folded.Marks; len(marks) > 0 && marks[0].Line > 0 {
		legend = append(legend, fmt.Sprintf("Look at %s%s.", p.place(marks[0].Line), textfmt.If(len(marks) > 1, " first")))
	} else if len(marks) > 0 {
		legend = append(legend, "The start of the set is marked with >.")
	}
	if slices.ContainsFunc(folded.Rows, func(r result.Row) bool { return r.Wrong && !r.Marked }) {
		legend = append(legend, "! marks a wrong balance.")
	}
	if more := len(v.Statements) - 1; more > 0 {
		legend = append(legend, fmt.Sprintf("The report has %s.", textfmt.Count(more, "more wrong item")))
	}
	if legend != nil {
		p.text("  ", 2, 2, strings.Join(legend, " "))
	}
}

// Statement prints the clearest statement of some sets, with its set and cause. Without one it prints nothing.
func (s *Screen) Statement(sets []result.SetVerdict) error {
	i := judge.Clearest(sets)
	if i < 0 || sets[i].Statements == nil {
		return s.err
	}

	s.causeAboveStatement(&sets[i])
	s.clearestStatement(&sets[i], statementSizes[0])
	return s.err
}
