package diagnosis

import (
	"paxbank/client/judge/result"
	"paxbank/client/support/textfmt"
)

// This file explains failed checks of resharding: of items that were moved between clusters, and of the plans that
// PrintReshard makes. Such a check says itself what went wrong, for example that an item is in two clusters, so its
// mistake is simply looked up.

func init() { register(rule{name: "failed_move", rank: rankObserved, find: findFailedMoves}) }

// mistakesOfMoves has the mistake that each of these checks shows. The key is the check's Kind.Rule, the sentence of
// the protocol that it enforces.
var mistakesOfMoves = map[string]*mistake{
	result.RuleOneOwner: inTwoClusters,
	result.RulePlan:     impossiblePlan,
	result.RuleWorth:    worsePlan,
	result.RuleEven:     unevenPlan,
	result.RuleShards:   noShards,
	result.RuleMoves:    notMoved,
}

// findFailedMoves returns an explanation for each check of a move or a plan that has not passed.
func findFailedMoves(e *evidence, _ *theory) (found []explanation) {
	for _, i := range e.open {
		check := &e.findings[i]
		m := mistakesOfMoves[check.Kind.Rule]
		if m == nil {
			continue
		}

		text := textfmt.Excerpt(check.Message.String())
		expl := explanation{mistake: m, checks: []int{i}, nodes: check.Nodes, text: text}
		if len(check.Lines) > 0 {
			expl.line = check.Lines[0]
		}
		found = append(found, expl)
	}
	return found
}
