package judge_test

import (
	"slices"
	"strings"
	"testing"

	"paxbank/client/input/outcome"
	"paxbank/client/judge"
	"paxbank/client/judge/judgetest"
	"paxbank/client/judge/onnodes"
	"paxbank/client/judge/result"
	"paxbank/client/record"
)

// logged adds logs to the nodes of the good run of someSet.
func logged(t *testing.T) *record.Set {
	set := judgetest.Good(t)
	view := record.LogRow{Index: 1, Kind: "view", Status: "E", Effect: "applied"}
	c1 := []record.LogRow{view, judgetest.Row(2, 2, "", "", "applied", 1, 1, 2, 3), judgetest.Row(3, 3, "P", "coordinator", "prepared", 2, 1, 11, 4),
		judgetest.Row(4, 3, "C", "coordinator", "applied", 2, 1, 11, 4), judgetest.Row(5, 5, "P", "coordinator", "insufficient_funds", 4, 1, 21, 9)}
	c2 := []record.LogRow{view, judgetest.Row(2, 2, "P", "participant", "prepared", 2, 1, 11, 4), judgetest.Row(3, 2, "C", "participant", "applied", 2, 1, 11, 4)}
	for i := range set.Nodes {
		switch s := &set.Nodes[i]; s.Cluster {
		case "c1":
			s.Log = append([]record.LogRow(nil), c1...)
		case "c2":
			s.Log = append([]record.LogRow(nil), c2...)
		}
	}
	return set
}

func onAll(set *record.Set, do func(*record.Node), ids ...string) {
	for _, id := range ids {
		do(judgetest.Node(set, id))
	}
}

func TestExplanations(t *testing.T) {
	for _, tc := range []struct {
		name  string
		spoil func(*record.Set)
		check string // the failed check that is examined
		says  string // the check or a statement
		rule  string
		nodes string
		lines int // how many
		first string
	}{
		{"applied twice", func(s *record.Set) {
			onAll(s, func(n *record.Node) {
				n.Log = append(n.Log, judgetest.Row(6, 6, "", "", "applied", 1, 1, 2, 3))
				n.Balances[1], n.Balances[2], n.AppliedIndex = 0, 16, 6
			}, "n1", "n2", "n3")
		}, "balance", "line 1 in the log of n1: entry at index 2, entry at index 6; item 1 in the log of n1: (1, 2, 3) at index 2, P of (1, 11, 4) at index 3", "exactly once", "", 3, "item 1 on n1: want 3, got 0"},
		{"not applied at all", func(s *record.Set) {
			onAll(s, func(n *record.Node) { n.Log, n.Balances[11] = n.Log[:1], 10 }, "n4", "n5", "n6")
		}, "balance", "line 2 in the log of n1: P at index 3, C at index 4; in the log of n4: no entry", "", "", 1, "item 11 on n4: want 14, got 10"},
		{"committed on one side only", func(s *record.Set) {
			s.Calls[1].Outcome = outcome.Aborted
			onAll(s, func(n *record.Node) { n.Log[3].Phase, n.Balances[1] = "A", 7 }, "n1", "n2", "n3")
		}, "balance", "n1: P at index 3, A at index 4; in the log of n4: P at index 2, C at index 3", "", "", 1, "item 11 on n4: want 10, got 14"},
		{"undone on one side only", func(s *record.Set) {
			s.Calls[1].Outcome = outcome.Aborted
			onAll(s, func(n *record.Node) { n.Log[3].Phase, n.Balances[1] = "A", 7 }, "n1", "n2", "n3")
			onAll(s, func(n *record.Node) { n.Log, n.Prepared, n.UndoRecords = n.Log[:2], 1, 1 }, "n4", "n5", "n6")
		}, "clean end", "line 2 (1, 11, 4), from c1 to c2, was aborted, but is still prepared on its receiver", "", "n4", 0, ""},
		{"aborted and committed", func(s *record.Set) { s.Calls[1].Outcome = outcome.Aborted }, "balance",
			"line 2 in the log of n1: P at index 3, C at index 4", "", "", 3, ""},
		{"refused and applied", func(s *record.Set) { s.Calls[0].Outcome = outcome.InsufficientFunds }, "balance",
			"line 1 (1, 2, 3) was executed anyway: it ended as insufficient funds", "", "", 3, ""},
		{"an entry without a request", func(s *record.Set) {
			onAll(s, func(n *record.Node) {
				n.Log = append(n.Log, judgetest.Row(6, 6, "", "", "applied", 77, 2, 3, 1))
				n.Balances[2], n.Balances[3], n.AppliedIndex = 12, 11, 6
			}, "n1", "n2", "n3")
		}, "balance", "the log of n1 has (2, 3, 1) at index 6, which no client sent", "", "", 1, ""},
		{"a log that begins with a checkpoint explains nothing", func(s *record.Set) {
			onAll(s, func(n *record.Node) { n.CheckpointIndex, n.Balances[11] = 2, 10 }, "n4", "n5", "n6")
		}, "balance", "; touched by line 2", "", "", 1, ""},
		{"divergent replica", func(s *record.Set) {
			n := judgetest.Node(s, "n5")
			n.Log[2].Phase, n.Balances[11] = "A", 10
		}, "agreement", "; the logs first differ at n5, log index 3: want C of (1, 11, 4) (seq 2, request 1/2, applied), got A of (1, 11, 4)", "commit different entries", "n5", 0,
			"n5, log index 3: want C of (1, 11, 4) (seq 2, request 1/2, applied), got A of (1, 11, 4) (seq 2, request 1/2, applied)"},
		{"the majority is right", func(s *record.Set) {
			n := judgetest.Node(s, "n4")
			n.Log[1].Amount, n.Balances[11] = 3, 13
		}, "agreement", "the logs first differ at n4, log index 2", "", "n4", 0, ""},
		{"two replicas are no majority against each other", func(s *record.Set) {
			n := judgetest.Node(s, "n4")
			n.Log[1].Amount, n.Balances[11], judgetest.Node(s, "n6").Reachable = 3, 13, false
		}, "agreement", "the logs first differ at log index 2: n5 has P of (1, 11, 4)", "", "n5 n4", 0, ""},
		{"an entry is missing", func(s *record.Set) {
			n := judgetest.Node(s, "n6")
			n.Log, n.Balances[11] = n.Log[:1], 10
		}, "agreement", "the logs first differ at n6, log index 2: want P of (1, 11, 4) (seq 2, request 1/2, prepared), got nothing", "", "n6", 0, ""},
		{"the same log, different balances", func(s *record.Set) { judgetest.Node(s, "n6").Balances[11] = 9 }, "agreement",
			"; their logs agree up to index 5, so they applied the same entries with different results", "have the same state", "n4 n6", 0, "item 11 is 9 on n6, but 14 on n4"},
		{"the same log, different checksums", func(s *record.Set) { judgetest.Node(s, "n6").Checksum = 1 }, "agreement", "so they applied the same entries with different results", "", "n4 n6", 0, ""},
	} {
		t.Run(tc.name, func(t *testing.T) {
			set := logged(t)
			tc.spoil(set)
			v, notes := judge.Judge(set, nil), ""
			for _, s := range v.Statements {
				notes += strings.Join(s.Notes, "; ")
			}
			for _, c := range v.Checks {
				if c.Source != result.SourceInvariant || c.Check != tc.check || c.Verdict != result.Fail {
					continue
				}
				if !strings.Contains(c.Message+notes, tc.says) || !strings.Contains(c.Rule, tc.rule) || tc.nodes != "" && strings.Join(c.Nodes, " ") != tc.nodes ||
					len(c.Lines) != tc.lines || tc.first != "" && c.FirstDifference != tc.first {
					t.Errorf("got %+v with %q", c, notes)
				}
				return
			}
			t.Errorf("no complaint of %s", tc.check)
		})
	}
}

func TestGoodLogsSayNothing(t *testing.T) {
	set := logged(t)
	if v := judge.Judge(set, nil); v.Verdict != result.Pass {
		t.Errorf("%q", judgetest.Bad(v))
	}
	f := onnodes.Gather(set)
	if d, found := f.FirstDivergence(1); found {
		t.Errorf("divergence in c2: %+v", d)
	}
}

func TestClaimsWantWhatTheTransfersGive(t *testing.T) {
	for want, values := range map[string]struct{ read, reported int64 }{
		"n4, read of item 11: want 14, got 10":         {10, 14},
		"n4, item 11: want 14 as read, got 15":         {14, 15},
		"n4, item 11: want 14, got 15, and n4 read 10": {10, 15},
	} {
		set := judgetest.Good(t)
		set.Audit = []record.AuditRead{{Item: 11, Outcome: outcome.Value, Value: values.read, Node: "n4"}}
		judgetest.Node(set, "n4").Balances[11] = values.reported
		checks := judge.Judge(set, nil).Checks
		i := slices.IndexFunc(checks, func(c result.Check) bool { return c.Check == "claims" })
		if c := checks[i]; c.Expected != "14" || c.Actual == "14" || c.FirstDifference != want {
			t.Errorf("got %+v, want %s", c, want)
		}
	}
}

func TestClaims(t *testing.T) {
	for _, tc := range []struct {
		name  string
		audit record.AuditRead
		spoil func(*record.Set)
		want  result.Verdict
		says  string
		nodes string
	}{
		{"true", record.AuditRead{Item: 1, Outcome: outcome.Value, Value: 3, Node: "n1"}, nil, result.Pass, "", ""},
		{"one node reports another balance", record.AuditRead{Item: 11, Outcome: outcome.Value, Value: 14, Node: "n4"}, func(s *record.Set) { judgetest.Node(s, "n5").Balances[11] = 15 }, result.Fail,
			"item 11: a read answered by n4 returned 14, but the balance on n5 is 15, and committed transfers give 14: the balance reported by n5 is wrong (n4,n6: same value as the read)", "n5"},
		{"correct balances, wrong read", record.AuditRead{Item: 11, Outcome: outcome.Value, Value: 10, Node: "n4"}, nil, result.Fail,
			"item 11: a read answered by n4 returned 10, but the balance on n4,n5,n6 is 14, and committed transfers give 14: the read answered by n4 is wrong", "n4"},
		{"both wrong", record.AuditRead{Item: 11, Outcome: outcome.Value, Value: 10, Node: "n4"}, func(s *record.Set) {
			onAll(s, func(n *record.Node) { n.Balances[11] = 12 }, "n4", "n5", "n6")
		}, result.Fail, "and committed transfers give 14: both are wrong", "n4 n5 n6"},
		{"both wrong, but equal", record.AuditRead{Item: 11, Outcome: outcome.Value, Value: 12, Node: "n4"}, func(s *record.Set) {
			onAll(s, func(n *record.Node) { n.Balances[11] = 12 }, "n4", "n5", "n6")
		}, result.Pass, "", ""}, // reported by the balance check
		{"undecided transfers", record.AuditRead{Item: 11, Outcome: outcome.Value, Value: 10, Node: "n4"}, func(s *record.Set) { s.Calls[1].Outcome = outcome.Unknown }, result.Unknown, "but some transfers were still undecided when it was read", "n4 n5 n6"},
		{"no answer", record.AuditRead{Item: 11, Outcome: outcome.Unavailable, Message: "c2 has no quorum"}, nil, result.Unknown, "have a quorum: 1; the first is of item 11: c2 has no quorum", ""},
		{"a replica that is behind", record.AuditRead{Item: 11, Outcome: outcome.Value, Value: 14, Node: "n4"}, func(s *record.Set) {
			judgetest.Node(s, "n5").AppliedIndex, judgetest.Node(s, "n5").Balances[11] = 4, 10
		}, result.Pass, "", ""}, // reported by the agreement check
	} {
		t.Run(tc.name, func(t *testing.T) {
			set := judgetest.Good(t)
			set.Audit = []record.AuditRead{tc.audit}
			if tc.spoil != nil {
				tc.spoil(set)
			}
			got := result.Pass
			for _, c := range judge.Judge(set, nil).Checks {
				if c.Check != "claims" {
					continue
				}
				got = result.MoreSevere(got, c.Verdict)
				if c.Verdict != result.Pass && (!strings.Contains(c.Message, tc.says) || strings.Join(c.Nodes, " ") != tc.nodes) {
					t.Errorf("got %+v", c)
				}
			}
			if got != tc.want {
				t.Errorf("got %s, want %s", got, tc.want)
			}
		})
	}
}
