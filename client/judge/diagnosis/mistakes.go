package diagnosis

import (
	"paxbank/client/input/outcome"
	"paxbank/client/judge/result"
)

// mistake is a known bug of banks, with the words in which a report names it. Mistakes are compared by address, since
// two wordings may share a name. This file is their catalogue; the code that detects them is in the other files.
type mistake struct {
	name        string // identifies it in summary.json, so it never changes its meaning
	title       string // says it in one sentence, for students
	requirement string // says what the protocol requires
}

// The requirements of the protocol that several mistakes break.
const (
	undoRule = "an aborted transfer changes no balance: what prepare changed is undone on every replica"
	onceRule = "a request is executed once, however often it arrives and whichever node " +
		"leads: keep client and timestamp with its outcome"
	bothRule    = "a committed transfer changes both balances by its amount, each exactly once"
	quorumRule  = "a transfer commits only with a majority of live nodes in every cluster involved"
	readRule    = "a read reflects every transfer that was acknowledged before the read was sent, and no undecided one"
	fundsRule   = "a transfer is committed exactly if the sender has at least its amount"
	sessionRule = "a session read reflects the transfers that its client was told are " +
		"committed, and nothing older than the client has read"
	limitRule = "a program stays within the limits that docs/reference/sandbox.md lists"
)

// Mistakes of single nodes.
var (
	nodeExits = &mistake{
		name:        "node-exits",
		title:       "the process of a node ends by itself",
		requirement: "a node runs until it is stopped",
	}
	notStarted = &mistake{
		name:        "not-started",
		title:       "the nodes could not be started or reset",
		requirement: "Configure and Reset start a node with the initial balances",
	}
	nodeHangs = &mistake{
		name:        "node-hangs",
		title:       "a node answers no call any more",
		requirement: "a node always answers Status, also while it waits for other nodes",
	}
	notImplemented = &mistake{
		name:        "not-implemented",
		title:       "the nodes do not implement all required calls yet",
		requirement: "docs/reference/protocol.md lists the calls that every node implements",
	}
	noSetCanPass = &mistake{
		name:        "no-set-can-pass",
		title:       "no test set can pass on these nodes yet",
		requirement: result.WorkRule,
	}
	noAnswer = &mistake{
		name:        "no-answer",
		title:       "commands are not answered in time",
		requirement: "a node answers every request before its deadline",
	}
	stateNotReported = &mistake{
		name:        "state-not-reported",
		title:       "a node does not report its balances",
		requirement: "every node answers the calls of Inspect, also while it is disconnected",
	}
	brokenAnswer = &mistake{
		name:  "broken-answer",
		title: "answers break the protocol",
	}
	reportsDiffer = &mistake{
		name:        "reports-differ",
		title:       "a node reports two balances for the same item",
		requirement: "Balance, PrintDB and reads return the same balances",
	}
	resetFails = &mistake{
		name:        "reset-fails",
		title:       "a reset does not restore the initial balances",
		requirement: outcome.RuleReset,
	}
	failureIgnored = &mistake{
		name:        "failure-ignored",
		title:       "a node that has failed or is cut off goes on working",
		requirement: "a node that was failed refuses all requests and takes no part in its cluster until it recovers",
	}
)

// What a submission's own console shows.
var (
	programEnds = &mistake{
		name:        "program-ends",
		title:       "the program ends by itself",
		requirement: "a program runs until the last set was run",
	}
	overLimit = &mistake{
		name:        "over-limit",
		title:       "the program exceeds a limit and is killed",
		requirement: limitRule,
	}
	// This has the name of wrongBalance, but compares with the test set instead of with the bank's own answers.
	unpredictedBalance = &mistake{
		name:        "wrong-balance",
		title:       "balances are not what the test set gives",
		requirement: bothRule,
	}
	leftOutWithoutReason = &mistake{
		name:  "left-out-without-reason",
		title: "transfers are left out although nothing prevents them",
		requirement: "a transfer is left out only for a reason that the course allows: no money, " +
			"no majority, or a lock held by another transfer",
	}
	answerAgainstBalances = &mistake{
		name:        "answer-against-balances",
		title:       "an answer contradicts the balances",
		requirement: "one execution explains all answers, reads and balances",
	}
	impossibleState = &mistake{
		name:        "impossible-state",
		title:       "a node shows balances that it cannot have had",
		requirement: "a node that lags or has failed keeps a state that its cluster had",
	}
	moneyCreated = &mistake{
		name:        "money-created",
		title:       "the accounts add up to more than the bank has",
		requirement: bothRule,
	}
	readRefused = &mistake{
		name:        "read-refused",
		title:       "a read is refused although its cluster has a majority",
		requirement: "a cluster with a majority of live nodes answers reads",
	}

	notExecutedBeforeFailure = &mistake{
		name:        "not-executed-before-failure",
		title:       "transfers before a failure were not executed",
		requirement: "F and LF take effect when every live node has executed the transfers before them",
	}
)

// Mistakes of consensus.
var (
	noLeader = &mistake{
		name:        "no-leader",
		title:       "a cluster has no working leader",
		requirement: result.ElectionRule,
	}
	lateLeader = &mistake{
		name:        "no-leader-in-time",
		title:       "a cluster had no leader in time",
		requirement: "a cluster with a majority of live nodes elects a leader",
	}
	noNewLeader = &mistake{
		name:        "no-new-leader",
		title:       "after it has lost its leader, a cluster has no new one that works",
		requirement: "a cluster with a majority of live nodes elects a leader",
	}
	notReplicated = &mistake{
		name:        "not-replicated",
		title:       "transfers are answered before any majority can know of them",
		requirement: "a transfer is on the disks of a majority of its cluster before it is answered",
	}
	commitWithoutMajority = &mistake{
		name:        "commit-without-majority",
		title:       "a transfer is executed without a majority",
		requirement: quorumRule,
	}
	readWithoutMajority = &mistake{
		name:        "read-without-majority",
		title:       "reads are answered without a majority",
		requirement: "a read is answered only by a leader that is in contact with a majority",
	}
	replicaLeftOut = &mistake{
		name:        "replica-left-out",
		title:       "a replica lacks credits or debits of committed transfers",
		requirement: result.ReplicaRule,
	}
	noCatchUp = &mistake{
		name:        "no-catch-up",
		title:       "a recovered or reconnected node lacks the transfers that it missed",
		requirement: result.ReplicaRule,
	}
	staysBehind = &mistake{
		name:        "replica-stays-behind",
		title:       "a live replica does not catch up with its cluster",
		requirement: result.ReplicaRule,
	}
	stateLost = &mistake{
		name:        "state-lost",
		title:       "a recovered node has lost the transfers that it had applied",
		requirement: "what a node has acknowledged is on its disk and survives a failure",
	}
	skipsCrossShard = &mistake{
		name:        "replica-skips-cross-shard",
		title:       "some replicas lack the transfers between clusters",
		requirement: result.ReplicaRule,
	}
	keepsAbortedDebit = &mistake{
		name:        "replica-keeps-aborted-debit",
		title:       "some replicas keep the debit of an aborted transfer",
		requirement: undoRule,
	}
	executesUncommitted = &mistake{
		name:        "replica-executes-uncommitted",
		title:       "a replica has executed a transfer that did not commit",
		requirement: result.ReplicaRule,
	}
	replicasDiffer = &mistake{
		name:        "replicas-differ",
		title:       "a replica has other balances than the rest of its cluster",
		requirement: result.ReplicaRule,
	}
)

// Mistakes with money.
var (
	noAbort = &mistake{
		name:        "coordinator-does-not-abort",
		title:       "the coordinator does not abort a transfer that gets no vote",
		requirement: result.RuleAbort,
	}
	abortNotShown = &mistake{
		name:        "abort-not-shown",
		title:       "paxbank cannot see whether the coordinator has aborted",
		requirement: result.RuleAbort,
	}
	ownTransferWentWrong = &mistake{
		name:        "own-transfer-went-wrong",
		title:       "a transfer within a cluster leaves wrong balances",
		requirement: bothRule,
	}
	notPaidBack = &mistake{
		name:        "not-paid-back",
		title:       "after an abort the sender does not get its money back",
		requirement: undoRule,
	}
	undoesOthers = &mistake{
		name:        "abort-undoes-others",
		title:       "an abort restores an outdated balance",
		requirement: undoRule,
	}
	undoneTwice = &mistake{
		name:        "undone-too-much",
		title:       "more is taken back than a failed transfer has changed",
		requirement: undoRule,
	}
	creditedAlthoughFailed = &mistake{
		name:        "credited-although-failed",
		title:       "the receiver gets the money of a transfer that failed",
		requirement: undoRule,
	}
	executedAlthoughFailed = &mistake{
		name:        "executed-although-failed",
		title:       "a transfer is executed although its answer is that it failed",
		requirement: "an answer is the outcome that the cluster logged",
	}
	appliedTwice = &mistake{
		name:        "applied-twice",
		title:       "a transfer is applied twice",
		requirement: onceRule,
	}
	twiceAfterResend = &mistake{
		name:        "applied-twice-after-resend",
		title:       "a transfer that was sent again is applied twice",
		requirement: onceRule,
	}
	twiceAfterRecovery = &mistake{
		name:        "applied-twice-after-recovery",
		title:       "after a failure, transfers are applied a second time",
		requirement: onceRule,
	}
	commitLost = &mistake{
		name:        "acknowledged-and-lost",
		title:       "a committed transfer is missing from the balances",
		requirement: bothRule,
	}
	swapped = &mistake{
		name:        "swapped",
		title:       "sender and receiver are swapped",
		requirement: bothRule,
	}
	wrongSign = &mistake{
		name:        "wrong-sign",
		title:       "a transfer changes one of its balances in the wrong direction",
		requirement: bothRule,
	}
	notCredited = &mistake{
		name:        "not-credited",
		title:       "the receiver of a committed transfer ends without the credit",
		requirement: bothRule,
	}
	notDebited = &mistake{
		name:        "not-debited",
		title:       "the sender of a committed transfer ends without the debit",
		requirement: bothRule,
	}
	debitedTwice = &mistake{
		name:        "debited-twice",
		title:       "the sender pays twice",
		requirement: bothRule,
	}
	creditedTwice = &mistake{
		name:        "credited-twice",
		title:       "the receiver gets the money twice",
		requirement: bothRule,
	}
	wrongBalance = &mistake{
		name:        "wrong-balance",
		title:       "balances do not match the committed transfers",
		requirement: bothRule,
	}
	wrongItem = &mistake{
		name:        "wrong-item",
		title:       "transfers change items that they do not name",
		requirement: bothRule,
	}
	foreignItem = &mistake{
		name:        "foreign-item",
		title:       "a cluster executes transfers on items of another cluster",
		requirement: "each item belongs to one cluster, and only that cluster changes its balance",
	}
	notReset = &mistake{
		name:        NotReset,
		title:       "items that no transfer names are wrong, as after an incomplete reset",
		requirement: outcome.RuleReset,
	}
	wrongInitialBalance = &mistake{
		name:        "wrong-initial-balance",
		title:       "items are off by the same amount, as with a wrong initial balance",
		requirement: "the topology of Configure contains the initial balances",
	}
)

// Mistakes that the sets before have a part in.
var (
	leftByEarlierSet = &mistake{
		name:        NotReset,
		title:       "the reset leaves balances of an earlier set",
		requirement: notReset.requirement,
	}
	wrongSinceEarlierSet = &mistake{
		name:        replicasDiffer.name,
		title:       "a replica still has the wrong balances of an earlier set",
		requirement: replicasDiffer.requirement,
	}
)

// Mistakes with items that move.
var (
	noShards = &mistake{
		name:        "moves-not-offered",
		title:       "the bank does not offer to move items",
		requirement: result.RuleShards,
	}
	notMoved = &mistake{
		name:        "item-not-moved",
		title:       "items do not move although nothing prevents it",
		requirement: result.RuleMoves,
	}
	inTwoClusters = &mistake{
		name:        "item-in-two-clusters",
		title:       "an item that has moved is also in its old cluster",
		requirement: result.RuleOneOwner,
	}
	lostOnMove = &mistake{
		name:        "balance-lost-by-move",
		title:       "an item that has moved has lost its earlier balance",
		requirement: "an item has the same balance before and after a move",
	}
	impossiblePlan = &mistake{
		name:        "impossible-plan",
		title:       "PrintReshard plans moves that are not possible",
		requirement: result.RulePlan,
	}
	worsePlan = &mistake{
		name:        "worse-plan",
		title:       "the plan of PrintReshard makes more transfers cross-shard",
		requirement: result.RuleWorth,
	}
	unevenPlan = &mistake{
		name:        "uneven-plan",
		title:       "the plan of PrintReshard gives a cluster too many items",
		requirement: result.RuleEven,
	}
)

// Mistakes in answers.
var (
	overdraft = &mistake{
		name:        "overdraft",
		title:       "a sender pays more than it has",
		requirement: fundsRule,
	}
	refusesWholeBalance = &mistake{
		name:        "refuses-whole-balance",
		title:       "a sender cannot spend its whole balance",
		requirement: fundsRule,
	}
	refusesFunded = &mistake{
		name:        "refused-although-funded",
		title:       "transfers are refused although the sender has enough",
		requirement: fundsRule,
	}
	invalidExecuted = &mistake{
		name:        "invalid-executed",
		title:       "an invalid transfer is executed",
		requirement: "an invalid command is never executed",
	}
	validRefused = &mistake{
		name:        "valid-refused",
		title:       "valid commands are answered as invalid",
		requirement: "invalid is returned only for invalid commands",
	}
	staleRead = &mistake{
		name:        "stale-read",
		title:       "a read misses transfers that were acknowledged before",
		requirement: readRule,
	}
	staleLeader = &mistake{
		name:        "stale-read-after-leader-change",
		title:       "after a change of leader, reads return old balances",
		requirement: readRule,
	}
	dirtyRead = &mistake{
		name:        "read-of-uncommitted",
		title:       "a read shows a transfer that did not commit",
		requirement: readRule,
	}
	missesOwnTransfer = &mistake{
		name:        "session-misses-own-transfer",
		title:       "a session read misses a transfer of the same client",
		requirement: sessionRule,
	}
	wentBackwards = &mistake{
		name:        "read-went-backwards",
		title:       "a session read returns an older balance than the client has read before",
		requirement: sessionRule,
	}
	outdatedReplica = &mistake{
		name:        "outdated-replica",
		title:       "an eventual read returns a balance from before the last fault command",
		requirement: "at a fault command all live replicas have applied everything; later reads return nothing older",
	}
	eventualReadRefused = &mistake{
		name:        "eventual-read-refused",
		title:       "eventual reads are refused without a majority",
		requirement: "any live node answers an eventual read with what it has applied",
	}
	readsContradict = &mistake{
		name:  "reads-contradict",
		title: "no sequence of balances explains the reads of an item",
	}
	wrongRead = &mistake{
		name:        "wrong-read",
		title:       "reads return wrong balances",
		requirement: readRule,
	}
	lockNotReleased = &mistake{
		name:        "lock-not-released",
		title:       "a lock is never released",
		requirement: "commit and abort release the locks of a transfer on every replica",
	}
	readsUnanswered = &mistake{
		name:        "reads-unanswered",
		title:       "items cannot be read at the end of the set",
		requirement: "a cluster with a majority of live nodes answers reads",
	}
	leftBehind = &mistake{
		name:        "left-behind",
		title:       "finished transfers leave records behind",
		requirement: "commit and abort delete undo records and prepared state",
	}
	asksOnlyFirstNode = &mistake{
		name:        "first-node-asked",
		title:       "transfers into a cluster fail once it has lost its first node",
		requirement: "a coordinator finds the leader of the other cluster, whichever node that is",
	}
	abortedWithoutReason = &mistake{
		name:        "aborted-without-reason",
		title:       "transfers are aborted although nothing prevents them",
		requirement: result.WorkRule,
	}
	unavailableWithMajority = &mistake{
		name:        "unavailable-with-majority",
		title:       "a cluster refuses to work although it has a majority",
		requirement: result.WorkRule,
	}
	wrongOutcome = &mistake{
		name:        "wrong-outcome",
		title:       "a transfer that fails is answered with another reason",
		requirement: "the outcome names the reason why a transfer did not happen",
	}
	expectedFile = &mistake{
		name:  "expected-file",
		title: "a result differs from its row in the expected file",
	}
	tooSlow = &mistake{
		name:  "too-slow",
		title: "the bank is slower than the expected file demands",
	}
	notSettled = &mistake{
		name:  "not-settled",
		title: "not judged",
	}
	fewCommitted = &mistake{
		name:        "too-few-committed",
		title:       "too few transfers commit under contention",
		requirement: "a transfer that meets a lock waits or is tried again",
	}
	noSerialOrder = &mistake{
		name:        "no-serial-order",
		title:       "the answers contradict each other",
		requirement: "one serial order that respects real time explains all answers",
	}
)

// Mistakes that show only when something fails in the middle of a transfer.
var (
	earlyVote = &mistake{
		name:        "vote-before-majority",
		title:       "a participant votes before a majority has its prepare",
		requirement: "a participant votes yes only when its prepare is chosen",
	}
	missingVote = &mistake{
		name:        "commit-without-vote",
		title:       "a coordinator commits without the participant's yes",
		requirement: "a coordinator commits only after the participant has voted yes; no answer is a no",
	}
	notUndone = &mistake{
		name:        "abort-not-undone",
		title:       "an abort does not undo the prepare",
		requirement: undoRule,
	}
	earlyAnswer = &mistake{
		name:        "answer-before-majority",
		title:       "a transfer is answered before a majority has its commit",
		requirement: "the client is told committed only when the commit is chosen",
	}
	earlyCommit = &mistake{
		name:  "commit-before-decision",
		title: "the participant commits what the coordinator's cluster has not decided",
		requirement: "a coordinator sends its decision only when it is chosen, " +
			"and a participant never decides by itself",
	}
	lostByLeader = &mistake{
		name:  "lost-by-new-leader",
		title: "a new leader loses a committed transfer",
		requirement: "a new leader keeps, at every index, the value with the highest ballot that " +
			"any node of its majority has accepted",
	}
	decisionsDiffer = &mistake{
		name:  "decisions-differ",
		title: "the coordinator has committed a transfer that the participant lacks",
		requirement: "a decision never changes, " +
			"and a prepared participant keeps its prepare until it learns the decision",
	}
	deposedRead = &mistake{
		name:        "read-by-deposed-leader",
		title:       "a leader that is cut off answers reads with old balances",
		requirement: "a leader confirms with a majority that it still leads before it answers a read",
	}
	neverFinished = &mistake{
		name:        "never-finished",
		title:       "a transfer between clusters is never finished",
		requirement: result.RuleFinish,
	}
)

// NotReset is the name of the cause that needs the sets before: alone such a set passes.
const NotReset = "not-reset"

// otherChecks stands for whatever no known mistake explains.
var otherChecks = &mistake{name: "other", title: "other checks do not pass"}
