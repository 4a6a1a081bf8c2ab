package gap

// gapText has the words for one kind of gap. They quote neither a test set nor a program, so students may see them.
type gapText struct {
	one, many string // what was not judged, in the singular and in the plural
	reason    string // for all readers
	staff     string // advice for those who write the description, the course or the test set
}

var gapTexts = map[Kind]gapText{
	NotRun: {
		one: "set", many: "sets",
		reason: "a set that is skipped or not reached earns no points",
	},
	ReadPattern: {
		one: "read", many: "reads",
		reason: "the answers were not looked for",
		staff:  "add `read` to the description of the console, and to its `type` if it has one",
	},
	ReadsUnanswered: {
		one: "read without an answer", many: "reads without an answer",
		reason: "a right bank may leave such a read unanswered",
		staff:  "let `read` also match what the program prints when it has no balance",
	},
	ReadsUnattributed: {
		one: "read", many: "reads",
		reason: "the answers to equal reads cannot be told apart",
		staff:  "read an item once in a set",
	},
	Replicas: {
		one: "replica", many: "replicas",
		reason: "the console did not show their balances",
		staff:  "to compare replicas, `ask` in the description needs a command that prints each server's own balances",
	},
	ReplicasDown: {
		one: "replica", many: "replicas",
		reason: "the console showed no balances of a node that was down",
	},
	Views: {
		one: "check of views", many: "checks of views",
		reason: "the program was not asked for them, or has not reported them",
		staff:  "a console needs `view` and a command in `ask`, and nodes need Inspect.Views",
	},
	Rows: {
		one: "row of the expected file", many: "rows of the expected file",
		reason: "a console shows only balances and views",
		staff:  "the others need the contract or an adapter",
	},
	Replay: {
		one: "replay", many: "replays",
		reason: "the set failed when it ran again to restore the balances for a later one, so its pass is doubtful",
		staff:  "run it with --repeat on an idle machine",
	},
	LeaderStop: {
		one: "LF", many: "LFs",
		reason: "nothing shows that it stopped a leader",
		staff:  "in grading its points wait; a console can show it with `view` and a command in `ask`",
	},
	Cancelling: {
		one: "transfer", many: "transfers",
		reason: "they cancel each other, so the balances cannot show that they ran",
		staff:  "change one amount, or add `outcome` to the description",
	},
	Moved: {
		one: "balance", many: "balances",
		reason: "the console may have moved its item to another cluster",
		staff:  "moves need the contract or an adapter",
	},
	LocalCredits: {
		one: "credit", many: "credits",
		reason: "a receiver learns of it at the next consensus",
		staff:  "add a set in which it has to spend that money",
	},
	Situation: {
		one: "situation", many: "situations",
		reason: "the bank did not reach it",
		staff:  "the set's remark names the line, and `explore` derives faults from this bank's messages",
	},
	NoEffect: {
		one: "fault", many: "faults",
		reason: "its command found no node or message to act on",
		staff:  "a role such as c1.leader names the node that is elected",
	},
	Refused: {
		one: "set of faults", many: "sets of faults",
		reason: "the bank refused the traffic that they were to meet",
	},
	Replication: {
		one: "check of replication", many: "checks of replication",
		reason: "not all messages between the nodes could be seen; let the nodes use the addresses of Configure",
	},
	Reasons: {
		one: "refusal", many: "refusals",
		reason: "after a timeout or another problem of the run, their reasons are checked only one by one",
		staff:  "repeat the set on an idle machine",
	},
	Locked: {
		one: "transfer", many: "transfers",
		reason: "locks excuse the others",
		staff:  "`min_committed` in a course file requires a share",
	},
	CrossShard: {
		one: "cross-shard transfer", many: "cross-shard transfers",
		reason: "none committed, but each may have met a locked item",
		staff:  "add a cross-shard transfer whose items no other transfer uses",
	},
	Disputed: {
		one: "item", many: "items",
		reason: "its replicas already differed after an earlier set, and that costs no more points; mend that set first",
	},
	BlockedCoordinator: {
		one: "transfer", many: "transfers",
		reason: "the coordinator did not abort when it got no vote, which the course allows",
		staff:  "without `coordinator: may-block` in the course file, that fails the set",
	},
	BlockedParticipant: {
		one: "credit", many: "credits",
		reason: "the transfer has not committed, " +
			"but the receiver's cluster cannot learn that while the sender's cluster is out of reach",
		staff: "let the sender's cluster recover before the set ends",
	},
	HeldUp: {
		one: "command", many: "commands",
		reason: "an item may have been locked by a transfer that waits for a cluster out of reach",
		staff:  "once the set lets that cluster recover, paxbank demands that the lock is released",
	},
	ExcusedLocks: {
		one: "lock", many: "locks",
		reason: "at the end of the set, a transfer that waits for a cluster out of reach may have held it",
		staff:  "once the set lets that cluster recover, paxbank demands that the lock is released",
	},
	UnseenLocks: {
		one: "release of a lock", many: "releases of locks",
		reason: "the nodes report no locks; the optional Status.locks or Inspect.Locks would show them",
	},
	Foreign: {
		one: "balance", many: "balances",
		reason: "a node lists it for an item that its cluster does not have",
	},
	States: {
		one: "node's state", many: "nodes' states",
		reason: "it is not known whether one execution gives all of these balances",
		staff:  "use a smaller set",
	},
	NotConfirmed: {
		one: "failure", many: "failures",
		reason: "it did not happen again; `explore` searches for longer",
	},
}
