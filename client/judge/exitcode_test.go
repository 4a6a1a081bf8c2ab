package judge_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"paxbank/client/judge"
	"paxbank/client/judge/result"
	"paxbank/client/record"
)

func TestCombineAndExitCode(t *testing.T) {
	pass, fail, unknown := result.SetVerdict{Verdict: result.Pass, Score: 1, MaxScore: 1}, result.SetVerdict{Verdict: result.Fail, MaxScore: 2}, result.SetVerdict{Verdict: result.Unknown, MaxScore: 1}
	for _, tc := range []struct {
		sets []result.SetVerdict
		run  record.Run
		want result.RunVerdict
		exit int
	}{
		{nil, record.Run{}, result.RunVerdict{Verdict: result.Unknown}, result.ExitUnknown},
		{[]result.SetVerdict{pass, pass}, record.Run{}, result.RunVerdict{Verdict: result.Pass, Score: 2, MaxScore: 2}, result.ExitPass},
		{[]result.SetVerdict{pass, unknown}, record.Run{}, result.RunVerdict{Verdict: result.Unknown, Score: 1, MaxScore: 2}, result.ExitUnknown},
		{[]result.SetVerdict{unknown, fail, pass}, record.Run{}, result.RunVerdict{Verdict: result.Fail, Score: 1, MaxScore: 4}, result.ExitFail},
		{[]result.SetVerdict{fail}, record.Run{NodesFailed: "n3 did not start"}, result.RunVerdict{Verdict: result.Fail, MaxScore: 2}, result.ExitNodes},
		{[]result.SetVerdict{fail}, record.Run{Interrupted: true}, result.RunVerdict{Verdict: result.Fail, MaxScore: 2}, result.ExitInterrupted},
	} {
		rv := judge.Combine(tc.sets)
		tc.want.Sets = tc.sets
		if diff := cmp.Diff(tc.want, rv); diff != "" {
			t.Errorf("-want +got:\n%s", diff)
		}
		if got := result.ExitCode(&tc.run, rv); got != tc.exit {
			t.Errorf("exit %d, want %d", got, tc.exit)
		}
	}
}
