package judge_test

import (
	"strings"
	"testing"
	"time"

	"paxbank/client/input/testset"
	"paxbank/client/judge"
	"paxbank/client/judge/judgetest"
	"paxbank/client/record"
)

// Counters of nodes are compared with what the test driver sent and received. A
// difference is a remark and costs no points.
func TestCounters(t *testing.T) {
	const plain = "1,\"(1, 2, 3)\"\n,\"(1, 11, 4)\"\n,\"(1, 2, 99)\"\n,(2)\n"
	for _, c := range []struct {
		name   string
		change func(set *record.Set, n1 *record.Counters)
		want   string // part of the remark; "" for none
	}{
		{"correct counters", func(*record.Set, *record.Counters) {}, ""},
		{"nothing is counted", func(_ *record.Set, n1 *record.Counters) {
			*n1 = record.Counters{LockHeld: record.Duration(time.Millisecond)}
		}, ""},
		{"more than was sent", func(_ *record.Set, n1 *record.Counters) { n1.Committed = 2000 },
			"the nodes together count 2000 answers committed (Performance), but the client sent at most 2 requests that can have this outcome: the counters are wrong; n1: 2000"},
		{"less than was received", func(_ *record.Set, n1 *record.Counters) { n1.Committed = 1 }, "count 1 answers committed (Performance), but the client received 2"},
		{"refusals that are hidden", func(_ *record.Set, n1 *record.Counters) { n1.InsufficientFunds = 0 }, "count 0 answers insufficient_funds"},
		{"more aborts than transfers", func(_ *record.Set, n1 *record.Counters) { n1.Aborted = 4 }, "count 4 answers aborted (Performance), but the client sent at most 3"},
		{"aborts of sends that were repeated", func(set *record.Set, n1 *record.Counters) { n1.Aborted, set.Calls[1].Attempts = 3, 2 }, ""},
		{"a resend was answered twice", func(set *record.Set, n1 *record.Counters) { n1.Committed, set.Calls[0].Attempts = 3, 2 }, ""},
		{"one outcome was resolved later", func(set *record.Set, n1 *record.Counters) { n1.Committed, set.Calls[0].Resolved = 1, true }, ""},
		{"and counts that have no bound then", func(set *record.Set, n1 *record.Counters) { n1.Committed, set.Calls[0].Resolved = 9, true }, ""},
		{"another node counts some of them", func(set *record.Set, n1 *record.Counters) { n1.Committed, set.Nodes[3].Counters.Committed = 1, 1 }, ""},
		{"a node without counters", func(set *record.Set, n1 *record.Counters) { n1.Committed, set.Nodes[5].Counters = 99, nil }, ""},
		{"a node that did not answer", func(set *record.Set, n1 *record.Counters) { n1.Committed, set.Nodes[5].Reachable = 99, false }, ""},
		{"state that was kept", func(set *record.Set, n1 *record.Counters) {
			n1.Committed, set.StartBalances = 99, map[int64]int64{}
		}, ""},
		{"a recovered node may restart its counters", func(set *record.Set, n1 *record.Counters) {
			n1.Committed = 1
			set.Set.Commands = append(set.Set.Commands, testset.Command{Line: 5, Kind: testset.Fail, Node: "n9"}, testset.Command{Line: 6, Kind: testset.Recover, Node: "n9"})
		}, ""},
		{"a latency above the duration of the set", func(_ *record.Set, n1 *record.Counters) { n1.Slowest = record.Duration(time.Minute) }, "a maximum latency of 1m0s (Performance), but the whole set, reset included, took 2s"},
		{"a lock that was held for longer than the set", func(_ *record.Set, n1 *record.Counters) { n1.LockHeld = record.Duration(time.Hour) }, "a maximum lock hold of 1h0m0s (Performance)"},
		{"a clock that is a little off", func(_ *record.Set, n1 *record.Counters) { n1.LockHeld = record.Duration(2200 * time.Millisecond) }, ""},
	} {
		set := judgetest.Scene(t, plain, "committed", "committed", "insufficient_funds", "value")
		set.Ended = 2 * time.Second
		for i := range set.Nodes {
			set.Nodes[i].Counters = &record.Counters{}
		}
		n1 := set.Nodes[0].Counters
		*n1 = record.Counters{Committed: 2, InsufficientFunds: 1, Reads: 1, Slowest: record.Duration(time.Millisecond)}
		before := judge.Judge(set, nil)
		c.change(set, n1)
		v := judge.Judge(set, nil)
		said := ""
		for _, k := range v.Checks {
			if strings.HasPrefix(k.Target, "performance") {
				if k.Check != "claims" || !k.Remark || k.Verdict != Pass {
					t.Errorf("%s: %+v is no remark", c.name, k)
				}
				said += k.Message
			}
		}
		if !strings.Contains(said, c.want) || c.want == "" && said != "" {
			t.Errorf("%s: %q, want %q", c.name, said, c.want)
		}
		if c.want != "" && (v.Score != before.Score || v.Verdict != before.Verdict) {
			t.Errorf("%s: it costs: %s, %g points; %s, %g before", c.name, v.Verdict, v.Score, before.Verdict, before.Score)
		}
	}
}
