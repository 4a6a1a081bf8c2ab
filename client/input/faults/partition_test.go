package faults

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"paxbank/client/input/testset"
	"paxbank/internal/topology"
)

// after returns the cuts after some commands in a bank with one cluster of five nodes, n1 to
// n5, and one of three, n6 to n8.
func after(t *testing.T, commands string) Partition {
	t.Helper()
	top, err := topology.ParseYAML("t.yaml", []byte(`
clusters:
  - {id: c1, nodes: [{id: n1}, {id: n2}, {id: n3}, {id: n4}, {id: n5}], first_item: 1, last_item: 9}
  - {id: c2, nodes: [{id: n6}, {id: n7}, {id: n8}], first_item: 10, last_item: 19}
initial_balance: 1
`))
	if err != nil {
		t.Fatal(err)
	}
	list, err := new(testset.Set).ParseTyped(commands, top, nil)
	if err != nil {
		t.Fatal(err)
	}
	var c Partition
	for i := range list {
		c = c.After(&list[i])
	}
	return c
}

func TestCutsAddUp(t *testing.T) {
	for commands, want := range map[string]string{
		"P(n1 | n2)":                      "n1>n2 n2>n1",
		"P(n1 > n2, n3)":                  "n1>n2 n1>n3",
		"P(n1 | n2 | n3)":                 "n1>n2 n1>n3 n2>n1 n2>n3 n3>n1 n3>n2",
		"P(n1 > n2); P(n2 > n1)":          "n1>n2 n2>n1",
		"P(n1 | n2); P(n1 | n2); H":       "",
		"P(n1 | n2); P(n3 | n4); H(n2)":   "n3>n4 n4>n3",
		"P(n1 > n2); H(n1)":               "",
		"P(n1 > n2); H(n2)":               "",
		"P(n1 > n2); F(n1); R(n1)":        "n1>n2",
		"P(n1 > n2); F(n2); H; P(n5>n1)":  "n5>n1",
		"H; H(n1)":                        "",
		"P(n1 | n2); H(n1); P(n1,n6>n2)":  "n1>n2 n6>n2",
		"P(n6 | c1); H(n1); H(n2); H(n3)": "n4>n6 n5>n6 n6>n4 n6>n5",
	} {
		c := after(t, commands)
		var got []string
		for _, l := range c.links {
			got = append(got, l.From+">"+l.To)
		}
		slices.Sort(got)
		if strings.Join(got, " ") != want || c.None() != (want == "") {
			t.Errorf("%s: cut are %s, want %s", commands, got, want)
		}
	}
}

func TestLook(t *testing.T) {
	names := []string{"n1", "n2", "n3", "n4", "n5"}
	for _, tc := range []struct {
		name, commands, live string
		want                 string // hubs, whole or not, roles by node: Member, Near, Apart
	}{
		{"no cuts", "", "12345", "[0 1 2 3 4] whole MMMMM"},
		{"no cuts, two have failed", "", "123", "[0 1 2] whole MMM--"},
		{"no majority is live", "", "12", "[] whole AA---"},
		{"two groups", "P(n1, n2 | *)", "12345", "[2 3 4] whole AAMMM"},
		{"two groups, and one of three fails", "P(n1, n2 | *)", "1234", "[] whole AAAA-"},
		{"everybody alone", "P(n1 | n2 | n3 | n4 | n5)", "12345", "[] whole AAAAA"},
		{"a cut that concerns failed nodes only", "P(n4, n5 | *)", "123", "[0 1 2] whole MMM--"},
		{"one link", "P(n1 | n3)", "12345", "[0 1 2 3 4] broken NMNMM"},
		{"quorum loss: only n1 reaches the others", "P(n2 | n3 | n4 | n5)", "12345", "[0] broken MMMMM"},
		{"a chain", "P(n1 | n3, n4, n5); P(n2 | n4, n5); P(n3 | n5)", "12345", "[1 2 3] broken NNMNN"},
		{"n1 cannot call", "P(n1 > *)", "12345", "[1 2 3 4] broken NMMMM"},
		{"n1 cannot be called", "P(* > n1)", "12345", "[1 2 3 4] broken NMMMM"},
		{"a ring of one-way links", "P(n1 > n2); P(n2 > n3); P(n3 > n1)", "123", "[] whole AAA--"},
		{"another cluster", "P(c1 | c2)", "12345", "[0 1 2 3 4] whole MMMMM"},
	} {
		v := after(t, tc.commands).Look(names, func(i int) bool { return strings.Contains(tc.live, fmt.Sprint(i+1)) })
		got := fmt.Sprint(v.Hubs) + map[bool]string{true: " whole ", false: " broken "}[v.Whole]
		for i, r := range v.Roles {
			if strings.Contains(tc.live, fmt.Sprint(i+1)) {
				got += string("ANM"[r])
			} else {
				got += "-"
			}
		}
		if got != tc.want {
			t.Errorf("%s: %s, want %s", tc.name, got, tc.want)
		}
	}
}

func TestUnderLenientRulesEitherEndOfAOneWayCutMayLead(t *testing.T) {
	cut := &testset.Command{Kind: testset.Partition, OneWay: true, Groups: [][]string{{"n2"}, {"n1"}}}
	look := func(c Partition) View {
		return c.After(cut).Look([]string{"n1", "n2", "n3"}, func(i int) bool { return i < 2 })
	}
	if strict := look(Partition{}); strict.Hubs != nil {
		t.Errorf("strict: %+v", strict)
	}
	healed := Partition{}.Lenient().After(&testset.Command{Kind: testset.Heal})
	if v := look(healed); len(v.Hubs) != 2 || v.Whole || v.Roles[1] != Near {
		t.Errorf("lenient: %+v", v)
	}
}
