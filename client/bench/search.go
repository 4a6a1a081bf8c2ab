package bench

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"paxbank/client/bench/peak"
	"paxbank/client/support/textfmt"
)

// Where the user has named no load, short trials find the load with the highest throughput. Package peak chooses
// their loads. A run that the bank then does not bear is measured again with a lower load.

const (
	// drownedShare is the share of lost operations from which on a bank is far beyond its limit.
	drownedShare = 0.1

	// A trial lasts a tenth as long as a run, within these limits. All trials together take less time than a run.
	trialFraction  = 10
	shortestTrial  = 250 * time.Millisecond
	longestTrial   = 3 * time.Second
	searchPercent  = 80
	shortestSearch = 5 * time.Second

	// The load of the first trial, on streams and with unary calls.
	firstStreamLoad = 1024
	firstUnaryLoad  = 64
	// leaderLoad is the number of operations that a leader of the reference server accepts at once.
	leaderLoad = 65_536
	// clientLoad is the most that one client gets in flight, well below ringSize.
	clientLoad = 1024
)

// choosesLoad reports whether the load is left to paxbank. Failed nodes lose operations under any load.
func (c *Command) choosesLoad() bool {
	return c.Clients == nil && c.Inflight == nil && c.Rate == 0 && len(c.Fail) == 0
}

// searchesPeak reports whether trials come before the runs. A number of transactions is one burst, and has no peak.
func (p *point) searchesPeak() bool {
	return p.command.measuresLightLoad() && p.plan.load.transactions == 0
}

// search returns the bounds of the search for a load on so many clusters.
func (l *load) search(clusters int) peak.Search {
	s := peak.Search{First: firstStreamLoad, Most: leaderLoad, Budget: max(l.duration*searchPercent/100, shortestSearch)}
	s.Deadline = min(l.deadline, l.duration) // a run cannot measure a queue that is longer than itself

	switch {
	case l.unary:
		s.First, s.Most = firstUnaryLoad, connections*callersPerConnection
	case clusters > 2: // with two, chance would give one leader more than it accepts
		s.Most = 2 * leaderLoad
	}
	return s
}

// withSlots returns the same workload with so many operations in flight.
func (l load) withSlots(slots int) load {
	l.clients = max(min(defaultClients, slots), slots/clientLoad)
	l.inflight = slots / l.clients
	return l
}

// useSlots gives the runs so many operations in flight.
func (p *plan) useSlots(slots int) {
	p.load = p.load.withSlots(slots)
	p.settings.Clients, p.settings.Inflight = p.load.clients, p.load.inflight
}

// findPeak makes trials until the plan has the load to measure. It returns early if a trial leaves the nodes in doubt,
// so that the search goes on with new ones, or if a trial shows a mistake: wrong is then its result.
func (p *point) findPeak(ctx context.Context, s *setup) (found bool, wrong *Run, err error) {
	l, err := s.freshBank(ctx, false)
	if err != nil {
		return false, nil, err
	}
	search := l.search(len(s.bank.clusters))
	l.warmup, l.duration = 0, min(max(l.duration/trialFraction, shortestTrial), longestTrial)

	for {
		step := search.Next(p.trials)
		p.plan.useSlots(step.Load)
		if step.Done {
			p.plan.settings.Searched, p.plan.settings.PeakLimit = true, string(step.Limit)
			return true, nil, nil
		}

		began := time.Now()
		m := s.newMeasurement(l.withSlots(step.Load))
		if err := m.take(ctx, "searching for the peak"); err != nil {
			return false, nil, err
		}
		run := m.result(m.checks)
		if run.Verdict == Fail {
			p.plan.settings.WarmupSeconds, p.plan.settings.DurationSeconds = 0, run.Seconds
			return false, run, nil
		}

		p.note(m.trial(run, time.Since(began)), run)
		if !m.checks.passed() {
			return false, nil, nil
		}
	}
}

// trial returns what the search needs to know of a measurement.
func (m *measurement) trial(run *Run, took time.Duration) peak.Trial {
	e := m.engine
	t := run.asTrial(&e.load)
	t.Took = took

	// A trial counts from its first request to its last answer. A window of its length would hold a whole number of
	// round trips, and so be too coarse on a slow network.
	executed := run.Counts.Committed + run.Counts.InsufficientFunds
	t.PerSecond = float64(executed) / time.Duration(e.ended).Seconds()
	t.Unusable = !t.Overloaded && (executed == 0 || !m.checks.passed() || run.cutOff)
	t.OwnCPU = m.ownCPU()
	return t
}

// asTrial says whether the bank has borne the load of a run. A bank that was found wrong gets no second try.
func (r *Run) asTrial(l *load) peak.Trial {
	t := peak.Trial{Load: min(l.slots(), cmp.Or(int(l.transactions), l.slots()))}
	if r.Verdict == Fail || r.cutOff {
		return t
	}

	lost := r.Counts.Unavailable + r.Counts.Unknown
	if l.mix.Uniform() { // other workloads are meant to have conflicts
		lost += r.Counts.Aborted
	}
	lostShare := float64(lost) / float64(max(r.Due, 1))
	// In a short window, all slots may still be taken by the warm-up.
	stalled := r.Due == 0

	t.Drowned = lostShare > drownedShare || stalled
	t.Overloaded = t.Drowned || r.Verdict != Pass && lostShare > 1-minCommittedShare
	return t
}

// overload is a load that the bank did not bear, with what happened under it.
type overload struct {
	slots int
	what  string
}

// triedLoad is a trial as bench.json has it.
type triedLoad struct {
	InFlight   int     `json:"in_flight"`
	PerSecond  float64 `json:"per_s,omitempty"`
	Overloaded bool    `json:"overloaded,omitempty"`
}

// note adds the trial of a run.
func (p *point) note(t peak.Trial, run *Run) {
	noneBorne := !slices.ContainsFunc(p.trials, func(t peak.Trial) bool { return !t.Overloaded })
	if t.Overloaded && noneBorne && p.overload == nil {
		p.overload = &overload{t.Load, run.losses()}
	}
	p.trials = append(p.trials, t)
	p.tried = append(p.tried, triedLoad{t.Load, math.Round(t.PerSecond), t.Overloaded})
}

// lowerLoad reports whether a run has to be measured again, since the bank has not borne a load that paxbank chose.
func (p *point) lowerLoad(run *Run) bool {
	t := run.asTrial(&p.plan.load)
	// The search may have chosen a queue that outlasts a short run.
	lessWasBorne := slices.ContainsFunc(p.trials, func(less peak.Trial) bool { return less.Load < t.Load && !less.Overloaded })
	if lessWasBorne && run.Verdict == Void && run.record.committedInWindow == 0 {
		t.Overloaded = !run.cutOff
	}
	if !t.Overloaded || t.Load == 1 || !p.command.choosesLoad() {
		return false
	}

	// The run was longer than the trials, so it overrules those of this load and above.
	p.trials = slices.DeleteFunc(p.trials, func(earlier peak.Trial) bool { return earlier.Load >= t.Load })
	p.note(t, run)
	p.plan.useSlots(t.Lower())
	return true
}

// blameLoad says that a load has overloaded the bank, if a run with less load has passed. Otherwise the load was
// not the cause.
func (p *point) blameLoad(run *Run) {
	if p.overload == nil || run.Verdict != Pass {
		return
	}
	p.plan.settings.LoweredFrom = p.overload.slots
	fmt.Fprintf(p.env.Stderr, "%s%s operations at once overloaded the bank.\n%s\nThe figures are for %s at once.\n",
		p.origin, textfmt.Thousands(int64(p.overload.slots)), p.overload.what, textfmt.Thousands(int64(p.plan.load.slots())))
}

// peakLimits say why a bank may be faster than its figure.
var peakLimits = map[peak.Limit]remark{
	peak.MostLoad: {"the throughput still grew at the highest load that the search tries.", "Try a higher --inflight."},
	peak.Deadline: {"more load might have missed the deadline.", "Raise --deadline and --duration."},
	peak.Time:     {"the search for the best load ran out of time.", "Raise --duration."},
	peak.OwnCPU:   {fact: "paxbank itself used half or more of the processor time that it can use."},
	peak.Unusable: {"the search for the best load ended at a trial that could not be checked.", "Measure again."},
}

// peakRemark names the limit that the search has met, if any.
func (r *Result) peakRemark() remark {
	if r.Verdict != Pass {
		return remark{}
	}
	return peakLimits[peak.Limit(r.Settings.PeakLimit)].after("The peak may be higher: ")
}

// throughputText formats the throughput, which is a lower bound if the search has met a limit.
func (r *Result) throughputText(perSecond *float64) string {
	return textfmt.If(r.peakRemark().fact != "", "at least ") + cell(perSecond, textfmt.Rate)
}

// throughputName says "peak" if paxbank has searched for it.
func (r *Result) throughputName() string {
	return textfmt.If(r.Settings.Searched, "peak ") + "throughput"
}
