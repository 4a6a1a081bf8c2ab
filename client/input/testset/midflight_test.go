package testset

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"paxbank/internal/topology"
)

// readSteps parses and checks a set whose commands begin in column 4 of line 1.
func readSteps(commands string) (*File, error) {
	f, err := Parse("f.csv", []byte(`1,"`+commands+`"`))
	if err != nil {
		return nil, err
	}
	for _, e := range f.Check(&f.Sets[0], topology.Default()) {
		err = errors.Join(err, e)
	}
	return f, err
}

func TestMidflightCanonicalForm(t *testing.T) {
	f, err := readSteps(`title(late (very), really); hold (N1 -> C2, n3); START(1,2,3) AT c1.leader within 0.5 s; start(1); resend at n2;` +
		`wait(HELD c1|*); Wait(leader c1.followers); freeze(c1.successor); thaw(c1); kill(n1, c2.follower2); restart(n1); release(); drop(c1>c2); wait(1500ms); wait(idle);` +
		`resend(*); resend(C1) at n2 within 1s; hold(c1>c2); wait(held c1>c2) WITHIN 0.3s; wait(leader c1) within 2s;` +
		`start(1,2,3) BY b at n1; wait(answer) within 1s`)
	want := []string{"Hold(n1 > c2, n3)", "Start(1, 2, 3) at c1.leader within 500ms", "Start(1)", "Resend at n2", "Wait(held c1 | *)", "Wait(leader c1.followers)",
		"Freeze(c1.successor)", "Thaw(c1)", "Kill(n1, c2.follower2)", "Restart(n1)", "Release", "Drop(c1 > c2)", "Wait(1.5s)", "Wait(idle)",
		"Resend(*)", "Resend(c1) at n2 within 1s", "Hold(c1 > c2)", "Wait(held c1 > c2) within 300ms",
		"Wait(leader c1) within 2s", "Start(1, 2, 3) by B at n1", "Wait(answer) within 1s"}
	for range 2 { // also after Format
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		f.Each(&f.Sets[0], func(c *Command) { got = append(got, c.Text) })
		if !slices.Equal(got, want) || f.Sets[0].Title != "late (very), really" {
			t.Fatalf("%q: %q", f.Sets[0].Title, got)
		}
		var text strings.Builder
		if err := f.Format(&text); err != nil {
			t.Fatal(err)
		}
		f, err = Parse("f.csv", []byte(text.String()))
	}
}

func TestMidflightErrors(t *testing.T) {
	for commands, want := range map[string]string{
		"Hold(n1)":                           `1:9: "n1" does not name the two ends`,
		"Hold(n1 > )":                        `"" is not a node`,
		"Hold(n1 > n77)":                     "1:14: Hold(n1 > n77): unknown node or cluster n77",
		"Kill(c1.boss)":                      "1:9: Kill(c1.boss): unknown role boss",
		"Kill(c1.follower3)":                 "c1 has 2 followers",
		"Kill(c1.successor)":                 "needs Wait(leader …) before it",
		"(1); Kill":                          "1:9: \"Kill\" needs an argument",
		"Kill(n1) now":                       `1:13: "now" after a command`,
		"Wait(soon)":                         "1:9: unknown condition",
		"Wait(idle) within 1s":               "only a wait for a held message",
		"Wait(leader c1) at n1":              "after a command",
		"Start(1) by B":                      "write one letter after by",
		"Start(1, 2, 3) by at n1":            "write one letter after by",
		"Start(1, 2, 3) by B; (1, session)":  "has one client",
		"Resend(n1)":                         "n1 is not a cluster",
		"Resend(c1) at c1":                   "sent to one node",
		"M(1, c2); Resend(*)":                "cannot follow a move",
		"Wait(2h)":                           "not a time from 1ms to 60s",
		"Start(1) at c1":                     "1:16: Start(1) at c1: a request is sent to one node",
		"Start(1, 99999, 1)":                 "1:13:",
		"Start(1); Resend":                   "1:14: Resend needs a transfer",
		"Hold(n1 > n2); Wait(idle); Release": "Release needs Hold",
		"Title(a); Title(b)":                 "has a title already",
		strings.Repeat("Start(1);", MaxMidflight+1): "at most 1000 commands",
	} {
		if _, err := readSteps(commands); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.40s: %v, want %s", commands, err, want)
		}
	}
}

func TestSelectors(t *testing.T) {
	roles := &Roles{Leaders: []string{"n2", "n4", ""}, Successors: []string{"n3", "", ""}, Live: []string{"n1", "n2", "n3", "n4", "n6"}}
	for name, want := range map[string]string{"n5": "n5", "c2": "n4 n5 n6", "c1.leader": "n2", "c1.followers": "n1 n3", "c1.follower2": "n3",
		"c1.successor": "n3", "c1.others": "n1", "c2.follower1": "n6", "c2.follower2": "", "c3.leader": ""} {
		s, err := ParseSelector(name, topology.Default())
		if got := strings.Join(s.Nodes(roles), " "); err != nil || got != want {
			t.Errorf("%s is %q (%v), want %q", name, got, err, want)
		}
	}
}

func FuzzMidflight(f *testing.F) {
	f.Add("Title(x); Hold(c1.leader | *); Start(1, 2, 3) at n1 within 1s; Wait(held c1 > c2); Resend; Kill(c1.follower1)")
	f.Fuzz(func(t *testing.T, commands string) {
		if file, err := readSteps(commands); err == nil && !file.Sets[0].InOrder() {
			t.Error("a set that is out of order was accepted")
		}
	})
}

func TestInWords(t *testing.T) {
	for text, want := range map[string]string{
		"Start(1, 3001, 1) at c1.leader within 600ms": "(1, 3001, 1) with a deadline of 600 ms",
		"Start(1, 3001, 1) by B within 1.5s":          "(1, 3001, 1) with a deadline of 1.5 s",
		"Start(1, 3001, 1) by B at n2":                "(1, 3001, 1)",
		"Start(1)":                                    "(1)",
		"(1, 2, 3)":                                   "(1, 2, 3)",
		"Wait(held c1 > c2) within 400ms":             "Wait(held c1 > c2) within 400ms",
	} {
		if got := InWords(text); got != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}
