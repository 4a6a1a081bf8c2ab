package states

import (
	"cmp"
	"slices"
	"time"
)

// This file decides whether one execution of some transfers can give several nodes the balances that they show. A node
// may lag, so it need not have applied every committed transfer. A transfer is named by its position in the order of
// sending. Its fate is Committed, Refused, or Open if the client has never learned the outcome. A fourth
// fate, loose, is for a debit or credit that is left from an earlier set, and that each node may have or not.

//
// For example, item (account) 1 has lost 3 on a node, and has sent 3 and then 5, which both committed. That is
// possible: the node has the first transfer and lacks the second. A loss of 5 is impossible if the first transfer had
// ended before the second began, because the node would have skipped a log entry.
//
// Three more things bound what a node has:
//   - A transfer is settled once all its clusters have certainly finished it. Transfer.Settled is how many requests had
//     been sent by then. A node knows the outcome of all that was settled within its first Node.Since requests, and has
//     nothing after the first Node.Until.
//   - A current node has all that its cluster has decided.
//   - A balance may include one side of a cross-shard transfer that is prepared and still undecided.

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
	// turn says when the node's options are decided. All current nodes have the turn 0, so that both sides of an open
	// transfer are decided together.
	turn int
}

// account tracks how much of an item's change on a node is explained.
type account struct {
	// unexplained is the part of the change that the transfers so far do not give. The options that are left can give
	// between lowest and highest.
	unexplained, lowest, highest int64
	// latestStart and lastPosition are the highest start time and the highest position among the transfers so far. In
	// a node's total, lastPosition begins at Node.Since, because the node is known to have come that far.
	latestStart  time.Duration
	lastPosition int
	// prepares counts the undecided transfers in the balance. The item's lock allows only one.
	prepares int
}

// isExplainable reports whether the part of a balance change that is not explained yet lies between the lowest and the
// highest sum that the transfers still to be decided can give.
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

// option is a transfer that a node may or may not have.
type option struct {
	replica  *replica
	transfer int
	effects  []effect // on one or two items of the node, and last on its total
	// asPrepared is true if the node would have the transfer as an undecided prepare, and not as a commit.
	asPrepared bool
}

// maxAmount keeps the sum of all options within an int64.
const maxAmount = 1 << 40

// solve searches for one execution that gives all nodes their balances. It subtracts its steps from stepsLeft.
func solve(transfers []Transfer, nodes []Node, stepsLeft *int) Result {
	s := &search{transfers: transfers, fates: map[int]Fate{}, stepsLeft: stepsLeft}
	for i := range nodes {
		s.addNode(&nodes[i])
	}

	if slices.ContainsFunc(s.options, func(o option) bool { return transfers[o.transfer].Amount > maxAmount }) {
		return Result{Verdict: TooMany}
	}
	for _, r := range s.replicas {
		for _, item := range r.items {
			if !item.isExplainable() {
				return Result{Verdict: Impossible}
			}
		}
	}

	slices.SortStableFunc(s.options, func(a, b option) int {
		laterFirst := cmp.Compare(transfers[b.transfer].Start, transfers[a.transfer].Start)
		return cmp.Or(a.replica.turn-b.replica.turn, laterFirst, b.transfer-a.transfer)
	})
	verdict := s.decideFrom(0)
	return Result{Verdict: verdict, Committed: s.openTransfersThatCommit()}
}

// openTransfersThatCommit returns the positions of the open transfers that the decisions let commit, ascending.
func (s *search) openTransfersThatCommit() (positions []int) {
	for position, fate := range s.fates {
		if fate == Committed && s.transfers[position].Fate == Open {
			positions = append(positions, position)
		}
	}
	slices.Sort(positions)
	return positions
}

// addNode sets up the search for one node's balance changes. It books the transfers that the node must have, and adds a
// yes-or-no decision for each transfer that it may have, as committed or as only prepared.
func (s *search) addNode(node *Node) {
	r := &replica{node: node, items: map[int64]*account{}, taken: map[int]bool{}}
	r.total.lastPosition = node.Since
	for item, change := range node.Changes {
		r.items[item] = &account{unexplained: change}
		r.total.unexplained += change
	}
	if !node.Current {
		r.turn = 1 + len(s.replicas)
	}

	var buffer [maxEffects]effect // most transfers become no option, so they need no memory of their own
	for position := range s.transfers[:node.Until] {
		transfer := &s.transfers[position]
		o := option{replica: r, transfer: position, effects: r.appendEffects(buffer[:0], transfer)}
		if touchesNoItem := len(o.effects) == 1; touchesNoItem {
			continue
		}

		if s.mustHave(node, position) {
			s.apply(&o)
		} else if transfer.Fate != Refused {
			s.addOption(o)
		}
		if s.mayBeUndecided(node, position) {
			o.asPrepared = true
			s.addOption(o)
		}
	}
	s.replicas = append(s.replicas, r)
}

// appendEffects appends what a transfer does to the node's items, and then what it does to the node's total.
func (r *replica) appendEffects(effects []effect, transfer *Transfer) []effect {
	onTotal := effect{account: &r.total}
	debit, credit := effect{r.items[transfer.From], -transfer.Amount}, effect{r.items[transfer.To], transfer.Amount}
	for _, onItem := range [...]effect{debit, credit} {
		if onItem.account != nil {
			effects = append(effects, onItem)
			onTotal.change += onItem.change
		}
	}
	return append(effects, onTotal)
}

// isKnownToHave reports whether the caller has said that a node has the transfer at a position.
func isKnownToHave(node *Node, position int) bool { return node.Has != nil && node.Has(position) }

// mayBeUndecided reports whether a node may have prepared the transfer at a position, and not know its outcome.
func (s *search) mayBeUndecided(node *Node, position int) bool {
	transfer := &s.transfers[position]
	if !transfer.Cross || transfer.Settled <= node.Since {
		return false
	}
	// A node that has committed the transfer can have it prepared as well only if the transfer was attempted twice.

	committedForGood := isKnownToHave(node, position) && !node.Repeated(position)
	return !committedForGood && node.Undecided(position)
}

// knowsOutcome reports whether a node has the transfer at a position exactly if the transfer has committed.
func (s *search) knowsOutcome(node *Node, position int) bool {
	if s.transfers[position].Settled <= node.Since {
		return true
	}
	return node.Current && !s.mayBeUndecided(node, position)
}

// mustHave reports whether a node has the transfer at a position in every execution.
func (s *search) mustHave(node *Node, position int) bool {
	knowsOfCommit := s.transfers[position].Fate == Committed && s.knowsOutcome(node, position)
	return knowsOfCommit || isKnownToHave(node, position)
}

// addOption appends a transfer that a node may or may not have to the decisions of the search. It widens the range of
// changes that the node's affected balances can still get.
func (s *search) addOption(o option) {
	o.effects = slices.Clone(o.effects)
	o.addToBounds(+1)
	s.options = append(s.options, o)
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
		e.account.latestStart = max(e.account.latestStart, s.transfers[o.transfer].Start)
		e.account.lastPosition = max(e.account.lastPosition, o.transfer)
	}
}

// decideFrom decides by backtracking, for each optional transfer from a position on, whether its node has it. It
// returns Possible if some decisions explain all balances with one log order, TooMany if the steps run out, and
// Impossible otherwise.
func (s *search) decideFrom(position int) Verdict {
	*s.stepsLeft--
	if *s.stepsLeft < 0 {
		return TooMany
	}
	if position == len(s.options) {
		return s.checkOneOrder()
	}

	if verdict := s.try(position, s.leaveOut); verdict != Impossible {
		return verdict
	}
	return s.try(position, s.take)
}

// try makes one decision for the option at a position, and searches on. It undoes the decision unless that has led to
// an execution. decide reports whether the decision is consistent with the earlier ones.
func (s *search) try(position int, decide func(*option) bool) Verdict {
	o := &s.options[position]

	var savedAccounts [maxEffects]account
	for i, e := range o.effects {
		savedAccounts[i] = *e.account
	}
	savedFate, savedTaken := s.fateOf(o.transfer), o.replica.taken[o.transfer]

	verdict := Impossible
	o.addToBounds(-1)
	if decide(o) && !slices.ContainsFunc(o.effects, func(e effect) bool { return !e.account.isExplainable() }) {
		verdict = s.decideFrom(position + 1)
	}
	if verdict == Possible {
		return verdict
	}

	s.fates[o.transfer] = savedFate
	o.replica.taken[o.transfer] = savedTaken
	for i, e := range o.effects {
		*e.account = savedAccounts[i]
	}
	return verdict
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
	before := s.fateOf(position)
	s.fates[position] = fate
	return before == Open || before == fate || s.transfers[position].Fate == loose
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
	wouldCountTwice := o.replica.taken[o.transfer] && !o.replica.node.Repeated(o.transfer)
	return item.prepares == 1 && !s.hasPassedSettlement(o) && !wouldCountTwice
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
	latestStart := o.replica.total.latestStart
	if transfer.Cross {
		latestStart = o.effects[0].account.latestStart
	}
	hasLaterTransfer := transfer.Fate == Committed && transfer.End < latestStart

	wouldHaveIt := hasLaterTransfer || s.hasPassedSettlement(o) || s.knowsOutcome(o.replica.node, o.transfer)
	// If the node would have the transfer had it committed, then lacking it means that it was refused. For a
	// transfer that is known to have committed, that is a contradiction, and setFate returns false.

	return !wouldHaveIt || s.setFate(o.transfer, Refused)
}

// hasPassedSettlement reports whether the node of o is known to have come as far as the point at which o's transfer was
// finished in all its clusters, for example because it has a transfer that was sent later.
func (s *search) hasPassedSettlement(o *option) bool {
	return s.transfers[o.transfer].Settled <= o.replica.total.lastPosition
}

// checkOneOrder checks that the nodes have prefixes of one log: no two nodes each have a transfer that the other lacks.
// A side of a cross-shard transfer does not count, because it may have been undone and prepared again.
func (s *search) checkOneOrder() Verdict {
	*s.stepsLeft -= len(s.options)

	// seen has a pair once its first node is found to have a transfer that its second lacks.
	type pair struct{ ahead, behind *replica }
	seen := map[pair]bool{}
	for _, o := range s.options {
		if s.transfers[o.transfer].Cross || o.replica.taken[o.transfer] {
			continue
		}

		for _, other := range s.replicas {
			if !other.taken[o.transfer] {
				continue
			}
			if seen[pair{ahead: o.replica, behind: other}] {
				return Impossible
			}
			seen[pair{ahead: other, behind: o.replica}] = true
		}
	}
	return Possible
}
