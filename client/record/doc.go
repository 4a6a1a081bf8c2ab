// Package record contains the record of a run: what was executed, the outcome of every
// command, and the state that every node reported afterwards. The runner creates it;
// checks, reports and regrading read it. It has facts, and what limits their proof, but no verdicts.
//
//	Run → Set → Call   a command and its outcome
//	          → Event  a fault, a reset, a process that exited
//	          → Node   the state that a node reported at the end of the set
//
// A Writer stores a run as history.jsonl, with one JSON object per line, and Read reads it.
//
// The package does no I/O of its own and has no network code. To add a fact, add a field
// with a JSON name to Set, or to another type and the line that stores it. A property test fails if a field is lost when
// it is written and read again.
//
// # Files
//
//	run.go                     the record
//	reshard.go                 PrintReshard, and which cluster has an item when
//	write.go                   writing a history
//	read.go, read_set.go       reading a history
//	read_lines.go              decoding one line
//	fast_json.go               the library for the most frequent lines
//	lines.go, lines_nodes.go   the lines of a history
//	topology.go                a topology as JSON
//	values.go                  durations and checksums as JSON
//	trace.go                   the trace of a set, as far as the test driver knows it
//	old.go                     reading files of older programs
package record
