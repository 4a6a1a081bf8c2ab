package record

import "testing"

func TestOldRecordsGetTheirValuesFromTheirWords(t *testing.T) {
	set := Set{
		Unseen:   "this system does not tell to whom the nodes are connected",
		Events:   []Event{{Text: "Kill(n1): left out"}, {Text: "Hold(c1 > c2): skipped: too late"}, {Text: "Kill(n1): n1 killed"}},
		Problems: []Problem{{Text: "timed out waiting for a leader in c1"}, {Kind: NotIdle, Text: "a leader in c1"}},
	}
	deriveReasons(&set)

	if !set.SocketsUnknown {
		t.Error("the sockets are known")
	}
	for i, want := range []Omission{LeftOut, Missed, ""} {
		if got := set.Events[i].Omission; got != want {
			t.Errorf("event %d: %q, want %q", i, got, want)
		}
	}
	if guessed, stored := &set.Problems[0], &set.Problems[1]; guessed.Kind != "" || guessed.LikelyKind() != NoLeader || stored.LikelyKind() != NotIdle {
		t.Errorf("problems: %+v", set.Problems)
	}
}
