package bench

import (
	"errors"
	"math/rand/v2"

	"paxbank/client/bench/workload"
	"paxbank/internal/topology"
)

// Shares is a workload for banks that this package does not drive, such as consoles. Shares are fractions of 1.
type Shares struct {
	Reads float64 `json:"reads"` // of all operations
	Cross float64 `json:"cross"` // of the transfers
	Skew  float64 `json:"skew"`  // zipf exponent
	// The share HotAccess of all accesses goes to the share HotItems of the items.
	HotAccess float64 `json:"hot_access,omitzero"`
	HotItems  float64 `json:"hot_items,omitzero"`
}

// Shares returns the workload that the preset and the flags describe, after checking it against a bank.
func (c *Command) Shares(t *topology.Topology) (Shares, error) {
	if c.Preset == costPreset {
		return Shares{}, errors.New("the preset cost needs a delay between the nodes, which paxbank cannot apply to those of a console")
	}
	p, err := c.plan(&Env{Topology: t})
	if err != nil {
		return Shares{}, err
	}
	m := p.load.mix
	if m.SmallBank || m.Groups > 0 {
		return Shares{}, errors.New("smallbank and --groups need more money than a console's bank has: use --read, --cross and --skew")
	}
	return Shares{m.Reads, m.Cross, m.Theta, m.HotAccess, m.HotItems}, nil
}

// Drawer returns a function that draws operations on a bank. A read has the receiver 0.
func (s Shares) Drawer(t *topology.Topology) (func(*rand.Rand) (from, to int64), error) {
	m, items := workload.Mix{Reads: s.Reads, Cross: s.Cross, Theta: s.Skew, HotAccess: s.HotAccess, HotItems: s.HotItems}, workload.NewLayout(t)
	if err := m.Check(items); err != nil {
		return nil, err
	}
	w := workload.NewGenerator(m, items, 0)
	return func(random *rand.Rand) (from, to int64) {
		var o workload.Op
		w.Draw(random, &o)
		return o.From, o.To
	}, nil
}
