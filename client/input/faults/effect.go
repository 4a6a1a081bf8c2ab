// Package faults says what each command of a test set does to nodes and links. Code that needs to know who is down, cut
// off or able to serve asks here, and names no kinds of command itself.
//
//	faults.Does(c.Kind, faults.Stops)  // F, LF or Kill
//	state := faults.AtStart(set)
//	state.Order(&c)                    // what the set orders
//	state.Apply(&c, event.Nodes)       // what a run has observed
//	state.View(cluster).Hubs           // who can lead
//
// A [Partition] says which links the commands P and H have cut. The program that cuts the links and those that say what
// must come of it use the same one, so they agree.
package faults

import (
	"fmt"
	"slices"

	"paxbank/client/input/testset"
)

// Effect is a set of things that a command does.
type Effect uint16

// The single effects.
const (
	// Stops: its nodes are down afterwards.
	Stops Effect = 1 << iota
	// Starts: its nodes are live afterwards.
	Starts
	// AtLeader: its nodes are the present leaders, which only a run can tell.
	AtLeader
	// EndsProcess: its nodes lose what is not on their disks, however the run fails nodes.
	EndsProcess
	// Cuts: its groups cannot call each other afterwards.
	Cuts
	// Heals: the links at its node, or all links, work again.
	Heals
	// Holds: messages or processes stand still, at most until the next barrier.
	Holds
	// Releases: what was held goes on, or is lost.
	Releases
)

// Groups of effects.
const (
	// Switches: it decides whether its nodes are live.
	Switches = Stops | Starts
	// Disturbs: it begins a fault.
	Disturbs = Stops | EndsProcess | Cuts | Holds
)

// effects has every kind, also those that do nothing to nodes and links.
var effects = map[testset.Kind]Effect{
	testset.Transfer: 0,
	testset.Read:     0,
	testset.Move:     0,
	testset.Reshard:  0,
	testset.Resend:   0,
	testset.Wait:     0,

	testset.Fail:       Stops,
	testset.LeaderFail: Stops | AtLeader,
	testset.Recover:    Starts,
	testset.Partition:  Cuts,
	testset.Heal:       Heals,

	testset.Kill:    Stops | EndsProcess,
	testset.Restart: Starts | EndsProcess,
	testset.Hold:    Holds,
	testset.Freeze:  Holds,
	testset.Release: Releases,
	testset.Drop:    Releases,
	testset.Thaw:    Releases,
}

// CheckEffectsAreKnown returns an error for a command whose effect is not known. Such a set can be neither run nor
// judged.
func CheckEffectsAreKnown(set *testset.Set) error {
	for i := range set.Commands {
		c := &set.Commands[i]
		if _, known := effects[c.Kind]; !known {
			return fmt.Errorf("line %d: it is not known what a command of the kind %s does to nodes and links", c.Line, c.Kind)
		}
	}
	return nil
}

// Does reports whether a kind of command has one of some effects. A kind that Check refuses has none.
func Does(kind testset.Kind, anyOf Effect) bool { return effects[kind]&anyOf != 0 }

// In reports whether a command of a set has one of the effects.
func (e Effect) In(set *testset.Set) bool {
	return slices.ContainsFunc(set.Commands, func(c testset.Command) bool { return Does(c.Kind, e) })
}

// MayStop reports whether a command of a set stops a node by name, or stops a leader, which it may be.
func MayStop(set *testset.Set, node string) bool { return AtLeader.In(set) || StopsByName(set, node) }

// StopsByName reports whether a command of a set names a node and stops it.
func StopsByName(set *testset.Set, node string) bool {
	return slices.ContainsFunc(set.Commands, func(c testset.Command) bool { return c.Node == node && Does(c.Kind, Stops) })
}

// Switch returns the command that makes a node live, or not live.
func Switch(node string, live bool) testset.Command {
	if live {
		return testset.Command{Kind: testset.Recover, Node: node, Text: "R(" + node + ")"}
	}
	return testset.Command{Kind: testset.Fail, Node: node, Text: "F(" + node + ")"}
}
