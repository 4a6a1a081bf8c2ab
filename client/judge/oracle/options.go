package oracle

import (
	"fmt"
	"slices"

	"paxbank/client/input/owners"
	"paxbank/client/input/setting"
)

// Options of a prediction. The zero value means Conflict order, Strict semantics, a new
// bank and no record of a run.
type Options struct {
	Order     string // "" means Conflict
	Semantics string // "" means Strict
	// Start has the initial balances that differ from the topology's.
	Start map[int64]int64
	// May has the items with several possible initial balances, and those that may
	// change during the set without any of its commands. It takes precedence over Start.
	May map[int64]Values
	// Owners says where the items are at the start; nil: in their first clusters. Ran: it also has
	// the moves of the set, as they came out in a run.
	Owners *owners.Map
	Ran    bool
	// Kept: the set continues on the bank of an earlier one. The leaders, and the states
	// of nodes without a quorum, are unknown at its start.
	Kept bool
	// Outdated are, with Kept and Lenient semantics, the nodes that lack something of Start: by item,
	// the other balances that they have, or nil if these are not known. If Outdated itself is nil,
	// this can be any node that is not live at the start.
	Outdated map[string]map[int64]int64
	// Former are the nodes that end a run of the set with a state of an earlier one. While such a node may lag, nothing is
	// predicted of it.
	Former []string
	// Down has, with Kept, what is known of the balances of nodes that are not live at the start.
	Down map[string]map[int64]int64
	// Commits are those of a run; nil: as predicted. Only Lenient semantics depends on them.
	Commits Commits
	// DiskLags: failed nodes were killed, and they do not report when their applied
	// entries are on disk. After a restart such a node may have applied any prefix of
	// its earlier state.
	DiskLags bool
	// Replaying are nodes that may rebuild their state from the log when they recover, as Raft libraries do. Until they
	// have caught up, they may show any earlier state.
	Replaying []string
	// Unsupervised: the program itself ran the set. With Lenient semantics any node may then be the first
	// leader, and a node may fail before it has applied what was committed, since nothing waits for that.
	Unsupervised bool
	// NoLockAborts: with Lenient semantics, too, no transfer is given up because of a lock.
	NoLockAborts bool
	// Leaders are the nodes that led at the start of a run. Otherwise the first live node of a cluster does.
	Leaders []string
	// FailedNodes are the nodes that each LF failed in a run, by the position of the LF
	// among the set's commands. An LF without an entry may fail any possible leader.
	FailedNodes map[int][]string
	// Open has the positions of commands that reached their deadline in a run. They may
	// have any outcome, and such a transfer may take effect at any later time or never.
	Open map[int]bool
}

func (o *Options) check() error {
	if !slices.Contains([]string{"", setting.Conflict, setting.Free, setting.Serial}, o.Order) {
		return fmt.Errorf("order %q: want %s, %s or %s", o.Order, setting.Conflict, setting.Free, setting.Serial)
	}
	if !slices.Contains([]string{"", setting.Strict, setting.Lenient}, o.Semantics) {
		return fmt.Errorf("semantics %q: want %s or %s", o.Semantics, setting.Strict, setting.Lenient)
	}
	return nil
}

// limits are the bounds of exact enumeration; see the package comment.
type limits struct {
	// worlds limits the joint balances of dependent items.
	worlds int
	// states limits the steps of one search through the orders of conflicting commands,
	// and totalStates those of all searches of a set.
	states, totalStates int
	// scenarios limits the combinations of nodes of one cluster that the LFs of a set
	// may have failed.
	scenarios int
	// runs limits the combinations of quorums of all clusters that are simulated.
	runs int
}

// defaultLimits are exact for sets of the usual size, and keep a set with thousands of
// conflicting commands below a second.
func defaultLimits() limits {
	return limits{worlds: 1024, states: 20_000, totalStates: 200_000, scenarios: 256, runs: 16}
}

const (
	// maxOrdered limits the commands in one search through orders.
	maxOrdered = 16
	// maxValues limits the balances that are listed for one item; more become a range.
	maxValues = 64
)
