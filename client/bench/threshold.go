package bench

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"strings"

	"github.com/HdrHistogram/hdrhistogram-go"

	"paxbank/client/internal/reading/condition"
	"paxbank/client/testset"
)

// threshold is the result of one --threshold.
type threshold struct {
	Threshold string `json:"threshold"`
	Got       string `json:"got"`
	Verdict   string `json:"verdict"` // Pass, Fail or Unknown
}

var thresholdWords = map[string]string{Pass: "met", Fail: "MISSED", Unknown: "not known"}

var thresholdHeader = []string{"Threshold", ">Got", "Result"}

func thresholdRows(all []threshold) (rows [][]string) {
	for _, t := range all {
		rows = append(rows, []string{t.Threshold, t.Got, thresholdWords[t.Verdict]})
	}
	return rows
}

// addThresholds gives each point the thresholds about operations that it has.
func (c *Command) addThresholds(points []*point) error {
	for _, text := range c.Threshold {
		if costLimitForm.MatchString(text) {
			return fmt.Errorf("--threshold %q limits the cost of one transfer: add the preset cost", text)
		}
		e, err := parseThreshold(text)
		if err == nil && e.Check == condition.Failover {
			err = points[0].plan.checkFailover(e.Target)
		}
		if err != nil {
			return fmt.Errorf("--threshold %q: %w", text, err)
		}
		applies := false
		for _, p := range points {
			if p.plan.load.mix.has(e.Target) {
				p.plan.thresholds, applies = append(p.plan.thresholds, e), true
			}
		}
		if !applies {
			return fmt.Errorf("--threshold %q: the workload has no operations of the kind %s; --cross and --read set the shares", text, e.Target)
		}
	}
	return nil
}

// checkFailed is the threshold on the share of operations that fail.
const checkFailed = "failed"

func parseThreshold(text string) (e testset.Expectation, err error) {
	limit, ofFailed := strings.CutPrefix(strings.ToLower(strings.TrimSpace(text)), checkFailed)
	if !ofFailed {
		err = e.ParseSpeed(text)
		return e, err
	}
	if !strings.HasSuffix(limit, "%") { // 0.01 may be meant as a hundredth
		return e, errors.New("write a share in percent, as in 'failed <=1%'")
	}
	limit = strings.TrimLeft(limit, " ,")
	allowed, err := condition.Parse(limit, condition.Percent)
	return testset.Expectation{Check: checkFailed, Expected: limit, Conditions: allowed.Alternatives, Negated: allowed.Negated}, err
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

// has reports whether a workload has operations of a kind; "" is any kind.
func (m *mix) has(kind string) bool {
	switch kind {
	case kindNames[read]:
		return m.reads()
	case kindNames[cross]:
		return m.Reads < 1 && (m.Cross > 0 || m.Groups > 0)
	case kindNames[intra]:
		return m.Reads < 1 && (m.Cross < 1 || m.SmallBank)
	}
	return true
}

// checkThresholds compares the median throughput, and the latencies of all runs together. A run that
// has not passed can miss a threshold, but cannot meet one. REQUIRES: summarise was called.
func (r *Result) checkThresholds(all []testset.Expectation) {
	for _, e := range all {
		t := threshold{Threshold: strings.Join(strings.Fields(e.Check+" "+e.Target+" "+e.Expected), " "), Verdict: Unknown}
		value, show := r.figure(&e)
		t.Got = optional(value, show)
		switch {
		case value == nil:
			t.Got = "nothing measured"
		case math.IsInf(*value, 1):
			t.Got = "no answer"
		}
		switch {
		case value != nil && !e.Holds(*value):
			t.Verdict = Fail
		case value != nil && r.Verdict == Pass:
			t.Verdict = Pass
		}
		r.Thresholds = append(r.Thresholds, t)
	}
}

// figure returns what a threshold is about, or nil, and how it is shown.
func (r *Result) figure(e *testset.Expectation) (*float64, func(float64) string) {
	switch e.Check {
	case testset.CheckThroughput:
		return r.median((*Run).committedPerS), func(v float64) string { return rate(v) + "/s" }
	case condition.Failover:
		return r.longestFailover(e.Target), duration
	case checkFailed:
		return new(r.failedPercent()), func(v float64) string { return fmt.Sprintf("%.3g %%", v) }
	}
	return r.latency(e.Check, e.Target), duration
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

// longestFailover is in microseconds, or nil if there was none. One that has not ended is the longest.
func (r *Result) longestFailover(cluster string) (longest *float64) {
	for _, run := range r.Runs {
		for _, f := range run.Faults {
			switch {
			case f.FailoverMillis == nil || cmp.Or(cluster, f.cluster) != f.cluster:
			case f.FailoverUnfinished:
				return new(math.Inf(1))
			case longest == nil || *longest < *f.FailoverMillis*1000:
				longest = new(*f.FailoverMillis * 1000)
			}
		}
	}
	return longest
}

// latency returns a statistic of the operations of a kind, or of all for "", in microseconds; nil if
// there were none. As in an expected file, every answer counts, and no answer is the slowest one.
func (r *Result) latency(check, kind string) *float64 {
	answers := hdrhistogram.New(1, maxLatency, latencyDigits)
	unanswered := 0.0
	for _, run := range r.Runs {
		started := float64(max(run.Counts.definite()+run.Counts.Unknown, 1))
		for k, name := range kindNames {
			if kind != "" && kind != name {
				continue
			}
			answers.Merge(run.record.latency[k])
			answers.Merge(run.record.refused[k])
			c := run.CountsByKind[name]
			// Operations that never started have no kind yet: each kind gets its share.
			notStarted := float64(run.NotStarted) * float64(c.definite()+c.Unknown) / started
			unanswered += float64(c.Unavailable+c.Unknown) + math.Ceil(notStarted)
		}
	}
	answered := float64(answers.TotalCount())
	rank := float64(condition.Rank(check, int(answered+unanswered)))
	value := math.Inf(1)
	switch {
	case answered+unanswered == 0:
		return nil
	case rank > answered:
	case check == testset.CheckMean:
		value = answers.Mean()
	default:
		value = float64(answers.ValueAtPercentile(100 * rank / answered))
	}
	return &value
}
