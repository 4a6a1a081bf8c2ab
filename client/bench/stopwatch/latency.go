package stopwatch

import (
	"slices"
	"strings"
	"time"

	"paxbank/client/bench/pace"
	"paxbank/client/console/transcript"
	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/client/record/speed"
	"paxbank/internal/topology"
)

func crosses(c *testset.Command, t *topology.Topology) bool {
	from, _ := t.Items.Cluster(c.From)
	to, _ := t.Items.Cluster(c.To)
	return from != to
}

// printedOutcomes returns the commits that the pattern `outcome` has found in the client's terminal, with their times.
func (t *timed) printedOutcomes() (all []pace.Outcome) {
	own := slices.DeleteFunc(t.output.Parts(), func(p transcript.Part) bool { return p.File != "" })
	lines, typed := t.output.Times()
	at := func(line int) time.Duration { return lines[min(max(line, 1), len(lines))-1].Sub(t.began) }
	answers, answering := t.recordOf(own).Console.Answers, map[int]bool{}
	if len(answers) == 0 || len(lines) == 0 {
		return nil
	}
	for _, a := range answers {
		answering[a.Line] = true
	}
	announced := map[int]int{}
	for _, s := range t.recordOf(withoutLines(own, answering)).Console.Said {
		announced[s.Command] = s.Line
	}
	for _, a := range answers {
		if a.Outcome != outcome.Committed {
			continue
		}
		c := &t.set.Commands[a.Command]
		o := pace.Outcome{Cross: crosses(c, t.output.Topology), Printed: at(a.Line)}
		if given, is := typed[c.Line]; is {
			o.Given = given.Sub(t.began)
		}
		if line := announced[a.Command]; line > 0 && line < a.Line {
			o.Announced = at(line)
		}
		all = append(all, o)
	}
	return all
}

// withoutLines empties some lines of an output.
func withoutLines(parts []transcript.Part, lines map[int]bool) []transcript.Part {
	parts = slices.Clone(parts)
	for i, p := range parts {
		rows := strings.Split(p.Text, "\n")
		for k := range rows {
			if lines[p.Line+k] {
				rows[k] = ""
			}
		}
		parts[i].Text = strings.Join(rows, "\n")
	}
	return parts
}

// latencies fills in the latencies, or says why the output shows none. They are those of the first set, which has
// the same size for every program.
func (m *measurement) latencies(t pace.Throughput) error {
	if err := pace.AsTheyHappen(m.last.outcomes, m.last.Committed, t); err != nil {
		return err
	}
	var given, announced record.Set
	for _, o := range m.first.outcomes {
		given.Calls = append(given.Calls, call(o, o.Given))
	}
	m.Latency = map[string]speed.Latency{}
	for _, kind := range []record.CallKind{"", record.IntraCall, record.CrossCall} {
		if l := speed.Latencies(&given, kind); l.Count > 0 {
			m.Latency[string(kind)] = l
		}
	}
	for _, o := range m.last.outcomes {
		if o.Announced > 0 {
			announced.Calls = append(announced.Calls, call(o, o.Announced))
		}
	}
	if !m.Typed && 2*len(announced.Calls) > len(m.last.outcomes) {
		m.Announced = new(speed.Latencies(&announced, ""))
	}
	return nil
}

func call(o pace.Outcome, start time.Duration) (c record.Call) {
	c.Kind, c.Outcome, c.Start, c.End = record.IntraCall, outcome.Committed, start, o.Printed
	if o.Cross {
		c.Kind = record.CrossCall
	}
	return c
}
