package bench

import (
	"errors"

	"paxbank/client/bench/workload"
	"paxbank/internal/topology"
)

// Shares returns the workload that the preset and the flags describe, after checking it against a bank.
func (c *Command) Shares(t *topology.Topology) (workload.Shares, error) {
	if c.Preset == costPreset {
		return workload.Shares{}, errors.New("the preset cost needs a delay between the nodes, which paxbank cannot apply to those of a console")
	}
	p, err := c.plan(&Env{Topology: t})
	if err != nil {
		return workload.Shares{}, err
	}
	m := p.load.mix
	if m.SmallBank || m.Groups > 0 {
		return workload.Shares{}, errors.New("smallbank and --groups need more money than a console's bank has: use --read, --cross and --skew")
	}
	return workload.Shares{Reads: m.Reads, Cross: m.Cross, Skew: m.Theta, HotAccess: m.HotAccess, HotItems: m.HotItems}, nil
}
