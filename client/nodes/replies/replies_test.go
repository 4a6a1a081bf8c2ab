package replies

import (
	"testing"

	"paxbank/client/input/outcome"
	pb "paxbank/proto/paxbank/v1"
)

func TestEveryResultHasARow(t *testing.T) {
	for number, name := range pb.Result_name {
		if int(number) >= len(meaningsByResult) || meaningsByResult[number] == (meanings{}) {
			t.Errorf("%s has no meaning", name)
		}
	}
}

func TestWhatDecidesARequest(t *testing.T) {
	const again, open = "sent again", outcome.Unknown
	for _, c := range []struct {
		call                Call
		result              pb.Result
		final               bool
		alone, afterUnclear outcome.Outcome
	}{
		{Transfer, pb.Result_RESULT_COMMITTED, false, outcome.Committed, outcome.Committed},
		{Transfer, pb.Result_RESULT_ABORTED, false, outcome.Aborted, again},
		{Transfer, pb.Result_RESULT_FAILED, true, outcome.Failed, outcome.Failed},
		{Transfer, pb.Result_RESULT_UNAVAILABLE, true, outcome.Unavailable, outcome.Unavailable},
		{Resolve, pb.Result_RESULT_UNAVAILABLE, true, again, again},
		{Transfer, pb.Result_RESULT_NOT_LEADER, true, again, again},
		{Transfer, pb.Result_RESULT_UNKNOWN, true, open, open},
		{Transfer, pb.Result_RESULT_UNSPECIFIED, true, open, open},
		{Transfer, 77, true, open, open},
		{Transfer, -1, false, open, open},
		{Read, pb.Result_RESULT_COMMITTED, false, outcome.Value, outcome.Value},
		{Read, pb.Result_RESULT_FAILED, false, again, again},
		{Read, pb.Result_RESULT_INSUFFICIENT_FUNDS, false, open, open},
	} {
		m := Of(c.call, c.result, c.final)
		for unclear, want := range map[bool]outcome.Outcome{false: c.alone, true: c.afterUnclear} {
			got := outcome.Outcome(again)
			if m.Decides(unclear) || m.MayTakeEffect() {
				got = m.Outcome
			}
			if got != want {
				t.Errorf("%+v, unclear %t: %s", c, unclear, got)
			}
		}
	}
}
