package input_test

import (
	"fmt"
	"testing"

	"paxbank/client/input/condition"
)

func TestALimitIsDecidedByAllThatAFigureAllows(t *testing.T) {
	for _, c := range []struct {
		limit  string
		figure condition.Figure
		want   condition.Answer
	}{
		{"<=5", condition.Exactly(5), condition.Met},
		{"<5", condition.Exactly(5), condition.Missed},
		{"<=5", condition.Figure{}, condition.NotKnown},
		{">=0", condition.Figure{}.OrWorse(condition.Failover), condition.NotKnown},
		{"<=5", condition.Waited(5, true), condition.NotKnown},
		{"<=5", condition.Waited(6, true), condition.Missed},
		{">=5", condition.Waited(6, true), condition.Met},
		{"<=5|>=9", condition.Waited(1, true), condition.NotKnown},
		{"!=<5|>9", condition.Waited(1, true), condition.NotKnown},
		{"<=5", condition.Exactly(0).OrWorse(condition.Failed), condition.NotKnown},
		{">=5", condition.Exactly(6).OrWorse(condition.Throughput), condition.NotKnown},
		{">=5", condition.Exactly(4).OrWorse(condition.Throughput), condition.Missed},
		{"<=5", condition.Between(4, 5), condition.Met},
		{"5", condition.Between(4, 6), condition.NotKnown},
	} {
		limit, err := condition.Parse(c.limit, condition.Whole)
		if got := limit.Decide(c.figure); err != nil || got != c.want {
			t.Errorf("%s of %+v: %d (%v), want %d", c.limit, c.figure, got, err, c.want)
		}
	}
}

func TestAFigureIsNotRoundedAcrossItsLimit(t *testing.T) {
	whole := func(v float64) string { return fmt.Sprintf("%.0f", v) }
	for _, c := range []struct {
		limit  string
		kind   condition.Kind
		figure condition.Figure
		want   string
	}{
		{">=5", condition.Rate, condition.Exactly(4.8), "4.8"},
		{">=4.9", condition.Rate, condition.Exactly(4.8), "4.8"},
		{">4.8", condition.Rate, condition.Exactly(4.8), "4.8"},
		{">5", condition.Rate, condition.Exactly(5.2), "5.2"},
		{">=5", condition.Rate, condition.Exactly(3.8), "4"},
		{"<=33%", condition.Percent, condition.Exactly(100.0 / 3), "33.333333 %"},
		{"<=20ms", condition.Latency, condition.Waited(20_000.4, true), ">20.0004ms"},
	} {
		limit, err := condition.Parse(c.limit, c.kind)
		if got := limit.Show(c.figure, c.kind, whole); err != nil || got != c.want {
			t.Errorf("%s of %+v: %q (%v), want %q", c.limit, c.figure, got, err, c.want)
		}
	}
}
