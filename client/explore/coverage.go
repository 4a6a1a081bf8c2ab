package explore

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/gocarina/gocsv"

	"paxbank/client/explore/schedule"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/report"
	"paxbank/client/support/textfmt"
)

// coverage is what a search has tried.
type coverage struct {
	points []schedule.Point
	rows   []row
	// covered has the situations that a schedule reached with a definite verdict.
	covered map[string]schedule.Schedule

	histories                 int // among the rows
	missed, unknown, findings int
	rare                      int // findings that count although they may not happen again
	retried                   int // sets that passed only at a later attempt
	confirmed, interrupted    bool
}

// row is a row of schedules.csv.
type row struct {
	Situation string `csv:"situation"`
	Faults    int    `csv:"faults"`
	Verdict   string `csv:"verdict"`
	Reached   bool   `csv:"reached"`
	Note      string `csv:"note"`
	Kind      string `csv:"kind"`
}

func newCoverage(points []schedule.Point) coverage {
	return coverage{points: points, covered: map[string]schedule.Schedule{}}
}

func (c *coverage) add(s schedule.Schedule, set *record.Set, v *result.SetVerdict) {
	r := row{Situation: s.Situation, Faults: s.Faults, Kind: s.Kind, Verdict: string(v.Verdict)}
	r.Reached = set.Reached() || !set.Set.Midflight()
	if s.Again { // this run counts instead of the first
		c.unknown--
		first := slices.IndexFunc(c.rows, func(old row) bool { return old.Situation == s.Situation && old.Verdict == string(result.Unknown) })
		c.rows = slices.Delete(c.rows, first, first+1)
	}
	switch {
	case v.Verdict == result.Unknown:
		c.unknown++
	case r.Reached:
		c.covered[s.Situation] = s
	case set.Midflight != nil:
		c.missed++
		r.Note = set.Midflight.Missed
	}
	if v.Verdict != result.Pass {
		r.Note = reason(v)
	}
	if passedLater(set, v) {
		c.retried++
		r.Note = "its first attempt " + report.Tried(&set.Earlier[0], "does not count")
	} else if s.Again && v.Verdict == result.Pass {
		c.retried++
		r.Note = "its first run was unknown"
	}
	if random := s.Kind == schedule.HistoryKind || isTraffic(s); random && !s.Again {
		c.histories++
	}
	c.rows = append(c.rows, r)
}

// passedLater reports whether a set passed after a void attempt, which may have shown a rare mistake.
func passedLater(set *record.Set, v *result.SetVerdict) bool {
	return v.Verdict == result.Pass && slices.ContainsFunc(set.Earlier, record.Attempt.Doubtful)
}

// tried says how many sets have run.
func (c *coverage) tried() string {
	var parts []string
	if c.histories > 0 {
		parts = append(parts, textfmt.Count(c.histories, "random set"))
	}
	if listed := len(c.rows) - c.histories; listed > 0 || parts == nil {
		parts = append(parts, textfmt.Count(listed, "schedule"))
	}
	return strings.Join(parts, " and ")
}

func (c *coverage) exitCode() int {
	switch {
	case c.interrupted:
		return result.ExitInterrupted
	case c.confirmed || c.rare > 0:
		return result.ExitFail
	case c.findings+c.unknown > 0 || len(c.covered) == 0:
		return result.ExitUnknown
	}
	return result.ExitPass
}

// verdict is the last line of the output.
func (c *coverage) verdict() string {
	switch {
	case c.confirmed:
		return "fail"
	case c.interrupted && c.findings > 0:
		return "interrupted after " + textfmt.Count(c.findings, "failure")
	case c.interrupted:
		return "interrupted"
	case c.rare > 0:
		return "fail: " + textfmt.Count(c.rare, "failure") + " that no delay explains did not happen again"
	case c.findings > 0:
		return "unknown: " + textfmt.Count(c.findings, "failure") + " did not happen again"
	case c.unknown > 0:
		return "unknown: schedules.csv has the reasons"
	case len(c.covered)+c.missed == 0:
		return "unknown: no set has run to its end"
	case len(c.covered) == 0:
		return "unknown: no schedule reached its situation"
	}
	return "no failure found"
}

// byKind returns how many situations of each kind were covered, and how many there are.
func (x *exploration) byKind() (table [][]string) {
	kinds, covered := x.generator.Kinds(), map[string]int{}
	for _, s := range x.covered {
		if s.Faults == 1 {
			covered[s.Kind]++
		}
	}
	for _, kind := range slices.Sorted(maps.Keys(kinds)) {
		table = append(table, []string{kind, strconv.Itoa(covered[kind]), strconv.Itoa(kinds[kind])})
	}
	return table
}

// print prints what was covered, and writes schedules.csv.
func (x *exploration) print() error {
	if !x.ready() {
		return nil
	}
	data, err := gocsv.MarshalBytes(x.rows)
	if err == nil {
		err = os.WriteFile(filepath.Join(x.Reduce.Harness.Dir, "schedules.csv"), data, 0o644)
	}
	if err != nil {
		return err
	}
	var table [][]string
	var total [2]int
	for _, p := range x.points {
		var n [2]int
		for _, s := range x.covered {
			if s.Point == p.String() {
				n[s.Faults-1]++
				total[s.Faults-1]++
			}
		}
		table = append(table, []string{p.String(), strconv.Itoa(n[0]), strconv.Itoa(n[1])})
	}
	out := x.Reduce.Stdout
	if !x.confirmed && x.listed > 0 { // the finding stays on the screen
		if err := report.PrintTable(out, []string{"Situations covered at", ">1 fault", ">2 faults"}, table); err != nil {
			return err
		}
		if err := report.PrintTable(out, []string{"Kind, with 1 fault", ">Covered", ">Of"}, x.byKind()); err != nil {
			return err
		}
	}
	text := fmt.Sprintf("\n%s in %s with seed %d\n", x.tried(), x.spent.Round(time.Second), x.Seed)
	if x.unknown > 0 {
		text += fmt.Sprintf("%d got no verdict\n", x.unknown)
	}
	if x.missed > 0 {
		text += fmt.Sprintf("%d missed their situation\n", x.missed)
	}
	if x.retried > 0 {
		text += fmt.Sprintf("%d passed only at a later attempt: search again on an idle machine\n", x.retried)
	}
	if x.listed > 0 {
		text += fmt.Sprintf("covered %d of %d situations with one fault, %d of %d with two\n",
			total[0], x.generator.Situations(1), total[1], x.generator.Situations(2))
	}
	_, err = fmt.Fprintln(out, text+x.verdict())
	return err
}
