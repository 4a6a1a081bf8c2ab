package oracle

import (
	"strings"
	"testing"

	"paxbank/client/input/setting"
)

func TestLevels(t *testing.T) {
	course := Options{Semantics: setting.Lenient}
	for _, tc := range []struct {
		name     string
		opt      Options
		commands []string
		want     []string // by command, "" for a fault command
		why      string   // part of the reason for the last command
	}{
		{"with a quorum", Options{}, []string{"(1, 2, 3)", "(1, 2, 1)", "(1, quorum)", "(1, session)", "(1, eventual)"},
			[]string{"committed", "committed", "value 6", "value 6", "value 6, 7 or 10"}, "any live node answers it"},
		{"not from the future", Options{}, []string{"(1, eventual)", "(1, 2, 3)"}, []string{"value 10", "committed"}, ""},
		{"nothing from before a fault command", Options{}, []string{"(1, 2, 3)", "R(n1)", "(1, eventual)", "(1, 2, 1)", "(1, eventual)"},
			[]string{"committed", "", "value 7", "committed", "value 6 or 7"}, ""},
		{"a balance that was never decided", Options{}, []string{"F(n4)", "F(n5)", "(1, 11, 3)", "(1, eventual)", "(1, session)", "(11, eventual)"},
			[]string{"", "", "aborted", "value 10", "value 10", "value 10"}, "live nodes of c2 may hold 10"},
		{"without a quorum", Options{}, []string{"(1, 2, 3)", "F(n1)", "F(n2)", "(1, quorum)", "(1, eventual)", "(1, session)"},
			[]string{"committed", "", "", "unavailable", "value 7", "value 7|unavailable"}, "only a node that has the client's transfers can answer it"},
		{"a node that was away", Options{}, []string{"F(n1)", "(1, 2, 3)", "F(n2)", "R(n1)", "F(n3)", "(1, eventual)", "F(n1)", "(1, eventual)"},
			[]string{"", "committed", "", "", "", "value 7", "", "unavailable"}, "no node of c1 is live"},
		{"a node that missed something", Options{}, []string{"F(n1)", "(1, 2, 3)", "F(n2)", "F(n3)", "R(n1)", "(1, eventual)"},
			[]string{"", "committed", "", "", "", "value 10"}, ""},
		{"a node that is cut off", Options{}, []string{"(1, 2, 3)", "P(n1 | n2, n3)", "(1, 2, 3)", "F(n9)", "(1, eventual)", "(1, session)", "H", "(1, eventual)"},
			[]string{"committed", "", "committed", "", "value 4 or 7", "value 4", "", "value 4"}, ""},
		{"course: a node that has returned may catch up later", course, []string{"F(n1)", "(1, 2, 3)", "R(n1)", "(1, eventual)", "F(n9)", "(1, eventual)"},
			[]string{"", "committed", "", "value 7 or 10", "", "value 7 or 10"}, ""},
		{"course: with the next transfer at the latest", course, []string{"F(n1)", "(1, 2, 3)", "R(n1)", "(3, 2, 1)", "F(n9)", "(1, eventual)"},
			[]string{"", "committed", "", "committed", "", "value 7"}, ""},
		{"course: levels are no excuse", course, []string{"F(n1)", "(1, 2, 3)", "F(n2)", "F(n3)", "R(n1)", "(1, quorum)", "(1, session)"},
			[]string{"", "committed", "", "", "", "unavailable", "value 7|unavailable"}, ""},
		{"free order", Options{Order: setting.Free}, []string{"(1, 2, 3)", "(1, 3, 1)", "(1, eventual)", "(4, 5, 1)", "F(n9)", "(1, eventual)"},
			[]string{"committed", "committed", "value 6, 7, 9 or 10", "committed", "", "value 6"}, ""},
		{"unknown when it took effect", Options{Open: map[int]bool{0: true}}, []string{"(1, 2, 3)", "(1, eventual)"},
			[]string{"committed|insufficient_funds|aborted|unavailable|invalid|unknown", "value 7 to 10"}, ""},
	} {
		t.Run(tc.name, func(t *testing.T) {
			set, top := small(t, nil, tc.commands...)
			e := expect(t, set, top, tc.opt)
			for i := range set.Commands {
				if got := words(e.Commands[i]); got != tc.want[i] {
					t.Errorf("%s: got %s, want %s", set.Commands[i].Text, got, tc.want[i])
				}
			}
			if why := e.Why(len(set.Commands) - 1); !strings.Contains(why, tc.why) {
				t.Errorf("why: %q lacks %q", why, tc.why)
			}
		})
	}
}

// What an eventual read may return depends on the node that answers it.
func TestLevelsByNode(t *testing.T) {
	set, top := small(t, nil, "(1, 2, 3)", "P(n1 | n2, n3)", "(1, 2, 3)", "(1, eventual)", "F(n9)", "(1, eventual)", "(1, session)")
	e := expect(t, set, top, Options{})
	for _, c := range []struct {
		command    int
		node, want string
	}{{3, "n1", "7"}, {3, "n2", "4 or 7"}, {5, "n1", "7"}, {5, "n2", "4"}, {5, "n4", ""}, {6, "n2", ""}} {
		if v, known := e.At(c.command, c.node); known != (c.want != "") || known && v.String() != c.want {
			t.Errorf("command %d at %s: %v, %t; want %s", c.command, c.node, v, known, c.want)
		}
	}
}
