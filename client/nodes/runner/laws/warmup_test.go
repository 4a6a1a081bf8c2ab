package laws

import (
	"testing"
	"time"

	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/judge"
	"paxbank/client/judge/result"
)

// The warm-up sends a unit from item 3 to item 5, which the bank does not let back for some time. The next set needs all
// the money of item 2.
func TestTheWarmUpCostsNoRow(t *testing.T) {
	rows := func(text string) []testset.Expectation {
		expected, err := testset.ParseExpected("e.csv", []byte(text))
		must(t, err)
		return expected
	}
	for _, unlock := range []time.Duration{0, 3 * time.Second, time.Hour} {
		x := &trial{kept: true, rules: setting.Lenient, pace: pace{unlock: unlock}}
		x.sets = append(oneSet("Start(1, 4, 2)", "Wait(answer)", "Kill(c1.follower1)"), oneSet("(2, 1, 10)")...)
		records := x.run(t)
		for _, c := range []struct {
			set  int
			rows string
			want result.Verdict
		}{
			{0, "1,balance,3,10,1\n1,balance,5,10,1", result.Pass},
			{0, "1,balance,5,11,1", result.Fail},
			{1, "2,balance,2,0,1\n2,balance,3,10,1\n2,balance,5,10,1", result.Pass},
			{1, "2,balance,3,9,1", result.Fail},
			{1, "2,balance,2,1,1", result.Fail},
		} {
			if v := judge.Judge(&records[c.set], rows(c.rows)); v.Verdict != c.want {
				t.Errorf("%q: want %s in %s", c.rows, c.want, x.report(v))
			}
		}
	}
}
