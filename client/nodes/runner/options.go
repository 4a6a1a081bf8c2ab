package runner

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/nodes/running"
	"paxbank/client/nodes/schema"
	"paxbank/client/nodes/session"
	"paxbank/client/record"
	"paxbank/client/record/events"
	"paxbank/internal/links"
	pb "paxbank/proto/paxbank/v1"
)

const (
	// DefaultDeadline is the time that the bank gets to answer one command, unless Options.Deadline is set.
	DefaultDeadline = setting.DefaultDeadline
	// DefaultOutstanding is the most commands in flight at a time, unless Options.Outstanding is set.
	DefaultOutstanding = 3000
)

// Options configure a Runner. Only Nodes and Started are required.
type Options struct {
	// Nodes are the connections to the nodes of the bank.
	Nodes *session.Nodes
	// Processes is nil if paxbank cannot kill the nodes, as with --attach.
	Processes running.Killer

	// Links is the proxy through which the nodes send their messages to each other. Nil means that they talk directly.
	Links *links.Links
	// Cuts says that the run cuts or delays links, and so needs the proxy. Otherwise the runner removes the proxy if
	// the nodes cannot work with it.
	Cuts bool
	// Limits are sent to each node with Configure. They may be nil.
	Limits *pb.Limits
	// Latency is the longest time for which the proxy delays a message.
	Latency time.Duration

	// Order says which commands of a batch may run at the same time. "" means setting.Conflict.
	Order string
	// Fault says how F fails a node. "" means setting.Pause.
	Fault string
	// Deadline is the time that the bank gets to answer one command. 0 means DefaultDeadline.
	Deadline time.Duration
	// Outstanding is the most commands in flight at a time. 0 means DefaultOutstanding.
	Outstanding int

	// Lenient selects the lenient rules. Under them, a bank may elect a leader or bring a recovered node up to date only
	// when the next request arrives. So the runner sends reads while it waits for either.
	Lenient bool
	// CoordinatorMayBlock says that the course lets a coordinator wait for a vote without a time limit.
	CoordinatorMayBlock bool
	// LimitsLockAborts says that the course forbids or limits aborts at a lock. They are then not sent again.
	LimitsLockAborts bool

	// Render returns the table that a row such as PrintDB asks for, from the state at that row. It may be nil.
	Render func(now *record.Set, p testset.Print) string

	// KeepState lets each set continue with the balances that the previous set has left, without a reset.
	KeepState bool
	// KeptSets are all sets that share these balances. The transfers that the runner inserts by itself avoid their
	// items.
	KeptSets []testset.Set

	// EndsWithReset ends each set with the reset for the next one, and a look at the balances. So what a reset leaves
	// behind counts against the set that has left it. The nodes cannot be asked about a set afterwards.
	EndsWithReset bool
	// OwesReset says that these nodes replace some that got no such reset. They get it, since their files may have stayed.
	OwesReset bool

	// Started is the start of the run. All recorded times count from it.
	Started time.Time

	// Elsewhere returns a sentence if the nodes may have exchanged messages past the proxy, and otherwise "". It is
	// nil if the connections of the nodes cannot be seen.
	Elsewhere func() (why string, hasLooked bool)
	// KeepGoing runs every set to its end, even on nodes on which no set can pass. See ObstacleError.
	KeepGoing bool

	// StuckAfter is how long a bank must make no progress to count as stuck. 0 means 45 s.
	StuckAfter time.Duration
	// Hasty is for runs that look for a smaller set on which a stuck bank is still stuck. It cuts Deadline to two
	// fifths (2 s by default), sets StuckAfter to that time, and shortens the other waits. A failure in such a run
	// proves nothing.
	Hasty bool

	// TraceLimit is the most commands that a set may have to get a trace for the report. With 0, no set gets one.
	TraceLimit int
	// Schema decodes the messages between the nodes. If it is nil, the nodes are asked to describe them.
	Schema *schema.Schema

	// Events gets the steps, requests and stalls of each set. It may be nil.
	Events events.Sink
}

// withDefaults returns the options with a default in place of each value that was left out. With Hasty, it also
// shortens Deadline and StuckAfter.
func (o Options) withDefaults() Options {
	o.Order = cmp.Or(o.Order, setting.Conflict)
	o.Fault = cmp.Or(o.Fault, setting.Pause)
	o.Deadline = cmp.Or(o.Deadline, DefaultDeadline)
	o.Outstanding = cmp.Or(o.Outstanding, DefaultOutstanding)
	o.Schema = cmp.Or(o.Schema, new(schema.Schema))

	if o.Hasty {
		o.Deadline = o.Deadline * 2 / 5 // the default of 5 s becomes 2 s
		o.StuckAfter = o.Deadline
	}

	return o
}

// laterSetKeepsBalances reports whether a later set may continue with the balances that a set leaves.
func (o Options) laterSetKeepsBalances(set *testset.Set) bool {
	isLast := len(o.KeptSets) > 0 && o.KeptSets[len(o.KeptSets)-1].Number == set.Number
	return o.KeepState && !isLast
}

// validate returns an error if the order or the kind of fault is unknown, or if nodes are to be killed and cannot be.
func (o Options) validate() error {
	orders := []string{setting.Conflict, setting.Free, setting.Serial}
	if !slices.Contains(orders, o.Order) {
		return fmt.Errorf("order %q: want %s, %s or %s", o.Order, orders[0], orders[1], orders[2])
	}

	faults := []string{setting.Pause, setting.Kill, setting.Partition}
	if !slices.Contains(faults, o.Fault) {
		return fmt.Errorf("fault %q: want %s, %s or %s", o.Fault, faults[0], faults[1], faults[2])
	}

	if o.Fault == setting.Kill && o.Processes == nil {
		return errors.New("--attach cannot kill nodes, since it did not start them: use --fault pause")
	}
	return nil
}
