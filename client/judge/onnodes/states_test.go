package onnodes

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/client/support/textfmt"
	"paxbank/internal/topology"
)

// oneTransfer returns the record of (1, 4, 3) between two clusters of three nodes, which no node shows. Each word changes it.
func oneTransfer(t *testing.T, words string) *record.Set {
	top, err := topology.Uniform(2, 3, 6, 10)
	if err != nil {
		t.Fatal(err)
	}
	c := testset.Command{Line: 1, Kind: testset.Transfer, From: 1, To: 4, Amount: 3}
	set := &record.Set{Topology: top, Live: topology.IDs(top.Nodes()), LiveAtEnd: topology.IDs(top.Nodes()), QuorumAtEnd: []string{"c1", "c2"}}
	set.Set.Commands = []testset.Command{c, {Kind: testset.Hold, Step: &testset.Step{}}}
	set.Calls = []record.Call{{Command: c, Kind: "cross", Reply: outcome.Reply{Outcome: outcome.Aborted}}}
	for i, n := range top.Nodes() {
		set.Nodes = append(set.Nodes, record.Node{ID: n.ID, Cluster: top.Clusters[i/3].ID, Reachable: true, AppliedIndex: 2, Balances: map[int64]int64{}})
	}
	for word := range strings.FieldsSeq(words) {
		var node, item, balance int64
		if n, _ := fmt.Sscanf(word, "n%d:%d=%d", &node, &item, &balance); n == 3 {
			set.Nodes[node-1].Balances[item] = balance
		} else {
			changes[word](set)
		}
	}
	return set
}

func answer(o outcome.Outcome) func(*record.Set) {
	return func(s *record.Set) { s.Calls[0].Outcome = o }
}

func lose(cluster int) func(*record.Set) {
	return func(s *record.Set) { s.QuorumAtEnd = slices.Delete(s.QuorumAtEnd, cluster, cluster+1) }
}

// logs adds an entry to the log of n4.
func logs(phase, status string) func(*record.Set) {
	return func(s *record.Set) {
		n := &s.Nodes[3]
		n.Log = append(n.Log, record.LogRow{Index: uint64(len(n.Log) + 1), Seq: 1, Phase: phase, Status: status})
	}
}

func audits(item int64, o outcome.Outcome) func(*record.Set) {
	return func(s *record.Set) { s.Audit = []record.AuditRead{{Item: item, Reply: outcome.Reply{Outcome: o}}} }
}

var changes = map[string]func(*record.Set){
	"committed": answer(outcome.Committed), "unknown": answer(outcome.Unknown), "unavailable": answer(outcome.Unavailable),
	"c1-lost": lose(0), "c2-lost": lose(1),
	"P": logs("P", "E"), "A": logs("A", "E"), "applied": logs("", "E"), "accepted": logs("P", "A"),
	"4-blocked": audits(4, outcome.Unknown), "5-blocked": audits(5, outcome.Unknown), "4-read": audits(4, outcome.Value),
	"safety-only":  func(s *record.Set) { s.Set.SafetyOnly = true },
	"may-block":    func(s *record.Set) { s.Rules.CoordinatorMayBlock = true },
	"log-error":    func(s *record.Set) { s.Nodes[3].LogErr = "too long" },
	"prepared":     func(s *record.Set) { s.Nodes[3].Prepared = 1 },
	"n4-error":     func(s *record.Set) { s.Nodes[3].Err = "Balance: timeout" },
	"n4-failed":    func(s *record.Set) { s.LiveAtEnd = slices.Delete(s.LiveAtEnd, 3, 4) },
	"c2-never":     func(s *record.Set) { s.Set.Live, s.Live = s.Live[:3], s.Live[:3] },
	"not-idle":     func(s *record.Set) { s.Problems = []record.Problem{{Kind: record.NotIdleAtEnd}} },
	"not-executed": func(s *record.Set) { s.Problems = []record.Problem{{Kind: record.NotExecuted}} },
	"huge":         func(s *record.Set) { s.Calls[0].Command.Amount = 1 << 50 },
	"kept":         func(s *record.Set) { s.StartBalances = map[int64]int64{} },
	"n4-former":    func(s *record.Set) { s.Former = map[string]map[int64]int64{"n4": {4: 1}} },
	"4-disputed":   func(s *record.Set) { s.Disputed = []int64{4} },
}

func TestWhatTheRuleDemandsOfANode(t *testing.T) {
	const rejected = "state [n4] [4] [1]"
	for words, want := range map[string]string{
		"": "",
		// The participant may be prepared only while it cannot learn the decision.
		"n4:4=13": rejected, "n4:4=13 c1-lost": "", "n4:4=13 c1-lost unavailable": rejected, "n4:4=13 prepared": "",
		"n4:4=13 n4-failed": "", "n4:4=13 c2-lost": "", "n4:4=13 not-idle": "",
		"n4:4=13 n5:4=13 n4-failed": "state [n5] [4] [1]", "n6:4=13": "state [n6] [4] [1]",
		"n4:4=13 safety-only 4-blocked": "", "n4:4=13 4-blocked": rejected,
		"n4:4=13 safety-only 5-blocked": rejected, "n4:4=13 safety-only 4-read": rejected,
		// The coordinator knows what it has answered.
		"n1:1=7 c2-lost unknown may-block": "", "n1:1=7 c2-lost unknown": "state [n1 n2 n4 n5 n6] [1 4] [1]",
		"n1:1=7 c2-lost": "state [n1] [1] [1]", "n1:1=7 unknown": "state [n1 n2 n4] [1 4] [1]",
		// A whole log with phases shows what is prepared.
		"n4:4=13 c1-lost P A": rejected, "n4:4=13 c1-lost P A accepted": rejected, "n4:4=13 c2-lost P A prepared": "",
		"n4:4=13 c1-lost P": "", "n4:4=13 c1-lost applied accepted": "", "n4:4=13 c1-lost P A applied": "", "n4:4=13 c1-lost P A log-error": "",
		// A cluster that never had a majority.
		"n4:4=13 c2-lost c2-never": rejected, "committed c2-lost c2-never": "witness [] [] [1]", "committed c2-lost c2-never not-executed": "",
		// What the rule does not decide is named.
		"n4:4=1 n4:5=1 n4-error": "1 states-not-decided", "n4-error": "", "unknown huge": "2 states-not-decided",
		"n4:1=7 n5:1=7": "2 items-of-other-clusters", "n4:4=1 n4-failed 4-disputed": "disputed [4]",
		"n4:4=1 c2-lost c2-never kept": "1 states-not-decided", "n4:4=1 c2-lost c2-never kept n4-former": "",
		"n4:4=2 c2-lost c2-never kept n4-former": rejected,
	} {
		results, got := checkStatesOfAllNodes(Gather(oneTransfer(t, words))), ""
		for _, f := range results.Findings {
			got += fmt.Sprintf("%s %v %v %v", f.Result().Check, f.Nodes, f.Items, f.Lines)
			if f.Result().Message == "" {
				t.Errorf("%s: no message", words)
			}
		}
		for _, g := range results.Gaps {
			got += fmt.Sprintf("%d %s", g.Count, g.Kind)
		}
		if got += textfmt.If(len(results.Disputed) > 0, "disputed %v", results.Disputed); got != want {
			t.Errorf("%s: %q, want %q", words, got, want)
		}
	}
}

func TestWhichStatesAClusterCanHaveHad(t *testing.T) {
	for words, want := range map[string]bool{
		"n4:4=13": true, "n4:4=1": false, "n4:4=1 n4-error": true, "n4:4=1 kept n4-former": true, "n4:4=2 kept n4-former": false,
	} {
		set := oneTransfer(t, words)
		if got := Gather(set).HasPastState(&set.Nodes[3]); got != want {
			t.Errorf("%s: %t", words, got)
		}
	}
}

func TestWhichBalancesAreNotFinal(t *testing.T) {
	for _, c := range []struct {
		words string
		item  int64
		want  bool
	}{{"c1-lost", 4, true}, {"c1-lost", 5, false}, {"", 4, false}, {"c2-lost unknown may-block", 1, true}, {"c2-lost unknown", 1, false}, {"c2-lost", 1, false}} {
		if got := balanceMayBeUndecided(Gather(oneTransfer(t, c.words)), int(c.item-1)/3, c.item); got != c.want {
			t.Errorf("%+v: %t", c, got)
		}
	}
}
