package bench

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"paxbank/client/input/condition"
	"paxbank/client/input/testset"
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

// addChangeLimit gives a plan a threshold on the change since before. It refuses one that no measurement could decide.
func (p *plan) addChangeLimit(text string, before *Result) error {
	limit, target, err := parseChangeLimit(text)
	switch {
	case err != nil:
		return err
	case before == nil:
		return errors.New("it limits a change: name the earlier benchmark with --compare")
	case !p.load.mix.Has(target):
		return fmt.Errorf(lacksKind, target)
	case min(len(before.Runs), p.settings.Repeat) < minRepetitions:
		return tooFewRuns(len(before.Runs), p.settings.Repeat)
	}
	p.changeLimits = append(p.changeLimits, limit)
	return limit.checkHas(before, "the earlier benchmark")
}

func tooFewRuns(before, now int) error {
	which := cmp.Or(when(now >= minRepetitions, "the earlier benchmark"), when(before >= minRepetitions, "this benchmark"), "both")
	return fmt.Errorf("too few runs to tell a change from noise (before %d, now %d): measure %s with --repeat %d",
		before, now, which, minRepetitions)
}

// checkHas returns why a stored benchmark lacks the figure of the limit.
func (l *changeLimit) checkHas(r *Result, name string) error {
	switch {
	case r.Verdict != Pass:
		return fmt.Errorf("%s has no figures, since a run did not pass", name)
	case r.median(l.figure) == nil:
		return fmt.Errorf("%s has too few such operations in a run for this figure: measure it with a longer --duration", name)
	}
	return nil
}

// withLoadOf returns the command with the load of an earlier benchmark, if a threshold limits a change and the user has
// named no load. A search of its own could end at another load, under which no latency can be compared.
func (c Command) withLoadOf(before *Result) Command {
	if before == nil || !c.choosesLoad() || !slices.ContainsFunc(c.Threshold, limitsChange) {
		return c
	}
	s := &before.Settings
	c.Clients, c.Inflight, c.Rate = &s.Clients, &s.Inflight, s.TargetPerS
	return c
}

// checkStored judges thresholds on the change between two stored benchmarks.
func (c *comparison) checkStored(texts []string) (all []threshold, err error) {
	for _, text := range texts {
		limit, _, err := parseChangeLimit(text)
		if before, now := len(c.before.Runs), len(c.now.Runs); min(before, now) < minRepetitions {
			err = cmp.Or(err, tooFewRuns(before, now))
		}
		if err == nil {
			err = limit.checkHas(c.before, "the earlier benchmark")
		}
		if err != nil {
			return nil, fmt.Errorf("--threshold %q: %w", text, err)
		}
		all = append(all, c.check(limit))
	}
	return all, nil
}

// check judges a change. The limit is missed if the change is beyond it, and also beyond noise.
func (c *comparison) check(l changeLimit) threshold {
	t := threshold{Threshold: l.text, Got: "nothing measured", Verdict: Unknown}
	q := l.figure
	switch {
	case c.now.median(q) == nil:
		return t
	case !q.under(c.before).comparable(q.under(c.now)):
		t.Got = "another load"
		return t
	}

	change := c.changeOf(q)
	t.Got = change.text()
	withinLimit := l.allowed.Has(change.percent())
	switch {
	case change.beyondNoise() == notKnown:
	case withinLimit:
		t.Verdict = Pass
	case change.beyondNoise() == "no":
		t.Verdict, t.Got = Pass, t.Got+", within noise"
	default:
		t.Verdict = Fail
	}

	// A busy machine has slowed the earlier benchmark down, which may hide a change.
	if busy, _ := c.before.busyRuns(); busy > 0 && t.Verdict == Pass {
		t.Verdict, t.Got = Unknown, t.Got+", machine busy before"
	}
	return c.now.unlessBusy(t)
}
