package diagnosis

import (
	"cmp"
	"maps"
	"slices"

	"paxbank/client/judge/finding"
	"paxbank/client/judge/onconsole"
	"paxbank/client/judge/witness"
	"paxbank/client/support/lists"
)

// A console prints final balances, and not how they came about. This file guesses the mistake behind the wrong ones.
//
// The checks have divided the items into groups that transfers connect, and have found the groups whose balances no
// right execution gives. On such a group every known mistake is tried (console_fits.go), and the result is what all
// guesses that fit agree on. If "line 3 was applied twice" and "line 5 was applied twice" both fit, the result is
// "applied twice", without a line.

// guess is a mistake that fits a group of items, or what several such guesses agree on.
type guess struct {
	mistake *mistake
	// refinement is a more precise name for the mistake, such as "does not catch up" for "lacks transfers", or nil.
	refinement *mistake
	// suspects are the mistakes that fit, if there are several. The field mistake then only says what was seen.
	suspects  []*mistake
	transfers []int    // the positions of the transfers that the mistake was made with
	nodes     []string // the nodes that made it, unless all did
	// pattern is the way in which the transfers were misapplied, and execution is what a right bank would have done.
	// Both are nil if no search has found the guess.
	pattern   *pattern
	execution []witness.Step
	// parts are the guesses that agree on this one.
	parts []guess
	// disagreement is the finding that shows differing replicas, if that is all that the guess says.
	disagreement *finding.Finding
}

// mistakesByReason has, for each reason why a check rejects a group of items, the mistake that only restates it.
var mistakesByReason = map[string]*mistake{
	finding.ReplicasDiffer:  replicasDiffer,
	finding.WrongTotal:      unpredictedBalance,
	finding.WrongBalances:   unpredictedBalance,
	finding.WrongLag:        impossibleState,
	finding.WrongAnswer:     answerAgainstBalances,
	finding.WithoutMajority: commitWithoutMajority,
	finding.WithoutReason:   leftOutWithoutReason,
}

// guessMistakes guesses the mistake behind each group of items whose printed balances no right execution gives, and
// returns the guesses by item. It returns nil if console is nil.
func guessMistakes(console *onconsole.Evidence) map[int64]*guess {
	if console == nil {
		return nil
	}

	// console.Best is the result of the checks. It has the steps that explain the right groups, and the wrong groups.
	checked := console.Best
	crossShardWorks := slices.ContainsFunc(checked.Steps, func(s witness.Step) bool {
		return s.CrossShard && s.Fate == witness.Committed
	})

	budget := onconsole.RefutationSteps // of search steps, which all groups share
	var guesses []*guess
	guessOfItem := map[int64]*guess{}
	for _, refuted := range checked.Refuted {
		search := console.RefutationOf(refuted, &budget)
		group := &wrongGroup{
			console: console, search: search, statesByCluster: shownStatesByCluster(console, search),
			crossShardWorksElsewhere: crossShardWorks,
		}

		reason := checked.Reasons[refuted]
		g := group.bestGuess(reason)
		if g.mistake == replicasDiffer && reason.Kind.Reason == finding.ReplicasDiffer {
			g.disagreement = reason
		}

		guesses = append(guesses, g)
		for _, item := range refuted.Items() {
			guessOfItem[item] = g
		}
	}

	narrowByOtherGroups(guesses)
	return guessOfItem
}

// narrowByOtherGroups makes the guesses for some groups more precise, in place. If several mistakes fit one group, and
// another group shows one of them for certain, the bank has most likely made that mistake in both.
func narrowByOtherGroups(guesses []*guess) {
	for _, g := range guesses {
		shownElsewhere := lists.Filtered(g.parts, func(part guess) bool {
			return slices.ContainsFunc(guesses, func(other *guess) bool {
				isSame := other.mistake == part.mistake || other.mistake == part.refinement
				return other != g && other.suspects == nil && isSame
			})
		})
		if narrowed := consensus(shownElsewhere, nil); narrowed.mistake != nil {
			*g = *narrowed
		}
	}
}

// consensus returns what some guesses agree on: the transfers and nodes that all of them blame, and their mistake if
// all name the same. Otherwise its mistake is the fallback, and its suspects are the mistakes that they name.
func consensus(guesses []guess, fallback *mistake) *guess {
	if len(guesses) == 0 {
		return &guess{mistake: fallback}
	}

	agreed := guesses[0]
	agreed.parts = guesses
	for _, other := range guesses {
		agreed.suspects = lists.Including(agreed.suspects, other.mistake)
		agreed.transfers = lists.Intersection(agreed.transfers, other.transfers)
		agreed.nodes = lists.Intersection(agreed.nodes, other.nodes)
		if other.refinement != agreed.refinement {
			agreed.refinement = nil
		}
	}

	if len(agreed.suspects) == 1 {
		agreed.mistake = cmp.Or(agreed.refinement, agreed.suspects[0])
		agreed.suspects = nil
	} else {
		agreed.mistake = fallback
	}
	return &agreed
}

// wrongGroup is a group of items whose printed balances no right execution gives.
type wrongGroup struct {
	console *onconsole.Evidence
	// search has the group's transfers and balances, and looks for executions of them within a budget of steps.
	search *onconsole.Refutation
	// statesByCluster has, for each cluster with items of the group, the different states that its up-to-date nodes
	// show, the most frequent first.
	statesByCluster [][]shownState
	// crossShardWorksElsewhere means that in another group all nodes have applied a transfer between clusters.
	crossShardWorksElsewhere bool
	// notRuledOut are the mistakes that may fit the balances, although their search has given up.
	notRuledOut []*mistake
}

// shownState is a state of a group's items that some nodes of one cluster show.
type shownState struct {
	balances balanceByItem
	nodes    []string
}

// shownStatesByCluster returns the different final states of a group's items that up-to-date nodes show. It has one
// list for each cluster with such a node, with the most frequent state first.
func shownStatesByCluster(console *onconsole.Evidence, search *onconsole.Refutation) [][]shownState {
	byCluster := make([][]shownState, len(console.Index.Topology.Clusters))
	for _, observation := range search.Group.Observations {
		isRead := observation.ID >= 0 // the final states of nodes have negative ids
		mayLagOrBePrepared := observation.MayIncludePrepared
		if isRead || mayLagOrBePrepared {
			continue
		}

		balances := balanceByItem{}
		for _, b := range observation.Balances {
			balances[b.Item] = b.Value
		}
		node := search.Hypothesis.ReplicaOf(&observation)
		byCluster[node.Cluster] = withNode(byCluster[node.Cluster], node.ID, balances)
	}

	byCluster = lists.Filtered(byCluster, func(states []shownState) bool { return states != nil })
	for _, states := range byCluster {
		slices.SortStableFunc(states, func(a, b shownState) int { return cmp.Compare(len(b.nodes), len(a.nodes)) })
	}
	return byCluster
}

// withNode adds a node to the shownState that has the node's balances, or else to a new shownState, and returns the
// states.
func withNode(states []shownState, node string, balances balanceByItem) []shownState {
	at := slices.IndexFunc(states, func(v shownState) bool { return maps.Equal(v.balances, balances) })
	if at < 0 {
		return append(states, shownState{balances: balances, nodes: []string{node}})
	}
	states[at].nodes = append(states[at].nodes, node)
	return states
}

// chosenBalances returns the balances of the group's items if one shownState of each cluster is taken as right. choice
// has the position of that shownState for each cluster.
func (w *wrongGroup) chosenBalances(choice []int) balanceByItem {
	balances := balanceByItem{}
	for cluster, at := range choice {
		maps.Copy(balances, w.statesByCluster[cluster][at].balances)
	}
	return balances
}

// commonestBalances returns the balances of the group that most nodes of each cluster show.
func (w *wrongGroup) commonestBalances() balanceByItem {
	firstStates := make([]int, len(w.statesByCluster))
	return w.chosenBalances(firstStates)
}

// bestGuess returns the mistake that best explains the group's balances, with the transfers that it blames. reason is
// the finding that says what is wrong with the group, or nil. If no single mistake fits, the result only says that
// balances are wrong, overdrawn or different among replicas.
func (w *wrongGroup) bestGuess(reason *finding.Finding) *guess {
	switch {
	case reason == nil:
		return &guess{mistake: unpredictedBalance}
	case reason.Kind.Reason == finding.ReplicasDiffer:
		return w.cautiousConsensus(w.replicaGuesses(), replicasDiffer)
	case reason.Kind.Reason == finding.WrongLag:
		return w.laggingNodeGuess(reason)
	case reason.Kind.Reason == finding.WithoutMajority && !slices.ContainsFunc(reason.Transfers, w.showsOnlyOneSide):
		return &guess{mistake: commitWithoutMajority, transfers: reason.Transfers}
	case reason.Kind.Reason == finding.WrongAnswer && reason.Transfers == nil:
		return &guess{mistake: answerAgainstBalances}
	}

	// The replicas agree on wrong balances. If the finding gives a more precise reason than that, it is one guess.
	var guesses []guess
	if m := mistakesByReason[reason.Kind.Reason]; m != unpredictedBalance {
		guesses = append(guesses, guess{mistake: m, transfers: reason.Transfers})
	}
	final := w.commonestBalances()
	guesses = append(guesses, w.clusterGuesses(final)...)

	// An item that began the set negative is overdrawn only if it has sunk further.
	isOverdrawn := func(item int64) bool { return final[item] < min(w.console.StartBalance(item), 0) }
	if slices.ContainsFunc(sortedItems(final), isOverdrawn) {
		return w.cautiousConsensus(guesses, overdraft)
	}
	return w.cautiousConsensus(guesses, unpredictedBalance)
}

// showsOnlyOneSide reports whether one item of the transfer at a position is unchanged on every node. An abort that
// was not undone looks like that too.
func (w *wrongGroup) showsOnlyOneSide(position int) bool {
	return slices.ContainsFunc(w.console.Commands[position].Items(), func(item int64) bool {
		for _, printed := range w.console.Printed[item] {
			if printed.Balance != w.console.StartBalance(item) {
				return false
			}
		}
		return true
	})
}

// cautiousConsensus is like consensus, but returns only the fallback if the agreement may be chance. That is so if a
// search has given up, and so may have missed a rival, while the guesses agree on only a few transfers, or
// another mistake is not ruled out.
func (w *wrongGroup) cautiousConsensus(guesses []guess, fallback *mistake) *guess {
	const fewTransfers = 2

	// That transfers were left out without a reason stands even for few transfers.
	agreed := consensus(guesses, fallback)
	mayHaveRival := slices.ContainsFunc(w.notRuledOut, func(m *mistake) bool { return m != agreed.mistake })
	mayBeCoincidence := (len(agreed.transfers) <= fewTransfers || mayHaveRival) && agreed.mistake != leftOutWithoutReason
	if w.search.GaveUp && mayBeCoincidence {
		return &guess{mistake: fallback, parts: guesses}
	}
	return agreed
}

// laggingNodeGuess returns the mistake of a node that may lag, but shows balances that it cannot have had. reason is
// the finding that names the node. Unless exactly one mistake fits, the result only says that the state is impossible.
func (w *wrongGroup) laggingNodeGuess(reason *finding.Finding) *guess {
	replicas := w.search.Hypothesis.Replicas
	at := slices.IndexFunc(replicas, func(r onconsole.Replica) bool { return slices.Contains(reason.Nodes, r.ID) })
	if at < 0 {
		return &guess{mistake: impossibleState}
	}
	node := &replicas[at]

	balances := balanceByItem{}
	for _, item := range w.search.Group.Items() {
		if printed := w.console.Printed[item][node.ID]; printed != nil {
			balances[item] = printed.Balance
		}
	}

	var guesses []guess
	if reason.StateIsTooOld { // the node lacks a transfer that had committed before it failed
		guesses = append(guesses, guess{mistake: notExecutedBeforeFailure})
	}
	isUpToDate := slices.ContainsFunc(slices.Concat(w.statesByCluster...), func(v shownState) bool {
		return maps.Equal(v.balances, balances)
	})
	if isUpToDate && !node.Live { // the node has gone on working while it was down
		guesses = append(guesses, guess{mistake: failureIgnored})
	}
	hasSimpleReason := guesses != nil

	// The node may also have applied a transfer wrongly before it stopped.
	for _, steps := range w.rightExecutions(w.commonestBalances()) {
		untilStop := lists.Filtered(steps, func(s witness.Step) bool { return w.console.BatchOf(s.ID) <= node.Until })
		for _, rival := range w.fittingGuesses(replicaPatterns, untilStop, balances) {
			saysTheSame := reason.StateIsTooOld && rival.mistake == replicaLeftOut
			if !saysTheSame {
				rival.execution = steps
				guesses = append(guesses, rival)
			}
		}
	}

	if !hasSimpleReason { // it is not known where the node stopped, so a fit alone names no mistake
		return &guess{mistake: impossibleState, parts: guesses}
	}
	return consensus(guesses, impossibleState)
}
