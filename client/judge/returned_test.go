package judge_test

import (
	"strings"
	"testing"

	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/judge"
	"paxbank/client/judge/judgetest"
	"paxbank/client/record"
)

// With Course semantics, a node that came back may have what it had before until its cluster commits
// something. Refused transfers and reads are nothing.
func TestCameBack(t *testing.T) {
	back := testset.Command{Line: 50, Kind: testset.Recover, Node: "n3", Text: "R(n3)"}
	for _, tc := range []struct {
		name     string
		csv      string // the first transfer happens while n3 is down
		outcomes []string
		spoil    func(n3 *record.Node)
		want     Verdict // with Course semantics; Strict requires that n3 has everything
	}{
		{"nothing was committed since", "1,\"(1, 2, 3)\"\n,\"(1, 2, 99)\"\n,(1)\n,\"(11, 12, 1)\"\n", []string{"committed", "insufficient_funds", "value", "committed"}, nil, Pass},
		{"a transfer was aborted", "1,\"(1, 2, 3)\"\n,\"(1, 2, 99)\"\n", []string{"committed", "aborted"}, nil, Pass},
		{"something was", "1,\"(1, 2, 3)\"\n,\"(4, 5, 1)\"\n", []string{"committed", "committed"}, nil, Fail},
		{"money arrived from another cluster", "1,\"(1, 2, 3)\"\n,\"(11, 5, 1)\"\n", []string{"committed", "committed"}, nil, Fail},
		{"a transfer was refused although funded", "1,\"(1, 2, 3)\"\n,\"(4, 5, 1)\"\n", []string{"committed", "aborted"}, nil, Fail},
		{"it has neither the old nor the new balance", "1,\"(1, 2, 3)\"\n", []string{"committed"}, func(n3 *record.Node) { n3.Balances[1] = 4 }, Fail},
		{"it does not answer", "1,\"(1, 2, 3)\"\n", []string{"committed"}, func(n3 *record.Node) { n3.Reachable, n3.Err = false, "no answer" }, Unknown},
	} {
		for _, semantics := range []string{setting.Lenient, setting.Strict} {
			set := withSemantics(judgetest.Scene(t, tc.csv, tc.outcomes...), semantics)
			commands := set.Set.Commands
			set.Set.Commands = append([]testset.Command{{Line: 49, Kind: testset.Fail, Node: "n3", Text: "F(n3)"}, commands[0], back}, commands[1:]...)
			n3 := judgetest.Node(set, "n3")
			n3.AppliedIndex, n3.Checksum, n3.Balances = 1, 1, map[int64]int64{1: 10, 2: 10}
			for item := range judgetest.Node(set, "n1").Balances {
				n3.Balances[item] = 10
			}
			if tc.spoil != nil {
				tc.spoil(n3)
			}
			want := tc.want
			if semantics == setting.Strict && want == Pass {
				want = Fail
			}
			if v := judge.Judge(set, nil); v.Verdict != want {
				t.Errorf("%s, %s: %s, want %s: %q", tc.name, semantics, v.Verdict, want, judgetest.Bad(v))
			}
		}
	}
}

// The same for a node that came back with the list of live nodes, in a bank that is kept.
func TestCameBackWithTheSet(t *testing.T) {
	for own, want := range map[int64]Verdict{10: Pass, 6: Pass, 7: Fail} {
		set := withSemantics(judgetest.Scene(t, "1,\"(1, 2, 99)\"\n", "insufficient_funds"), setting.Lenient)
		set.StartBalances, set.Outdated = map[int64]int64{1: 6, 2: 14}, map[string]map[int64]int64{"n3": {1: 10, 2: 10}}
		for _, id := range []string{"n1", "n2", "n3"} {
			judgetest.Node(set, id).Balances = map[int64]int64{1: 6, 2: 14}
		}
		judgetest.Node(set, "n3").Balances, judgetest.Node(set, "n3").AppliedIndex = map[int64]int64{1: own, 2: 10}, 4
		rows := rowsOf(t, "1,balance,1,6,1\n")
		if v := judge.Judge(set, rows); v.Verdict != want || want == Pass && v.Score != 1 {
			t.Errorf("item 1 is %d on n3: %s, want %s, %g points: %q", own, v.Verdict, want, v.Score, judgetest.Bad(v))
		}
	}
}

// A balance that was negative when the set began was charged in the set that made it so.
func TestOverdrawnBefore(t *testing.T) {
	for now, want := range map[int64]string{-1: "", -2: "fail overdraft 1@n1", 0: ""} {
		set := judgetest.Scene(t, "1,\"(2, 3, 1)\"\n", "committed")
		set.StartBalances = map[int64]int64{1: -1}
		for _, id := range []string{"n1", "n2", "n3"} {
			judgetest.Node(set, id).Balances[1] = now
		}
		got := strings.Join(judgetest.Bad(judge.Judge(set, nil)), "\n")
		if now == -1 && got != "" || strings.Contains(got, "overdraft") != (want != "") || !strings.Contains(got, want) {
			t.Errorf("-1 became %d: %s", now, got)
		}
	}
}
