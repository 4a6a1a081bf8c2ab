package causes

import (
	"cmp"
	"maps"
	"slices"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/onboth"
	"paxbank/client/internal/judge/onconsole"
	"paxbank/client/internal/judge/witness"
)

// This file guesses the mistake behind the wrong balances of a console, which does not show how they came about.
//
// The checks have divided the items into groups that transfers connect, and have looked for a witness of each group: a
// right execution that gives what was shown. A group without a witness is called refuted. On such a group, every known
// mistake is tried. It fits if a right execution, with the mistake added, gives exactly the balances that were shown.
//
// A mistake, transfer or node is named only if all guesses that fit agree on it. If "line 3 was applied twice" and
// "line 5 was applied twice" both fit, the result is "applied twice", without a line.

// guess is a mistake that fits a group of items, or what several such guesses agree on.
type guess struct {
	mistake *mistake
	// form is a special case of the mistake, or nil.
	form *mistake
	// suspects are the mistakes that fit, if there are several. The field mistake then only says what was seen.
	suspects  []*mistake
	transfers []int    // the positions of the transfers that the mistake was made with
	nodes     []string // the nodes that made it, unless all did
	// parts are the guesses that agree on this one.
	parts []guess
	// disagreement is the finding that shows differing replicas, if that is all that the guess says.
	disagreement *finding.Finding
}

// mistakesByReason has the mistake that says no more than the reason why a group of items has no witness.
var mistakesByReason = map[string]*mistake{
	onboth.ReplicasDiffer:  replicasDiffer,
	onboth.WrongTotal:      unpredictedBalance,
	onboth.WrongBalances:   unpredictedBalance,
	onboth.WrongLag:        impossibleState,
	onboth.WrongAnswer:     answerAgainstBalances,
	onboth.WithoutMajority: commitWithoutMajority,
	onboth.WithoutReason:   leftOutWithoutReason,
}

// guessMistakes guesses the mistake behind each group of items whose printed balances no correct execution gives, and
// returns the guesses by item. If several mistakes fit a group, it prefers one that another group shows for certain. It
// returns nil if console is nil.
func guessMistakes(console *onconsole.Evidence) map[int64]*guess {
	if console == nil {
		return nil
	}

	budget := onconsole.RefutationSteps
	crossesRightly := slices.ContainsFunc(console.Best.Steps, func(s witness.Step) bool {
		return s.CrossShard && s.Fate == witness.Committed
	})

	var all []*guess
	guessOfItem := map[int64]*guess{}
	for _, problem := range console.Best.Refuted {
		reason := console.Best.Reasons[problem]
		g := newWrongGroup(console, console.RefutationOf(problem, &budget), crossesRightly).guess(reason)
		if g.mistake == replicasDiffer && reason.Kind.Reason == onboth.ReplicasDiffer {
			g.disagreement = reason
		}

		all = append(all, g)
		for _, item := range problem.Items() {
			guessOfItem[item] = g
		}
	}

	// What one group leaves open, another may have shown.
	for _, g := range all {
		shownElsewhere := lists.Filtered(g.parts, func(part guess) bool {
			return slices.ContainsFunc(all, func(other *guess) bool {
				isSame := other.mistake == part.mistake || other.mistake == part.form
				return other != g && other.suspects == nil && isSame
			})
		})
		if narrowed := consensus(shownElsewhere, nil); narrowed.mistake != nil {
			*g = *narrowed
		}
	}
	return guessOfItem
}

// consensus returns what some guesses agree on. If they name different mistakes, or if there are none, its mistake is
// the fallback.
func consensus(guesses []guess, fallback *mistake) *guess {
	if len(guesses) == 0 {
		return &guess{mistake: fallback}
	}

	agreed := guesses[0]
	agreed.mistake = fallback
	agreed.parts = guesses
	for _, other := range guesses {
		agreed.suspects = lists.Including(agreed.suspects, other.mistake)
		agreed.transfers = lists.Intersection(agreed.transfers, other.transfers)
		agreed.nodes = lists.Intersection(agreed.nodes, other.nodes)
		if other.form != agreed.form {
			agreed.form = nil
		}
	}

	if len(agreed.suspects) == 1 {
		agreed.mistake = cmp.Or(agreed.form, agreed.suspects[0])
		agreed.suspects = nil
	}
	return &agreed
}

// wrongGroup is a group of items without a witness, whose mistake is looked for.
type wrongGroup struct {
	console    *onconsole.Evidence
	refutation *onconsole.Refutation
	// views has, for each cluster with items of the group, the different states that its current nodes show, the most
	// frequent first.
	views [][]view
	// crossesRightly means that in another group all nodes have applied a transfer between clusters.
	crossesRightly bool
}

// view is a state of a group's items that some nodes of one cluster show.
type view struct {
	balances change
	nodes    []string
}

// newWrongGroup returns a group of items whose printed balances no correct execution gives. For each cluster it
// collects the different final balances that up-to-date nodes show, the commonest first. crossesRightly says whether a
// transfer between clusters has committed rightly among the other items.
func newWrongGroup(console *onconsole.Evidence, refutation *onconsole.Refutation, crossesRightly bool) *wrongGroup {
	byCluster := make([][]view, len(console.Index.Topology.Clusters))
	for _, observation := range refutation.Group.Observations {
		if observation.ID >= 0 || observation.MayIncludePrepared { // a read, or a node that need not be current
			continue
		}

		balances := change{}
		for _, b := range observation.Balances {
			balances[b.Item] = b.Value
		}
		node := refutation.Hypothesis.ReplicaOf(&observation)
		views := byCluster[node.Cluster]
		at := slices.IndexFunc(views, func(v view) bool { return maps.Equal(v.balances, balances) })
		if at < 0 {
			at = len(views)
			views = append(views, view{balances: balances})
		}
		views[at].nodes = append(views[at].nodes, node.ID)
		byCluster[node.Cluster] = views
	}

	group := &wrongGroup{console: console, refutation: refutation, crossesRightly: crossesRightly}
	for _, views := range byCluster {
		if views != nil {
			slices.SortStableFunc(views, func(a, b view) int { return cmp.Compare(len(b.nodes), len(a.nodes)) })
			group.views = append(group.views, views)
		}
	}
	return group
}

// chosenBalances returns the balances of the group's items if, for each cluster, one of the different sets of balances
// that its nodes show counts. choice has the position of that one for each cluster.
func (w *wrongGroup) chosenBalances(choice []int) change {
	balances := change{}
	for cluster, at := range choice {
		maps.Copy(balances, w.views[cluster][at].balances)
	}
	return balances
}

// commonestBalances returns the balances of the group that most nodes of each cluster show.
func (w *wrongGroup) commonestBalances() change { return w.chosenBalances(make([]int, len(w.views))) }

// guess returns the mistake that best explains why no correct execution gives the balances of a group of items, with
// the transfers that it blames. reason is the finding that says what is wrong, or nil. If no single mistake fits, the
// result only says that balances are wrong, overdrawn or different among replicas.
func (w *wrongGroup) guess(reason *finding.Finding) *guess {
	switch {
	case reason == nil:
		return &guess{mistake: unpredictedBalance}
	case reason.Kind.Reason == onboth.ReplicasDiffer:
		return w.cautiousConsensus(w.replicaGuesses(), replicasDiffer)
	case reason.Kind.Reason == onboth.WrongLag:
		return w.laggingNodeGuess(reason)
	case reason.Kind.Reason == onboth.WithoutMajority && !slices.ContainsFunc(reason.Transfers, w.showsOnlyOneSide):
		return &guess{mistake: commitWithoutMajority, transfers: reason.Transfers}
	case reason.Kind.Reason == onboth.WrongAnswer && reason.Transfers == nil:
		return &guess{mistake: answerAgainstBalances}
	}

	var guesses []guess
	if m := mistakesByReason[reason.Kind.Reason]; m != unpredictedBalance {
		guesses = append(guesses, guess{mistake: m, transfers: reason.Transfers})
	}
	final := w.commonestBalances()
	guesses = append(guesses, w.clusterGuesses(final)...)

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

// cautiousConsensus returns the mistake that some guesses agree on, or else the fallback. It also returns the fallback
// if a search has given up and they agree on at most two transfers, since a rival was then likely missed, unless the
// mistake is that transfers were left out without a reason.
func (w *wrongGroup) cautiousConsensus(guesses []guess, fallback *mistake) *guess {
	// So few transfers can fit a wrong mistake by chance.
	const fewTransfers = 2

	agreed := consensus(guesses, fallback)
	mayBeCoincidence := len(agreed.transfers) <= fewTransfers && agreed.mistake != leftOutWithoutReason
	if w.refutation.GaveUp && mayBeCoincidence {
		return &guess{mistake: fallback}
	}
	return agreed
}

// laggingNodeGuess returns the mistake of a node that may lag, but shows balances that it cannot have had: it had not
// executed a commit before it failed, or it went on working while it was down. If neither fits, or several mistakes do,
// the mistake only says that the state is impossible. reason is the finding that names the node.
func (w *wrongGroup) laggingNodeGuess(reason *finding.Finding) *guess {
	replicas := w.refutation.Hypothesis.Replicas
	at := slices.IndexFunc(replicas, func(r onconsole.Replica) bool { return slices.Contains(reason.Nodes, r.ID) })
	if at < 0 {
		return &guess{mistake: impossibleState}
	}
	node := &replicas[at]

	balances := change{}
	for _, item := range w.refutation.Group.Items() {
		if printed := w.console.Printed[item][node.ID]; printed != nil {
			balances[item] = printed.Balance
		}
	}

	var guesses []guess
	if reason.StateIsTooOld {
		guesses = append(guesses, guess{mistake: notExecutedBeforeFailure})
	}
	isCurrent := slices.ContainsFunc(slices.Concat(w.views...), func(v view) bool {
		return maps.Equal(v.balances, balances)
	})
	if isCurrent && !node.Live {
		guesses = append(guesses, guess{mistake: failureIgnored})
	}
	if guesses == nil {
		return &guess{mistake: impossibleState}
	}

	// The node may also have applied a transfer wrongly before it stopped.
	for _, steps := range w.rightExecutions(w.commonestBalances()) {
		untilStop := lists.Filtered(steps, func(s witness.Step) bool { return w.console.BatchOf(s.ID) <= node.Until })
		for _, rival := range w.fittingGuesses(replicaPatterns, untilStop, balances) {
			saysTheSame := reason.StateIsTooOld && rival.mistake == replicaLeftOut
			if !saysTheSame {
				guesses = append(guesses, rival)
			}
		}
	}
	return consensus(guesses, impossibleState)
}
