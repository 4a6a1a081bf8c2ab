package onconsole

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"slices"

	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// This file passes the conduct of a console from set to set. The conduct is what the program has shown so far: how it
// words a commit, whether it executes anything, and who leads. It has hashes in place of the program's text.
//
// For example, a program prints all its views, which are reports of elections, after every set. After set 2 it prints
// three, and the conduct has two of them from set 1. So only one election has happened in set 2.

// WithEarlierOutput returns a set with what its console has shown before, such as its views and leaders. It takes that
// from the last of the earlier verdicts that records it. It does not modify its argument.
func WithEarlierOutput(earlier []result.SetVerdict, set *record.Set) *record.Set {
	for _, verdict := range slices.Backward(earlier) {
		if verdict.Conduct != nil {
			return WithConduct(verdict.Conduct, set)
		}
	}
	return set
}

// WithConduct returns a copy of a set that ran on a console, with conduct attached: what the program has printed in
// earlier sets, such as its views and leaders. It returns the set itself if conduct is nil, or if the set has no
// console or has a conduct already.
func WithConduct(conduct *record.Conduct, set *record.Set) *record.Set {
	if conduct == nil || set.Console == nil || set.Console.Before != nil {
		return set
	}

	console := *set.Console
	console.Before = conduct
	withConduct := *set
	withConduct.Console = &console
	return &withConduct
}

// conductBefore returns what is remembered of the program from earlier sets: its views and leaders, how it words
// commits, and whether it executed nothing. It is empty for the first set.
func conductBefore(ev *Evidence) record.Conduct {
	return *cmp.Or(ev.Set.Console.Before, &record.Conduct{})
}

// Conduct returns what later sets need to know of the program: the views and leaders that it has printed so far, how it
// words its lines about commits, and whether it has left all balances unchanged although it had work to do.
func (ev *Evidence) Conduct() *record.Conduct {
	// Unchanged balances prove idleness only if they are wrong. If they are right, the earlier judgement stands.
	isSuspect := len(ev.Best.Refuted) > 0 || conductBefore(ev).Idle
	isIdle := isSuspect && showsNoChange(ev)

	conduct := &record.Conduct{Idle: isIdle, CommitLines: wordingsOfCommits(ev)}
	conduct.Views, conduct.Leaders = viewsAndLeadersSoFar(ev)
	return conduct
}

// showsNoChange reports whether balances were printed, and each is the one that its node began the set with.
func showsNoChange(ev *Evidence) bool {
	return len(ev.allPrinted) > 0 && lists.All(ev.allPrinted, ev.isAsAtStart)
}

func (ev *Evidence) isAsAtStart(printed record.Printed) bool {
	return printed.Balance == ev.StartBalance(printed.Item) || ev.MayBeStale(printed.Node, printed.Item, printed.Balance)
}

// Activity reports whether the program has shown a changed balance, or none although it had a transfer to execute.
func (ev *Evidence) Activity() (executed, idle bool) {
	executed = !lists.All(ev.allPrinted, ev.isAsAtStart)
	hadWork := len(ev.Best.Refuted) > 0 || len(ev.Best.committed()) > 0
	return executed, hadWork && !executed
}

// newViews returns the views that the program has printed in this set, and not already in an earlier set of the same
// bank.
func newViews(ev *Evidence) []record.View {
	if ev.isNewBank() {
		return ev.Set.Views
	}

	earlier := conductBefore(ev).Views
	return lists.Filtered(ev.Set.Views, func(view record.View) bool {
		return !slices.Contains(earlier, hashOfView(&view))
	})
}

// viewsAndLeadersSoFar returns the hashes of all views that this bank has printed, and the leaders that each cluster's
// latest views name.
func viewsAndLeadersSoFar(ev *Evidence) (views []uint32, leaders []string) {
	if !ev.isNewBank() {
		views = slices.Clone(conductBefore(ev).Views)
		leaders = slices.Clone(conductBefore(ev).Leaders)
	}

	added := newViews(ev)
	for _, view := range added { // a new view replaces the earlier leaders of its cluster
		leaders = slices.DeleteFunc(leaders, func(leader string) bool {
			namesNoCluster := view.Cluster == ""
			return namesNoCluster || view.Cluster == ev.Index.ClusterID(ev.Index.ClusterOfNode[leader])
		})
	}

	for _, view := range added {
		views = insertSorted(views, hashOfView(&view))
		if view.Leader != "" {
			leaders = lists.Including(leaders, view.Leader)
		}
	}
	return views, leaders
}

// hashOfView returns a number that identifies a view.
func hashOfView(view *record.View) uint32 {
	return hashOf(fmt.Sprintln(view.Cluster, view.Ballot, view.Leader))
}

// hashOf returns the FNV-1a hash of a text. Records store such hashes, so the function must not change.
func hashOf(text string) uint32 {
	hash := fnv.New32a()
	hash.Write([]byte(text))
	return hash.Sum32()
}

// insertSorted adds a hash to an ascending list, unless the list has it already.
func insertSorted(hashes []uint32, hash uint32) []uint32 {
	position, present := slices.BinarySearch(hashes, hash)
	if present {
		return hashes
	}
	return slices.Insert(hashes, position, hash)
}
