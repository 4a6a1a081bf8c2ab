package testset

import "paxbank/internal/topology"

// WarmUp returns a transfer that the runner adds before the mid-flight command of a line.
func WarmUp(t *topology.Topology, line int, from, to int64) Command {
	c := NewTransfer(t, from, to, 1)
	c.Line, c.WarmUp = line, true
	c.Text = "warm-up " + c.Text
	return c
}
