package feedback

import (
	"strings"
	"testing"

	"paxbank/client/grade/score"
	"paxbank/client/judge/result"
)

func TestAProgramThatHasPassedAHiddenSetHasStarted(t *testing.T) {
	for want, sets := range map[string][]score.SetRun{
		"the program did not start": nil,
		"the program started":       {{Set: 1, Verdict: result.Pass}, {Set: 2, Verdict: result.Fail}},
	} {
		got := hiddenEnd(&score.SectionRun{NodesFailed: true, Note: "a secret", Sets: sets})
		if !strings.HasPrefix(got, want) || strings.Contains(got, "secret") {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
