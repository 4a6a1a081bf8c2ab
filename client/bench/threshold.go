package bench

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"paxbank/client/bench/workload"
	"paxbank/client/input/condition"
	"paxbank/client/input/testset"
	"paxbank/client/support/lists"
	"paxbank/client/support/textfmt"
)

// threshold is the result of one --threshold.
type threshold struct {
	Threshold string `json:"threshold"`
	Got       string `json:"got"`
	Verdict   string `json:"verdict"` // Pass, Fail or Unknown
	// Operations is the number of operations from which a latency comes.
	Operations int64 `json:"operations,omitempty"`

	measure string
	// under names the load of a latency, unless that is the only one.
	under string
	// inverted: it demands a long latency, which is mostly a mistake.
	inverted bool
	// rough: it judges a percentile for which the tables have too few operations.
	rough bool
	// busy: it is not known, because other programs may have caused the miss.
	busy bool
	// reason says in a few words why it is not known, unless another caution does.
	reason string
	// advice says what would decide one that is not known.
	advice string
}

var verdictOf = map[condition.Answer]string{condition.Met: Pass, condition.NotKnown: Unknown, condition.Missed: Fail}

var thresholdWords = map[string]string{Pass: "met", Fail: "MISSED", Unknown: "not known"}

var thresholdHeader = []string{"Threshold", ">Got", "Result"}

func thresholdRows(all []threshold) (rows [][]string) {
	for _, t := range all {
		rows = append(rows, []string{t.Threshold, t.gotText(), thresholdWords[t.Verdict]})
	}
	return rows
}

// gotText returns the figure, and for a latency the number of its operations.
func (t *threshold) gotText() string {
	return t.Got + textfmt.If(t.Operations > 0, "%s", " (from "+textfmt.Thousands(t.Operations)+" operations"+t.under+")")
}

func (r *Result) thresholdSection() section {
	inverted := slices.ContainsFunc(r.Thresholds, func(t threshold) bool { return t.inverted && t.Verdict == Fail })
	s := section{Title: "Thresholds", Header: thresholdHeader, Rows: thresholdRows(r.Thresholds), Advice: thresholdAdvice(r.Thresholds)}
	s.add(r.arrivalsRemark(), remark{advice: textfmt.If(inverted, "A threshold says what must hold. To limit a latency, write <=, as in 'p99 <=500ms'.")})
	return s
}

// thresholdAdvice returns the advice of some thresholds, each once.
func thresholdAdvice(all []threshold) string {
	var advice []string
	for _, t := range all {
		advice = lists.Including(advice, t.advice)
	}
	return paragraphs(advice...)
}

// arrivalsRemark explains a missed throughput that is not the bank's fault: it did all that random arrivals asked of it.
func (r *Result) arrivalsRemark() remark {
	missed := slices.ContainsFunc(r.Thresholds, func(t threshold) bool { return t.measure == condition.Throughput && t.Verdict == Fail })
	keptUp := r.Verdict == Pass && r.behindRuns() == 0 && r.failedPercent() == 0
	return remarkIf(missed && keptUp && r.Settings.Loop == "open (poisson)",
		"The bank kept up. Operations arrive at random, so a run may have fewer than the rate.",
		"Set the threshold below the rate, or raise --rate.")
}

// judgedPercentiles gives the percentiles that thresholds judge, though there are too few operations for the table.
func (r *Result) judgedPercentiles() string {
	var lines []string
	for _, t := range r.Thresholds {
		if t.rough {
			lines = append(lines, fmt.Sprintf("The threshold %s judges a rough %s: %s.", t.Threshold, t.measure, t.gotText()))
		}
	}
	return paragraphs(lines...)
}

const lacksKind = "the workload has no operations of the kind %s; --cross and --read set the shares"

// addThresholds gives each point the thresholds about operations that it has.
func (c *Command) addThresholds(points []*point) error {
	for _, text := range c.Threshold {
		if costLimitForm.MatchString(text) {
			return fmt.Errorf("--threshold %q limits the cost of one transfer: add the preset cost", text)
		}
		if limitsChange(text) {
			if err := addChangeLimit(text, points); err != nil {
				return fmt.Errorf("--threshold %q: %w", text, err)
			}
			continue
		}
		var e testset.Expectation
		err := e.ParseSpeed(text)
		if err == nil && e.Check == condition.Failover {
			err = points[0].plan.checkFailover(e.Target)
		}
		if err != nil {
			return fmt.Errorf("--threshold %q: %w", text, err)
		}
		applies := false
		for _, p := range points {
			if p.plan.load.mix.Has(e.Target) {
				p.plan.thresholds, applies = append(p.plan.thresholds, e), true
			}
		}
		if !applies {
			return fmt.Errorf("--threshold %q: "+lacksKind, text, e.Target)
		}
	}
	return nil
}

// checkFailover returns why a benchmark can have no failover in a cluster, or in any for "".
func (p *plan) checkFailover(cluster string) error {
	switch {
	case len(p.events) == 0:
		return errors.New("no leader fails: add one, as in --fail c1.leader@2s")
	case cluster != "" && p.topology.ClusterIndex(cluster) < 0:
		return fmt.Errorf("there is no cluster %s", cluster)
	}
	return nil
}

// checkThresholds compares the median throughput, and the latencies of all runs together. A run that has not passed, or
// lacked a fault, can miss a threshold, but cannot meet one. REQUIRES: summarise was called.
func (r *Result) checkThresholds(all []testset.Expectation) {
	for _, e := range all {
		t := threshold{Threshold: strings.Join(strings.Fields(e.Check+" "+e.Target+" "+e.Expected), " "), Got: "nothing measured"}
		measure, target := condition.Expand(e.Check, e.Target)
		limited := limitable[measure]
		got := limited.of(r, target)
		if slices.ContainsFunc(r.Runs, func(run *Run) bool { return run.cutOff }) { // its figures are not the bank's
			got = condition.Figure{}
		}
		t.measure = measure
		if latency := limited.statistic; latency.name != "" {
			t.Operations, t.under = r.waits(target).count(), toReport(r).under
			t.inverted = strings.HasPrefix(strings.TrimSpace(e.Expected), ">")
			t.rough = got.Measured && latency.percentile > 0 && !supported(t.Operations, latency.percentile)
		}
		if got.Measured {
			t.Got = e.Show(got, limited.show)
		}
		if r.Verdict != Pass || r.withoutFault() {
			got = got.OrWorse(e.Check)
		}
		t.Verdict = verdictOf[e.Decide(got)]
		if t.Verdict == Unknown && !r.withoutFault() {
			t.reason = cmp.Or(textfmt.If(got.Measured, "its figure is only a bound"), "nothing measured")
		}
		r.Thresholds = append(r.Thresholds, r.unlessBusy(t))
	}
}

// unlessBusy takes back that a threshold is missed, if other programs may be the cause.
func (r *Result) unlessBusy(t threshold) threshold {
	if r.wasBusy() && t.Verdict == Fail {
		t.Verdict, t.busy = Unknown, true
	}
	return t
}

func (r *Result) throughput(target string) condition.Figure {
	if median := r.median(throughputFigures[target]); median != nil {
		return condition.Exactly(*median)
	}
	return condition.Figure{}
}

// failedPercent counts all operations that were due and did not commit. To refuse a sender without the money is no failure.
func (r *Result) failedPercent() float64 {
	var due, failed int64
	for _, run := range r.Runs {
		due += run.Due
		failed += run.Due - run.Counts.Committed - run.Counts.InsufficientFunds
	}
	return 100 * float64(failed) / float64(max(due, 1))
}

// longestFailover is a lower bound if any failover was cut short.
func (r *Result) longestFailover(cluster string) (longest condition.Figure) {
	cutShort := false
	for _, run := range r.Runs {
		for _, f := range slices.Concat(run.Faults, run.LostLeaders) {
			if f.FailoverMillis != nil && cmp.Or(cluster, f.cluster) == f.cluster {
				cutShort = cutShort || f.FailoverUnfinished
				longest = condition.Waited(max(longest.Value, *f.FailoverMillis*1000), cutShort)
			}
		}
	}
	return longest
}

// waits returns the latencies of the operations that a target selects, under the load whose latencies are reported.
func (r *Result) waits(target string) *waits {
	all := newWaits()
	for _, run := range r.Runs {
		if toReport(r) == &underFullLoad {
			all.addRecorded(run.record, target)
			all.unanswered += run.notStartedOf(target)
		} else if light := run.light().record; light != nil {
			all.addRecorded(light, target)
		}
	}
	return all
}

// notStartedOf returns how many operations of a target never started. They have no kind yet, so each kind gets its share.
func (r *Run) notStartedOf(target string) (count int64) {
	started := float64(max(r.Counts.definite()+r.Counts.Unknown, 1))
	for _, name := range workload.KindNames {
		if c := r.CountsByKind[name]; cmp.Or(target, name) == name {
			count += int64(math.Ceil(float64(r.NotStarted) * float64(c.definite()+c.Unknown) / started))
		}
	}
	return count
}
