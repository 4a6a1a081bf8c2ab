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
	"paxbank/client/input/course"
	"paxbank/client/input/testset"
	"paxbank/client/support/lists"
	"paxbank/client/support/textfmt"
)

// changeLimit is a threshold on the change since an earlier benchmark, such as "throughput >=-10%".
type changeLimit struct {
	text    string
	figure  quantity
	allowed condition.Set // in percent
}

// limitsChange reports whether a threshold is about a change. Of all measures, only failed is itself in percent.
func limitsChange(text string) bool {
	text = strings.ToLower(strings.TrimSpace(text))
	return strings.HasSuffix(text, "%") && !strings.HasPrefix(text, condition.Failed)
}

// parseChangeLimit reads a threshold for which limitsChange holds. target is the kind of operations that it is about.
func parseChangeLimit(text string) (limit changeLimit, target string, err error) {
	at := max(strings.IndexAny(text, "<>=≤≥"), 0)
	var e testset.Expectation
	if err := e.ParseSpeed(text[:at] + " >=1"); err != nil {
		return limit, "", fmt.Errorf("%w; a change is limited as in 'throughput >=-10%%' or 'p50 <=+10%%'", err)
	}
	measure, target := condition.Expand(e.Check, e.Target)
	if measure == condition.Failover {
		return limit, "", errors.New("only the change of the throughput or of a latency can be limited")
	}

	limit = changeLimit{text: strings.Join(strings.Fields(text), " "), figure: figureOf(measure, target)}
	if limit.allowed, err = condition.Parse(text[at:], condition.Percent); err != nil {
		return limit, "", err
	}

	worst, example := math.MaxFloat64, "<=+10%"
	if measure == condition.Throughput {
		worst, example = -100, ">=-10%"
	}
	if !limit.allowed.Has(0) || limit.allowed.Has(worst) {
		return limit, "", fmt.Errorf("say how much worse the figure may get, as in '%s %s'", measure, example)
	}
	return limit, target, nil
}

// figureOf returns the figure of a run that a measure names, for the operations that a target selects.
func figureOf(measure, target string) quantity {
	if measure == condition.Throughput {
		return throughputFigures[target]
	}

	q := fullLatency(limitable[measure].statistic)
	switch target {
	case "":
	case condition.Healthy:
		q.of = func(r *Run) *float64 { return q.statistic.of(r.HealthyLatencyMicros) }
	default:
		q.of = func(r *Run) *float64 { return q.statistic.of(r.LatencyMicrosByKind[target]) }
	}
	return q
}

// addChangeLimit gives a threshold on the change to the points that have its operations. It refuses one that no
// measurement could decide.
func addChangeLimit(text string, points []*point) error {
	limit, target, err := parseChangeLimit(text)
	if err != nil {
		return err
	}
	if points[0].before == nil {
		return errors.New("it limits a change: name the earlier benchmark with --compare")
	}

	limited := lists.Filtered(points, func(p *point) bool { return p.plan.load.mix.Has(target) })
	if len(limited) == 0 {
		return fmt.Errorf(lacksKind, target)
	}
	for _, p := range limited {
		if err := limit.checkBaseline(p.before, p.command.Repeat); err != nil {
			return fmt.Errorf("%s%w", p.origin, err)
		}
		p.plan.changeLimits = append(p.plan.changeLimits, limit)
	}
	return nil
}

// limitStored is addChangeLimit for stored results, each with its baseline. It judges them at once.
func limitStored(text string, baselines, results []*Result) error {
	limit, target, err := parseChangeLimit(text)
	if err != nil {
		return err
	}

	applies := false
	for i, r := range results {
		if lacksTarget := slices.Contains(workload.KindNames[:], target) && r.Verdict == Pass && r.CountsByKind[target] == (Counts{}); lacksTarget {
			continue
		}
		if err := limit.checkBaseline(baselines[i], max(len(r.Runs), r.Settings.Repeat)); err != nil {
			return err
		}
		r.Thresholds, applies = append(r.Thresholds, (&comparison{baselines[i], r}).check(limit)), true
	}
	if !applies {
		return fmt.Errorf(lacksKind, target)
	}
	return nil
}

func tooFewRuns(before, now int) error {
	which := cmp.Or(textfmt.If(now >= minRepetitions, "the earlier benchmark"), textfmt.If(before >= minRepetitions, "this benchmark"), "both")
	return fmt.Errorf("too few runs to tell a change from noise (before %d, now %d): measure %s with --repeat %d",
		before, now, which, minRepetitions)
}

// checkBaseline returns why so many runs cannot be judged against a baseline.
func (l *changeLimit) checkBaseline(before *Result, runs int) error {
	switch {
	case min(len(before.Runs), runs) < minRepetitions:
		return tooFewRuns(len(before.Runs), runs)
	case before.Verdict != Pass:
		return errors.New("the earlier benchmark has no figures, since a run did not pass")
	case before.median(l.figure) == nil:
		return errors.New("the earlier benchmark has too few such operations in a run for this figure: measure it with a longer --duration")
	}
	return nil
}

// check judges a change. The limit is met if the change of the medians is within it, and missed if the change is
// beyond it and beyond noise.
func (c *comparison) check(l changeLimit) threshold {
	t := threshold{Threshold: l.text, Got: "nothing measured", Verdict: Unknown}
	q := l.figure
	switch differing := c.workloadDifferences(); {
	case c.now.Verdict != Pass:
		return t
	case c.now.median(q) == nil:
		t.Got, t.reason = "too few operations", "too few operations"+c.now.inRuns(len(c.now.Runs)-len(c.now.values(q)))
		t.advice = "Each run needs enough operations for this figure. Measure both with a longer --duration, or limit the throughput or the mean."
		return t
	case differing != nil:
		t.Got, t.reason = "another workload", "the baseline has another workload"
		t.advice = "The baseline differs in its " + textfmt.And(differing) + ". Measure both alike: a flag that you leave out is taken from the baseline."
		return t
	case !q.under(c.before).comparable(q.under(c.now)):
		t.Got, t.reason = "another load", "the baseline has another load"
		return t
	}

	change := c.changeOf(q)
	t.Got = change.text(l.decimalsFor(change.percent()))
	switch {
	case !change.isMeasured():
		t.reason = "a figure is only a bound"
	case l.allowed.Has(change.percent()):
		t.Verdict = Pass
	case change.significant:
		t.Verdict = Fail
	default:
		t.Got, t.reason = t.Got+", within noise", "the runs vary too much"
		t.advice = "The change is beyond its limit, but the runs vary too much to tell it from noise. Raise --repeat."
	}

	// A busy machine has slowed the earlier benchmark down, which may hide a change.
	if c.before.wasBusy() && t.Verdict != Fail {
		t.Verdict, t.Got = Unknown, t.Got+", machine busy before"
		t.reason, t.advice = "the baseline is from a busy machine", "Measure a new baseline on an idle machine."
	}
	return c.now.unlessBusy(t)
}

// decimalsFor returns how many decimals show on which side of the limit a change is.
func (l *changeLimit) decimalsFor(percent float64) int {
	const most = 6
	for decimals := 1; decimals < most; decimals++ {
		scale := math.Pow10(decimals)
		if l.allowed.Has(math.Round(percent*scale)/scale) == l.allowed.Has(percent) {
			return decimals
		}
	}
	return most
}

// workloadDifferences names what differs between the two benchmarks, apart from the program that was measured.
func (c *comparison) workloadDifferences() (names []string) {
	was, is := &c.before.Settings, &c.now.Settings
	note := func(name string, differs bool) {
		if differs {
			names = append(names, name)
		}
	}
	namedLoads := !c.before.fullLoad().chosen && !c.now.fullLoad().chosen
	wasDelay, _ := course.ParseDelay(was.Delay) // none, then
	isDelay, _ := course.ParseDelay(is.Delay)

	note("operations", was.Mix != is.Mix || was.CrossPercent != is.CrossPercent || was.ReadLevel != is.ReadLevel)
	note("skew", was.Skew != is.Skew || was.Hot != is.Hot)
	note("rate", was.Loop != is.Loop || was.TargetPerS != is.TargetPerS)
	note("operations in flight", namedLoads && (was.Clients != is.Clients || was.Inflight != is.Inflight))
	note("use of --unary", (was.Submission == unarySubmission) != (is.Submission == unarySubmission))
	note("length", was.Transactions != is.Transactions || was.DurationSeconds != is.DurationSeconds || was.WarmupSeconds != is.WarmupSeconds)
	note("deadline", was.DeadlineSeconds != is.DeadlineSeconds)
	note("faults", !slices.Equal(was.Faults, is.Faults) || was.FaultsBy != is.FaultsBy)
	note("resharding", was.ReshardSeconds != is.ReshardSeconds)
	note("bank", was.Clusters != is.Clusters || was.Nodes != is.Nodes || was.Items != is.Items || was.InitialBalance != is.InitialBalance)
	note("use of TLS", was.TLS != is.TLS)
	// A slower network can hide no loss, and a limit may ask what it costs.
	note("delay", isDelay.Within < wasDelay.Within || isDelay.Between < wasDelay.Between || was.Delay != "" && is.Delay == "")
	return names
}
