// Package runner executes the sets of a test set on the nodes of a bank, and records what happened. It does not decide
// whether a set has passed: package judge does that, from the record.
//
//	r, err := runner.New(runner.Options{Nodes: nodes, …})
//	result, err := r.RunSet(ctx, set) // result is a record.Set; an error means that the nodes cannot be used
//
// Begin with RunSet in runner.go. The scenarios in laws/testdata show each call that the nodes get.
//
// # Terms
//
//   - A set is a list of commands: transfers, reads, moves of items, and fault commands. A row such as PrintDB between
//     them asks for a table of the state at that point.
//   - The fault commands are F (fail a node), R (recover it), LF (fail the leaders), P (cut links) and H (heal them).
//     Before each one, all earlier commands have ended, and the runner waits until the nodes are idle. So it is known
//     which balances a failed node has stored.
//   - To disconnect a node is to call its SetLive(false), and to connect it is to call SetLive(true).
//   - The record has one entry in Calls for each transfer, read and move, with its outcome.
//   - A batch is the commands between two fault commands. They run concurrently, as far as the order allows.
//   - A mid-flight set also has commands such as Start, Hold and Kill, which hit the bank while a transfer is under
//     way.
//   - A problem is an entry of the record that says why the set did not run as written, such as a wait that timed out.
//     Two marks tell the judge that the bank may only have been slow. Inconclusive: the wait was too short to tell.
//     Disturbed: even a long wait could not tell, because the machine was busy or the bank still made progress.
//   - A stuck check follows a timeout. It goes on trying until 45 s after the last progress, to tell a bank that is
//     stuck from one that is slow. The record has that time in the field Watched.
//   - A stall is a time in which the bank owes something and makes no progress. Its facts decide nothing.
//   - A set is lost once the bank is stuck or a node has crashed. It has no points left, so it ends early.
//   - Under the strict rules, a bank must elect leaders and bring recovered nodes up to date by itself. Under the
//     lenient rules (Options.Lenient), it may wait for the next request. The runner then sends reads as prompts.
//   - An adapter is a program in front of a student's node that translates paxbank's calls. It gets a live list: the list
//     of live nodes. A stand-in is a node whose adapter passes transfers on although that node does not lead.
//   - A contact node is the node of a cluster that clients ask first, if the test set names one.
//   - A node is live unless the set has failed it. A live node is responsive unless it has crashed or gave no status
//     during a whole wait. A live node may be behind, from the moment at which it comes back until its cluster commits
//     the next transfer.
//   - A shrinking run (Options.Hasty) tries ever smaller parts of a set that got the bank stuck, with short waits.
//   - A cluster is named by its position in the topology (an int), and a node by its id (a string).
//
// # Parts
//
// The runner consists of small parts. Each owns its state, and has the other parts that it needs as fields. A part uses
// only parts that stand above it in this list, except that nodeStates gets one function of the proxy, and stallWatcher
// one of stuckChecker. parts.go connects them.
//
// These last for the whole run:
//
//	bankTraits      what is known about the kind of bank: lenient rules, behind an adapter, started by paxbank
//	nodeStates      which nodes are live, killed, frozen or cut off, and which clusters have a majority
//	itemLocations   which cluster has each item
//	lockAccount     which transfers may still hold a lock
//	hiddenLoans     paxbank's own transfers that the records leave out
//	proxy           whether the nodes talk to each other through paxbank's proxy
//	nodeControl     the calls that configure, connect and query the nodes
//
// These last for one set:
//
//	waitLimits        how long a wait may last; waits.go lists every wait
//	setLoss           whether the set is lost, which ends its waits
//	stallWatcher      asks package stall about the open waits, and gathers the facts of a stall
//	recorder          adds events and problems to the record
//	tracer            fetches the events that the nodes record, for the diagram in the report
//	liveListSender    tells the adapters which nodes are live
//	electionPrompter  makes a bank elect a leader, if it does so only on a request
//	failoverTimer     measures for how long a cluster is without a leader
//	poller            polls the nodes until a condition holds
//	leaderWaiter      waits for leaders
//	stuckChecker      confirms that a bank is stuck
//	resolver          learns the outcomes that a timeout has left unknown
//	refusalRule       decides whether a refused command is sent again
//	sender            sends one command, and sends it again if it had no effect
//	idleWaiter        waits until the nodes are idle, and until a recovered node has caught up
//	lockChecker       shows that the locks which were excused are gone
//	batchRunner       runs a batch
//	faultRunner       executes the fault commands
//	starter           resets the bank for a set, and waits for its leaders
//	auditor           reads the balances back through the bank
//	collector         asks each node for its balances, its log and its counters
//	midflightRunner   runs a mid-flight set, with the parts above and those in midflight_*.go
//
// # Locks and waits
//
// A transfer excuses only commands that ended after it began, and no longer its sender once a later transfer from that
// item has committed. A count of 0 locks looks like a missing count, so the runner polls the status during the first
// transfers after a reset, until it has seen a lock. It sends no transfer of its own to test a lock if the run has a
// PrintReshard, no item is unused, or a transfer of the item has an unknown outcome.
//
// The time limit of every wait starts again whenever the bank gets nearer to what is awaited:
//
//   - a node stores or applies an entry that its cluster had when the wait began;
//   - a node has fewer locks and unfinished transfers than before;
//   - the bank commits another transfer of the set;
//   - during a stuck check, a node applies further entries that can be the backlog of requests without a result.
package runner
