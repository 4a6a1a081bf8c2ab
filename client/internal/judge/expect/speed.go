package expect

import (
	"cmp"
	"math"
	"time"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/judge/speed"
	"paxbank/client/testset"
)

// expectLatency checks a latency statistic, in microseconds.
func (f *rowCheck) expectLatency(e *testset.Expectation, c *finding.Finding) {
	calls := speed.Measure(*f.Set).Of(e.Target)
	l := calls.Latency()
	if l.Count == 0 {
		c.Unknown("the set has no such call, so there is no latency")
		return
	}
	us, atLeast := calls.Statistic(e.Check)
	kind, shown := cmp.Or(e.Target, "all kinds"), shownTime(us)
	if !atLeast {
		compareNumber(c, e, us, shown, e.Check+" latency (%s): %s, want %s", kind)
		return
	}
	c.Message = finding.Say("%s latency (%s): more than %s, since %d of %d calls had no answer; want %s", e.Check, kind, shown, l.Unanswered, l.Count, e.Expected)
	compareLowerBound(c, e, us)
	if c.Verdict == result.Unknown {
		c.Add("; a longer --deadline would decide it")
	}
}

// expectFailover checks the longest failover.
func (f *rowCheck) expectFailover(e *testset.Expectation, c *finding.Finding) {
	l, where := speed.Failovers(e.Target, *f.Set).Latency(), cmp.Or(e.Target, "all clusters")
	switch {
	case !f.Set.HealthKnown:
		c.Unknown("failovers were not timed: that needs nodes that report their leaders, and a run of this version")
	case l.Count == 0:
		c.Unknown("no leader was lost and no majority returned, so there is no failover; F(c1.leader) causes one in every bank")
	case l.Unanswered == 0:
		compareNumber(c, e, l.Max, shownTime(l.Max), "longest failover (%s): %s, want %s", where)
	default:
		c.Message = finding.Say("longest failover (%s): more than %s, since no leader was found; want %s", where, shownTime(l.Max), e.Expected)
		compareLowerBound(c, e, l.Max)
	}
}

func shownTime(us float64) string { return (time.Duration(us) * time.Microsecond).String() }

// compareLowerBound decides a row whose true value lies between the time that was waited and never.
func compareLowerBound(c *finding.Finding, e *testset.Expectation, us float64) {
	c.Seen = finding.Words(">%s", shownTime(us))
	switch soonest, never := e.Holds(us), e.Holds(math.Inf(1)); {
	case soonest && never:
		c.Verdict, c.Message = result.Pass, nil
	case soonest || never:
		c.Verdict = result.Unknown
	default:
		c.Verdict = result.Fail
	}
}
