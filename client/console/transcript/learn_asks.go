package transcript

import (
	"slices"

	"paxbank/client/input/testset"
)

// This file finds the commands that may print balances.

// The points by which such commands are ranked.
const (
	pointsForBalances    = 4 // its answers have balances in a usual form
	pointsForReplicas    = 4 // further: of several nodes at once, or of the node that it was asked for
	pointsForItem        = 2 // it takes an item
	pointsForOwnTerminal = 1 // it answers where it was typed, which only breaks a tie

	// pointsAgainstTransfers are taken off if the output names transfers, as that of a set does. This cancels balances
	// and an item together.
	pointsAgainstTransfers = pointsForBalances + pointsForItem
)

// Where the answers to a command are looked for.
const (
	inOwnTerminal = false
	alsoInServers = true // and in log files
)

// asks returns the commands that may print balances, the best first.
func (l *learner) asks() []*step {
	var all []*step
	rank := map[*step]int{}
	for _, s := range l.distinct() {
		if n, mayAsk := l.rankAsAsk(s); mayAsk {
			all, rank[s] = append(all, s), n
		}
	}

	// While a set runs, the nodes log many numbers. They are no answers if another command prints its own.
	printsOwn := func(s *step) bool { return !l.readsServers(s) && !l.namesTransfers(s) }
	onlyLogged := func(s *step) bool { return l.readsServers(s) && l.namesTransfers(s) }
	if slices.ContainsFunc(all, printsOwn) {
		all = slices.DeleteFunc(all, onlyLogged)
	}

	const most = 3 // consoles have a command for an item, one for a table, and seldom more
	slices.SortStableFunc(all, func(a, b *step) int { return rank[b] - rank[a] })
	return all[:min(most, len(all))]
}

// rankAsAsk returns the points of a command, and whether it may be the ask at all.
func (l *learner) rankAsAsk(s *step) (rank int, mayAsk bool) {
	nodes := l.nodesShown(s, alsoInServers)
	showsReplicas := nodes > 1 || nodes == 1 && s.node != ""
	rank = points(nodes > 0, pointsForBalances) + points(showsReplicas, pointsForReplicas) + points(s.item != "", pointsForItem)
	if rank == 0 { // its answer may still have the balances, in an unusual line
		return 0, l.inSomeAnswer(s, l.showsBalance)
	}

	rank += points(!l.readsServers(s), pointsForOwnTerminal)
	rank -= points(l.namesTransfers(s), pointsAgainstTransfers)
	typesTransfer := s.lines.Has("{from}")
	return rank, !typesTransfer
}

// answerKey names the answers to a command in the learner's caches. Reading them is slow, and needed many times.
type answerKey struct {
	lines, question string
	servers         bool
}

// nodesShown returns for how many nodes the answers to a command have balances in a usual form. servers is
// inOwnTerminal or alsoInServers.
func (l *learner) nodesShown(ask *step, servers bool) int {
	key := answerKey{ask.lines.yaml(), ask.question, servers}
	if n, known := l.shown[key]; known {
		return n
	}

	c, nodes := *l.base, map[string]bool{}
	c.OneReplica = true // so a balance is read also if it names no node
	for i := range l.commands {
		if s := &l.commands[i]; s.same(ask) {
			for _, b := range c.Read(s.answer(servers), l.names.bank).Balances {
				nodes[b.Node] = true
			}
		}
	}
	l.shown[key] = len(nodes)
	return len(nodes)
}

// readsServers reports whether the answers to a command are to be read from the nodes. That is so if `read_from` says
// it, or if they show more replicas than the command's own terminal, and that has too few.
func (l *learner) readsServers(ask *step) bool {
	if l.base.ReadFrom != "" {
		return true
	}

	const enough = 2 // a terminal that shows several nodes needs no help
	own, withServers := l.nodesShown(ask, inOwnTerminal), l.nodesShown(ask, alsoInServers)
	return own < min(enough, withServers) && !l.answersItself(ask)
}

// answersItself reports whether a command's own terminal has a set's balances for several nodes, in a form
// that a pattern can read. The logs of the nodes then only mention balances.
func (l *learner) answersItself(ask *step) bool {
	key := answerKey{ask.lines.yaml(), ask.question, inOwnTerminal}
	if own, known := l.own[key]; known {
		return own
	}
	l.own[key] = l.inSomeAnswer(ask, l.showsReplicas)
	return l.own[key]
}

// inSomeAnswer reports whether a test holds for one of two answers to a command: the first, with the balances that are
// wanted after the first set, or the last, with those after the second set if there is one. The first alone would not do,
// since the person may have asked before the set had ended.
func (l *learner) inSomeAnswer(ask *step, test func(parts []Part, want map[int64]int64) bool) bool {
	if test(ask.answer(inOwnTerminal), l.run.wantedAfter(0)) {
		return true
	}
	for i := len(l.commands) - 1; i > l.position(ask); i-- {
		if s := &l.commands[i]; s.same(ask) {
			return test(s.answer(inOwnTerminal), l.run.wantedAfter(min(1, len(l.run.Sets)-1)))
		}
	}
	return false
}

// wantedAfter returns the balances after the set at a position, if all transfers run in order.
func (r *Run) wantedAfter(position int) map[int64]int64 {
	var all testset.Set
	for i, set := range r.Sets[:position+1] {
		if r.Keep || i == position {
			all.Commands = append(all.Commands, set.Commands...)
		}
	}
	return serialBalances(&all, r.On[0])
}

// showsBalance reports whether some pattern can find one of the wanted balances in the answers.
func (l *learner) showsBalance(parts []Part, want map[int64]int64) bool {
	return derivePatterns(l.base, l.names.bank, parts, want) != nil
}

// showsReplicas reports whether some pattern finds a wanted balance that has changed, on several nodes.
func (l *learner) showsReplicas(parts []Part, want map[int64]int64) bool {
	t := l.names.bank
	return slices.ContainsFunc(derivePatterns(l.base, t, parts, want), func(found patterns) bool {
		d, nodes := found.reading(l.base), map[string]bool{}
		if d == nil {
			return false
		}
		for _, b := range d.Read(parts, t).Balances {
			if b.Balance == want[b.Item] && b.Balance != t.Balance(b.Item) {
				nodes[b.Node] = true
			}
		}
		return len(nodes) > 1
	})
}
