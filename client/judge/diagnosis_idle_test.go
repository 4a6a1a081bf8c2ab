package judge_test

import (
	"os"
	"testing"

	"paxbank/client/input/outcome"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/judge"
	"paxbank/client/judge/judgetest"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/internal/testenv"
)

// What is granted to right banks does not help one that does nothing, or never answers.
func TestIdleBanks(t *testing.T) {
	testenv.Long(t)
	file, top := judgetest.Course(t)
	data, err := os.ReadFile("../../testsets/course.expected.csv")
	if err != nil {
		t.Fatal(err)
	}
	rows, err := testset.ParseExpected("course.expected.csv", data)
	if err != nil {
		t.Fatal(err)
	}
	cross := func(c *record.Call) bool { return c.Kind == "cross" }
	for _, tc := range []struct {
		name   string
		answer outcome.Outcome           // to every transfer, none of which is executed
		silent func(c *record.Call) bool // calls that are executed and not answered
		passes int                       // at most
		share  float64                   // of the points, at most
	}{
		{"right", "", nil, 16, 1},
		{"silent where nobody could know", "", func(c *record.Call) bool { return c.Outcome == outcome.Aborted }, 16, 1},
		{"aborts everything", outcome.Aborted, nil, 0, 0.2},
		{"everything failed", outcome.Failed, nil, 0, 0.2},
		{"never executes nor answers", outcome.Unknown, nil, 0, 0.2},
		{"never answers", "", func(*record.Call) bool { return true }, 0, 0.6},
		{"does not answer transfers between clusters", "", cross, 1, 0.85}, // one set has only one
	} {
		for _, semantics := range []string{setting.Strict, setting.Lenient} {
			passed, score, most := 0, 0.0, 0.0
			for i := range file.Sets {
				b := &judgetest.Bank{T: t, Top: top, Mistakes: []string{"all-" + string(tc.answer)}, Fault: "pause"}
				r := b.Run(&file.Sets[i], nil)
				r.Semantics = semantics
				for k := range r.Calls {
					if c := &r.Calls[k]; tc.silent != nil && tc.silent(c) {
						c.Outcome, c.Value = outcome.Unknown, 0
					}
				}
				v := judge.Judge(r, rows)
				if score, most = score+v.Score, most+v.MaxScore; v.Verdict == result.Pass {
					passed++
				}
			}
			right := tc.share == 1
			if passed > tc.passes || score > tc.share*most || right && (passed < tc.passes || score < most) {
				t.Errorf("%s, %s: %d sets passed, %g of %g points", tc.name, semantics, passed, score, most)
			}
		}
	}
}
