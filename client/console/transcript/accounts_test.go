package transcript

import (
	"fmt"
	"strings"
	"testing"

	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/judge"
	"paxbank/internal/topology"
)

// threeAccounts is a bank of S1 to S3, with a set in which S1 pays 3 to S2.
func threeAccounts() *Run {
	bank, _ := topology.Uniform(1, 3, 3, 10)
	bank.ItemNames = map[int64]string{1: "S1", 2: "S2", 3: "S3"}
	set := &testset.Set{Number: 1, Commands: []testset.Command{{Kind: testset.Transfer, From: 1, To: 2, Amount: 3}}}
	return &Run{Sets: []*testset.Set{set}, On: []*topology.Topology{bank}, Order: setting.Free, Semantics: setting.Lenient}
}

func TestOnlyARightBankPassesWithItsOwnNames(t *testing.T) {
	run := threeAccounts()
	for _, names := range [][]any{{"a", "b", "c"}, {1, 2, 3}, {0, 1, 2}, {"S2", "S3", "S1"}} {
		c := parse(t, fmt.Sprintf("replicas: one\naccounts: {%v: S1, %v: S2, %v: S3}", names...))
		for _, line := range []string{"%v: %d\n", "Client %v has a balance of %d\n"} {
			for balances, want := range map[[3]int]string{{7, 13, 10}: "pass", {13, 7, 10}: "fail", {7, 10, 13}: "fail", {7, 10, 10}: "fail"} {
				text := ""
				for i, balance := range balances {
					text += fmt.Sprintf(line, names[i], balance)
				}
				set := run.Read(c, text)[0]
				if got := judge.Set(&set, nil).Verdict; string(got) != want {
					t.Errorf("got %s, want %s, for\n%s", got, want, text)
				}
			}
		}
	}
}

func TestTheProgramsNamesAreTyped(t *testing.T) {
	c := parse(t, "servers: ./node\naccounts: {0: S1, 1: S2}")
	places := c.OfNode(threeAccounts().On[0], "n1")
	places["from"], places["to"], places["item"], places["amount"] = "S1", "S2", "S3", "1"

	process, line := c.Target("@{from} pay {from} {to} {amount}, show {item}")
	if got, want := places.Fill(process+": "+line), "S1: pay 0 1 1, show S3"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestUnknownNamesLeadToTheField(t *testing.T) {
	teacher := NewTeacher(session("> |go|> |all|x owns ~7\ny owns ~13\n> "), threeAccounts(), "")
	_, unknown := teacher.Balance("y", 13, "")
	_, unseen := teacher.Balance("S2", 13, "")
	_, picked := teacher.Pick(teacher.Offer(), 2)
	for _, err := range []error{unknown, unseen, picked} {
		if err == nil || !strings.Contains(err.Error(), "S1 to S3") || !strings.Contains(err.Error(), "`@ accounts: {") {
			t.Errorf("got %v", err)
		}
	}
}

func TestBadAccounts(t *testing.T) {
	for text, want := range map[string]string{
		"accounts: [a, b]":         "must be a mapping",
		"accounts: {a: S1, b: S1}": "both a and b stand for S1",
		"accounts: {a b: S1}":      "one word",
		"accounts: {a: [S1]}":      "one word",
	} {
		if _, err := ParseConsole("c", []byte(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v", text, err)
		}
	}
}
