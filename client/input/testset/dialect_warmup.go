package testset

import "paxbank/internal/topology"

// WarmUpMark begins the text of a command of the warm-up. It is part of the format of merged.log.
const WarmUpMark = "warm-up "

// WarmUp returns a transfer that the runner adds before the mid-flight command of a line.
func WarmUp(t *topology.Topology, line int, from, to int64) Command {
	c := NewTransfer(t, from, to, 1)
	c.Line, c.WarmUp = line, true
	c.Text = WarmUpMark + c.Text
	return c
}
