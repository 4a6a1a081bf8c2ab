// Package world plays a test set on a small bank in virtual time. The nodes are the real core
// (package replica); disks, links and the client are models without randomness, so the same
// set always runs in the same way. With a Fault added, everything before it stays identical.
//
//	run, err := world.Play(set, topology, world.Options{Faults: []world.Fault{{At: 7300 * time.Microsecond, Node: "n1"}}})
//	run.Set     // what package judge judges, as after a run on real processes
//	run.Trace   // what the viewer draws
//
// The commands run one after the other, or all at once. Package runner does the same with real
// nodes, by the same rules: a fault command waits until the nodes are idle.
//
// # Files
//
//	world.go     virtual time and the links
//	node.go      a node: its disk, its connections and its core
//	client.go    the client: finds the leader, tries again, resolves unknown outcomes
//	play.go      the commands of a set, and the waits between them
//	midflight.go the faults that come at any moment
//	collect.go   the state of the nodes at the end
package world
