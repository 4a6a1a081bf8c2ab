package causes

import (
	"maps"
	"slices"

	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/onconsole"
	"paxbank/client/internal/judge/witness"
	"paxbank/client/internal/reading/faults"
	"paxbank/client/outcome"
)

// A console shows final balances, and not how they came about. This file collects the guesses that fit the balances of
// a group of items which no correct bank gives. A guess is a mistake with the transfers that it has hit.
//
// It takes each right execution of the group's transfers (package witness finds them, as lists of steps), and asks
// whether a pattern makes up the difference. A pattern is a way to misapply a transfer. Say items 1 and 2 start at 10,
// a transfer moves 3 from 1 to 2, and the console shows 4 and 16. The execution in which it commits gives 7 and 13, and
// the pattern "applied twice" adds the missing -3 and +3.
//
// A change is an amount by item. A refutation is the state of the search for one group, with its budget of steps.

const (
	// maxReferences bounds how many choices are tried of which replicas are the right ones.
	maxReferences = 32
	// maxExecutions bounds the right executions that mistakes are added to.
	maxExecutions = 64
)

// consolePatterns are the ways in which all replicas of a console apply transfers wrongly. A console need not print
// outcomes, so a wrong outcome is a pattern too.
var consolePatterns = append([]pattern{
	{mistake: overdraft, senderError: -1, receiverError: 1},
	{mistake: leftOutWithoutReason, senderError: 1, receiverError: -1, ofCommitted: true},
}, clusterPatterns...)

// rightExecutions returns the ways in which a correct bank can execute the transfers of a group of items and end with
// some balances, one for each choice of transfers that commit. With no balances, any end is allowed. The search stops
// at a limit.
func (w *wrongGroup) rightExecutions(final change) [][]witness.Step {
	end := witness.Observation{AfterPhase: w.console.LastPhase(), UntilPhase: w.console.LastPhase()}
	for _, item := range sortedItems(final) {
		end.Balances = append(end.Balances, witness.Balance{Item: item, Value: final[item]})
	}
	group := w.refutation.Group
	problem := witness.Problem{Start: group.Start, Transfers: group.Transfers, Observations: []witness.Observation{end}}
	return w.appendExecutions(nil, &problem)
}

// appendExecutions appends the solutions of a problem to a list, one for each choice of transfers that commit. At a
// limit it stops, and notes in the refutation that it has given up.
func (w *wrongGroup) appendExecutions(executions [][]witness.Step, problem *witness.Problem) [][]witness.Step {
	verdict, steps := w.refutation.Probe(problem)
	if verdict == witness.OutOfSteps {
		w.refutation.GaveUp = true
	}
	if verdict != witness.Found {
		return executions
	}
	executions = append(executions, steps)

	// Every other execution has a first transfer in which it differs from this one. So for each transfer whose outcome
	// is open, search with the opposite outcome, and then fix the outcome before going on to the next transfer.
	for _, s := range steps {
		if s.Required != witness.Undecided {
			continue
		}
		if len(executions) >= maxExecutions || *w.refutation.Budget < onconsole.RefutationSteps/2 {
			w.refutation.GaveUp = true
			break
		}
		commits := s.Fate == witness.Committed
		executions = w.appendExecutions(executions, onconsole.WithOutcome(problem, s.ID, !commits))
		problem = onconsole.WithOutcome(problem, s.ID, commits)
	}
	return executions
}

// differences returns by how much some balances differ from the result of an execution.
func (w *wrongGroup) differences(balances change, steps []witness.Step) change {
	changes := w.console.Replay(steps)
	off := change{}
	for item, balance := range balances {
		if amount := balance - w.console.StartBalance(item) - changes[item]; amount != 0 {
			off[item] = amount
		}
	}
	return off
}

// mayFollowPattern reports whether a transfer of a correct execution can have gone wrong in the way that a pattern
// describes. It must have the outcome that the pattern is about, committed or failed, and lack the money if the pattern
// is an overdraft. A failed transfer can change only one side only if it crosses clusters. Patterns that merely
// contradict the answer never fit.
func (w *wrongGroup) mayFollowPattern(p *pattern, s *witness.Step) bool {
	switch {
	case p.ofCommitted != (s.Fate == witness.Committed):
		return false
	case p.mistake == overdraft:
		return s.Fate == witness.NoMoney
	case p.mistake == leftOutWithoutReason:
		return w.console.AnswerTo[s.ID].Outcome != outcome.Committed
	case p.contradictsAnswerOnly(): // if there is an answer, the reason of the refutation says so
		return false
	}
	// Only a transfer between clusters can fail after it has changed one side.
	return p.ofCommitted || p.keepsTotal() || s.CrossShard
}

// fittingGuesses returns a guess for each pattern and each choice of an execution's
// transfers whose errors by that pattern add up to the difference between some balances and the execution's result. If
// the search hits a limit, it notes that it has given up.
func (w *wrongGroup) fittingGuesses(patterns []pattern, steps []witness.Step, balances change) (guesses []guess) {
	off := w.differences(balances, steps)
	isShown := func(item int64) bool {
		_, shown := balances[item]
		return shown
	}

	for k := range patterns {
		p := &patterns[k]
		var transfers []witness.Transfer
		for i := range steps {
			if w.mayFollowPattern(p, &steps[i]) {
				transfers = append(transfers, steps[i].Transfer)
			}
		}

		terms := errorTerms(p, transfers, isShown)
		subsets, complete := subsetsAddingUpTo(terms, off)
		if !complete {
			w.refutation.GaveUp = true
			if wrong, explained := explainPartly(terms, off); len(explained) == len(off) {
				subsets = append(subsets, subset{wrong: wrong})
			}
		}
		for _, s := range subsets {
			if s.wrong != nil {
				guesses = append(guesses, guess{mistake: p.mistake, transfers: s.wrong})
			}
		}
	}
	return guesses
}

// clusterGuesses returns each mistake, with the transfers that it hits, that turns the result of some correct execution
// into the final balances on which the up-to-date nodes agree.
func (w *wrongGroup) clusterGuesses(final change) (guesses []guess) {
	for _, steps := range w.rightExecutions(nil) {
		guesses = append(guesses, w.fittingGuesses(consolePatterns, steps, final)...)
	}
	return guesses
}

// replicaGuesses returns the mistakes that explain why the replicas of a cluster show different balances. Up to a
// limit, it takes each combination of the balances shown as the right one, and collects the mistakes that explain all
// nodes with other balances.
func (w *wrongGroup) replicaGuesses() (guesses []guess) {
	choice := make([]int, len(w.views))
	for range maxReferences {
		for _, steps := range w.rightExecutions(w.chosenBalances(choice)) {
			guesses = append(guesses, w.guessesForAllWrongNodes(steps)...)
		}
		if !lists.NextCombination(choice, w.views) {
			break
		}
	}
	return guesses
}

// guessesForAllWrongNodes returns the guesses whose mistake explains every node that differs from an execution. They
// have the transfers of the first such node.
func (w *wrongGroup) guessesForAllWrongNodes(steps []witness.Step) []guess {
	var nodes []string
	var guessesByNode [][]guess
	for _, v := range slices.Concat(w.views...) {
		if len(w.differences(v.balances, steps)) == 0 {
			continue
		}
		for _, node := range v.nodes {
			nodes = append(nodes, node)
			guessesByNode = append(guessesByNode, w.guessesForNode(node, v.balances, steps))
		}
	}
	if nodes == nil {
		return nil
	}

	everyNodeHas := func(matches func(guess) bool) bool {
		return lists.All(guessesByNode, func(own []guess) bool { return slices.ContainsFunc(own, matches) })
	}
	var common []guess
	for _, g := range guessesByNode[0] {
		if !everyNodeHas(func(other guess) bool { return other.form == g.form }) {
			g.form = nil
		}
		if everyNodeHas(func(other guess) bool { return other.mistake == g.mistake }) {
			g.nodes = nodes
			common = append(common, g)
		}
	}

	// One cluster has only one side of a transfer between clusters. The mistake that names the side says more.
	clusterOf := w.console.Index.ClusterOfNode
	inOneCluster := lists.All(nodes, func(id string) bool { return clusterOf[id] == clusterOf[nodes[0]] })
	return lists.Filtered(common, func(g guess) bool {
		namesBothSides := g.mistake == appliedTwice || g.mistake == executesUncommitted
		hasRival := slices.ContainsFunc(common, func(other guess) bool {
			return other.mistake != g.mistake && slices.Equal(other.transfers, g.transfers)
		})
		return !(inOneCluster && namesBothSides && hasRival)
	})
}

// guessesForNode returns the mistakes of a replica, each with its transfers, that explain why the balances of one node
// differ from the result of an execution. If the node lacks only what it was down for, or only the transfers between
// clusters, the guess says so.
func (w *wrongGroup) guessesForNode(node string, balances change, steps []witness.Step) []guess {
	guesses := w.fittingGuesses(replicaPatterns, steps, balances)
	if w.onlyLacksWhatItMissed(node, balances, steps) {
		return append(guesses, guess{mistake: replicaLeftOut, form: noCatchUp})
	}

	withinClusters := lists.Filtered(steps, func(s witness.Step) bool { return !s.CrossShard })
	crosses := func(transfer int) bool {
		return !slices.ContainsFunc(withinClusters, func(s witness.Step) bool { return s.ID == transfer })
	}
	wasDown := func(transfer int) bool { return w.wasDownFor(node, transfer) }
	for i := range guesses {
		switch g := &guesses[i]; {
		case g.mistake != replicaLeftOut:
		case lists.All(g.transfers, wasDown):
			g.form = noCatchUp
		case lists.All(g.transfers, crosses) && len(w.differences(balances, withinClusters)) == 0 && !w.crossesRightly:
			g.form = skipsCrossShard
		}
	}
	return guesses
}

// onlyLacksWhatItMissed reports whether a node began the set behind its cluster, and differs from an execution only by
// that and by transfers of this set for which it was down.
func (w *wrongGroup) onlyLacksWhatItMissed(node string, balances change, steps []witness.Step) bool {
	set := w.console.Set
	beganBehind := set.Console.Missed[node] > 0 || len(set.Console.Stale[node]) > len(set.Deviations[node])
	if !beganBehind {
		return false
	}

	// Add what the node lacked at the start, and leave out the items for which that is not known.
	caughtUp := maps.Clone(balances)
	for item, balance := range balances {
		if began, lags := set.Console.Stale[node][item]; lags && began[0] == began[1] { // its start is known exactly
			caughtUp[item] += w.console.StartBalance(item) - began[0]
		} else if w.console.MayBeStale(node, item, balance) {
			delete(caughtUp, item)
		}
	}
	if maps.Equal(caughtUp, balances) {
		return false
	}

	wasDown := func(transfer int) bool { return w.wasDownFor(node, transfer) }
	missing := w.fittingGuesses(missedTransferPatterns, steps, caughtUp)
	missedInThisSet := slices.ContainsFunc(missing, func(g guess) bool { return lists.All(g.transfers, wasDown) })
	return missedInThisSet || len(w.differences(caughtUp, steps)) == 0
}

// wasDownFor reports whether a node was down when the transfer at a position was sent.
func (w *wrongGroup) wasDownFor(node string, transfer int) bool {
	set := &w.console.Set.Set
	down := !set.StartsLive(node)
	for position, c := range set.Commands {
		isEarlier := w.console.Index.BatchOfCommand[position] < w.console.BatchOf(transfer)
		if c.Node == node && isEarlier && faults.Does(c.Kind, faults.Switches) {
			down = faults.Does(c.Kind, faults.Stops)
		}
	}
	return down
}
