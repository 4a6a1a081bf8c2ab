package main

import (
	"errors"
	"fmt"
	"math"

	"paxbank/internal/topology"
	"paxbank/server/sim"
	"paxbank/server/transport"
)

// deployment contains the parameters of the capacity model: machines of one kind.
// Every machine leads the same number of clusters, and has a follower of as many
// others, so that all have the same load.
type deployment struct {
	nodes int // of a cluster, each on another machine
	leads int // clusters that each machine leads
	cores int
	// busy is the usable part of the processors. At 1, queues would grow without
	// bound.
	busy float64
	// CPU of one transfer on all nodes together, in µs.
	cpu, crossCPU float64
	// loopCPU is the part of cpu that the leader's event loop needs, in µs. A
	// cross-shard transfer needs more of it, on two leaders, in proportion to its
	// CPU.
	loopCPU float64
	// envelopeCPU is the CPU for sending and receiving one envelope, in µs. It does
	// not depend on the contents.
	envelopeCPU float64
	// fsync is the time of a synced write, in µs. The nodes of a machine share its
	// disk, which executes one sync at a time.
	fsync    float64
	rtt      float64 // between any two machines, including clients, in µs
	between  float64 // what a round trip between clusters takes more, in µs
	megabits float64 // that a machine can send per second
	inFlight int     // transfers in flight in every cluster
	// measuredClusters is the number of clusters in the bank whose CPU was measured.
	measuredClusters int
}

// steps are the one-way delays and syncs that a transfer waits for in sequence.
type steps struct{ delays, syncs int }

// prices are the simulated costs of one transfer.
type prices struct {
	intra, cross    steps
	bytes, messages float64 // of a mix, between all nodes together
}

func (d *deployment) validate() error {
	for _, v := range []float64{d.busy, d.cpu, d.crossCPU, d.loopCPU, d.envelopeCPU, d.fsync, d.rtt, d.megabits} {
		if !(v > 0) {
			return errors.New("all times and rates must be positive")
		}
	}
	switch {
	case d.nodes < 1 || d.leads < 1 || d.cores < 1 || d.measuredClusters < 1 || d.inFlight < 2:
		return errors.New("want at least one node, one led cluster, one core and one measured cluster, and two transfers in flight")
	case !(d.between >= 0):
		return errors.New("the distance between clusters cannot be negative")
	case d.busy > 1:
		return fmt.Errorf("more than all of the processors cannot be busy: %g", d.busy)
	}
	return nil
}

// modelClusters is the number of clusters simulated to count the costs. It is large
// enough for every cluster to deal with many others.
const modelClusters = 12

// halfInFlight is the number of transfers of a cluster that share their messages
// and writes: while one half of those in flight is written, the other half is
// collected for the next write.
func (d *deployment) halfInFlight() int { return d.inFlight / 2 }

// envelopes returns the envelopes per transfer that carry the four messages of
// two-phase commit. Transfers that are processed together share envelopes if they
// go to the same cluster: nearly all of them among few clusters, and hardly any
// among many.
func envelopes(clusters, cross, together int) float64 {
	share := float64(cross) / 100
	return 4 * min(share, float64(clusters-1)/float64(together))
}

// price returns the costs of a mix.
func (d *deployment) price(cross int) (p prices, err error) {
	s, err := sim.Measure(sim.ScaleOptions{Seed: 1, Clusters: modelClusters, Nodes: d.nodes, CrossPercent: cross,
		Together: d.halfInFlight(), Waves: 1, Size: transport.Size})
	if err != nil {
		return prices{}, err
	}
	p.bytes, p.messages = bytesOf(&s.Together), messages(&s.Together)
	p.intra, p.cross, err = d.steps()
	return p, err
}

// steps returns the delays and syncs of single transfers.
func (d *deployment) steps() (intra, cross steps, err error) {
	o := sim.ScaleOptions{Seed: 1, Clusters: 2, Nodes: d.nodes, Alone: 1, Together: 1, Size: transport.Size}
	s, err := sim.Measure(o)
	if err != nil {
		return steps{}, steps{}, err
	}
	intra.delays, intra.syncs = sim.Waits(s.Alone.Intra)
	o.CrossPercent = 100
	if s, err = sim.Measure(o); err != nil {
		return steps{}, steps{}, err
	}
	cross.delays, cross.syncs = sim.Waits(s.Alone.Cross)
	return intra, cross, nil
}

// mix returns the CPU of a transfer of a mix in µs, as measured.
func (d *deployment) mix(cross int) float64 {
	share := float64(cross) / 100
	return (1-share)*d.cpu + share*d.crossCPU
}

// alone returns the latency of a single transfer in µs.
func (d *deployment) alone(s steps) float64 {
	return float64(s.delays)*d.rtt/2 + float64(s.syncs)*d.fsync
}

// roundTrips between the clusters before a cross-shard transfer is answered: for the vote, and
// for the acknowledgement.
const roundTrips = 2

// latency returns the mean latency of a mix in µs, from that of single transfers between clusters
// that are near. A cross-shard transfer takes roundTrips between them.
func (d *deployment) latency(cross int, intra, across float64) float64 {
	share := float64(cross) / 100
	return (1-share)*intra + share*(across+roundTrips*d.between)
}

// waitForDisks returns how long a transfer waits for disks that are always busy, in
// µs. For each of its syncs it waits for the current sync, which is half done on
// average, and then for the next one, whose duration does not depend on its size.
// The nodes of a machine take turns.
func (d *deployment) waitForDisks(s steps) float64 {
	return 1.5 * float64(s.syncs*d.nodes*d.leads) * d.fsync
}

// bounds are the throughputs, in transfers per second, at which a resource is
// exhausted. The lowest one is the capacity of the bank.
type bounds struct {
	processors, loops, disks, network, clients float64
}

func (b *bounds) lowest() (rate float64, name string) {
	rate, name = b.processors, "processors"
	for _, x := range []struct {
		rate float64
		name string
	}{{b.loops, "leaders' loops"}, {b.disks, "disks"}, {b.network, "network"}, {b.clients, "in flight"}} {
		if x.rate < rate {
			rate, name = x.rate, x.name
		}
	}
	return rate, name
}

// validateMachines rejects numbers of machines that the model does not cover.
func (d *deployment) validateMachines(machines int) error {
	clusters := machines * d.leads
	switch {
	case machines < d.nodes:
		return fmt.Errorf("%d machines: the %d nodes of a cluster want one each", machines, d.nodes)
	case clusters*d.nodes > topology.MaxNodes:
		return fmt.Errorf("%d machines: %d clusters of %d nodes are more than the %d nodes that a bank may have",
			machines, clusters, d.nodes, topology.MaxNodes)
	}
	return nil
}

// bounds returns the bounds for a number of machines and a mix. REQUIRES:
// validateMachines accepts them.
func (d *deployment) bounds(machines, cross int, p *prices) bounds {
	const second = 1e6
	clusters, share := machines*d.leads, float64(cross)/100
	mix := d.mix(cross)
	more := envelopes(clusters, cross, d.halfInFlight()) - envelopes(d.measuredClusters, cross, d.halfInFlight())
	cpu := mix + max(0, more)*d.envelopeCPU
	alone := d.latency(cross, d.alone(p.intra), d.alone(p.cross))
	m := float64(machines)
	b := bounds{
		processors: m * float64(d.cores) * d.busy * second / cpu,
		loops:      float64(clusters) * d.busy * second / (d.loopCPU * mix / d.cpu),
		disks:      float64(clusters*d.inFlight) * second / (share*d.waitForDisks(p.cross) + (1-share)*d.waitForDisks(p.intra)),
		clients:    float64(clusters*d.inFlight) * second / alone,
	}
	b.network = math.Inf(1) // single nodes send no messages
	if p.bytes > 0 {
		b.network = m * d.megabits * 1e6 / 8 / p.bytes
	}
	return b
}
