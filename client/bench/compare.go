package bench

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"paxbank/client/input/course"
	"paxbank/client/input/setting"
	"paxbank/client/support/lists"
	"paxbank/client/support/textfmt"
)

// comparison is a benchmark with an earlier one.
type comparison struct{ before, now *Result }

// CheckCompare returns what is wrong with --compare and --save. flags are the names of those that the user gave.
func (c *Command) CheckCompare(flags []string) error {
	compares := lists.Filtered(flags, func(flag string) bool { return flag == "--compare" })
	needsBank := c.Serve || len(c.Sweep) > 0 || c.Save != "" ||
		slices.ContainsFunc(c.Threshold, func(text string) bool { return !limitsChange(text) })
	switch {
	case c.Save == "" && slices.Contains(flags, "--save"):
		return errors.New("--save is empty: give a name, such as main")
	case len(c.Compare) < len(compares) || slices.Contains(c.Compare, ""):
		return errors.New("--compare is empty: give a name of --save, or the directory of a benchmark")
	case len(c.Compare) > 2:
		return errors.New("--compare takes one baseline, to compare a new benchmark with it, or is given twice, to compare two stored benchmarks")
	case len(c.Compare) == 2 && needsBank:
		return errors.New("--compare with two benchmarks starts no bank: leave --serve, --sweep and --save out, and each --threshold that limits no change")
	}
	return nil
}

// CompareStored judges a stored benchmark against env.Before, as if it had just been measured. Its own directory
// stays as it is.
func (c *Command) CompareStored(env Env, now *Stored) (exitCode int, err error) {
	baselines, err := c.judgeStored(env.Before, now.results())
	if err != nil {
		return exitUsage, err
	}
	if now.sweep == nil {
		return now.single.ending(baselines[0]).conclude(&env, c.JSON, exitPass, nil)
	}

	s := now.sweep
	for i := 0; i < len(s.Points) && err == nil; i++ {
		p := &s.Points[i]
		p.before = baselines[i]
		dir := filepath.Join(env.Dir, s.dirOf(*p))
		if err = os.Mkdir(dir, 0o755); err == nil {
			err = p.store(dir)
		}
	}
	if err != nil {
		exitCode = exitInternal
	}
	return s.ending().conclude(&env, c.JSON, exitCode, err)
}

// judgeStored replaces the thresholds under which some results were measured by those of the command. It returns the
// baseline of each result.
func (c *Command) judgeStored(before *Stored, results []*Result) (baselines []*Result, err error) {
	for _, r := range results {
		baseline, err := before.counterpart(&r.Settings)
		if err != nil {
			return nil, err
		}
		baselines, r.Thresholds = append(baselines, baseline), nil
	}

	for _, text := range c.Threshold {
		if err := limitStored(text, baselines, results); err != nil {
			return nil, fmt.Errorf("--threshold %q: %w", text, err)
		}
	}

	if missing := before.pointsBesides(baselines); missing != nil {
		for _, r := range results {
			r.withdrawLimits(missing)
		}
	}
	return baselines, nil
}

// withdrawLimits takes back that limits are met, since a loss may be at the points of the baseline that are missing.
func (r *Result) withdrawLimits(missing []string) {
	for i := range r.Thresholds {
		if t := &r.Thresholds[i]; t.Verdict == Pass {
			t.Verdict, t.reason = Unknown, "no result for "+textfmt.And(missing)
			t.advice = "The baseline has more points. Measure all of them, or name the directory of one point of each sweep."
		}
	}
}

// name is how a benchmark is called in a comparison.
func (r *Result) name() string {
	name := r.Started.Format("2006-01-02 15:04:05 UTC")
	if r.Settings.Commit != "" {
		name += ", commit " + r.Settings.Commit
	}
	return name
}

var comparisonHeader = []string{"Figure", ">Before", ">Now", ">Difference", "Beyond noise"}

func (c *comparison) title() string { return "Compared with " + c.before.name() }

// section returns the table of the differences, with what they are worth.
func (c *comparison) section() section {
	s := section{Title: c.title(), Header: comparisonHeader, Rows: c.rows(compared)}
	if c.before.Verdict != Pass || c.now.Verdict != Pass {
		s.Remark = fmt.Sprintf("A run that did not pass has no throughput. Verdicts: before %s, now %s.", inWords(c.before.Verdict), inWords(c.now.Verdict))
	}

	s.add(c.loadRemark())
	if s.Rows == nil {
		s.add(remark{fact: "There is nothing to compare."})
	} else {
		s.add(c.worthRemarks()...)
	}
	return s
}

// rows returns a row for each of the figures that can be compared.
func (c *comparison) rows(figures []quantity) (rows [][]string) {
	for _, q := range figures {
		before, now := c.before.values(q), c.now.values(q)
		if len(before) > 0 && len(now) > 0 && q.under(c.before).comparable(q.under(c.now)) {
			rows = append(rows, c.row(q))
		}
	}
	return rows
}

// change is a figure of two benchmarks. An open one is a lower bound.
type change struct {
	before, now         Repetition
	beforeOpen, nowOpen bool
	significant         bool
}

const notKnown = "not known"

// changeOf returns the medians of a figure. REQUIRES: each benchmark has a run with it.
func (c *comparison) changeOf(q quantity) change {
	// Beside a benchmark that was given the same load, a peak is simply the throughput under that load.
	sameLoad := c.before.fullLoad().text == c.now.fullLoad().text
	exact := sameLoad && c.before.Settings.Searched != c.now.Settings.Searched
	before, now := c.before.values(q), c.now.values(q)
	return change{
		before: repetition(before), now: repetition(now), significant: differBeyondNoise(before, now),
		beforeOpen: !exact && c.before.isLowerBound(q), nowOpen: !exact && c.now.isLowerBound(q),
	}
}

func (c change) percent() float64 { return 100 * (c.now.Median - c.before.Median) / c.before.Median }

// isMeasured reports whether both figures are exact, and come from enough runs.
func (c change) isMeasured() bool {
	return min(c.before.Runs, c.now.Runs) >= minRepetitions && !c.beforeOpen && !c.nowOpen
}

// beyondNoise returns the cell of that column.
func (c change) beyondNoise() string {
	return cmp.Or(textfmt.If(!c.isMeasured(), "%s", notKnown), textfmt.If(c.significant, "yes"), "no")
}

// text returns the change in percent.
func (c change) text(decimals int) string {
	switch {
	case c.before.Median <= 0:
		return noValue
	case c.beforeOpen && c.nowOpen:
		return notKnown
	}
	return textfmt.If(c.nowOpen, "at least ") + textfmt.If(c.beforeOpen, "at most ") + fmt.Sprintf("%+.*f %%", decimals, c.percent())
}

// row compares the medians of a figure.
func (c *comparison) row(q quantity) []string {
	v := c.changeOf(q)
	return []string{
		q.title, textfmt.If(v.beforeOpen, "at least ") + q.show(v.before.Median), textfmt.If(v.nowOpen, "at least ") + q.show(v.now.Median),
		v.text(1), v.beyondNoise(),
	}
}

// isLowerBound reports whether the true value of a quantity may be higher than the measured one.
func (r *Result) isLowerBound(q quantity) bool {
	return q.name == throughputFigure.name && r.peakRemark().fact != ""
}

// loadRemark says which figures are left out because paxbank chose another load, and how to get them.
func (c *comparison) loadRemark() remark {
	before, now, earlier := c.before.fullLoad(), c.now.fullLoad(), &c.before.Settings
	flags := fmt.Sprintf("--clients %d --inflight %d", earlier.Clients, earlier.Inflight)
	flags = cmp.Or(textfmt.If(earlier.TargetPerS > 0, "%s", "--rate "+textfmt.Exact(earlier.TargetPerS)), flags)
	return remarkIf(!before.comparable(now),
		fmt.Sprintf("Figures that depend on the load are left out, because paxbank chose the load: %s before, %s now.", before.text, now.text),
		"To compare them, measure again with "+flags+".")
}

// noiseRemark explains the column "Beyond noise".
func (c *comparison) noiseRemark() remark {
	before, now := len(c.before.Runs), len(c.now.Runs)
	if min(before, now) >= minRepetitions {
		return remark{fact: "A difference is beyond noise if the Mann-Whitney test of the runs finds it, at a level of 5 %.\n" +
			`"no" does not prove that nothing changed: the runs may be too few to show it.`}
	}

	runs := cmp.Or(textfmt.If(before+now == 2, "one run of each"), fmt.Sprintf("%d and %d runs", before, now))
	return remark{
		"Even runs of the same bank differ (noise), and " + runs + " cannot show by how much.",
		fmt.Sprintf("To tell a real difference from noise, measure both with --repeat %d or more.", minRepetitions),
	}
}

// worthRemarks say what the differences are worth.
func (c *comparison) worthRemarks() []remark {
	return []remark{
		{fact: enclosed("Before: ", c.before.peakRemark().fact, "")},
		c.now.peakRemark().after("Now: "),
		c.noiseRemark(),
		{fact: enclosed("The settings differ (before → now): ", c.settings(), ".")},
		{"The speed of the machine may have changed between the two benchmarks.", "Before you rely on a difference, repeat the earlier benchmark."},
	}
}

// settings lists the settings that differ.
func (c *comparison) settings() string {
	before, now := c.before.Settings, c.now.Settings
	if before.Program == "" { // older versions stored only the command of the nodes
		now.Program = ""
	}
	if mayBeOneMachine(before.Host, now.Host) {
		now.Host = before.Host
	}
	if c.before.Verdict == Void || c.now.Verdict == Void { // its syncs may not have been counted, whatever the nodes report
		now.Fsync = before.Fsync
	}
	for _, s := range []*Settings{&before, &now} {
		if s.Delay == (course.Delay{}).String() { // unlike none, it costs the time of the proxy
			s.Delay = "none, but messages pass through paxbank's proxy"
		}
	}

	was, is := before.measured(), now.measured()
	// How many operations are in flight is no setting if paxbank chose it both times.
	if c.before.fullLoad().chosen && c.now.fullLoad().chosen {
		was.Others.Load, is.Others.Load = before.operations(), now.operations()
		is.Others.Details["clients"] = was.Others.Details["clients"]
	}
	return strings.Join(setting.Differences(was, is), "; ")
}
