package expect

import (
	"fmt"
	"time"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/reading/condition"
	"paxbank/client/testset"
)

var verdictOf = map[condition.Answer]result.Verdict{condition.Met: result.Pass, condition.NotKnown: result.Unknown, condition.Missed: result.Fail}

// speedWords are those of a row about one measure.
type speedWords struct {
	// absent says why there is no figure, and cutShort why it is only a bound.
	absent, cutShort string
	show             func(float64) string
}

func wordsFor(measure string) speedWords {
	words := speedWords{
		absent:   "the set has no such command, so there is nothing to measure",
		cutShort: "some commands had no answer within the --deadline",
		show:     func(us float64) string { return (time.Duration(us) * time.Microsecond).String() },
	}
	switch measure {
	case condition.Throughput:
		words.absent = "the set sent no command, so there is no throughput"
		words.show = func(tps float64) string { return fmt.Sprintf("%.0f", tps) }
	case condition.Failed:
		words.show = func(percent float64) string { return fmt.Sprintf("%.3g %%", percent) }
	case condition.Failover:
		words.absent = "no failover was timed: that needs nodes that report their leaders, and a fault such as F(c1.leader)"
		words.cutShort = "a failover was cut short"
	}
	return words
}

// expectSpeed checks a row about one of condition.Measures.
func (f *rowCheck) expectSpeed(e *testset.Expectation, c *finding.Finding) {
	figure, words := f.figures().Of(e.Check, e.Target), wordsFor(e.Check)
	if !figure.Measured {
		c.Unknown("%s: %s", c.About, words.absent)
		c.Permanent = !f.figures().WithoutFault // another attempt may reach the fault
		return
	}
	shown := figure.Mark() + words.show(figure.Value)
	c.Seen, c.Verdict = finding.Words("%s", shown), verdictOf[e.Decide(figure)]
	if c.Verdict == result.Pass {
		return
	}

	if f.figures().WithoutFault {
		shown += "; the set ran without its fault"
	} else if figure.Mark() != "" {
		shown += "; " + words.cutShort
	}
	differs(c, finding.Say("%s", shown))
}
