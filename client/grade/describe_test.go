package grade

import (
	"testing"

	"paxbank/client/grade/build"
	"paxbank/client/grade/score"
)

func TestCauseOfAFailedBuildAddsToItsOutput(t *testing.T) {
	held := func(r score.Reason) error {
		return &build.HeldError{HeldError: score.HeldError{Reason: r, Detail: "mvn"}}
	}
	for _, c := range []struct {
		err  error
		want string
	}{
		{held(score.CompileError), ""},
		{&score.RejectedError{Why: "syntax error", Ended: true}, ""},
		{&score.RejectedError{Why: "out of memory"}, "out of memory"},
		{held(score.SlowBuild), "it took longer than the suite's `limits.build` allows"},
		{held(score.NotFetched), "it needs downloads: add --fetch"},
		{held(score.MissingTool), "a compiler or tool is missing: mvn"},
	} {
		if got := (&buildError{error: c.err}).Cause(); got != c.want {
			t.Errorf("%v: got %q", c.err, got)
		}
	}
}
