package replicas

import (
	"paxbank/client/judge/indexed"
	"paxbank/client/judge/states"
)

// All searches of this package go through this file, which remembers whether one has run out of steps. Its caller then
// assumes that the nodes are right. So no bank fails wrongly, but a pass would prove nothing.

// Decide says whether one execution of the set's transfers gives some nodes their balances.
func (p *Progression) Decide(nodes []states.Node) states.Verdict {
	return p.search(states.Decide, p.Transfers, nodes).Verdict
}

// Explain is like Decide, and also returns the execution, or a part of the balances that is impossible by itself.
func (p *Progression) Explain(nodes []states.Node) states.Result {
	return p.search(states.Explain, p.Transfers, nodes)
}

// SearchGaveUp reports whether any search so far has run out of steps.
func (p *Progression) SearchGaveUp() bool { return p.searchGaveUp }

// searchFunc is states.Decide or states.Explain.
type searchFunc func(maxSteps int, transfers []states.Transfer, nodes []states.Node) states.Result

// stepsPerTransfer raises the limit for a very large set, in which even a search that never turns back takes many steps.
const stepsPerTransfer = 16

// search runs a search within the set's limit of steps. The transfers may be those of an earlier set.
func (p *Progression) search(run searchFunc, transfers []states.Transfer, nodes []states.Node) states.Result {
	limit := max(states.MaxSteps, stepsPerTransfer*len(transfers))
	result := run(indexed.Steps(p.index.Set, limit), transfers, nodes)
	p.searchGaveUp = p.searchGaveUp || result.OutOfSteps
	return result
}
