// Package peak finds the load under which a bank has its highest throughput. It measures nothing itself: from the
// trials so far, it chooses the next load. A load is a number of operations in flight.
//
// The search climbs a hill. It tries four times and twice the best load so far, then a quarter and half of it, and
// ends when none of these is better. So two trials confirm that more load gives no more, and one unlucky trial does not
// end the search.
package peak

import (
	"cmp"
	"slices"
	"time"
)

// Trial is what a bank did under one load.
type Trial struct {
	Load      int
	PerSecond float64
	Took      time.Duration
	// Overloaded: the bank lost too many operations for PerSecond to count. Drowned: it was far beyond its limit.
	Overloaded, Drowned bool
	// Unusable: the trial has no throughput, for a reason that another load would not cure.
	Unusable bool
	// OwnCPU is the share that paxbank used of the processor time that it can use.
	OwnCPU float64
}

// Limit says why the bank may be faster than the search has found. Results store these words.
type Limit string

// The limits.
const (
	None     Limit = ""
	MostLoad Limit = "load"      // paxbank sends no higher load
	Deadline Limit = "deadline"  // a higher load would queue operations until their deadline
	Time     Limit = "time"      // the budget is spent
	OwnCPU   Limit = "processor" // paxbank itself was short of processor time
	Unusable Limit = "trial"     // a trial was unusable
)

const (
	// sameShare of the highest throughput counts as no less. The lower load then wins, since it has less of a queue.
	sameShare = 0.95
	// levelShare of the throughput at half the load or less shows that the throughput has stopped growing.
	levelShare = 0.9
	// proportionalShare of the throughput for each operation in flight is left after a step up, if nothing queues.
	proportionalShare = 0.8
	// limitingCPU is the OwnCPU from which on paxbank holds the bank back.
	limitingCPU = 0.5
)

// Search has the bounds of a search.
type Search struct {
	First, Most int           // loads
	Deadline    time.Duration // of one operation
	// Budget is the time after which the search ends. It counts from the first load that the bank has borne.
	Budget time.Duration
}

// Step is the load to try next or, if Done, the load to measure.
type Step struct {
	Load  int
	Done  bool
	Limit Limit
}

// Next returns the step that follows some trials, which are in the order in which they were made.
func (s Search) Next(trials []Trial) Step {
	if len(trials) == 0 {
		return Step{Load: s.First}
	}

	last := trials[len(trials)-1]
	best, found := bestOf(trials)
	switch {
	case last.Unusable:
		return Step{Load: cmp.Or(best.Load, last.Load), Done: true, Limit: Unusable}
	case !found:
		return Step{Load: last.Lower(), Done: last.Load == 1}
	}

	untried := s.neighbours(best, trials)
	if len(untried) > 0 && spent(trials) < s.Budget {
		return Step{Load: untried[0]}
	}
	// A run under a long queue may fail, which costs more time than a further trial.
	lower := max(best.Load/4, 1)
	if slices.Contains(untried, lower) && s.tooSlow(best.Load, best) {
		return Step{Load: lower}
	}
	return Step{Load: best.Load, Done: true, Limit: s.limit(best, trials, len(untried) > 0)}
}

// Lower returns the load to try after this one has overloaded the bank.
func (t Trial) Lower() int {
	if t.Drowned {
		return max(t.Load/16, 1)
	}
	return max(t.Load/4, 1)
}

func (t Trial) borne() bool { return !t.Overloaded && !t.Unusable }

// bestOf returns the lowest load that has about the highest throughput.
func bestOf(trials []Trial) (best Trial, found bool) {
	borne := slices.DeleteFunc(slices.Clone(trials), func(t Trial) bool { return !t.borne() })
	if len(borne) == 0 {
		return Trial{}, false
	}

	highest := slices.MaxFunc(borne, func(a, b Trial) int { return cmp.Compare(a.PerSecond, b.PerSecond) })
	asGood := slices.DeleteFunc(borne, func(t Trial) bool { return t.PerSecond < sameShare*highest.PerSecond })
	return slices.MinFunc(asGood, func(a, b Trial) int { return cmp.Compare(a.Load, b.Load) }), true
}

// neighbours returns the loads around the best one that are still worth a trial, the most promising first.
func (s Search) neighbours(best Trial, trials []Trial) []int {
	loads := []int{min(4*best.Load, s.Most), max(best.Load/4, 1), min(2*best.Load, s.Most), max(best.Load/2, 1)}

	return slices.DeleteFunc(loads, func(load int) bool {
		known := slices.ContainsFunc(trials, func(t Trial) bool {
			return t.Load == load || t.Overloaded && best.Load < t.Load && t.Load < load
		})
		risky := load > best.Load && s.tooSlow(load, best) && !hasRoom(best, trials)
		return known || risky
	})
}

// tooSlow reports whether operations come near their deadline under a load, if the throughput stays that of a trial.
func (s Search) tooSlow(load int, t Trial) bool {
	latency := float64(load) / t.PerSecond
	return latency > s.Deadline.Seconds()/2
}

// hasRoom reports whether the throughput has grown in proportion to the load, up to that of a trial.
func hasRoom(at Trial, trials []Trial) bool {
	perOperation := func(t Trial) float64 { return t.PerSecond / float64(t.Load) }
	return slices.ContainsFunc(trials, func(t Trial) bool {
		return t.borne() && t.Load <= at.Load/4 && perOperation(at) >= proportionalShare*perOperation(t)
	})
}

// spent returns how much of the budget some trials have taken.
func spent(trials []Trial) (sum time.Duration) {
	for _, t := range trials[slices.IndexFunc(trials, Trial.borne):] {
		sum += t.Took
	}
	return sum
}

// limit returns what has kept the search from showing that the best trial is the bank's peak.
func (s Search) limit(best Trial, trials []Trial, cutShort bool) Limit {
	triedMore := slices.ContainsFunc(trials, func(t Trial) bool { return t.Load > best.Load })
	triedLess := slices.ContainsFunc(trials, func(t Trial) bool { return t.Load < best.Load })
	levelled := slices.ContainsFunc(trials, func(t Trial) bool {
		return t.borne() && t.Load < best.Load && t.PerSecond >= levelShare*best.PerSecond
	})

	switch {
	case best.OwnCPU >= limitingCPU:
		return OwnCPU
	case levelled:
		return None
	case best.Load == s.Most:
		return MostLoad
	case cutShort && (!triedMore || !triedLess):
		return Time
	case !triedMore:
		return Deadline
	}
	return None
}
