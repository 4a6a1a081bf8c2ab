// Package shrink makes a failing set smaller by running it on the bank, and writes the result as a test set.
//
// It first repeats the failure (find.go), and chooses the check that every smaller set has to fail (kind.go).
//
// # The loop
//
// One loop (loop.go) holds the best candidate: the smallest set that has failed, with the earlier sets that it needs.
// Generators offer it changes. The loop applies each to the best candidate once a bank is free, and runs the result. If
// that fails, it is the new best candidate. The generators are called again and again, until Options.Attempts passes
// in a row have gained nothing. So a candidate that passes gets that many runs, but only if nothing else helps.
//
// There is one rule against chance. Timing decides what a mid-flight fault meets, so among many candidates some fail
// by luck. A mid-flight set that is short enough to be the result therefore has to fail in three of four runs.
//
// # The generators
//
// The kind of set chooses them (generators.go):
//
//   - An ordinary set, or a short mid-flight one, goes through the delta debugging of [Set]. If it is long or
//     for a console, the requests around the items of its failure are tried first (focus.go).
//   - A history is a long mid-flight set whose waits aim its faults. Halves of it nearly always lose the situation. So it
//     is cut to the items and clusters of its failure, and then in stages, from large cuts to small ones (cuts.go).
//   - A stream is traffic, in which only pauses decide what a fault meets. Its cuts keep the time between the commands
//     that are left, and follow the findings of the latest failure (stream.go).
//
// The search of a history or a stream ends as soon as it can be read. Unless it needs earlier sets, its candidates run
// side by side, on banks that are reset between two (banks.go). All other candidates run in turn, on new processes.
//
// # The result
//
// The best candidate is measured in runs of its own, on new processes (reproduction.go). If it fails rarely there, a
// larger set of the search takes its place (confirm.go).
//
// A busy machine can act like a fault, so a candidate that has lost all its faults does not count if a leader changed
// in it. For a stuck bank or a lock that is left, candidates wait briefly, and the result is confirmed with the full
// wait.
package shrink
