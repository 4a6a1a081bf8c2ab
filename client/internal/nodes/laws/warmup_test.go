package laws

import (
	"testing"
	"time"

	"paxbank/client/internal/judge"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// The warm-up sends a unit from item 2 to item 5, which the bank does not let back for some time.
func TestTheWarmUpCostsNoRow(t *testing.T) {
	rows := func(text string) []testset.Expectation {
		expected, err := testset.ParseExpected("e.csv", []byte(text))
		must(t, err)
		return expected
	}
	for unlock, nextSet := range map[time.Duration]judge.Verdict{0: judge.Pass, 3 * time.Second: judge.Pass, time.Hour: judge.Unknown} {
		x := &trial{kept: true, rules: record.SemanticsCourse, pace: pace{unlock: unlock}}
		x.sets = append(oneSet("Start(1, 4, 2)", "Wait(answer)", "Kill(c1.follower1)"), oneSet("(2, 3, 1)")...)
		records := x.run(t)
		for _, c := range []struct {
			set  int
			rows string
			want judge.Verdict
		}{
			{0, "1,balance,2,10,1\n1,balance,5,10,1", judge.Pass},
			{0, "1,balance,5,11,1", judge.Fail},
			{1, "2,balance,2,9,1", nextSet},
		} {
			if v := judge.Judge(&records[c.set], rows(c.rows)); v.Verdict != c.want {
				t.Errorf("%q: want %s in %s", c.rows, c.want, x.report(v))
			}
		}
	}
}
