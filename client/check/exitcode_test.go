package check

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"paxbank/client/record"
)

func TestCombineAndExitCode(t *testing.T) {
	pass, fail, unknown := SetVerdict{Verdict: Pass, Score: 1, MaxScore: 1}, SetVerdict{Verdict: Fail, MaxScore: 2}, SetVerdict{Verdict: Unknown, MaxScore: 1}
	for _, tc := range []struct {
		sets []SetVerdict
		run  record.Run
		want RunVerdict
		exit int
	}{
		{nil, record.Run{}, RunVerdict{Verdict: Unknown}, ExitUnknown},
		{[]SetVerdict{pass, pass}, record.Run{}, RunVerdict{Verdict: Pass, Score: 2, MaxScore: 2}, ExitPass},
		{[]SetVerdict{pass, unknown}, record.Run{}, RunVerdict{Verdict: Unknown, Score: 1, MaxScore: 2}, ExitUnknown},
		{[]SetVerdict{unknown, fail, pass}, record.Run{}, RunVerdict{Verdict: Fail, Score: 1, MaxScore: 4}, ExitFail},
		{[]SetVerdict{fail}, record.Run{NodesFailed: "n3 did not start"}, RunVerdict{Verdict: Fail, MaxScore: 2}, ExitNodes},
		{[]SetVerdict{fail}, record.Run{Interrupted: true}, RunVerdict{Verdict: Fail, MaxScore: 2}, ExitInterrupted},
	} {
		rv := Combine(tc.sets)
		tc.want.Sets = tc.sets
		if diff := cmp.Diff(tc.want, rv); diff != "" {
			t.Errorf("-want +got:\n%s", diff)
		}
		if got := ExitCode(&tc.run, rv); got != tc.exit {
			t.Errorf("exit %d, want %d", got, tc.exit)
		}
	}
}
