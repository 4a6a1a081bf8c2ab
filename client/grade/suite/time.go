package suite

import (
	"time"

	"paxbank/client/input/course"
	"paxbank/client/input/faults"
	"paxbank/client/input/plan"
	"paxbank/client/input/testset"
	"paxbank/client/judge"
)

// This file derives times from the work of a set. All are those of the reference machine.

// tempo is how long some bank needs for each part of a set.
type tempo struct {
	set     time.Duration // the reset, the first election and the audit
	fault   time.Duration // with the election after it
	request time.Duration
	// hops is the number of message delays that a request adds to its set.
	hops time.Duration
}

var (
	// usualTempo is that of a bank whose elections take up to a second.
	usualTempo = tempo{set: 800 * time.Millisecond, fault: 700 * time.Millisecond, request: 2 * time.Millisecond}
	// slowTempo is that of a right bank whose elections take several seconds.
	slowTempo = tempo{set: 5 * time.Second, fault: 5 * time.Second, request: 10 * time.Millisecond, hops: 1}
	// slowestTempo is more than a right bank needs, even with one request at a time.
	slowestTempo = tempo{fault: 30 * time.Second, request: 50 * time.Millisecond, hops: 20}
)

const (
	// startTime covers starting and stopping nine nodes.
	startTime = 2 * time.Second
	// watchesInLimit lets the longest wait of the runner end by itself, so that a stuck bank gets its evidence.
	watchesInLimit = 5
	usualWatch     = 45 * time.Second
	// timeoutsInLimit is how many requests may reach their deadline one after the other, as without a majority.
	timeoutsInLimit = 20
)

// of returns the time for one set of a plan.
func (t tempo) of(p *plan.Plan, set *plan.Set) time.Duration {
	delay, _ := course.ParseDelay(p.Rules.Delay) // the plan has checked it
	request := t.request + t.hops*max(delay.Within, delay.Between)
	total := t.set
	for i := range set.Commands {
		switch c := &set.Commands[i]; {
		case !c.Marker():
			total += request
		case faults.Does(c.Kind, faults.Disturbs|faults.Starts):
			total += t.fault
		case c.Kind == testset.Wait && c.Step.Until == testset.UntilElapsed:
			total += c.Step.Duration()
		}
	}
	return total
}

// ofRun returns the time for one run of a section.
func (t tempo) ofRun(s *Section) time.Duration {
	total := startTime
	for i := range s.Plan.Sets {
		total += t.of(s.Plan, &s.Plan.Sets[i])
	}
	return total
}

// UsualTime returns how long one run of a section takes on nodes.
func UsualTime(s *Section) time.Duration { return usualTempo.ofRun(s) }

// SetLimit returns the default time limit of one attempt of a set on nodes. deadline is that of its commands.
func SetLimit(p *plan.Plan, set *plan.Set, deadline time.Duration) time.Duration {
	watch := max(time.Duration(p.Rules.StuckAfterSeconds)*time.Second, usualWatch)
	timeouts := time.Duration(min(len(set.Commands), timeoutsInLimit)) * deadline
	return watchesInLimit*watch + timeouts + slowestTempo.of(p, set)
}

// LimitsEachSet reports whether the sets of a section have their own limits, since staff have written none.
func LimitsEachSet(s *Section) bool { return !s.limitGiven }

// consoleSetLimit covers the default deadline of a description, for which a wrong state is awaited.
const consoleSetLimit = 90 * time.Second

// calibrationLimit covers the starts with which paxbank tests a description, and when its bank is ready.
const calibrationLimit = 5 * time.Minute

// TimeFor returns the time after which a run is stopped. By default it leaves room for all attempts of all sets,
// and for paxbank's own tests of a console.
func (s *Section) TimeFor(console bool) time.Duration {
	if s.limitGiven {
		return s.Limit
	}
	total := s.LimitFor(console)
	if console {
		total += calibrationLimit
	}
	for i := range s.Plan.Sets {
		total += judge.MaxAttempts * SetLimit(s.Plan, &s.Plan.Sets[i], s.Deadline)
	}
	return total
}

// LimitFor returns the limit that is part of a run's fingerprint, so stored scores depend on it.
func (s *Section) LimitFor(console bool) time.Duration {
	if !console || s.limitGiven {
		return s.Limit
	}
	limit := s.Limit + time.Duration(len(s.Plan.Sets))*consoleSetLimit
	if s.Timed {
		limit += timingLimit
	}
	return limit
}

// LimitsSubmission reports whether staff have written `limits.submission`, or a program has set it.
func LimitsSubmission(s *Suite) bool {
	return s.submissionLimitGiven || s.Limits.Submission != defaultTotalLimit
}

// SubmissionTime returns the time after which a submission is stopped. By default no section can use up that of another.
func SubmissionTime(s *Suite, console bool) time.Duration {
	total := s.Limits.Submission
	if LimitsSubmission(s) {
		return total
	}
	for i := range s.Sections {
		sec := &s.Sections[i]
		total += time.Duration(sec.Repeats) * sec.TimeFor(console)
	}
	return total
}
