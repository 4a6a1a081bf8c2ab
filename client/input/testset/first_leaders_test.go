package testset

import (
	"fmt"
	"strings"
	"testing"

	"paxbank/internal/topology"
)

func checkedSet(t *testing.T, text string) (*Set, []Error) {
	t.Helper()
	file, err := Parse("t.csv", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return &file.Sets[0], file.Check(&file.Sets[0], topology.Default())
}

func TestARoleNamesTheElectedNode(t *testing.T) {
	set, errs := checkedSet(t, "1,F(c1.leader),\"[n1, n2, n3, n5, n6]\"\n,R(c2.follower1)\n,F(n1)\n,P(c1.leader | c1.followers | c3)\n")
	if len(errs) > 0 {
		t.Fatal(errs)
	}
	for leaders, want := range map[string]string{
		"":      "n1 n6 n1 [[n1] [n2 n3] [n7 n8 n9]] n2",
		"n2 n5": "n2 n6 n1 [[n2] [n1 n3] [n7 n8 n9]] n1",
		"n3 n6": "n3 n5 n1 [[n3] [n1 n2] [n7 n8 n9]] n1",
	} {
		c := set.CommandsUnder(topology.Default(), strings.Fields(leaders))
		row := Expectation{Node: "c1.follower1"}.Under(set, topology.Default(), strings.Fields(leaders))
		if got := fmt.Sprintln(c[0].Node, c[1].Node, c[2].Node, c[3].Groups, row.Node); got != want+"\n" {
			t.Errorf("under %q: %s, want %s", leaders, got, want)
		}
	}
}

func TestARoleWithTwoMeaningsIsRefused(t *testing.T) {
	for text, want := range map[string]string{
		"1,F(c1.followers)":                "not one live node",
		"1,F(c1.follower2),\"[n1, n2]\"":   "not one live node",
		"1,P(c1.leader | n2)":              "named too",
		"1,Kill(c1.leader)\n,R(c1.leader)": "take no role",
	} {
		if _, errs := checkedSet(t, text); !strings.Contains(fmt.Sprint(errs), want) {
			t.Errorf("%s: %v", text, errs)
		}
	}
}

func TestRolesAndNamesAgreeUnderAllLeaders(t *testing.T) {
	top := topology.Default()
	set, _ := checkedSet(t, "1,F(c1.leader),\"[n1, n2, n3, n5, n6, n7, n8]\"\n,LF(c2)\n,F(n7)\n")
	elections := set.Elections(top)
	if got := fmt.Sprint(elections); got != "[[n1 n5 n7] [n2 n5 n7] [n3 n5 n7] [n1 n6 n7] [n2 n6 n7] [n3 n6 n7]]" {
		t.Errorf("elections: %s", got)
	}
	for _, leaders := range elections {
		for _, n := range top.Nodes() {
			role := set.RoleOf(n.ID, top, leaders)
			if back := set.NodeNamed(role, top, leaders); back != n.ID || (role != n.ID) != set.StartsLive(n.ID) {
				t.Errorf("under %s, %s is %s, and that is %s", leaders, n.ID, role, back)
			}
		}
		ran := *set
		ran.Commands = set.CommandsUnder(top, leaders)
		if assumed := ran.Reelected(top, leaders, nil)[0].Node; assumed != "n1" {
			t.Errorf("from %s back to the first nodes, the leader is %s", leaders, assumed)
		}
	}
}
