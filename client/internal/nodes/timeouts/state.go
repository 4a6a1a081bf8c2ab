// Package timeouts decides how long the runner waits during one set. Events go in, and limits come out. It is pure.
//
// Package progress ends one wait within its limits. This package knows what earlier waits have come to. A bank that may be
// right gets all its time, and one that is known to be wrong is not waited for twice. The scenarios in testdata show how.
package timeouts

import (
	"cmp"
	"slices"
	"time"
)

// Kind says what has happened.
type Kind string

// The kinds of events, with the fields that they use.
const (
	Fault Kind = "fault" // a fault command is executed At

	Idle       Kind = "idle"       // the nodes have come to rest
	NotIdle    Kind = "not-idle"   // that wait has timed out
	Unresolved Kind = "unresolved" // an attempt to resolve an outcome has timed out
	Outlasted  Kind = "outlasted"  // a wait has used up its total time while the bank still got nearer

	Elected    Kind = "elected"     // Clusters have a leader after a fault command
	NotElected Kind = "not-elected" // that wait has timed out
	Returned   Kind = "returned"    // a node of Clusters has come back
	NotReady   Kind = "not-ready"   // a wait has not seen Clusters ready
	Ready      Kind = "ready"       // Clusters have committed a transfer, in a batch that has ended

	Silent      Kind = "silent"       // Nodes gave no status until a timeout
	Responsive  Kind = "responsive"   // Nodes answer again
	KeptLeading Kind = "kept-leading" // Nodes did not notice in time that their majority is gone

	Executed   Kind = "executed"   // Clusters have executed a request
	Unanswered Kind = "unanswered" // a request to Clusters had no answer
	Committed  Kind = "committed"  // a command has committed At
	Answered   Kind = "answered"   // a command has ended with an answer, or could not have one
	Ignored    Kind = "ignored"    // a command that began At has ended without the answer that it was owed
	Exhausted  Kind = "exhausted"  // a command has used up its tries

	Stuck   Kind = "stuck"   // a watch has seen no progress
	Starved Kind = "starved" // a watch could not tell
	Excused Kind = "excused" // no watch has failed the set: a lock may have explained it
	Halted  Kind = "halted"  // a watch has failed a mid-flight set
)

// Event is something that bears on later waits. Times are on the clock of the run.
type Event struct {
	Kind     Kind
	At       time.Duration
	Clusters []int
	Nodes    []string
}

// State is what the events of a set add up to. The zero value is that at its start. A copy never changes.
type State struct {
	faulted                 bool
	lastFault, lastCommit   time.Duration
	ignoredSince            time.Duration // 0 after an answer
	notIdle, unresolved     bool          // since the nodes were last at rest
	outlasted, exhausted    bool
	watch                   Kind // how the last one was given up, or ""
	halted                  bool
	silent, keptLeading     []string
	notElected, notReady    []int
	unled                   []int // those of notElected that have executed nothing since
	unansweredWithoutLeader bool
}

// After returns the state after an event.
func (s State) After(e Event) State {
	switch e.Kind {
	case Fault:
		s.faulted, s.lastFault = true, e.At
	case Idle:
		s.notIdle, s.unresolved = false, false
	case NotIdle:
		s.notIdle = true
	case Unresolved:
		s.unresolved = true
	case Outlasted:
		s.outlasted = true
	case Elected, Executed:
		s.unled = without(s.unled, e.Clusters)
	case NotElected:
		s.notElected, s.unled = with(s.notElected, e.Clusters), with(s.unled, e.Clusters)
	case Returned:
		s.notElected = without(s.notElected, e.Clusters)
	case NotReady:
		s.notReady = with(s.notReady, e.Clusters)
	case Ready:
		s.notReady = without(s.notReady, e.Clusters)
	case Silent:
		s.silent = with(s.silent, e.Nodes)
	case Responsive:
		s.silent = without(s.silent, e.Nodes)
	case KeptLeading:
		s.keptLeading = with(s.keptLeading, e.Nodes)
	case Unanswered:
		s.unansweredWithoutLeader = s.unansweredWithoutLeader || meet(s.unled, e.Clusters)
	case Committed:
		s.lastCommit = e.At
	case Answered:
		s.ignoredSince = 0
	case Ignored:
		s.ignoredSince = cmp.Or(s.ignoredSince, e.At)
	case Exhausted:
		s.exhausted = true
	case Stuck, Starved:
		s.watch = e.Kind
	case Excused:
		if s.watch == Stuck {
			s.watch = ""
		}
	case Halted:
		s.halted = true
	default:
		panic("unknown kind of event: " + e.Kind)
	}
	return s
}

func with[T comparable](list, added []T) []T { return append(without(list, added), added...) }

func without[T comparable](list, removed []T) []T {
	return slices.DeleteFunc(slices.Clone(list), func(v T) bool { return slices.Contains(removed, v) })
}

func meet(a, b []int) bool {
	return slices.ContainsFunc(a, func(v int) bool { return slices.Contains(b, v) })
}

// AtRest reports whether the last wait until the nodes are idle has succeeded.
func (s State) AtRest() bool { return !s.notIdle }

// Halted reports whether the further requests and mid-flight commands of the set are left out.
func (s State) Halted() bool { return s.halted }

// Watched reports whether a watch was given up, so that there is no other.
func (s State) Watched() bool { return s.watch != "" }

// Starved reports whether that watch could not tell if the bank is stuck.
func (s State) Starved() bool { return s.watch == Starved }

// Undecided reports whether a long wait has ended while the bank may still have been at work.
func (s State) Undecided() bool { return s.outlasted || s.Starved() }

// WatchesRest reports whether a watch can still explain why the nodes are not at rest.
func (s State) WatchesRest() bool { return s.notIdle && !s.Watched() && !s.outlasted }

// Silent returns the nodes that are not waited for, since every further wait would time out too.
func (s State) Silent() []string { return s.silent }

// AwaitsNode reports whether a node is not among these.
func (s State) AwaitsNode(id string) bool { return !slices.Contains(s.silent, id) }

// AwaitsStepDown reports whether a node gets time to notice that it has no majority. Some never do.
func (s State) AwaitsStepDown(id string) bool { return !slices.Contains(s.keptLeading, id) }

// AwaitsLeader reports whether a cluster gets time for an election.
func (s State) AwaitsLeader(cluster int) bool { return !slices.Contains(s.notElected, cluster) }

// Doubted returns the clusters whose refusals are watched, since they may only not be ready yet.
func (s State) Doubted() []int { return s.notReady }

// SparesRequests reports whether commands for a stalled cluster stay unsent, since one has had its whole deadline.
func (s State) SparesRequests() bool { return s.unansweredWithoutLeader }

// CommittedAfter reports whether the last commit came after some time.
func (s State) CommittedAfter(t time.Duration) bool { return s.lastCommit > t }

// IgnoredFor returns for how long the bank has answered no command.
func (s State) IgnoredFor(now time.Duration) time.Duration { return now - cmp.Or(s.ignoredSince, now) }
