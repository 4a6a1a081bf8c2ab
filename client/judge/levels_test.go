package judge_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"paxbank/client/input/setting"
	"paxbank/client/judge"
	"paxbank/client/judge/judgetest"
	"paxbank/client/record"
)

// Reads while commands take effect in any order: each level allows what it promises.
func TestLevelsInFreeOrder(t *testing.T) {
	const twoTransfers = "1,\"(1, 2, 3)\"\n,\"(1, 2, 4)\"\n,\"(1, LEVEL)\"\n" // 10, 7, 3: the second one begins later
	const during = "1,\"(1, 2, 3)\"\n,\"(1, LEVEL)\"\n,\"(1, LEVEL)\"\n"      // both reads are sent while it is under way
	back := func(s *record.Set) { s.Calls[0].End = time.Second; s.Calls[1].Value, s.Calls[2].Value = 7, 10 }
	for _, tc := range []struct {
		name, csv, level string
		spoil            func(*record.Set)
		want             string // part of the message, "" if the reads are right
	}{
		{"session sees all", twoTransfers, "session", nil, ""},
		{"session misses one", twoTransfers, "session", func(s *record.Set) { s.Calls[2].Value = 7 }, "a session read reflects the transfers that its client was told"},
		{"quorum misses one", twoTransfers, "quorum", func(s *record.Set) { s.Calls[2].Value = 7 }, "a quorum read reflects every transfer"},
		{"eventual misses one", twoTransfers, "eventual", func(s *record.Set) { s.Calls[2].Value = 7 }, ""},
		{"eventual misses all", twoTransfers, "eventual", func(s *record.Set) { s.Calls[2].Value = 10 }, ""},
		{"eventual in another order", twoTransfers, "eventual", func(s *record.Set) { s.Calls[2].Value = 6 }, "an eventual read returns a balance that was decided"},
		{"session goes backwards", during, "session", back, "nothing older than the client has read"},
		{"quorum may go backwards", during, "quorum", back, ""},
		{"a balance that recurs", "1,\"(1, 2, 3)\"\n,\"(2, 1, 3)\"\n,\"(1, session)\"\n,\"(1, eventual)\"\n", "", nil, ""},
	} {
		t.Run(tc.name, func(t *testing.T) {
			outcomes := []string{"committed", "committed", "value", "value"}
			if tc.csv == during {
				outcomes[1] = "value"
			}
			set := judgetest.Scene(t, strings.ReplaceAll(tc.csv, "LEVEL", tc.level), outcomes...)
			set.Order = setting.Free
			if tc.spoil != nil {
				tc.spoil(set)
			}
			got := judgetest.Bad(judge.Judge(set, nil))
			if tc.want == "" && len(got) > 0 || tc.want != "" && !slices.ContainsFunc(got, func(m string) bool { return strings.HasPrefix(m, "fail levels 1:") && strings.Contains(m, tc.want) }) {
				t.Errorf("%q, want %q", got, tc.want)
			}
		})
	}
}

// In the order of the file the prediction says what a read may return. A node that the driver
// could not wait for is an excuse.
func TestLevelsInOrder(t *testing.T) {
	wrong := func() *record.Set {
		set := judgetest.Scene(t, "1,\"(1, 2, 3)\"\n,\"(1, eventual)\"\n", "committed", "value")
		failing(set, 1, "n9")
		set.Calls[1].Batch, set.Calls[1].Value, set.Calls[1].Node = 2, 10, "n2"
		return set
	}
	if got := judgetest.Bad(judge.Judge(wrong(), nil)); len(got) != 1 || !strings.HasPrefix(got[0], "fail value line:2") || !strings.Contains(got[0], "after a fault command none from before it") {
		t.Errorf("%q", got)
	}
	set := wrong()
	set.Problems = []record.Problem{{Kind: record.NotCaughtUp, Clusters: []string{"c1"}, Nodes: []string{"n2"}, Text: "node n2 did not catch up"}}
	if got := judgetest.Bad(judge.Judge(set, nil)); len(got) != 1 || !strings.HasPrefix(got[0], "unknown value line:2") {
		t.Errorf("%q", got)
	}
}
