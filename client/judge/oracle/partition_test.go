package oracle

import (
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"

	"paxbank/client/input/setting"
)

func TestPartitions(t *testing.T) {
	course := Options{Semantics: setting.Lenient}
	for _, tc := range []struct {
		name     string
		opt      Options
		commands []string
		want     []string          // by command, "" for a fault command
		balances map[string]string // at the end
		why      string            // part of the reason for the last command
		node     string            // "n1: part of the reason for its balance"
	}{
		{"the old leader is cut off", Options{}, []string{"(1, 2, 3)", "P(n1 | n2, n3)", "(1, 2, 3)", "(1)"},
			[]string{"committed", "", "committed", "value 4"}, map[string]string{"1@n1": "7", "1@n2": "4", "1@n3": "4", "2@n1": "13"},
			"item 1 has 4", "n1: n1 is cut off from the majority of c1 since line 2 and keeps its state"},
		{"course: the same", course, []string{"(1, 2, 3)", "P(n1 | n2, n3)", "(1, 2, 3)", "(1)"},
			[]string{"committed", "", "committed", "value 4"}, map[string]string{"1@n1": "7", "1@n2": "4", "1@n3": "4"}, "", ""},
		{"and comes back", Options{}, []string{"(1, 2, 3)", "P(n1 | n2, n3)", "(1, 2, 3)", "H", "(1)"},
			[]string{"committed", "", "committed", "", "value 4"}, map[string]string{"1@n1": "4", "1@n2": "4", "1@n3": "4"},
			"", "n1: n1 is live and c1 has a majority"},
		{"nobody has a majority", Options{}, []string{"P(n1 | n2 | n3)", "(1, 2, 3)", "(11, 12, 1)", "(1)", "(11, 1, 1)", "H", "(1, 2, 3)"},
			[]string{"", "unavailable", "committed", "unavailable", "aborted", "", "committed"}, map[string]string{"1@n1": "7"}, "", ""},
		{"why nobody has", Options{}, []string{"P(n1 | n2 | n3)", "(1, 2, 3)"}, []string{"", "unavailable"}, map[string]string{"1@n1": "10"},
			"c1 has no majority: since line 1 no node reaches a majority", "n1: c1 has no majority: since line 1 no node reaches a majority, so n1 keeps its earlier state"},
		{"one has failed, too", Options{}, []string{"F(n3)", "P(n1 | n2)", "(1, 2, 3)"}, []string{"", "", "unavailable"}, nil,
			"c1 has no majority: links are cut since line 2, and n3 failed at line 1", ""},
		{"clusters apart", Options{}, []string{"P(c1 | c2)", "(1, 11, 2)", "(1, 21, 2)", "(11, 21, 1)", "(1, 2, 1)"},
			[]string{"", "aborted", "committed", "committed", "committed"}, map[string]string{"1@n1": "7", "11@n4": "9", "21@n7": "13"}, "", ""},
		{"why they abort", Options{}, []string{"P(c1 | c2)", "(1, 11, 2)"}, []string{"", "aborted"}, nil,
			"the leaders of c1 and c2 do not reach each other since line 1, so two-phase commit undoes the transfer", ""},
		{"the participant's leader is cut off from the coordinator's only", Options{}, []string{"P(n1 | n4)", "(1, 11, 2)", "(1, 2, 1)"},
			[]string{"", "aborted", "committed"}, nil, "", ""},
		{"other nodes of the clusters are apart", Options{}, []string{"P(n2, n3 | c2)", "(1, 11, 2)"}, []string{"", "committed"}, nil, "", ""},
		{"course: it is not known who leads after a cut", course, []string{"P(n2, n3 | c2)", "(1, 11, 2)"}, []string{"", "committed|aborted"}, nil,
			"since line 1 nodes reach different others, and it is not known who leads", ""},
		{"after the first leader has failed it is not known who leads", Options{}, []string{"F(n1)", "P(n2 | c2)", "(1, 11, 2)"}, []string{"", "", "committed|aborted"}, nil, "", ""},
		{"c1 cannot call c2", Options{}, []string{"P(c1 > c2)", "(1, 11, 2)", "(11, 2, 1)"}, []string{"", "committed|aborted", "committed|aborted"}, nil, "", ""},
		{"nor c2 c1", Options{}, []string{"P(c1 > c2)", "P(c2 > c1)", "(1, 11, 2)", "(11, 2, 1)"}, []string{"", "", "aborted", "aborted"}, nil, "", ""},
		{"n1 cannot call", Options{}, []string{"P(n1 > n2, n3)", "(1, 2, 3)"}, []string{"", "committed"},
			map[string]string{"1@n1": "7 to 10", "1@n2": "7", "1@n3": "7"}, "", "n1: since line 1 n1 reaches only some nodes of c1, so it may lack what was committed since"},
		{"course: it may go on trying to lead", course, []string{"P(n1 > n2, n3)", "(1, 2, 3)"}, []string{"", "committed|unavailable"},
			map[string]string{"1@n1": "7 to 10", "1@n2": "7 to 10", "1@n3": "7 to 10"}, "since line 1 nodes reach different others", ""},
		{"a leader that cannot be called may stay", Options{}, []string{"P(c1, n5, n6 > n4)", "(1, 11, 2)"},
			[]string{"", "committed|aborted"}, nil, "", ""},
		{"a bridge", Options{}, []string{"P(n1 | n3)", "(1, 2, 3)"}, []string{"", "committed"},
			map[string]string{"1@n1": "7 to 10", "1@n2": "7", "1@n3": "7 to 10"}, "", ""},
		{"a bridge that ends", Options{}, []string{"P(n1 | n3)", "(1, 2, 3)", "H", "(1)"}, []string{"", "committed", "", "value 7"},
			map[string]string{"1@n1": "7", "1@n2": "7", "1@n3": "7"}, "", ""},
		{"cuts add up", Options{}, []string{"P(n1 | n2)", "P(n1 | n3)", "(1, 2, 3)", "P(n2 | n3)", "(1, 2, 3)"},
			[]string{"", "", "committed", "", "unavailable"}, map[string]string{"1@n1": "10", "1@n2": "7", "1@n3": "7"}, "", ""},
		{"a node that can call a majority may lead", Options{}, []string{"F(n1)", "P(n2 > n3)", "(1, 2, 3)"},
			[]string{"", "", "committed|unavailable"}, map[string]string{"1@n1": "10", "1@n3": "7 to 10"}, "", ""},
		{"only the links of n1 are healed", Options{}, []string{"P(n1 | n2 | n3)", "H(n1)", "(1, 2, 3)", "(1)"}, []string{"", "", "committed", "value 7"},
			map[string]string{"1@n1": "7"}, "", ""},
		{"a failed node keeps its cuts", Options{}, []string{"P(n1 | *)", "F(n1)", "(1, 2, 3)", "R(n1)", "(1, 2, 1)"}, []string{"", "", "committed", "", "committed"},
			map[string]string{"1@n1": "10", "1@n2": "6"}, "", ""},
		{"LF fails a leader that has a majority", Options{}, []string{"P(n1 | n2, n3)", "LF(c1)", "(1)"}, []string{"", "", "unavailable"}, nil, "", ""},
		{"H ends no failure", Options{}, []string{"F(n2)", "F(n3)", "H", "(1)"}, []string{"", "", "", "unavailable"}, nil, "", ""},
	} {
		t.Run(tc.name, func(t *testing.T) {
			set, top := small(t, nil, tc.commands...)
			e := expect(t, set, top, tc.opt)
			for i := range set.Commands {
				if got := words(e.Commands[i]); got != tc.want[i] {
					t.Errorf("%s: got %s, want %s", set.Commands[i].Text, got, tc.want[i])
				}
			}
			for _, at := range slices.Sorted(maps.Keys(tc.balances)) {
				item, node, _ := strings.Cut(at, "@")
				number, err := strconv.ParseInt(item, 10, 64)
				if err != nil {
					t.Fatal(err)
				}
				if v, known := e.Balance(node, number); !known || v.String() != tc.balances[at] {
					t.Errorf("%s: got %v (%s), want %s", at, v, e.WhyBalance(node), tc.balances[at])
				}
			}
			if why := e.Why(len(set.Commands) - 1); !strings.Contains(why, tc.why) {
				t.Errorf("why: %q lacks %q", why, tc.why)
			}
			if node, why, _ := strings.Cut(tc.node, ": "); !strings.Contains(e.WhyBalance(node), why) {
				t.Errorf("why %s: %q lacks %q", node, e.WhyBalance(node), why)
			}
		})
	}
}
