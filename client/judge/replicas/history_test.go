package replicas

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/judge/indexed"
	"paxbank/client/record"
)

// step is one set. shown has the balances of the items 1 to 3 on n1, n2 and n3, or once for all; "-" is not listed.
type step struct{ down, script, shown string }

func (s step) collect(set *record.Set) {
	p, shown := Follow(indexed.New(set)), strings.Split(s.shown, "/")
	for i, n := range set.Topology.Nodes() {
		node := record.Node{ID: n.ID, Cluster: set.Topology.Clusters[i/3].ID, Reachable: i < 3, Balances: map[int64]int64{}}
		for k, word := range strings.Fields(shown[i%len(shown)]) {
			if balance, err := strconv.ParseInt(word, 10, 64); err == nil && node.Reachable {
				node.Balances[int64(k+1)] = balance
			}
		}
		set.Nodes = append(set.Nodes, node)
		if p.state.Live(n.ID) {
			set.LiveAtEnd = append(set.LiveAtEnd, n.ID)
		}
	}
	for c, view := range p.views() {
		if len(view.Hubs) > 0 {
			set.QuorumAtEnd = append(set.QuorumAtEnd, set.Topology.Clusters[c].ID)
		}
	}
}

// followed returns what a history writes into the last of some sets, as far as it is about the first cluster.
func followed(t *testing.T, steps []step) string {
	var h History
	var set *record.Set
	for _, s := range steps {
		before := set
		if set = played(t, s.script, strings.Fields(s.down)...); before != nil {
			known := func(c record.Call) bool { return c.Outcome != outcome.Unknown }
			set.Carried = slices.DeleteFunc(slices.Concat(before.Carried, before.Calls), known)
			h.Begin(set, func(*testset.Command) bool { return len(set.Live) > 4 })
		}
		s.collect(set)
		h.End(set)
	}
	text := fmt.Sprint(set.StartBalance(1), set.StartBalance(2), set.StartBalance(3))
	for _, c := range set.Carried {
		text += " carries " + c.Command.Text
	}
	for _, id := range []string{"n1", "n2", "n3"} {
		for i, field := range []map[string]map[int64]int64{set.Outdated, set.Deviations, set.Former} {
			if balances, listed := field[id]; listed {
				text += fmt.Sprint(" ", id, []string{" had", " wrong", " former"}[i], strings.TrimPrefix(fmt.Sprint(balances), "map"))
			}
		}
	}
	return text
}

func TestWhatEarlierSetsLeave(t *testing.T) {
	const idle = "(4,5,1)=aborted"
	missesTwo := step{"n1", "(1,2,3) (2,3,1)", "/7 12 11/7 12 11"}
	const lagged = "7 12 11 n1 had[1:10 2:10 3:10]"
	for _, c := range []struct {
		why   string
		steps []step
		want  string
	}{
		{"a stale node that is live alone", []step{missesTwo, {"n2 n3", idle, missesTwo.shown}, {"", idle, "7 12 11"}}, lagged},
		{"all nodes have forgotten", []step{{"", "(1,2,3) F(n1) F(n2) F(n3) R(n1) R(n2) R(n3)", ""}, {"", idle, "7 13"}},
			"7 13 10 n1 had[1:10 2:10] n2 had[1:10 2:10] n3 had[1:10 2:10]"},
		{"a node keeps its state", []step{missesTwo, {"n1", idle, missesTwo.shown}}, lagged + " n1 former[1:10 2:10 3:10]"},
		{"it catches up in part", []step{missesTwo, {"", idle, "7 13/7 12 11/7 12 11"}}, lagged + " n1 former[2:13 3:10]"},
		{"it skips a transfer", []step{missesTwo, {"", idle, "10 9 11/7 12 11/7 12 11"}}, lagged},
		{"it replays an older set", []step{{"", "(1,2,1) (1,2,2)", "7 13"}, {"", "(2,3,1)", "7 12 11"}, {"n1", "R(n1)", "9 11/7 12 11/7 12 11"}},
			"7 12 11 n1 former[1:9 2:11 3:10]"},
		{"it forgets while it is down", []step{{"", "(1,2,3)", "7 13"}, {"n1", idle, "7 13"}, {"n1", idle, "/7 13/7 13"}}, "7 13 10"},
		{"it is between two moves", []step{{"n1", "(3,1,2) M(3,c2) (1,2,1) M(3,c1)", "/11 11 8/11 11 8"}, {"", idle, "11 11 -/11 11 8/11 11 8"}},
			"11 11 8 n1 had[1:10 2:10 3:10] n1 former[3:10]"},

		{"a lone node debits", []step{{"n2 n3", "(1,2,4)=unavailable", "6//"}, {"", idle, "6//"}}, "10 10 10 n1 had[1:6] n1 wrong[1:6]"},
		{"and stays wrong while it is down", []step{{"", idle, "6//"}, {"n1", idle, "6//"}, {"", idle, ""}}, "10 10 10 n1 had[1:6] n1 wrong[1:6]"},
		{"or is mended", []step{{"", idle, "6//"}, {"", idle, ""}, {"", idle, ""}}, "10 10 10"},
		{"one right node outweighs two", []step{{"", "(1,2,3)", "4 13/4 13/7 13"}, {"", idle, "7 13"}}, "7 13 10 n1 wrong[1:4] n2 wrong[1:4]"},
		{"all are wrong", []step{{"", "(1,2,3)", "1 13/4 16/4 16"}, {"", idle, "4 13"}}, "4 13 10 n1 wrong[1:1] n2 wrong[2:16] n3 wrong[2:16]"},
		{"all lose a transfer", []step{{"", "(1,2,3)", ""}, {"", idle, ""}}, "10 10 10"},
		{"most are wrong, and fail", []step{{"n3", "(1,2,3) F(n1)", "4/4/"}, {"", idle, "4"}}, "4 10 10 n3 had[1:10]"},
		{"the past of a wrong bank is unknown", []step{{"n3", "(1,2,3)", "4/4/"}, {"", idle, "4/4/7"}}, "4 10 10 n3 had[1:10] n3 former[]"},

		{"an open transfer", []step{{"", "(1,2,3)=unknown", ""}, {"", idle, "7 13"}}, "10 10 10 carries (1, 2, 3)"},
		{"that the balances prove", []step{{"", "(1,2,3)=unknown", "7 13"}, {"", idle, "7 13"}}, "7 13 10"},
		{"one of two", []step{{"", "(1,2,3)=unknown (1,2,3)=unknown", "7 13"}, {"", idle, ""}}, "10 10 10 carries (1, 2, 3) carries (1, 2, 3)"},
		{"that may be only prepared", []step{{"n4 n5", "(1,4,3)=unknown", "7"}, {"", idle, ""}}, "10 10 10 carries (1, 4, 3)"},
		{"a decision that may be missing", []step{{"", "(4,1,3) Kill(c2) F(n4) F(n5)", ""}, {"n4 n5", idle, ""}, {"n4 n5", idle, ""}},
			"10 10 10 carries (4, 1, 3)"},
		{"and arrives", []step{{"", "P(c1>c2) (4,1,3)", ""}, {"n4 n5", idle, ""}, {"", idle, "13"}}, "13 10 10"},
		{"a plain refusal", []step{{"n4 n5", "(1,4,3)=aborted", ""}, {"n4 n5", idle, ""}}, "10 10 10"},
	} {
		if got := followed(t, c.steps); got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", c.why, got, c.want)
		}
	}
}
