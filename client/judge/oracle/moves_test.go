package oracle

import (
	"slices"
	"strings"
	"testing"

	"paxbank/client/input/outcome"
	"paxbank/client/input/owners"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
)

// Commands follow an item that has moved, and a move needs both clusters.
func TestMoves(t *testing.T) {
	for _, tc := range []struct {
		name     string
		opt      Options
		commands []string
		want     []string // by command, "" for a barrier
		balances []string // item@node balance; "item@node ?" if it may be elsewhere
		why      string   // part of the reason for the last command
	}{
		{"and its cluster fails", Options{}, []string{"M(1, c2)", "F(n4)", "F(n5)", "(1, 2, 3)", "(2, 1, 3)"},
			[]string{"committed", "", "", "unavailable", "aborted"}, []string{"1@n6 10", "1@n1 ?", "2@n1 10"}, "c2 has no majority"},
		{"no quorum to move to", Options{}, []string{"F(n5)", "F(n6)", "M(1, c2)", "(1, 2, 3)"},
			[]string{"", "", "aborted", "committed"}, []string{"1@n1 7", "2@n3 13"}, ""},
		{"no quorum to move from", Options{}, []string{"F(n2)", "F(n3)", "M(1, c2)"}, []string{"", "", "unavailable"}, []string{"1@n1 10"}, "c1 has no majority"},
		{"a follower is away", Options{}, []string{"F(n5)", "M(1, c2)", "(11, 1, 4)", "R(n5)"},
			[]string{"", "committed", "committed", ""}, []string{"1@n4 14", "1@n5 14", "1@n1 ?"}, ""},
		{"a node that failed before lacks it", Options{}, []string{"F(n5)", "M(1, c2)"}, []string{"", "committed"}, []string{"1@n4 10", "1@n5 ?"}, "c1 and c2 have a majority"},
		{"there and back", Options{}, []string{"M(1, c2)", "M(1, c1)", "(1, 2, 3)"}, []string{"committed", "committed", "committed"}, []string{"1@n1 7"}, ""},
		{"where it is already", Options{}, []string{"M(1, c1)"}, []string{"committed"}, []string{"1@n1 10"}, "item 1 is in c1"},
		{"clusters apart", Options{}, []string{"P(c1 | c2)", "M(1, c2)", "H", "M(1, c2)"}, []string{"", "aborted", "", "committed"}, []string{"1@n4 10"}, ""},
		{"any order", Options{Order: setting.Free}, []string{"F(n4)", "F(n5)", "M(11, c1)", "F(n2)", "M(1, c3)", "(1, 21, 3)", "F(n3)", "(1)"},
			[]string{"", "", "unavailable", "", "committed", "committed", "", "value 7"}, nil, ""},
		{"any order, and one of two places is down", Options{Order: setting.Free}, []string{"F(n2)", "F(n3)", "F(n4)", "M(11, c3)", "(21, 11, 3)", "M(11, c1)"},
			[]string{"", "", "", "committed", "committed", "aborted"}, nil, ""},
		{"course: a lock may be met", Options{Semantics: setting.Lenient}, []string{"M(1, c2)", "(1, 2, 3)"}, []string{"committed", "committed|aborted"}, nil, "leave the result"},
		{"LF may have failed the quorum", Options{}, []string{"F(n1)", "LF(c1)", "R(n1)", "F(n2)", "M(1, c2)", "(1)"},
			[]string{"", "", "", "", "committed|unavailable", "value 10|unavailable"}, []string{"1@n4 ?"}, ""},
		{"PrintReshard moves anything", Options{}, []string{"(1, 11, 3)", "PrintReshard", "(1, 11, 3)", "(1)"},
			[]string{"committed", "", "committed", "value 4"}, []string{"1@n1 ?", "11@n4 ?"}, ""},
		{"PrintReshard, and a cluster fails", Options{}, []string{"(1, 11, 3)", "PrintReshard", "F(n4)", "F(n5)", "(1)"},
			[]string{"committed", "", "", "", "value 7|unavailable"}, nil, "not known where its items are"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			set, top := small(t, nil, tc.commands...)
			e := expect(t, set, top, tc.opt)
			for i := range set.Commands {
				if got := words(e.Commands[i]); got != tc.want[i] {
					t.Errorf("%s: got %s, want %s (%s)", set.Commands[i].Text, got, tc.want[i], e.Why(i))
				}
			}
			for _, want := range tc.balances {
				at, balance, _ := strings.Cut(want, " ")
				item, node, _ := strings.Cut(at, "@")
				v, known := e.Balance(node, map[string]int64{"1": 1, "2": 2, "11": 11}[item])
				if got := v.String(); known != (balance != "?") || known && got != balance {
					t.Errorf("%s: got %s (%t), want %s", at, got, known, balance)
				}
			}
			if why := e.Why(len(set.Commands) - 1); !strings.Contains(why, tc.why) {
				t.Errorf("why: %q lacks %q", why, tc.why)
			}
		})
	}
}

// The record of a run says where PrintReshard moved an item, and what became of a move. A next set
// begins there.
func TestMovesOfARun(t *testing.T) {
	set, top := small(t, nil, "(1, 11, 3)", "PrintReshard", "F(n4)", "F(n5)", "(1, 2, 3)", "(11)")
	ran := owners.New(top)
	ran.Move(1, 1, 1)
	e := expect(t, set, top, Options{Owners: ran, Ran: true})
	if got := words(e.Commands[4]) + " " + words(e.Commands[5]); got != "unavailable unavailable" {
		t.Errorf("got %s", got)
	}
	if x := e.Reshard(1, 0, 1); words(*x) != "committed" {
		t.Errorf("a move of PrintReshard may come to %s", words(*x))
	}
	next, _ := small(t, []string{"n1", "n2", "n3", "n7", "n8", "n9"}, "(1)", "(2)")
	after := expect(t, next, top, e.After())
	if got := words(after.Commands[0]) + " " + words(after.Commands[1]); got != "unavailable value 10" {
		t.Errorf("got %s", got)
	}
}

// After a move of unknown outcome, a command may come to what it may if the item has stayed or if it
// has moved, and to nothing else.
func TestMoveOfUnknownOutcome(t *testing.T) {
	for _, commands := range [][]string{
		{"(1, 2, 3)", "M(1, c2)", "(1, 2, 1)", "(1, session)", "(1, eventual)", "(1)"},
		{"(1, 2, 3)", "M(1, c2)", "F(n1)", "F(n2)", "(1, 2, 3)", "F(n9)", "(1, session)", "(1, eventual)", "(1)"},
		{"(1, 2, 3)", "M(1, c2)", "F(n1)", "F(n2)", "F(n3)", "(1, session)", "(1, eventual)", "(1)"},
		{"(1, 2, 3)", "M(1, c2)", "F(n4)", "F(n5)", "(1, 2, 3)", "(1, session)", "(1, eventual)"},
		{"(1, 2, 3)", "M(1, c2)", "F(n4)", "F(n5)", "F(n6)", "(1, session)", "(1, eventual)", "(1)"},
		{"(1, 2, 3)", "P(n4 | n5, n6)", "(1, 2, 1)", "M(1, c2)", "(1, 2, 1)", "F(n9)", "(1, eventual)", "F(n5)", "F(n6)", "(1, eventual)"},
		{"(1, 2, 3)", "P(n1 | n2, n3)", "(1, 2, 1)", "M(1, c2)", "(1, 2, 1)", "F(n9)", "(1, session)", "(1, eventual)"},
	} {
		set, top := small(t, nil, commands...)
		at := slices.IndexFunc(set.Commands, func(c testset.Command) bool { return c.Kind == testset.Move })
		predict := func(outcome func(m *owners.Map), open map[int]bool) *Expectation {
			m := owners.New(top)
			outcome(m)
			return expect(t, set, top, Options{Owners: m, Ran: true, Open: open})
		}
		stayed := predict(func(*owners.Map) {}, nil)
		moved := predict(func(m *owners.Map) { m.Move(at, 1, 1) }, nil)
		unknown := predict(func(m *owners.Map) { m.MayMove(at, 1, 1) }, map[int]bool{at: true})
		for i := at + 1; i < len(commands); i++ {
			for _, o := range outcome.All {
				for balance := int64(0); balance <= 20; balance++ {
					want := stayed.Commands[i].Allows(o, balance) || moved.Commands[i].Allows(o, balance)
					if got := unknown.Commands[i].Allows(o, balance); got != want {
						t.Errorf("%q: %s may come to %s %d: %t, want %t", commands, commands[i], o, balance, got, want)
					}
				}
			}
			for _, n := range top.Nodes() {
				a, one := stayed.At(i, n.ID)
				b, other := moved.At(i, n.ID)
				if one && other {
					a = a.union(b)
				} else if other {
					a = b
				}
				if got, known := unknown.At(i, n.ID); known != (one || other) || known && got.String() != a.String() {
					t.Errorf("%q: %s may return %s at %s (%t), want %s (%t)", commands, commands[i], got, n.ID, known, a, one || other)
				}
			}
		}
	}
}

// Rows for items that may be anywhere name no node.
func TestRowsOfMovedItems(t *testing.T) {
	set, top := small(t, nil, "(1, 11, 3)", "PrintReshard", "M(1, c3)")
	got := strings.Fields(expect(t, set, top, Options{}).CSV(false))
	want := []string{`1,outcome,"(1,`, "11,", `3)",committed,1`, `1,outcome,"M(1,`, `c3)",committed,1`, "1,balance,1,7,1", "1,balance,11,13,1"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
}
