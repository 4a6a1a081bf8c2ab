package score

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/judge/result"
	"paxbank/client/record"
)

// timedSet returns a set with one commit, in a course with a delay.
func timedSet(took time.Duration, undelayed string) record.Set {
	commit := record.Call{
		Command: testset.Command{Kind: testset.Transfer}, Kind: "intra", End: took,
		Reply: outcome.Reply{Outcome: outcome.Committed, Attempts: 1},
	}
	return record.Set{Calls: []record.Call{commit}, Busy: took, Delay: "20ms", Undelayed: undelayed}
}

// Whichever sets lacked their delay, the runs with such a set decide no goal. With no other run, staff decide.
func TestOnlyRunsWithTheirDelayDecideAGoal(t *testing.T) {
	const goal, bypass = 50 * time.Millisecond, "the nodes bypass the proxy"
	rules := Rules{Points: 1, Passes: PassesAll, Sets: []Weight{{Number: 1, Max: 1}}, Performance: []Threshold{
		{Measure: "p50", Want: float64(goal.Microseconds()), Points: 2},
		{Measure: "throughput", Want: 1 / goal.Seconds(), Points: 4},
	}}
	random := rand.New(rand.NewPCG(1, 2))
	seen := map[string]bool{}
	for range 200 {
		took, want := 40*time.Millisecond, "7"
		if random.IntN(2) == 0 {
			took, want = 80*time.Millisecond, "1"
		}
		r := SectionResult{Status: Graded}
		r.Factor = 1
		delayedRuns := 0
		for range 1 + random.IntN(3) {
			sets := slices.Repeat([]record.Set{timedSet(took, "")}, 1+random.IntN(3))
			if random.IntN(2) == 0 {
				sets[random.IntN(len(sets))] = timedSet(time.Millisecond, bypass)
			} else {
				delayedRuns++
			}
			passed := SetRun{Set: 1, Verdict: result.Pass, Score: 1, Max: 1}
			r.Runs = append(r.Runs, SectionRun{Sets: []SetRun{passed}, Measured: MeasureRun(sets)})
		}
		rules.Apply(&r)

		waits := delayedRuns == 0
		if waits {
			want = ""
		}
		seen[want] = true
		explained := strings.Contains(r.Note, "the delay of 20ms could not be applied, since "+bypass) && r.Certain == 1
		limit := (&Grade{Sections: []SectionResult{r}}).NeedsOwnLine()
		if Text(r.Score) != want || explained != waits || limit != waits || len(Values(r.Runs, "p50", "")) != delayedRuns {
			t.Fatalf("%d of %d runs had their delay and took %s: score %q, want %q; note %q", delayedRuns, len(r.Runs), took, Text(r.Score), want, r.Note)
		}
	}
	if len(seen) != 3 {
		t.Errorf("the cases gave only the scores %v", seen)
	}
}

func TestAWrongBankWithoutItsDelayNeedsNoLook(t *testing.T) {
	rules := Rules{Points: 1, Passes: PassesAll, Sets: []Weight{{Number: 1, Max: 1}}, Performance: []Threshold{{Measure: "throughput", Want: 1, Points: 2}}}
	measured := MeasureRun([]record.Set{timedSet(time.Millisecond, "the nodes bypass the proxy")})
	r := SectionResult{Status: Graded, Runs: []SectionRun{{Sets: []SetRun{{Set: 1, Verdict: result.Fail, Max: 1}}, Measured: measured}}}
	rules.Apply(&r)
	if Text(r.Score) != "0" || r.Review != nil {
		t.Errorf("score %q, review %v", Text(r.Score), r.Review)
	}
}
