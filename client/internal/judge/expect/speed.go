package expect

import (
	"cmp"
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
	// differs has the arguments target, figure and limit.
	differs, everything string
	// absent says why there is no figure, and cutShort why it is only a bound.
	absent, cutShort string
	show             func(float64) string
}

func wordsFor(measure string) speedWords {
	words := speedWords{
		differs: measure + " latency (%s): %s, want %s", everything: "all kinds",
		absent:   "the set has no such call, so there is nothing to measure",
		cutShort: "some calls had no answer within the --deadline",
		show:     func(us float64) string { return (time.Duration(us) * time.Microsecond).String() },
	}
	switch measure {
	case condition.Throughput:
		words.differs = "throughput of the set (%s): %s committed transactions a second, want %s"
		words.absent = "no command was in flight, so there is no throughput"
		words.show = func(tps float64) string { return fmt.Sprintf("%.0f", tps) }
	case condition.Failed:
		words.differs = "failed commands (%s): %s, want %s"
		words.show = func(percent float64) string { return fmt.Sprintf("%.3g %%", percent) }
	case condition.Failover:
		words.differs, words.everything = "longest failover (%s): %s, want %s", "all clusters"
		words.absent = "no failover was timed: that needs nodes that report their leaders, and a fault such as F(c1.leader)"
		words.cutShort = "a failover was cut short"
	}
	return words
}

// expectSpeed checks a row about one of condition.Measures.
func (f *rowCheck) expectSpeed(e *testset.Expectation, c *finding.Finding) {
	figure, words := f.figures().Of(e.Check, e.Target), wordsFor(e.Check)
	if !figure.Measured {
		c.Unknown("%s", words.absent)
		return
	}
	shown := figure.Mark() + words.show(figure.Value)
	c.Seen, c.Verdict = finding.Words("%s", shown), verdictOf[e.Decide(figure)]
	if c.Verdict == result.Pass {
		return
	}
	c.Message = finding.Say(words.differs, cmp.Or(e.Target, words.everything), shown, e.Expected)
	if f.figures().WithoutFault {
		c.Add("; the set ran without its fault")
	} else if figure.Mark() != "" {
		c.Add("; %s", words.cutShort)
	}
}
