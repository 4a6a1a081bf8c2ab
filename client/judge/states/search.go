package states

import (
	"cmp"
	"slices"
	"time"
)

// This file searches for one execution of some transfers that gives several nodes the balances that they show. A node
// may lag, so it need not have applied every committed transfer.
//
// For example, item 1 has sent 3 and then 5, and both transfers have committed. A node on which the item has lost 3 is
// possible: it has the first transfer and lacks the second. A loss of 5 is impossible if the first transfer had ended
// before the second began, because the node would have skipped a log entry.
//
// A transfer is named by its position in the order of sending.

// search is a depth-first search that decides, for each node and each transfer, whether the node has the transfer. It
// takes a node's transfers from the latest to the earliest, because a node that has a later one must have the earlier
// ones too.
type search struct {
	transfers []Transfer
	replicas  []*replica
	options   []option // the decisions to make, in their order
	// fates has the fates that the decisions so far have given to transfers.
	fates     map[int]Fate
	stepsLeft *int
}

// replica is the state of one node during a search.
type replica struct {
	node  *Node
	items map[int64]*account
	total account      // treats all its items as one, and so also tracks how far the whole node has come
	taken map[int]bool // by transfer: it was decided that the node has committed it
	// turn says when the node's options are decided. All nodes that must be up to date have the turn 0, so that both
	// sides of a transfer of unknown outcome are decided together.
	turn int
}

// account tracks how much of an item's change on a node is explained.
type account struct {
	// unexplained is the part of the change that the transfers so far do not give. The options that are left can give
	// between lowest and highest.
	unexplained, lowest, highest int64
	// reached is how far the transfers so far go. In a node's total, it begins at Node.AtLeast, because the node is
	// known to have come that far.
	reached progress
	// prepares counts the undecided transfers in the balance. The item's lock allows only one.
	prepares int
}

// progress is the highest start time and the highest position among some transfers.
type progress struct {
	start    time.Duration
	position int
}

func furthest(a, b progress) progress {
	return progress{start: max(a.start, b.start), position: max(a.position, b.position)}
}

// isExplainable reports whether the unexplained change is within the range that the options which are left can give.
func (a *account) isExplainable() bool {
	return a.lowest <= a.unexplained && a.unexplained <= a.highest
}

// effect is what a transfer does to one account.
type effect struct {
	account *account
	change  int64
}

// maxEffects is how many accounts a transfer can change: its sender, its receiver and the node's total.
const maxEffects = 3

// option is a transfer that a node may or may not have. Those that the node must have are applied before the search.
type option struct {
	replica  *replica
	transfer int
	effects  []effect // on one or two items of the node, and last on its total
	// asPrepared is true if the node would have the transfer as an undecided prepare, and not as a commit.
	asPrepared bool
	// isLikely makes the search try first that the node has the transfer.
	isLikely bool
}

// maxAmount keeps the sum of all options within an int64.
const maxAmount = 1 << 40

// solve searches for one execution that gives all nodes their balances. It subtracts its steps from stepsLeft.
func solve(transfers []Transfer, nodes []Node, stepsLeft *int) Result {
	s := newSearch(transfers, nodes, stepsLeft)

	mayOverflow := func(o option) bool { return transfers[o.transfer].Amount > maxAmount }
	if slices.ContainsFunc(s.options, mayOverflow) {
		return Result{Verdict: Unknown}
	}
	for _, r := range s.replicas {
		for _, item := range r.items {
			if !item.isExplainable() {
				return Result{Verdict: Impossible}
			}
		}
	}

	verdict, isSettled := s.decideByParts(nodes)
	if !isSettled {
		s = newSearch(transfers, nodes, stepsLeft)
		verdict = s.decideAll(s.options, s.checkOneOrder)
	}
	return Result{Verdict: verdict, Committed: s.openTransfersThatCommit(), OutOfSteps: verdict == Unknown}
}

// newSearch returns a search in which no option is decided yet.
func newSearch(transfers []Transfer, nodes []Node, stepsLeft *int) *search {
	s := &search{transfers: transfers, fates: map[int]Fate{}, stepsLeft: stepsLeft}
	for i := range nodes {
		s.addNode(&nodes[i])
	}

	slices.SortStableFunc(s.options, func(a, b option) int {
		laterFirst := cmp.Compare(transfers[b.transfer].Start, transfers[a.transfer].Start)
		return cmp.Or(a.replica.turn-b.replica.turn, laterFirst, b.transfer-a.transfer)
	})
	return s
}

// openTransfersThatCommit returns the positions of the transfers of unknown outcome that the decisions let commit,
// ascending.
func (s *search) openTransfersThatCommit() (positions []int) {
	for position, fate := range s.fates {
		if fate == Committed && s.transfers[position].Fate == Open {
			positions = append(positions, position)
		}
	}
	slices.Sort(positions)
	return positions
}

// addToBounds adds the debit or credit of an optional transfer to the lowest or highest change that each affected
// balance can still get. With the sign -1, it takes them out again.
func (o *option) addToBounds(sign int64) {
	for _, e := range o.effects {
		e.account.lowest += sign * min(e.change, 0)
		e.account.highest += sign * max(e.change, 0)
	}
}

// apply counts a transfer as applied on a node. It subtracts the transfer's changes from what is still unexplained of
// the affected balances, and updates the latest start time and position among their transfers.
func (s *search) apply(o *option) {
	for _, e := range o.effects {
		e.account.unexplained -= e.change
		e.account.reached = furthest(e.account.reached, progress{s.transfers[o.transfer].Start, o.transfer})
	}
}

// decideAll decides some options by backtracking. It returns Possible if some decisions explain their balances and pass
// finalCheck, Impossible if none do, and Unknown if the steps run out.
func (s *search) decideAll(options []option, finalCheck func() Verdict) Verdict {
	*s.stepsLeft--
	if *s.stepsLeft < 0 {
		return Unknown
	}
	if len(options) == 0 {
		return finalCheck()
	}

	first, second := s.leaveOut, s.take
	if options[0].isLikely {
		first, second = second, first
	}
	if verdict := s.try(options, first, finalCheck); verdict != Impossible {
		return verdict
	}
	return s.try(options, second, finalCheck)
}

// try makes one decision for the first of some options, and searches on. It undoes the decision unless that has led to
// an execution. decide reports whether the decision is consistent with the earlier ones.
func (s *search) try(options []option, decide func(*option) bool, finalCheck func() Verdict) Verdict {
	o := &options[0]
	saved := s.save(o)

	o.addToBounds(-1) // the option is no longer among those that are left
	if !decide(o) || !o.leavesAccountsExplainable() {
		s.restore(o, &saved)
		return Impossible
	}

	verdict := s.decideAll(options[1:], finalCheck)
	if verdict != Possible {
		s.restore(o, &saved)
	}
	return verdict
}

// leavesAccountsExplainable reports whether the options that are left can still explain the accounts that o affects.
func (o *option) leavesAccountsExplainable() bool {
	return !slices.ContainsFunc(o.effects, func(e effect) bool { return !e.account.isExplainable() })
}

// snapshot has all that the decision for one option can change.
type snapshot struct {
	accounts [maxEffects]account
	fate     Fate
	taken    bool
}

func (s *search) save(o *option) snapshot {
	saved := snapshot{fate: s.fateOf(o.transfer), taken: o.replica.taken[o.transfer]}
	for i, e := range o.effects {
		saved.accounts[i] = *e.account
	}
	return saved
}

func (s *search) restore(o *option, saved *snapshot) {
	s.fates[o.transfer] = saved.fate
	o.replica.taken[o.transfer] = saved.taken
	for i, e := range o.effects {
		*e.account = saved.accounts[i]
	}
}

// fateOf returns whether the transfer at a position is committed, refused or still open: as the search has decided so
// far, or else as the input says.
func (s *search) fateOf(position int) Fate {
	if fate, decided := s.fates[position]; decided {
		return fate
	}
	return s.transfers[position].Fate
}

// setFate records that the transfer at a position is committed or refused. It reports whether that agrees with what was
// known or decided before. A loose debit or credit, which each node may have or not, always agrees.
func (s *search) setFate(position int, fate Fate) bool {
	known := s.fateOf(position)
	s.fates[position] = fate
	return known == Open || known == fate || s.transfers[position].Fate == loose
}

// take decides that the node has the transfer of an option. It reports whether that is possible.
func (s *search) take(o *option) bool {
	s.apply(o)
	if !o.asPrepared {
		o.replica.taken[o.transfer] = true
		return s.setFate(o.transfer, Committed)
	}

	item := o.effects[0].account // the side of the cross-shard transfer that this node has
	item.prepares++
	holdsLockAlone := item.prepares == 1
	wouldCountTwice := o.replica.taken[o.transfer] && !o.replica.node.MayBeSecondAttempt(o.transfer)
	return holdsLockAlone && !s.hasPassedSettlement(o) && !wouldCountTwice
}

// leaveOut decides that the node does not have the transfer of an option. It reports whether that is possible.
func (s *search) leaveOut(o *option) bool {
	if o.asPrepared {
		return true
	}

	// A node that has a transfer which began after this one had ended must have this one too. A cross-shard transfer
	// may be applied after its answer, but it holds its item until then. So for it, only transfers of the same item
	// count.
	transfer := &s.transfers[o.transfer]
	latestStart := o.replica.total.reached.start
	if transfer.Cross {
		latestStart = o.effects[0].account.reached.start
	}
	hasLaterTransfer := transfer.Fate == Committed && transfer.End < latestStart

	wouldHaveItIfCommitted := hasLaterTransfer || s.hasPassedSettlement(o) || s.knowsOutcome(o.replica.node, o.transfer)
	if !wouldHaveItIfCommitted {
		return true // the node may simply lag
	}
	// So the transfer was refused. That is a contradiction if it is known to have committed.
	return s.setFate(o.transfer, Refused)
}

// hasPassedSettlement reports whether the node of o is known to have come as far as the point at which all clusters had
// finished the transfer of o. The node then knows its outcome.
func (s *search) hasPassedSettlement(o *option) bool {
	return s.transfers[o.transfer].Settled <= o.replica.total.reached.position
}

// checkOneOrder checks that the nodes have prefixes of one log: no two nodes each have a transfer that the other lacks.
// A side of a cross-shard transfer does not count, because it may have been undone and prepared again.
func (s *search) checkOneOrder() Verdict {
	*s.stepsLeft -= len(s.options)

	// A node is ahead of another if it has a transfer that the other lacks.
	type pair struct{ ahead, behind *replica }
	found := map[pair]bool{}
	for _, o := range s.options {
		if s.transfers[o.transfer].Cross || o.replica.taken[o.transfer] {
			continue
		}

		behind := o.replica
		for _, ahead := range s.replicas {
			if !ahead.taken[o.transfer] {
				continue
			}
			if isAlsoReversed := found[pair{ahead: behind, behind: ahead}]; isAlsoReversed {
				return Impossible
			}
			found[pair{ahead: ahead, behind: behind}] = true
		}
	}
	return Possible
}
