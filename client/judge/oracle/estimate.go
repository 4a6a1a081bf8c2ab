package oracle

import "slices"

// estimate bounds the results of a group of commands in any order, without enumerating
// the orders. A transfer is certainly funded if its sender can pay all other debits of
// the batch as well, before any credit. It is certainly not funded if even all credits
// of the batch together are not enough.
type estimate struct {
	p     *part
	money map[int64]*flow
	// Both by command.
	mayCommit, mustCommit []bool
}

// flow has the money that a group of commands may take from an item or add to it.
type flow struct {
	min, max                      int64 // balance at the start of the batch
	debits, credits               int64 // of all transfers that may commit
	certainDebits, certainCredits int64 // of those that must commit
	heldBack, extra               int64 // of those that may be undone, until then
}

func (b *bank) newEstimate(p *part) *estimate {
	e := &estimate{p: p, money: map[int64]*flow{}, mayCommit: make([]bool, len(p.rules)), mustCommit: make([]bool, len(p.rules))}
	for _, item := range p.items {
		v := b.values(item)
		e.money[item] = &flow{min: v.Lo, max: v.Hi}
	}
	for i, r := range p.rules {
		e.mayCommit[i] = r.open && !r.read && r.always&invalid == 0 || r.executes && r.funded&committed != 0
	}
	// Each round uses the results of the round before to exclude more transfers. The
	// result is correct after any round.
	for range maxRounds {
		e.sum()
		changed := false
		for i, r := range p.rules {
			if e.mayCommit[i] && !r.open && !r.read && e.neverFunded(i) {
				e.mayCommit[i], changed = false, true
			}
		}
		if !changed {
			break
		}
	}
	e.sum()
	for i, r := range p.rules {
		if e.mayCommit[i] && !r.open && r.always == 0 && r.funded == committed {
			e.mustCommit[i] = e.alwaysFunded(i)
		}
	}
	e.sum()
	return e
}

// maxRounds limits the rounds of exclusion.
const maxRounds = 8

func (e *estimate) sum() {
	for _, f := range e.money {
		f.debits, f.credits, f.certainDebits, f.certainCredits = 0, 0, 0, 0
	}
	for i, r := range e.p.rules {
		if r.read || !e.mayCommit[i] {
			continue
		}
		from, to := e.money[r.command.From], e.money[r.command.To]
		from.debits, to.credits = add(from.debits, r.command.Amount), add(to.credits, r.command.Amount)
		if e.mustCommit[i] {
			from.certainDebits, to.certainCredits = add(from.certainDebits, r.command.Amount), add(to.certainCredits, r.command.Amount)
		}
	}
}

// orderIndependent reports whether no outcome of the group depends on the order. Groups
// with reads or open commands always do.
func (b *bank) orderIndependent(p *part) bool {
	if slices.ContainsFunc(p.rules, func(r *rule) bool { return r.read || r.open }) {
		return false
	}
	e := b.newEstimate(p)
	for i, r := range p.rules {
		switch {
		case e.mustCommit[i], !r.executes:
		case !e.mayCommit[i] && r.unfunded == r.funded&^committed:
		case !e.mayCommit[i] && e.neverFunded(i):
		default:
			return false
		}
	}
	return !slices.ContainsFunc(p.items, func(item int64) bool { return b.joints[item] != nil })
}

// neverFunded reports whether a transfer lacks funds in every order.
func (e *estimate) neverFunded(i int) bool {
	f := e.money[e.p.rules[i].command.From]
	return add(f.max, f.credits) < e.p.rules[i].command.Amount
}

// alwaysFunded reports whether a transfer has sufficient funds in every order.
func (e *estimate) alwaysFunded(i int) bool {
	return e.least(i) >= e.p.rules[i].command.Amount
}

// least returns the lowest balance that the sender of a transfer may have before it.
func (e *estimate) least(i int) int64 {
	c := e.p.rules[i].command
	others := e.money[c.From].debits
	if e.mayCommit[i] {
		others -= c.Amount
	}
	return add(e.money[c.From].min, -others)
}

// estimate executes a group of commands without enumerating its orders.
func (b *bank) estimate(p *part) {
	e := b.newEstimate(p)
	for i, r := range p.rules {
		e.outcomesOf(i, r, p.found[i])
	}
	for i, r := range p.rules {
		if !r.read && r.executes && p.found[i].outcomes&aborted != 0 && !e.mayCommit[i] {
			from, to := e.money[r.command.From], e.money[r.command.To]
			from.heldBack, to.extra = add(from.heldBack, r.command.Amount), add(to.extra, r.command.Amount)
		}
	}
	for _, item := range p.items {
		f := e.money[item]
		b.observe(item, add(f.min, -add(f.debits, f.heldBack)), add(add(f.max, f.credits), f.extra))
	}
	// Open transfers were included above, since they may take effect before the others.
	// They may as well take effect later, so they stay pending.
	for i, r := range p.rules {
		if r.open && !r.read && e.mayCommit[i] {
			b.widen(r.command.From).addPending(r.command.Amount, 0)
			b.widen(r.command.To).addPending(0, r.command.Amount)
			e.mayCommit[i] = false
		}
	}
	e.sum()
	for _, item := range p.items {
		f := e.money[item]
		if f.debits == 0 && f.credits == 0 {
			continue
		}
		l := b.widen(item)
		l.lo = max(add(l.lo, f.certainCredits-f.debits), -l.up)
		l.hi = add(l.hi, f.credits-f.certainDebits)
	}
	for _, item := range p.items {
		b.narrow(item)
	}
}

func (e *estimate) outcomesOf(i int, r *rule, f *prediction) {
	c := r.command
	switch {
	case r.read:
		if r.open {
			f.addOutcomes(anyRead)
		}
		f.addOutcomes(r.always)
		if r.executes {
			m := e.money[c.Item]
			f.addValues(span(max(add(m.min, -m.debits), 0), add(m.max, m.credits)))
		}
		return
	case r.open:
		f.addOutcomes(anything)
		return
	}
	f.addOutcomes(r.always)
	if !r.executes {
		return
	}
	m := e.money[c.From]
	f.addBalance(span(max(e.least(i), 0), add(m.max, m.credits)))
	if !e.neverFunded(i) {
		f.addOutcomes(r.funded)
	}
	if !e.alwaysFunded(i) {
		f.addOutcomes(r.unfunded)
	}
}
