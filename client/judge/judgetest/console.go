package judgetest

import (
	"strings"
	"testing"

	"paxbank/client/input/outcome"
	"paxbank/client/judge"
	"paxbank/client/judge/onconsole"
	"paxbank/client/judge/result"
)

// JudgeKept judges sets with kept balances, and returns the verdicts.
func JudgeKept(t *testing.T, rules outcome.Rules, sets string) (verdicts []result.SetVerdict) {
	t.Helper()
	var carry onconsole.Carry
	for text := range strings.SplitSeq(sets, ";") {
		set := ShownSet(t, rules, text)
		carry.Begin(set)
		verdicts = append(verdicts, judge.Judge(set, nil))
		carry.End(set)
	}
	return verdicts
}
