package report

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/client/record/speed"
	"paxbank/client/support/lists"
	"paxbank/client/support/textfmt"
)

// maxPerformanceNotes are shown as text. The pages have all.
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

// failoverNote says how long clusters could not serve, and from which event the longest of these times counts.
func failoverNote(sets []record.Set) string {
	times := speed.Failovers("", sets...).Latency()
	switch times.Count {
	case 0:
		return ""
	case 1:
		return "Failover: " + longestFailover(sets)
	}
	return fmt.Sprintf("%d failovers, mean %s. The longest: %s", times.Count, textfmt.Latency(times.Mean), longestFailover(sets))
}

// longestFailover returns a text such as "c2 needed 513 ms after F(n4) in line 7".
func longestFailover(sets []record.Set) (text string) {
	longest := time.Duration(math.MinInt64)
	for i := range sets {
		for _, f := range sets[i].Failovers {
			if f.Length() > longest {
				longest = f.Length()
				length := textfmt.If(f.Unfinished, "over ") + textfmt.Latency(float64(longest.Microseconds()))
				text = fmt.Sprintf("%s needed %s after %s", f.Cluster, length, eventOnLine(&sets[i].Set, f.Line))
			}
		}
	}
	return text
}

// eventOnLine names what has begun a failover, given the line that the record has for it.
func eventOnLine(set *testset.Set, line int) string {
	switch line {
	case 0:
		return "it lost its leader"
	case set.Line:
		return fmt.Sprintf("set %d began", set.Number)
	}

	faults := lists.Filtered(set.Commands, func(c testset.Command) bool { return c.Line == line && c.Marker() })
	if len(faults) != 1 {
		return fmt.Sprintf("line %d", line)
	}
	return fmt.Sprintf("%s in line %d", faults[0].Text, line)
}

func lockNote(held speed.Latency) string {
	if held.Count == 0 {
		return ""
	}
	return fmt.Sprintf("Items were locked %s, for %s on average and %s at most",
		textfmt.Count(held.Count, "time"), textfmt.Latency(held.Mean), textfmt.Latency(held.Max))
}

// leftOutNote counts the commands that "Succeeded" and "Throughput" leave out.
func leftOutNote(whole *speed.Speed) string {
	refusals := maps.Clone(whole.Outcomes)
	delete(refusals, outcome.Unknown)
	unknown := whole.Outcomes[outcome.Unknown]

	counts := textfmt.NonEmpty(otherOutcomes(refusals), textfmt.If(unknown > 0, "%d without a clear answer", unknown))
	return textfmt.If(len(counts) > 0, "Commands that did not succeed: %s", strings.Join(counts, ", "))
}
