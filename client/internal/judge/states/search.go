package states

import (
	"cmp"
	"slices"
	"time"
)

// search decides for each node and each transfer whether the node has it. It takes a node's transfers from the latest to
// the earliest, since a later one in the prefix forces the earlier ones.
type search struct {
	transfers []Transfer
	replicas  []*replica
	options   []option
	// fates are those that the choices so far have given to open transfers.
	fates map[int]Fate
	steps *int
}

// replica is a node during a search.
type replica struct {
	*Node
	items map[int64]*account
	total account
	taken map[int]bool // by transfer
	// turn says when its options are decided. The current nodes share the first, so that both sides of an open transfer are
	// decided together.
	turn int
}

// account is an item of a node, or the sum of its items.
type account struct {
	// rest is the change that is not explained yet. The options that are left can explain from low to high.
	rest, low, high int64
	// latest and furthest are the highest start and position of a transfer that it has.
	latest   time.Duration
	furthest int
	prepared int
}

func (a *account) fits() bool { return a.low <= a.rest && a.rest <= a.high }

// side is what a transfer does to an account.
type side struct {
	*account
	by int64
}

// option is a transfer that a node may have or not.
type option struct {
	*replica
	transfer int
	sides    []side // the total is the last
	prepared bool   // it is not in the prefix, but undecided on top of it
}

// maxAmount keeps the sum of all options within an int64.
const maxAmount = 1 << 40

func solve(transfers []Transfer, nodes []Node, steps *int) Result {
	s := &search{transfers: transfers, fates: map[int]Fate{}, steps: steps}
	for i := range nodes {
		s.addNode(&nodes[i])
	}
	if slices.ContainsFunc(s.options, func(o option) bool { return transfers[o.transfer].Amount > maxAmount }) {
		return Result{Verdict: TooMany}
	}
	for _, r := range s.replicas {
		for _, a := range r.items {
			if !a.fits() {
				return Result{Verdict: Impossible}
			}
		}
	}
	slices.SortStableFunc(s.options, func(a, b option) int {
		return cmp.Or(a.turn-b.turn, cmp.Compare(transfers[b.transfer].Start, transfers[a.transfer].Start), b.transfer-a.transfer)
	})
	verdict := s.from(0)
	return Result{Verdict: verdict, Committed: s.committed()}
}

// committed returns the open transfers that the choices have let happen, ascending.
func (s *search) committed() (transfers []int) {
	for i, fate := range s.fates {
		if fate == Committed && s.transfers[i].Fate == Open {
			transfers = append(transfers, i)
		}
	}
	slices.Sort(transfers)
	return transfers
}

// addNode applies the transfers that a node must have, and makes options of those that it may have.
func (s *search) addNode(n *Node) {
	r := &replica{Node: n, items: map[int64]*account{}, taken: map[int]bool{}}
	r.total.furthest = n.Since
	for item, change := range n.Changes {
		r.items[item] = &account{rest: change}
		r.total.rest += change
	}
	if !n.Current {
		r.turn = 1 + len(s.replicas)
	}
	var buffer [3]side
	for i := range s.transfers[:n.Until] {
		t := &s.transfers[i]
		o := option{replica: r, transfer: i, sides: r.sidesOf(t, buffer[:0])}
		if len(o.sides) == 1 {
			continue // none of its items is here
		}
		if s.required(r, i) {
			s.apply(&o)
		} else if t.Fate != Refused {
			s.offer(o)
		}
		if s.undecided(r, i) {
			o.prepared = true
			s.offer(o)
		}
	}
	s.replicas = append(s.replicas, r)
}

func (r *replica) sidesOf(t *Transfer, sides []side) []side {
	total := side{account: &r.total}
	for _, one := range [...]side{{r.items[t.From], -t.Amount}, {r.items[t.To], t.Amount}} {
		if one.account != nil {
			sides = append(sides, one)
			total.by += one.by
		}
	}
	return append(sides, total)
}

func (s *search) undecided(r *replica, transfer int) bool {
	t := &s.transfers[transfer]
	finished := t.Settled <= r.Since || r.has(transfer) && !r.Repeated(transfer)
	return t.Cross && !finished && r.Undecided(transfer)
}

func (r *replica) has(transfer int) bool { return r.Has != nil && r.Has(transfer) }

// informed reports whether a node has a transfer exactly if it has happened.
func (s *search) informed(r *replica, transfer int) bool {
	return s.transfers[transfer].Settled <= r.Since || r.Current && !s.undecided(r, transfer)
}

func (s *search) required(r *replica, transfer int) bool {
	return s.transfers[transfer].Fate == Committed && s.informed(r, transfer) || r.has(transfer)
}

func (s *search) offer(o option) {
	o.sides = slices.Clone(o.sides)
	o.widen(1)
	s.options = append(s.options, o)
}

// widen adds an option to the bounds of its accounts, or with -1 takes it out.
func (o *option) widen(sign int64) {
	for _, one := range o.sides {
		one.low += sign * min(one.by, 0)
		one.high += sign * max(one.by, 0)
	}
}

func (s *search) apply(o *option) {
	for _, one := range o.sides {
		one.rest -= one.by
		one.latest = max(one.latest, s.transfers[o.transfer].Start)
		one.furthest = max(one.furthest, o.transfer)
	}
}

// from decides the options from a position on.
func (s *search) from(position int) Verdict {
	*s.steps--
	if *s.steps < 0 {
		return TooMany
	}
	if position == len(s.options) {
		return s.oneOrder()
	}
	if verdict := s.try(position, s.leave); verdict != Impossible {
		return verdict
	}
	return s.try(position, s.take)
}

// try makes one choice for an option, searches on, and undoes the choice unless it has led to an execution.
func (s *search) try(position int, choose func(*option) bool) Verdict {
	o := &s.options[position]
	var accounts [3]account
	for i, one := range o.sides {
		accounts[i] = *one.account
	}
	fate, taken := s.fate(o.transfer), o.taken[o.transfer]

	verdict := Impossible
	o.widen(-1)
	if choose(o) && !slices.ContainsFunc(o.sides, func(one side) bool { return !one.fits() }) {
		verdict = s.from(position + 1)
	}
	if verdict == Possible {
		return verdict
	}

	s.fates[o.transfer], o.taken[o.transfer] = fate, taken
	for i, one := range o.sides {
		*one.account = accounts[i]
	}
	return verdict
}

func (s *search) fate(transfer int) Fate {
	if fate, chosen := s.fates[transfer]; chosen {
		return fate
	}
	return s.transfers[transfer].Fate
}

// conclude gives a transfer a fate, and reports whether the other nodes agree.
func (s *search) conclude(transfer int, fate Fate) bool {
	before := s.fate(transfer)
	s.fates[transfer] = fate
	return before == Open || before == fate || s.transfers[transfer].Fate == loose
}

// take gives the node the transfer, and reports whether it can have it.
func (s *search) take(o *option) bool {
	s.apply(o)
	if o.prepared {
		item := o.sides[0]
		item.prepared++
		twice := o.taken[o.transfer]
		return item.prepared == 1 && !s.pastBarrier(o) && (!twice || o.Repeated(o.transfer))
	}
	o.taken[o.transfer] = true
	return s.conclude(o.transfer, Committed)
}

// leave reports whether the node can be without the transfer.
func (s *search) leave(o *option) bool {
	if o.prepared {
		return true
	}
	t := &s.transfers[o.transfer]
	later := o.total.latest
	if t.Cross { // it may be applied after its answer, but holds its item until then
		later = o.sides[0].latest
	}
	overtaken := t.Fate == Committed && t.End < later
	if overtaken || s.pastBarrier(o) || s.informed(o.replica, o.transfer) {
		return s.conclude(o.transfer, Refused)
	}
	return true
}

// pastBarrier reports whether the node has a transfer that was sent after this one was settled.
func (s *search) pastBarrier(o *option) bool {
	return s.transfers[o.transfer].Settled <= o.total.furthest
}

// oneOrder checks that the chosen prefixes are of one order: no two nodes of a cluster are each ahead of the other. A side
// of a cross-shard transfer shows nothing, since it may have been undone and prepared again.
func (s *search) oneOrder() Verdict {
	*s.steps -= len(s.options)
	ahead := map[[2]*replica]bool{}
	for _, o := range s.options {
		if s.transfers[o.transfer].Cross || o.taken[o.transfer] {
			continue
		}
		for _, other := range s.replicas {
			if !other.taken[o.transfer] {
				continue
			}
			if ahead[[2]*replica{o.replica, other}] {
				return Impossible
			}
			ahead[[2]*replica{other, o.replica}] = true
		}
	}
	return Possible
}
