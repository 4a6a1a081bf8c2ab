package transcript

import (
	"slices"

	"paxbank/client/testset"
)

// This file finds the commands that may print balances.

// asks returns them, the best first.
func (l *learner) asks() []*step {
	rank := map[*step]int{}
	all := slices.DeleteFunc(l.distinct(), func(s *step) bool {
		if rank[s] = l.signsOfAsk(s); rank[s] == 0 { // its answer may still have the balances, in an unusual line
			return !l.inSomeAnswer(s, l.showsBalance)
		}
		// An answer in the command's own terminal breaks a tie. One that names transfers is more likely a set's output,
		// which outweighs a node or an item.
		rank[s] += points(!l.readsServers(s), 1) - points(l.namesTransfers(s), 6)
		return s.lines.Has("{from}")
	})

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

// signsOfAsk scores a command. Showing replicas counts most: several nodes at once, or the one that it was asked for, are
// worth 8, and a single other node 4. Taking an item adds 2.
func (l *learner) signsOfAsk(s *step) int {
	nodes := l.nodesShown(s, true)
	showsReplicas := nodes > 1 || nodes == 1 && s.node != ""
	return points(nodes > 0, 4) + points(showsReplicas, 4) + points(s.item != "", 2)
}

// answerKey names the answers to a command.
type answerKey struct {
	lines, question string
	servers         bool
}

// nodesShown returns for how many nodes the answers to a command have balances in a usual form.
func (l *learner) nodesShown(ask *step, servers bool) int {
	key := answerKey{ask.lines.yaml(), ask.question, servers}
	if n, known := l.shown[key]; known {
		return n
	}
	c, nodes := *l.base, map[string]bool{}
	c.OneReplica = true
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

// readsServers reports whether the answers to a command are to be read from the nodes: they show more replicas there.
func (l *learner) readsServers(ask *step) bool {
	return l.base.ReadFrom != "" || l.nodesShown(ask, false) < min(2, l.nodesShown(ask, true)) && !l.answersItself(ask)
}

// answersItself reports whether a command's own terminal has a set's balances for several nodes, in a form
// that a pattern can read. The logs of the nodes then only mention balances.
func (l *learner) answersItself(ask *step) bool {
	key := answerKey{ask.lines.yaml(), ask.question, false}
	if own, known := l.own[key]; known {
		return own
	}
	l.own[key] = l.inSomeAnswer(ask, l.showsReplicas)
	return l.own[key]
}

// inSomeAnswer tests the first answer to a command against the first set, and the last one against the second too.
// The person may have asked before the first set had ended.
func (l *learner) inSomeAnswer(ask *step, test func(parts []Part, want map[int64]int64) bool) bool {
	if test(ask.answer(false), l.run.wantedAfter(0)) {
		return true
	}
	for i := len(l.commands) - 1; i > l.position(ask); i-- {
		if s := &l.commands[i]; s.same(ask) {
			return test(s.answer(false), l.run.wantedAfter(min(1, len(l.run.Sets)-1)))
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
