package operator

import (
	"paxbank/client/console/settle"
	"paxbank/client/input/outcome"
)

// sight is what one look has shown of a typed transfer. It decides whether the next may be typed.
type sight struct {
	balances map[settle.Balance]bool // of its items on live nodes
	moved    int                     // how many of these have moved, or 0 unless both items have
	outcome  outcome.Outcome         // by the description's patterns, or ""
	mayStay  bool                    // there is a reason why no balance moves
	// silentlyRefused: it cannot commit, and the program has not said so.
	silentlyRefused bool
}

func (s sight) ended() bool   { return s.moved > 0 || s.outcome.Definite() }
func (s sight) pending() bool { return !s.ended() && !s.mayStay }

// tookEffect believes an outcome more than the balances: a node may lag, and an abort is undone later.
func (s sight) tookEffect() bool {
	return s.outcome == outcome.Committed || s.moved > 0 && !s.outcome.WithoutEffect()
}

// mayBePrepared reports whether the balances may be those of the first phase, which holds locks.
func (s sight) mayBePrepared(cross bool) bool { return cross && s.moved > 0 && !s.outcome.Definite() }

// reading says what more time can do. A cross-shard transfer keeps its locks for a moment after its answer,
// so it always gets a second reading.
func (s sight) reading(cross, waitedEnough bool) settle.Reading {
	outlook := settle.Pending
	if certain := s.ended() && !s.mayBePrepared(cross); certain || !s.pending() && waitedEnough {
		outlook = settle.Final
	}
	everywhere := s.moved > 0 && s.moved == len(s.balances)
	return settle.Reading{
		Balances:   s.balances,
		Conclusive: !cross && (everywhere || s.outcome.WithoutEffect()),
		Outlook:    func() settle.Outlook { return outlook },
	}
}
