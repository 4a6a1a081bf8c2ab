package condition

import "testing"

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
