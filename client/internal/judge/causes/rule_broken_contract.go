package causes

import (
	"cmp"
	"fmt"
	"slices"

	"paxbank/client/outcome"
	"paxbank/client/record"
)

// This file has a rule, which is a function that looks for one kind of mistake in the record of a failed set. It
// returns explanations, each of which names a mistake and the parts of the record that it accounts for.
//
// This rule is about the contract between the harness and the nodes, such as that an answer carries the id of its
// request. The runner has already recorded each breach as a violation, so the rule only sorts them into mistakes.

// init adds the rule of this file to those that look for mistakes in a failed set.
func init() { register(rule{name: "broken_contract", rank: rankObserved, find: findBrokenContract}) }

// brokenAnswerTitles are the sentences for answers that break the protocol, by the rule or else the field of a
// violation.
var brokenAnswerTitles = map[string]string{
	"all sends of a request have the same final outcome": "a request gets two different final outcomes",

	"result":               "answers contain no valid result",
	"client_id, timestamp": "answers contain the id of another request",
	"message":              "answers cannot be decoded",
}

// findBrokenContract returns an explanation for each recorded violation of the protocol between the harness and the
// nodes. Its mistake is that a node reports two balances for an item, that it goes on working when it was told to fail,
// or else that an answer is malformed.
func findBrokenContract(e *evidence, _ *theory) (found []explanation) {
	var firstBrokenAnswer *outcome.Violation
	for i := range e.set.Violations {
		v := &e.set.Violations[i]
		x := explanation{nodes: []string{v.Node}, violations: []int{i}}
		if call := e.index.CallOfViolation(v); call >= 0 {
			x.calls = []int{call}
		}

		readWhileDisconnected := v.Call == "Read" && v.Rule == outcome.RuleDisconnected
		switch {
		case v.Call == violationOfTwoBalances:
			x.mistake = reportsDiffer
			x.text = v.Node + ": " + v.Got
		case v.Call == "SetLive" || readWhileDisconnected:
			x.mistake = failureIgnored
			x.text = v.Node + ": " + v.Got
		default:
			firstBrokenAnswer = cmp.Or(firstBrokenAnswer, v)
			x.mistake = brokenAnswer
			x.requirement = firstBrokenAnswer.Rule
			x.title = cmp.Or(brokenAnswerTitles[firstBrokenAnswer.Rule], brokenAnswerTitles[firstBrokenAnswer.Field])
		}
		found = append(found, x)
	}
	return found
}

// proveBrokenAnswer shows one of some answers that break the protocol, if possible one that belongs to a transfer.
// violations are their positions in the record.
func proveBrokenAnswer(e *evidence, violations []int) proof {
	first := &e.set.Violations[violations[0]]
	someAnswered := slices.ContainsFunc(e.set.Calls, func(c record.Call) bool { return c.Outcome.Definite() })
	if first.Field == "result" && !someAnswered {
		const format = "none of the %d commands got a result, only %s: is the handler still empty?"
		return proof{call: noCall, text: fmt.Sprintf(format, len(e.set.Calls), first.Got)}
	}

	shown := first
	for _, i := range violations {
		if v := &e.set.Violations[i]; v.Field == first.Field && e.index.CallOfViolation(v) >= 0 {
			shown = v
			break
		}
	}
	text := fmt.Sprintf("%s of %s: %s is %s", shown.Call, shown.Node, shown.Field, shown.Got)
	return proof{call: e.index.CallOfViolation(shown), text: text}
}
