package workload

import (
	"math/rand/v2"

	"paxbank/internal/topology"
)

// Shares is a workload for banks that package bench does not drive, such as consoles. Shares are fractions of 1.
type Shares struct {
	Reads float64 `json:"reads"` // of all operations
	Cross float64 `json:"cross"` // of the transfers
	Skew  float64 `json:"skew"`  // zipf exponent
	// The share HotAccess of all accesses goes to the share HotItems of the items.
	HotAccess float64 `json:"hot_access,omitzero"`
	HotItems  float64 `json:"hot_items,omitzero"`
}

// Drawer returns a function that draws operations on a bank. A read has the receiver 0.
func (s Shares) Drawer(t *topology.Topology) (func(*rand.Rand) (from, to int64), error) {
	m, items := Mix{Reads: s.Reads, Cross: s.Cross, Theta: s.Skew, HotAccess: s.HotAccess, HotItems: s.HotItems}, NewLayout(t)
	if err := m.Check(items); err != nil {
		return nil, err
	}
	w := NewGenerator(m, items, 0)
	return func(random *rand.Rand) (from, to int64) {
		var o Op
		w.Draw(random, &o)
		return o.From, o.To
	}, nil
}
