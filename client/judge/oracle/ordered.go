package oracle

import (
	"slices"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
)

// outcomes is a set of outcomes, as bits in the order of outcome.All.
type outcomes uint8

func bit(o outcome.Outcome) outcomes { return 1 << slices.Index(outcome.All[:], o) }

// list returns the outcomes of the set, without spare capacity.
func (set outcomes) list() (list []outcome.Outcome) {
	for _, o := range outcome.All {
		if set&bit(o) != 0 {
			list = append(list, o)
		}
	}
	return slices.Clip(list)
}

var (
	committed, value, insufficient = bit(outcome.Committed), bit(outcome.Value), bit(outcome.InsufficientFunds)
	aborted, unavailable, invalid  = bit(outcome.Aborted), bit(outcome.Unavailable), bit(outcome.Invalid)
	anything                       = committed | insufficient | aborted | unavailable | invalid | bit(outcome.Unknown)
	anyRead                        = unavailable | bit(outcome.Unknown) // in addition to the value
)

// rule has the possible outcomes of one command by the quorums of its batch and the
// semantics, before balances are considered.
type rule struct {
	command *testset.Command
	read    bool
	// always are possible outcomes without effect, whatever the balance.
	always outcomes
	// executes: the command may be executed at its place in the order.
	executes bool
	// funded and unfunded are the possible outcomes then, by whether the sender's
	// balance suffices.
	funded, unfunded outcomes
	open             bool
	learning         []place // of an eventual read: the nodes that apply what this batch commits
}

// prediction accumulates the possible results of one command.
type prediction struct {
	outcomes    outcomes
	balanceRead bool
	cutOff      bool // the leaders of the two clusters may be unable to reach each other
	locked      bool // the transfer may find an item locked
	// values are those of a read, once outcomes has value. For a transfer with balanceRead they are
	// the possible balances of the sender when it is executed.
	values  Values
	cluster int // of the sender or item; -1 if none owns it
	other   int
	batch   int
	// byNode has the values of an eventual read by the node that answers it. nil if they are not
	// known.
	byNode map[place]Values
}

func (f *prediction) addOutcomes(o outcomes) { f.outcomes |= o }

func (f *prediction) addValues(v Values) {
	if f.outcomes&value != 0 {
		v = v.union(f.values)
	}
	f.values = v
	f.outcomes |= value
}

func (f *prediction) addBalance(v Values) {
	if f.balanceRead {
		v = v.union(f.values)
	}
	f.values, f.balanceRead = v, true
}

// result applies a rule to a sender with this balance. It returns the possible outcomes
// without effect, and whether the transfer may commit.
func (r *rule) result(balance int64) (idle outcomes, commit bool) {
	idle = r.always
	if !r.executes {
		return idle, false
	}
	if balance < r.command.Amount {
		return idle | r.unfunded, false
	}
	return idle | r.funded&^committed, r.funded&committed != 0
}

// inOrder executes one command at its place in the order.
func (b *bank) inOrder(r *rule, f *prediction) {
	switch {
	case r.open:
		b.timedOut(r, f)
	case r.read:
		f.addOutcomes(r.always)
		if r.executes {
			b.readInOrder(r, f)
		}
	case !r.executes:
		f.addOutcomes(r.always)
	default:
		b.apply(r, f)
	}
}

// timedOut handles a command that reached its deadline: a transfer may take effect at any
// later time or never.
func (b *bank) timedOut(r *rule, f *prediction) {
	c := r.command
	if r.read {
		f.addOutcomes(anyRead)
		if r.executes {
			b.readInOrder(r, f)
		}
		return
	}
	f.addOutcomes(anything)
	if r.always&invalid != 0 {
		return // an invalid transfer never takes effect
	}
	b.widen(c.From).addPending(c.Amount, 0)
	b.widen(c.To).addPending(0, c.Amount)
	b.observeNow(c.From, 0, 0)
	b.observeNow(c.To, 0, 0)
}

// apply executes a transfer, whose outcome depends on the sender's balance.
func (b *bank) apply(r *rule, f *prediction) {
	c := r.command
	f.addBalance(b.values(c.From))
	if from, certain := b.balance(c.From); certain {
		idle, commit := r.result(from)
		f.addOutcomes(idle)
		if from >= c.Amount && idle&aborted != 0 {
			b.observeNow(c.From, c.Amount, 0)
			b.observeNow(c.To, 0, c.Amount)
		}
		if !commit {
			return
		}
		f.addOutcomes(committed)
		if to, certain := b.balance(c.To); certain && idle == 0 {
			b.exact[c.From], b.exact[c.To] = from-c.Amount, add(to, c.Amount)
			b.observe(c.From, from-c.Amount, from)
			b.observe(c.To, to, add(to, c.Amount))
			return
		}
	}
	j := b.join([]int64{c.From, c.To})
	if j == nil {
		b.applyInterval(r, f)
		return
	}
	from, to := slices.Index(j.items, c.From), slices.Index(j.items, c.To)
	var worlds [][]int64
	for _, w := range j.worlds {
		idle, commit := r.result(w[from])
		f.addOutcomes(idle)
		if commit {
			f.addOutcomes(committed)
			next := slices.Clone(w)
			next[from], next[to] = w[from]-c.Amount, add(w[to], c.Amount)
			worlds = append(worlds, next)
		}
		if idle != 0 {
			worlds = append(worlds, w)
		}
	}
	worlds = distinct(worlds)
	if len(worlds) > b.limits.worlds {
		b.applyInterval(r, f)
		return
	}
	heldBack := int64(0)
	if f.outcomes&aborted != 0 {
		heldBack = c.Amount
	}
	b.observeNow(c.From, heldBack, 0)
	b.observeNow(c.To, 0, heldBack)
	b.store(&joint{items: j.items, worlds: worlds})
	b.observeNow(c.From, 0, 0)
	b.observeNow(c.To, 0, 0)
}

// applyInterval is apply for items whose balances are intervals.
func (b *bank) applyInterval(r *rule, f *prediction) {
	c := r.command
	from, to := b.widen(c.From), b.widen(c.To)
	heldBack := int64(0)
	if (r.always|r.funded|r.unfunded)&aborted != 0 {
		heldBack = c.Amount
	}
	b.observeNow(c.From, heldBack, 0)
	b.observeNow(c.To, 0, heldBack)
	underfunded, canPay := from.min() < c.Amount, from.max() >= c.Amount
	unchanged, moves := false, false
	if underfunded {
		idle, _ := r.result(0)
		f.addOutcomes(idle)
		unchanged = true
	}
	if canPay {
		idle, commit := r.result(c.Amount)
		f.addOutcomes(idle)
		unchanged = unchanged || idle != 0
		if moves = commit; commit {
			f.addOutcomes(committed)
		}
	}
	if moves {
		// The transfer commits only if the balance suffices. The balance is in lo-down
		// to hi+up, so the lowest lo for which that is possible is the amount minus up.
		lo := max(from.lo, c.Amount-from.up)
		after := interval{lo: lo - c.Amount, hi: from.hi - c.Amount, down: from.down, up: from.up}
		credited := interval{lo: add(to.lo, c.Amount), hi: add(to.hi, c.Amount), down: to.down, up: to.up}
		if unchanged {
			idle, _ := r.result(c.Amount)
			top := from.hi
			if idle == 0 {
				top = min(top, add(c.Amount-1, from.down))
			}
			after.lo, after.hi = min(after.lo, from.lo), max(after.hi, top)
			credited.lo = to.lo
		}
		*from, *to = after, credited
	}
	b.observeNow(c.From, 0, 0)
	b.observeNow(c.To, 0, 0)
	b.narrow(c.From)
	b.narrow(c.To)
}
