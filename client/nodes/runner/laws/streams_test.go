package laws

import (
	"fmt"
	"testing"
	"time"

	"paxbank/client/input/setting"
	"paxbank/client/judge"
	"paxbank/client/judge/result"
	"paxbank/internal/testenv"
)

// A node that cannot call another may still reach it over a stream that the other has opened.
func TestARightBankWithTwoWayStreamsNeverFails(t *testing.T) {
	testenv.Long(t)
	faults := [][]string{
		{"P(c1 > c2)"},
		{"P(c2 > c1)"},
		{"P(c2.leader > c1)"},
		{"P(c1.leader > *)"},
		{"P(* > c1.leader)"},
		{"P(c1.leader > c1.followers)"},
		{"P(c1.leader > c1.follower1)"},
		{"P(c1.leader > c1.followers)", "P(c1.follower1 | c1.follower2)"},
		{"P(c1.leader > c1.followers)", "P(c1.followers | c2)"},
		{"F(c1.follower2)", "P(c1.leader > c1.follower1)"},
	}
	for _, rules := range []string{setting.Lenient, setting.Strict} {
		for _, fault := range faults {
			for seed := range uint64(3) { // each node leads once
				t.Run(fmt.Sprint(rules, fault, seed), func(t *testing.T) {
					commands := append([]string{"(1, 2, 1)"}, fault...)
					commands = append(commands, "(1, 2, 3)", "(4, 3, 1)", "(2, 5, 1)", "(1)")
					x := &trial{rules: rules, seed: seed, sets: oneSet(commands...)}
					x.streams = true
					x.vote = time.Second / 3 // outlasts an election
					set := &x.run(t)[0]
					v := judge.Judge(set, x.expected(t))
					// n2 keeps one of its two streams, but the strict rules want both followers to have everything.
					mayBeUnknown := rules == setting.Strict && set.Leaders[0] == "n2"
					if v.Verdict == result.Fail || v.Verdict == result.Unknown && !mayBeUnknown {
						t.Error(x.report(v))
					}
				})
			}
		}
	}
}
