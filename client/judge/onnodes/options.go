package onnodes

import (
	"maps"
	"math"
	"slices"

	"paxbank/client/input/faults"
	"paxbank/client/input/setting"
	"paxbank/client/judge/oracle"
	"paxbank/client/record"
)

// The oracle predicts, from the commands of a test set alone, which results a correct bank may give. Some things are
// not in the commands, such as which node led when the command LF stopped the leader. This file takes them from the
// record of the run.

// OracleOptions returns what the oracle has to know of how the set was run: the rules, the balances at the start, who
// led, and which nodes LF has stopped. It allows for no timeouts.
func (ev *Evidence) OracleOptions() oracle.Options {
	set := ev.Set
	options := oracle.Options{
		Order:        set.Order,
		Semantics:    set.Semantics,
		NoLockAborts: set.Rules.NoLockAborts,

		// These say what earlier sets have left, if balances are kept from set to set.
		Kept:   set.StartBalances != nil,
		Start:  set.StartBalances,
		May:    uncertainStartBalances(set),
		Down:   set.Down,                              // the balances of the nodes that begin the set down
		Former: slices.Collect(maps.Keys(set.Former)), // the nodes that end it with a state of an earlier set

		// These say what the run has shown.
		Ran:         true,
		Owners:      ev.Index.Owners,
		Leaders:     set.Leaders,
		FailedNodes: failedLeaders(set),
		DiskLags:    set.Fault == setting.Kill && !set.IdleReported, // a killed node may lose its last writes
	}

	if ev.Index.Lenient() {
		// The lenient rules let a node that has missed entries lag until its cluster commits again.
		options.Outdated = set.Outdated
		options.Commits = ev.commits
		// A node that has recovered may apply nothing until a leader tells it which entries of its log are committed.
		options.Replaying = ev.Index.NodesWhere(func(node *record.Node) bool { return node.AppliedIndex == 0 })
	}
	return options
}

// uncertainStartBalances returns the range of balances for each item that an undecided transfer of an earlier set may
// still change. If item 1 begins with 10 and (1, 2, 3) is undecided, its range is 7 to 13.
func uncertainStartBalances(set *record.Set) map[int64]oracle.Values {
	ranges := map[int64]oracle.Values{}
	for _, change := range carriedChanges(set) {
		possible, known := ranges[change.item]
		if !known {
			start := set.StartBalance(change.item)
			possible = oracle.Values{Lo: start, Hi: start}
		}

		lowest := max(possible.Lo+min(change.amount, 0), 0)
		highest := possible.Hi + max(change.amount, 0)
		if overflowed := highest < possible.Hi; overflowed {
			highest = math.MaxInt64
		}
		ranges[change.item] = oracle.Values{Lo: lowest, Hi: highest}
	}
	return ranges
}

// failedLeaders returns the nodes that each executed LF has stopped, by the position of the LF among the commands.
func failedLeaders(set *record.Set) map[int][]string {
	stopped := map[int][]string{}
	for command, event := range set.Executed() {
		if faults.Does(event.CommandKind(), faults.AtLeader) {
			stopped[command] = event.Nodes
		}
	}
	return stopped
}
