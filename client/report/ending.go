package report

import (
	"fmt"
	"html/template"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/support/lists"
	"paxbank/client/support/textfmt"
	"paxbank/internal/topology"
)

// This file draws how a bank has ended, by a crash or a hang, in the words that the terminal has shown at once.

// endingColumns is the width of a text that must fit any terminal.
const endingColumns = 80

// endingText returns what draw prints, in lines of some width.
func endingText(columns int, draw func(*printer)) string {
	var text strings.Builder
	draw(&printer{w: Fit(&text, columns)})
	return strings.TrimSuffix(text.String(), "\n")
}

// HangText returns the facts and the stacks of a bank that hangs, for a command that has no sets.
func HangText(t *topology.Topology, facts *record.Stall) string {
	return endingText(endingColumns, func(p *printer) {
		p.stall("", t, facts, stallLines)
		p.stacks(facts, stackLines)
	})
}

// CrashText returns the facts of a crash, for a command that has no sets.
func CrashText(crash record.Crash) string {
	return endingText(endingColumns, func(p *printer) { p.storedCrash(crash, false) })
}

// storedCrash prints a crash with the path that its log has in the results.
func (p *printer) storedCrash(crash record.Crash, isRepetition bool) {
	crash.Log = "nodes/" + crash.Node + ".log"
	p.call(func() error { return PrintCrash(p.w, crash, isRepetition) })
}

// crashes prints the crashes of a set, each with the commands that were waiting for the bank.
func (p *printer) crashes(set *record.Set) {
	shown := map[string]bool{}
	for _, crash := range set.Crashes {
		same := fmt.Sprint(crash.Reason, crash.Exception)
		p.storedCrash(crash, shown[same])
		shown[same] = true

		const named = 3
		open := lists.Map(set.OpenAt(crash.At), func(c *record.Call) string { return fmt.Sprintf("line %d %s", c.Command.Line, c.Command.Text) })
		if open != nil {
			more := textfmt.If(len(open) > named, " and %d more", len(open)-named)
			p.text("  ", 2, 4, "paxbank was waiting for "+strings.Join(lists.First(open, named), ", ")+more+".")
		}
	}
}

// endingSections prints the crashes and the hang of a set under their titles, with all stacks.
func (p *printer) endingSections(set *record.Set, v *result.SetVerdict) {
	if set.Crashes != nil {
		p.title("Where the bank crashed")
		p.crashes(set)
	}
	if set.Stall != nil && v.Verdict != result.Pass {
		p.title("Where the bank made no progress")
		p.hang("", set, v, allStacks)
	}
}

// ending returns the crashes and the hang of a set for the top of a page, or "". The tables have all stacks.
func (s *GradedSet) ending() string {
	if s.Result == nil {
		return ""
	}
	return endingText(stallColumns, func(p *printer) {
		p.crashes(s.Result)
		p.hang("", s.Result, &s.SetVerdict, stackLines)
	})
}

// logName matches the path of a log in a run directory. A star stands for those of all nodes.
var logName = regexp.MustCompile(`\b(([\w=.,+-]+/)?nodes/([\w.-]+|\*)\.log|merged\.log)\b`)

// LinkLogs returns a text as HTML, in which the name of a log is a link. dir leads from the page to the run directory, and
// ends with a slash. With "" nothing is linked.
func LinkLogs(dir, text string) template.HTML {
	return withLinks(dir, template.HTML(template.HTMLEscapeString(text)))
}

// linkedCode is LinkLogs for a message with backticks.
func linkedCode(dir, message string) template.HTML { return withLinks(dir, CodeHTML(message)) }

func withLinks(dir string, escaped template.HTML) template.HTML {
	if dir == "" {
		return escaped
	}
	return template.HTML(logName.ReplaceAllStringFunc(string(escaped), func(name string) string {
		target := template.HTMLEscapeString(dir + strings.TrimSuffix(name, "*.log"))
		return `<a href="` + target + `">` + name + `</a>`
	}))
}
