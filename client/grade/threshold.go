package grade

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v4"

	"paxbank/client/check"
	"paxbank/client/internal/stopwatch"
	"paxbank/client/record"
	"paxbank/client/testset"
	"paxbank/client/yamlfile"
)

// measures are listed in this order in messages.
var measures = []string{testset.CheckThroughput, testset.CheckMean, testset.CheckP50, testset.CheckP95, testset.CheckP99, testset.CheckMax}

var kinds = []string{"intra", "cross", "read"}

var wantPattern = regexp.MustCompile(`^(>=|<=)\s*([0-9]+(?:\.[0-9]+)?)\s*(us|µs|ms|s|/s)?$`)

// threshold reads a row of performance.
func (r *suiteReader) threshold(n *yaml.Node) Threshold {
	f := r.Mapping(n, "a row of performance", "measure", "kind", "want", "points")
	t := Threshold{Points: 1}
	var want string
	r.Choice(f, "measure", &t.Measure, measures...)
	r.Choice(f, "kind", &t.Kind, kinds...)
	r.Text(f, "want", &want)
	r.points(f, "points", &t.Points)
	if f["measure"] == nil || f["want"] == nil {
		r.Bad(n.Line, "a row of performance needs measure and want")
		return t
	}
	m := wantPattern.FindStringSubmatch(want)
	rate := t.Measure == testset.CheckThroughput
	switch {
	case rate && t.Kind != "":
		r.Bad(n.Line, "throughput covers all commands: remove kind")
	case rate && (m == nil || m[1] != ">=" || m[3] != "" && m[3] != "/s"):
		r.Bad(f["want"].Line, "want: a throughput must be written as >=500 (committed transactions per second), got %q", want)
	case !rate && (m == nil || m[1] != "<=" || m[3] == "" || m[3] == "/s"):
		r.Bad(f["want"].Line, "want: a latency must be written as <=20ms, with us, ms or s, got %q", want)
	default:
		t.Want, _ = strconv.ParseFloat(m[2], 64) // the pattern permits only numbers
		if !rate {
			unit := map[string]time.Duration{"us": time.Microsecond, "µs": time.Microsecond, "ms": time.Millisecond, "s": time.Second}[m[3]]
			t.Want *= float64(unit / time.Microsecond)
		}
	}
	return t
}

func (r *suiteReader) leaderboard(f yamlfile.Fields, s *Suite) {
	n := f["leaderboard"]
	if n == nil {
		return
	}
	l := r.Mapping(n, "leaderboard", "section", "measure", "kind")
	b := &Leaderboard{Measure: testset.CheckThroughput}
	r.Text(l, "section", &b.Section)
	r.Choice(l, "measure", &b.Measure, measures...)
	r.Choice(l, "kind", &b.Kind, kinds...)
	if b.Kind != "" && b.Measure == testset.CheckThroughput {
		r.Bad(n.Line, "leaderboard: throughput covers all commands: remove kind")
	}
	for i := range s.Sections {
		if sec := &s.Sections[i]; sec.Name == b.Section {
			if sec.Repeats < minRepeats {
				r.Bad(n.Line, "leaderboard: section %s is run %d times; an interval needs at least %d repeats", sec.Name, sec.Repeats, minRepeats)
			}
			s.Leaderboard = b
			return
		}
	}
	r.Bad(n.Line, "leaderboard: no section is named %q", b.Section)
}

// column returns the heading of the leaderboard on Gradescope. Its values come from
// shown.
func (b *Leaderboard) column() string {
	if higherIsBetter(b.Measure) {
		return b.Measure + " (transactions/s)"
	}
	return measureName(b.Measure, b.Kind) + " (ms)"
}

func (b *Leaderboard) shown(v float64) float64 {
	if higherIsBetter(b.Measure) {
		return tenth(v)
	}
	return tidy(v / 1000)
}

// tenth rounds a measurement to one decimal.
func tenth(v float64) float64 { return math.Round(v*10) / 10 }

// higherIsBetter reports whether a higher value of the measure is better.
func higherIsBetter(measure string) bool { return measure == testset.CheckThroughput }

// adjusted returns the threshold for a machine that is slower than the reference by
// factor.
func (t *Threshold) adjusted(factor float64) float64 {
	if higherIsBetter(t.Measure) {
		return t.Want / factor
	}
	return t.Want * factor
}

// String returns a text such as "p99 cross <= 20ms".
func (t *Threshold) String() string {
	op := " <= "
	if higherIsBetter(t.Measure) {
		op = " >= "
	}
	return measureName(t.Measure, t.Kind) + op + quantity(t.Measure, t.Want)
}

func measureName(measure, kind string) string { return strings.TrimSpace(measure + " " + kind) }

// quantity formats a value with its unit.
func quantity(measure string, v float64) string {
	if higherIsBetter(measure) {
		return strconv.FormatFloat(v, 'f', -1, 64) + "/s"
	}
	return (time.Duration(v*1000) * time.Nanosecond).Round(time.Microsecond).String()
}

// Measured has the measurements of one run of a section.
type Measured struct {
	// Throughput is the number of committed transactions per second, over the time in which
	// commands were in flight. Latency is in microseconds, by kind; "" is all kinds.
	Throughput float64                  `json:"throughput_tps"`
	Latency    map[string]check.Latency `json:"latency_us"`
	// Console is the measurement that these come from, if the submission ran by its console.
	Console *stopwatch.Result `json:"console,omitempty"`
}

// measure combines all sets of a run.
func measure(sets []record.Set) Measured {
	var all record.Set
	for i := range sets {
		all.Calls = append(all.Calls, sets[i].Calls...)
		all.Busy += sets[i].Busy
	}
	m := Measured{Latency: map[string]check.Latency{}}
	m.Throughput, _ = check.Throughput(&all)
	for _, kind := range append([]string{""}, kinds...) {
		if l := check.Latencies(&all, kind); l.Count > 0 {
			m.Latency[kind] = l
		}
	}
	return m
}

// of returns the value of a measure, or false if nothing was measured.
func (m *Measured) of(measure, kind string) (float64, bool) {
	if higherIsBetter(measure) {
		return m.Throughput, m.Throughput > 0
	}
	l, ok := m.Latency[kind]
	v := map[string]float64{
		testset.CheckMean: l.Mean, testset.CheckP50: l.P50, testset.CheckP95: l.P95, testset.CheckP99: l.P99, testset.CheckMax: l.Max,
	}[measure]
	return v, ok && v > 0
}

// compareMeasure orders values, best first.
func compareMeasure(measure string, a, b float64) int {
	if higherIsBetter(measure) {
		return cmp.Compare(b, a)
	}
	return cmp.Compare(a, b)
}

// missed describes a threshold and the value that missed it.
func (t *Threshold) missed(value float64, known bool, factor float64) string {
	got := "nothing was measured"
	if known {
		got = "got " + quantity(t.Measure, value)
	}
	wanted := t.String()
	if factor > 1 {
		wanted += fmt.Sprintf(" (%s on this machine)", quantity(t.Measure, t.adjusted(factor)))
	}
	return wanted + ": " + got
}
