package judge_test

import (
	"math/rand/v2"
	"strings"
	"testing"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/judge"
	"paxbank/client/judge/judgetest"
	"paxbank/client/record"
	"paxbank/client/support/lists"
	"paxbank/internal/topology"
)

// stopsTwoLeaders plays LF, LF, R(n1) and a transfer, which has a majority only if n1 was one of the leaders.
func stopsTwoLeaders(t *testing.T, first, second int) *record.Set {
	top, err := topology.Uniform(2, 3, 6, 10)
	if err != nil {
		t.Fatal(err)
	}
	b := &tinyBank{rng: rand.New(rand.NewPCG(1, 1)), set: &record.Set{Topology: top, Leaders: []string{tinyName(first), "n4"}}}
	for _, leader := range []int{first, second} {
		b.nodes[leader].down = true
		b.command(testset.Command{Kind: testset.LeaderFail, Cluster: "c1"}, tinyName(leader))
	}
	b.nodes[0].down = false
	b.command(testset.Command{Kind: testset.Recover, Node: "n1"}, "n1")
	b.set.Calls = []record.Call{{Command: b.command(testset.Command{Kind: testset.Transfer, From: 1, To: 2, Amount: 3}), Kind: "intra"}}
	b.execute([]int{0})
	b.end()
	return b.set
}

func TestARowKeepsItsPointsWhicheverNodesAreElected(t *testing.T) {
	rows, err := testset.ParseExpected("e.csv", []byte("Set Number,Check,Target,Expected,Points\n"+
		"*,outcome,line:4,committed,1\n*,balance,1@n1,7,1\n*,balance,2,13,1\n*,balance,1,8,10\n"))
	if err != nil {
		t.Fatal(err)
	}
	for _, leaders := range [][2]int{{0, 1}, {0, 2}, {1, 0}, {1, 2}, {2, 0}, {2, 1}} {
		set := stopsTwoLeaders(t, leaders[0], leaders[1])
		v := judge.Judge(set, rows)
		said := lists.Count(v.Checks, func(c Check) bool { return strings.Contains(c.Message, "assumes other leaders") })
		if v.Score != 3 || (said == 3) != (set.Calls[0].Outcome == outcome.Unavailable) {
			t.Errorf("leaders %v: %g points, %d rows name the leaders: %q", leaders, v.Score, said, judgetest.Bad(v))
		}
	}
	refuses := stopsTwoLeaders(t, 1, 0)
	refuses.Calls[0].Outcome = outcome.Unavailable
	for i := range refuses.Nodes {
		refuses.Nodes[i].Balances = nil
	}
	if v := judge.Judge(refuses, rows); v.Score != 0 {
		t.Errorf("a bank that refuses although it has a majority gets %g points", v.Score)
	}
}

// failsOneNode plays (1, 2, 3), a fault command that fails n3, and (2, 3, 5), on a bank that n3 leads.
func failsOneNode(t *testing.T, fault testset.Command, kept bool) *record.Set {
	top, err := topology.Uniform(2, 3, 6, 10)
	if err != nil {
		t.Fatal(err)
	}
	b := &tinyBank{set: &record.Set{Topology: top, Leaders: []string{"n3", "n4"}}}
	transfer := func(from, to, amount int64) {
		c := b.command(testset.Command{Kind: testset.Transfer, From: from, To: to, Amount: amount})
		b.set.Calls = append(b.set.Calls, record.Call{Command: c, Kind: "intra"})
		b.execute([]int{len(b.set.Calls) - 1})
	}
	transfer(1, 2, 3)
	b.nodes[2].down = true
	b.command(fault, "n3")
	transfer(2, 3, 5)
	b.end()
	if kept {
		b.set.StartBalances = map[int64]int64{}
	}
	return b.set
}

func TestARowMayNameANodeInAnotherWayThanTheFault(t *testing.T) {
	byRole := testset.Command{Kind: testset.Fail, Node: "n3", Role: true}
	byName := testset.Command{Kind: testset.Fail, Node: "n3"}
	lf := testset.Command{Kind: testset.LeaderFail, Cluster: "c1"}
	for _, c := range []struct {
		fault testset.Command
		row   string
		want  Verdict
	}{
		{byRole, "2@n1,13", Pass}, {byName, "2@c1.leader,8", Pass}, {lf, "2@n1,13", Pass}, {lf, "2@c1.leader,13", Pass},
		// No execution meets these.
		{byRole, "2@c1.leader,8", Fail}, {byRole, "2@n1,10", Fail}, {byName, "2@n3,8", Fail},
		{lf, "2@c1.leader,8", Fail}, {lf, "2@c1.follower1,13", Fail},
	} {
		rows, err := testset.ParseExpected("e.csv", []byte("Set Number,Check,Target,Expected,Points\n*,balance,"+c.row+",1\n"))
		if err != nil {
			t.Fatal(err)
		}
		for _, kept := range []bool{false, true} {
			if v := judge.Judge(failsOneNode(t, c.fault, kept), rows); v.Verdict != c.want {
				t.Errorf("%s after %+v, kept %t: %s %q", c.row, c.fault, kept, v.Verdict, judgetest.Bad(v))
			}
		}
	}
}
