package report

import (
	"fmt"
	"slices"
	"strings"

	"paxbank/client/input/outcome"
	"paxbank/client/record/speed"
	"paxbank/client/support/textfmt"
)

// maxPerformanceNotes are shown as text. Each fits a line of 80 columns. The pages have all.
const maxPerformanceNotes = 3

// performanceNotes prints the notes that are not empty. The most important come first.
func (p *printer) performanceNotes(notes []string) {
	notes = slices.DeleteFunc(notes, func(note string) bool { return note == "" })
	if _, isPage := p.w.(*blocks); !isPage {
		notes = notes[:min(len(notes), maxPerformanceNotes)]
	}
	for _, note := range notes {
		p.text("", 0, 2, note+".")
	}
}

// overlapNote warns that sets have shared the machine.
func overlapNote(whole *speed.Speed) string {
	return textfmt.If(whole.Overlapped, "Sets ran in parallel, which lowers their speed. --no-overlap runs each alone")
}

// marksNote explains the marks that the tables have.
func marksNote(rows []speedRow, whole *speed.Speed) string {
	var marks []string
	if slices.ContainsFunc(rows, func(r speedRow) bool { return r.measured.MostlyWaiting() }) {
		marks = append(marks, "* Mostly waiting for a fault or timeout")
	}
	if whole.All.Latency().Unanswered > 0 {
		marks = append(marks, `">" means at least`)
	}
	if rows[len(rows)-1].name == healthyRow {
		marks = append(marks, `"healthy": commands that no failure delayed`)
	}
	return strings.Join(marks, ". ")
}

// failoverNote says how long clusters had no leader.
func failoverNote(times speed.Latency) string {
	longest := textfmt.Latency(times.Max)
	if times.Unanswered > 0 { // paxbank stopped timing before a new leader worked
		longest = "over " + longest
	}

	switch times.Count {
	case 0:
		return ""
	case 1:
		return "Failover (from a lost leader or a regained majority to an answer): " + longest
	}
	return fmt.Sprintf("%d failovers (from a lost leader or a regained majority to an answer): mean %s, max %s",
		times.Count, textfmt.Latency(times.Mean), longest)
}

func lockNote(held speed.Latency) string {
	if held.Count == 0 {
		return ""
	}
	return fmt.Sprintf("Items were locked %s, for %s on average and %s at most",
		textfmt.Count(held.Count, "time"), textfmt.Latency(held.Mean), textfmt.Latency(held.Max))
}

func leftOutNote(whole *speed.Speed) string {
	others := otherOutcomes(whole.Outcomes)
	switch refused := whole.Outcomes[outcome.InsufficientFunds] + whole.Outcomes[outcome.Aborted]; {
	case refused > 0:
		return `"Succeeded" leaves out ` + others + ". If a set passes, its refusals are right"
	case others != "":
		return `"Succeeded" leaves out ` + others
	}
	return ""
}
