// Package pbconv converts topologies and the events of a trace to their protobuf form and back. Nodes get a topology in
// that form and store it in their data directories, and answer Inspect.Trace with the events.
package pbconv
