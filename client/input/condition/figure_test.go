package condition

import (
	"fmt"
	"testing"
)

func TestALimitIsDecidedByAllThatAFigureAllows(t *testing.T) {
	for _, c := range []struct {
		limit  string
		figure Figure
		want   Answer
	}{
		{"<=5", Exactly(5), Met},
		{"<5", Exactly(5), Missed},
		{"<=5", Figure{}, NotKnown},
		{">=0", Figure{}.OrWorse(Failover), NotKnown},
		{"<=5", Waited(5, true), NotKnown},
		{"<=5", Waited(6, true), Missed},
		{">=5", Waited(6, true), Met},
		{"<=5|>=9", Waited(1, true), NotKnown},
		{"!=<5|>9", Waited(1, true), NotKnown},
		{"<=5", Exactly(0).OrWorse(Failed), NotKnown},
		{">=5", Exactly(6).OrWorse(Throughput), NotKnown},
		{">=5", Exactly(4).OrWorse(Throughput), Missed},
		{"<=5", Between(4, 5), Met},
		{"5", Between(4, 6), NotKnown},
	} {
		limit, err := Parse(c.limit, Whole)
		if got := limit.Decide(c.figure); err != nil || got != c.want {
			t.Errorf("%s of %+v: %d (%v), want %d", c.limit, c.figure, got, err, c.want)
		}
	}
}

func TestAFigureIsNotRoundedAcrossItsLimit(t *testing.T) {
	whole := func(v float64) string { return fmt.Sprintf("%.0f", v) }
	for _, c := range []struct {
		limit  string
		kind   Kind
		figure Figure
		want   string
	}{
		{">=5", Rate, Exactly(4.8), "4.8"},
		{">=4.9", Rate, Exactly(4.8), "4.8"},
		{">4.8", Rate, Exactly(4.8), "4.8"},
		{">5", Rate, Exactly(5.2), "5.2"},
		{">=5", Rate, Exactly(3.8), "4"},
		{"<=33%", Percent, Exactly(100.0 / 3), "33.333333 %"},
		{"<=20ms", Latency, Waited(20_000.4, true), ">20.0004ms"},
	} {
		limit, err := Parse(c.limit, c.kind)
		if got := limit.Show(c.figure, c.kind, whole); err != nil || got != c.want {
			t.Errorf("%s of %+v: %q (%v), want %q", c.limit, c.figure, got, err, c.want)
		}
	}
}
