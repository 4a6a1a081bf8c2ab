package causes

import "paxbank/client/internal/judge/sentence"

// This file has a rule, which is a function that looks for one kind of mistake in the record of a failed set. It
// returns explanations, each of which names a mistake and the parts of the record that it accounts for.
//
// This rule is about moving items between clusters. The field Rule of a check is something else: the sentence of the
// protocol that the check enforces.

// init adds the rule of this file to those that look for mistakes in a failed set.
func init() { register(rule{name: "failed_move", rank: rankObserved, find: findFailedMoves}) }

// mistakesOfMoves has the mistakes with moves and plans, by the rule of the check that shows them.
var mistakesOfMoves = map[string]*mistake{
	sentence.RuleOneOwner: inTwoClusters,
	sentence.RulePlan:     impossiblePlan,
	sentence.RuleWorth:    worsePlan,
	sentence.RuleEven:     unevenPlan,
	sentence.RuleShards:   noShards,
	sentence.RuleMoves:    notMoved,
}

// findFailedMoves explains the checks of moved items and of the plans of PrintReshard. Each of these checks says itself
// what went wrong.
func findFailedMoves(e *evidence, _ *theory) (found []explanation) {
	for _, i := range e.open {
		check := &e.findings[i]
		m := mistakesOfMoves[check.Kind.Rule]
		if m == nil {
			continue
		}

		x := explanation{mistake: m, checks: []int{i}, nodes: check.Nodes, text: sentence.Clip(check.Message.String())}
		if len(check.Lines) > 0 {
			x.line = check.Lines[0]
		}
		found = append(found, x)
	}
	return found
}
