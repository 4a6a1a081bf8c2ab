package judge_test

import (
	"slices"
	"strings"
	"testing"

	"paxbank/client/judge"
	"paxbank/client/judge/judgetest"
	"paxbank/client/support/lists"
)

// A bank that answers before others can know of a transfer gets no points. What was not seen, or
// happened to single transfers, costs nothing.
func TestReplication(t *testing.T) {
	const offLinux = "no sockets are listed"
	const transfers = `1,"(1, 2, 1)"` + "\n" + `,"(2, 1, 1)"` + "\n" + `,"(1, 3, 1)"` + "\n"
	for _, c := range []struct {
		name    string
		reached [3]int
		unseen  string
		want    Verdict
		remark  bool
	}{
		{"not observed", [3]int{}, "", Pass, false},
		{"a majority", [3]int{2, 2, 2}, "", Pass, false},
		{"one is alone", [3]int{2, 1, 2}, "", Pass, false},
		{"half are alone", [3]int{0, 1, 2}, "", Pass, false},
		{"most are alone", [3]int{1, 1, 2}, "", Fail, false},
		{"most are alone, as far as seen", [3]int{1, 1, 2}, "node n1 has a connection of its own", Pass, true},
		{"most are alone, off Linux", [3]int{1, 1, 2}, offLinux, Unknown, false},
	} {
		set := judgetest.Scene(t, transfers, "committed", "committed", "committed")
		for i := range set.Calls {
			set.Calls[i].Reached = c.reached[i]
		}
		set.Unseen, set.SocketsUnknown = c.unseen, c.unseen == offLinux
		v := judge.Judge(set, nil)
		if v.Verdict != c.want || (v.Score == 1) != (c.want == Pass) {
			t.Errorf("%s: %s, %g points: %q", c.name, v.Verdict, v.Score, judgetest.Bad(v))
		}
		i := slices.IndexFunc(v.Checks, func(k Check) bool { return k.Check == "replication" })
		if (i >= 0) != (c.remark || c.want != Pass) {
			t.Errorf("%s: check %d", c.name, i)
			continue
		}
		if i < 0 {
			continue
		}
		if k := &v.Checks[i]; k.Remark != c.remark || !strings.Contains(k.Message, c.unseen) {
			t.Errorf("%s: %+v", c.name, k)
		}
	}
}

// Clusters of one node have nobody to tell.
func TestReplicationAlone(t *testing.T) {
	set := judgetest.Scene(t, `1,"(1, 2, 1)"`+"\n", "committed")
	set.Topology.Clusters[0].Nodes = set.Topology.Clusters[0].Nodes[:1]
	set.Calls[0].Reached = 1
	if checks := lists.Filtered(judge.Set(set, nil).Checks, func(c Check) bool { return c.Check == "replication" }); checks != nil {
		t.Error(checks)
	}
}
