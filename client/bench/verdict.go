package bench

import (
	"slices"
	"time"

	"paxbank/client/bench/workload"
	"paxbank/client/input/condition"
)

// minCommittedShare is the share of a uniform workload that must commit. Below it, the
// rates measure rejected operations rather than work.
const minCommittedShare = 0.99

// A bank is behind the schedule if it answers less than minAnsweredShare of the operations that
// are due, and at least minBacklog too few: some are in flight at any moment.
const (
	minAnsweredShare = 0.95
	minBacklog       = 5
)

// result builds the result of a run, with its verdict.
func (m *measurement) result(a *audit) *Run {
	e, all := m.engine, m.record
	r := &Run{record: all, series: e.series.samples, begun: m.begun, NotStarted: e.notStarted, Problems: a.problems,
		SettledCommitted: len(e.resolver.committed), SettledAborted: e.resolver.ended, Unsettled: e.resolver.left(),
		MoneyOK: a.money, ReplicasEqual: a.replicas, BalancesOK: a.balances, CommitsOK: a.commits,
		CountsByKind: map[string]Counts{}, LatencyMicrosByKind: all.latencyByKind()}
	r.oneAtATime, r.reasons = e.load.slots() == 1, all.reasons
	r.fromTopologyFile = m.env.hasTopologyFile()
	service := m.nemesis.report(r)
	var sum [outcomes]int64
	for k := range workload.Kinds {
		counts := countsOf(&all.counts[k])
		if counts.definite()+counts.Unknown == 0 {
			continue
		}
		r.CountsByKind[workload.KindNames[k]] = counts
		for o, n := range all.counts[k] {
			sum[o] += n
		}
	}
	r.Counts = countsOf(&sum)
	r.Due = r.Counts.definite() + r.Counts.Unknown + r.NotStarted
	r.Unknown, r.LatencyMicros = r.Counts.Unknown, percentiles(all.joint())
	r.Resharding = m.resharding.result()
	r.Seconds = e.load.duration.Seconds()
	if e.load.transactions > 0 {
		r.Seconds = time.Duration(e.ended - e.warmEnd).Seconds()
	}
	switch l := &e.load; {
	case l.rate > 0 && l.transactions > 0:
		r.checkSchedule(time.Duration(e.due.Load()-e.warmEnd), 0)
	case l.rate > 0:
		r.checkSchedule(l.duration, l.warmup)
	}
	r.OtherCPUPercent = m.othersPercent()
	r.Busy = r.OtherCPUPercent != nil && !m.machineWasIdle()
	if m.env.Attach {
		a.cutOff = e.bank.cutOff()
	}
	a.ownFault = m.ownFault(r)
	r.setVerdict(a, e.load.mix.Uniform())
	if r.Verdict == Pass {
		r.setRates(e)
		r.setHealthy(e, service)
		r.setUsage(&m.before, &m.after, !m.killed())
	}
	return r
}

// checkSchedule says why the window has too few answers, if it has. The arguments are those of behind.
func (r *Run) checkSchedule(span, lead time.Duration) {
	if !r.behind(span, lead) {
		return
	}
	lost := r.Counts.Unavailable + r.Counts.Unknown + r.NotStarted
	r.LatencyGrows = r.record.trend.grows()
	r.Behind = r.LatencyGrows || lost > 0
	r.TooShort = !r.Behind
}

// behind reports whether the window has too few answers for the operations that were due within span. lead
// is the time of a warm-up whose answers count if they come in the window.
func (r *Run) behind(span, lead time.Duration) bool {
	if span <= 0 {
		return false
	}
	// Even a bank that keeps up has no answer before its shortest latency has passed. One that
	// takes half of the window is in a queue already.
	shortest, queued := r.record.serviceAndQueue()
	// A window may last until the last answer. If a queue has made it longer, the median has waited for about half of
	// that time. Otherwise it was only one slow operation.
	overrun := r.Seconds - (span + shortest).Seconds()
	if answeredAll := r.Counts.Unavailable+r.Counts.Unknown == 0; answeredAll && queued.Seconds() < overrun/4 {
		return false
	}
	working := r.Seconds - min(max(shortest-lead, 0).Seconds(), r.Seconds/2)
	due := float64(r.Counts.definite()+r.Counts.Unknown+r.NotStarted) * working / span.Seconds()
	answered := float64(r.record.definiteInWindow - r.Counts.Unavailable)
	return answered < minAnsweredShare*due && due-answered >= minBacklog
}

// serviceAndQueue returns the shortest latency, as a mean over the kinds of operations. queued is how much longer the
// median of a kind is, at most.
func (r *recorder) serviceAndQueue() (shortest, queued time.Duration) {
	var sum, n int64
	for _, h := range r.latency {
		sum += h.Min() * h.TotalCount()
		n += h.TotalCount()
		queued = max(queued, time.Duration(h.ValueAtPercentile(50)-h.Min())*time.Microsecond)
	}
	return time.Duration(sum/max(n, 1)) * time.Microsecond, queued
}

// killed reports whether processes were killed during the run, which loses their CPU times.
func (m *measurement) killed() bool { return m.nemesis.kills != nil && len(m.nemesis.events) > 0 }

func (r *Run) setVerdict(a *audit, uniform bool) {
	all := r.Counts.definite() + r.Counts.Unknown
	reads := r.CountsByKind[workload.KindNames[workload.Read]]
	transfers := all - reads.definite()
	// Reads that were answered do not make up for transfers of which none committed.
	committedNothing := r.Counts.Committed == 0 || transfers > 0 && r.Counts.Committed == reads.Committed
	tooFew := uniform && float64(r.Counts.Committed) < minCommittedShare*float64(all)
	switch {
	case a.failed():
		r.Verdict = Fail
	case len(a.cutOff) > 0:
		r.Verdict, r.cutOff = Void, true
		r.Behind, r.LatencyGrows, r.LostLeaders = false, false, nil
		r.Problems = append(r.Problems, cutOffProblem(a.cutOff))
		r.Advice = "Check the network, and measure again."
	case a.ownFault.fact != "":
		r.makeVoid(a.ownFault.fact, a.ownFault.advice)
		r.cutOff, r.Behind, r.LatencyGrows, r.LostLeaders = true, false, false, nil
	case !a.passed():
		r.Verdict = Unknown
	case all == 0:
		r.makeVoid("no operation ended in the measured time.", "Raise --duration or --rate.")
	case committedNothing || tooFew:
		r.makeVoid(r.losses(), r.lossAdvice())
	case r.record.committedInWindow == 0:
		r.makeVoid("no operation committed before the measured time ended.", "Raise --duration.")
	default:
		r.Verdict = Pass
	}
}

func (r *Run) makeVoid(why, advice string) {
	r.Verdict, r.Problems, r.Advice = Void, append(r.Problems, voidPrefix+why), advice
}

// refused reports whether the bank has executed next to none of the transfers of a run that has a rate.
func (r *Run) refused() bool {
	reads := r.CountsByKind[workload.KindNames[workload.Read]]
	executed := r.Counts.Committed + r.Counts.InsufficientFunds - reads.Committed
	return r.Verdict == Pass && condition.MostlyRefused(executed, r.Counts.definite()+r.Counts.Unknown-reads.definite())
}

// voidPrefix begins the problem that makes a run void.
const voidPrefix = Void + ": "

func (r *Run) setRates(e *engine) {
	rate := func(n int64) *float64 { return new(float64(n) / r.Seconds) }
	r.CommittedPerS, r.GoodputPerS = rate(r.record.committedInWindow), rate(r.record.committedInWindow)
	r.ThroughputPerS, r.AbortedPerS = rate(r.record.definiteInWindow), rate(r.Counts.Aborted)
	if e.load.rate > 0 {
		r.OfferedPerS = rate(r.Counts.definite() + r.Counts.Unknown)
	}
	r.OverTime = e.series.overTime()
}

// severity orders the verdicts.
var severity = []string{Pass, Void, Unknown, Fail}

func worse(a, b string) string {
	return severity[max(slices.Index(severity, a), slices.Index(severity, b))]
}

// verdict returns the most severe verdict of the runs and, if that allows a result, of the thresholds.
func (r *Result) verdict() string {
	worst := Pass
	if stopped := r.Stopped != "" || len(r.Runs) < r.Settings.Repeat; stopped || r.withoutFault() || r.NotSaved {
		worst = Unknown
	}
	for _, run := range r.Runs {
		worst = worse(worst, run.Verdict)
	}
	for _, t := range r.Thresholds {
		if t.Verdict == Fail || worst == Pass {
			worst = worse(worst, t.Verdict)
		}
	}
	return worst
}

var exitCodes = map[string]int{Pass: exitPass, Fail: exitFail, Unknown: exitUnknown, Void: exitUnknown}
