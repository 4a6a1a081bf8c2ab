package bench

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"paxbank/client/bench/cost"
	verdicts "paxbank/client/judge/result"
	"paxbank/client/report"
	"paxbank/client/support/textfmt"
)

const costFile = "cost.json"

func (r *costResult) files() []file {
	return []file{{"cost.txt", r.print}, {costFile, r.json}, {MarkdownFile, r.markdown}, {junitFile, r.junit}}
}

func (r *costResult) print(w io.Writer) error {
	p := &printer{w: w}
	p.line("%s", r.Setting)
	for _, s := range r.sections() {
		p.section(s)
	}
	for _, text := range r.Problems {
		p.line("\n%s", text)
	}
	p.line("\n%s", r.closing())
	return p.err
}

func (r *costResult) markdown(w io.Writer) error {
	doc := report.NewDocument(w)
	doc.Heading(1, "The cost of a transfer")
	doc.Text(verdictLead + r.closing() + ".")
	doc.Text("paxbank timed single transfers while it delayed each message between nodes, and counted these messages, " +
		"on a fresh bank (" + r.Setting.String() + ").")
	writeSections(doc, r.sections(), factsOnly(r.Problems))
	return doc.Err()
}

func (r *costResult) junit(w io.Writer) error {
	const class = "bench cost"
	audit := report.Test{Class: class, Name: "audit", Verdict: verdicts.Verdict(r.audited), Message: strings.Join(r.Problems, "; ")}
	return report.JUnitOf(w, "bench", append([]report.Test{audit}, thresholdTests(class, r.Thresholds)...))
}

func (r *costResult) closing() string {
	var delays []string
	for _, t := range r.Transfers {
		delays = append(delays, rangeText(t.Bank.Delays)+" "+kindLabels[t.Kind])
	}
	missed := slices.ContainsFunc(r.Thresholds, func(t threshold) bool { return t.Verdict == Fail })
	cause := cmp.Or(textfmt.If(r.audited == Fail, " (a check of the bank failed)"), textfmt.If(missed, " (threshold missed)"))
	return r.Verdict + cause + ": message delays per transfer: " + strings.Join(delays, ", ")
}

// sections returns the tables that are not empty.
func (r *costResult) sections() []section {
	thresholds := section{Title: "Thresholds", Header: thresholdHeader, Rows: thresholdRows(r.Thresholds)}
	all := []section{r.timingSection(), r.costSection(), thresholds}
	return slices.DeleteFunc(all, func(s section) bool { return len(s.Rows) == 0 })
}

func (r *costResult) timingSection() section {
	s := section{
		Title:  "Latency when each message between nodes is delayed",
		Header: []string{"Transfer", ">Added delay", ">Transfers timed", ">Lowest latency"},
	}
	for _, t := range r.Transfers {
		for _, at := range t.Timings {
			if at.Transfers < cost.MinSamples {
				continue
			}
			delay := time.Duration(at.DelayMicros) * time.Microsecond
			s.Rows = append(s.Rows, []string{
				kindLabels[t.Kind], delay.String(), textfmt.Thousands(int64(at.Transfers)), textfmt.Latency(float64(at.FastestMicros)),
			})
		}
	}
	return s
}

func (r *costResult) costSection() section {
	s := section{
		Title:  "Cost of one transfer",
		Header: []string{"Transfer", ">Message delays", ">Specified", ">Messages", ">Specified", ">Bytes"},
		Remark: paragraphs(
			"Message delays: how many messages between nodes the answer waits for, one after the other.",
			"Specified: what the specified protocol needs, for the column to its left.",
			"A range such as 9 to 10 means that the timings varied too much to tell.",
			r.heartbeats(),
		),
	}
	for _, t := range r.Transfers {
		s.Rows = append(s.Rows, []string{
			kindLabels[t.Kind], rangeText(t.Bank.Delays), rangeText(t.Specified.Delays),
			rangeText(t.Bank.Messages), rangeText(t.Specified.Messages), rangeText(t.Bank.Bytes),
		})
	}
	return s
}

// heartbeats says what an idle bank sends, or returns "" if that is not known.
func (r *costResult) heartbeats() string {
	const beginning = "Heartbeats are not counted above: "
	switch {
	case r.Idle.Messages != nil:
		return beginning + fmt.Sprintf("%.0f messages and %s bytes a second.", r.Idle.Messages.Low, rangeText(r.Idle.Bytes))
	case r.Idle.Bytes != nil:
		return beginning + rangeText(r.Idle.Bytes) + " bytes a second.\nMessages can be counted only if the nodes speak gRPC without TLS."
	}
	return ""
}
