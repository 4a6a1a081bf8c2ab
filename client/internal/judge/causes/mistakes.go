package causes

import (
	"paxbank/client/internal/judge/sentence"
)

// mistake is a known mistake of a bank.
type mistake struct {
	// Name identifies it in summary.json. Title is its sentence for students, and rule what
	// the protocol requires.
	Name, Title, Rule string
}

const (
	undoRule    = "an aborted transfer changes no balance: what prepare changed is undone on every replica"
	onceRule    = "a request is executed once, however often it arrives and whichever node leads: keep client and timestamp with its outcome"
	bothRule    = "a committed transfer changes both balances by its amount, each exactly once"
	quorumRule  = "a transfer commits only with a majority of live nodes in every cluster involved"
	readRule    = "a read reflects every transfer that was acknowledged before the read was sent, and no undecided one"
	fundsRule   = "a transfer is committed exactly if the sender has at least its amount"
	sessionRule = "a session read reflects the transfers that its client was told are committed, and nothing older than the client has read"
	limitRule   = "a program stays within the limits that docs/reference/sandbox.md lists"
)

// Mistakes of single nodes.
var (
	crashed    = &mistake{"node-exits", "the process of a node ends by itself", "a node runs until it is stopped"}
	notStarted = &mistake{"not-started", "the nodes could not be started or reset", "Configure and Reset start a node with the initial balances"}
	hangs      = &mistake{"node-hangs", "a node answers no call any more", "a node always answers Status, also while it waits for other nodes"}
	noCall     = &mistake{"not-implemented", "the nodes do not implement all required calls yet", "docs/reference/protocol.md lists the calls that every node implements"}
	unable     = &mistake{"no-set-can-pass", "no test set can pass on these nodes yet", sentence.WorkRule}
	nothing    = &mistake{"nothing-executed", "the bank executes no command", sentence.WorkRule}
	silent     = &mistake{"no-answer", "commands are not answered in time", "a node answers every request before its deadline"}
	noState    = &mistake{"state-not-reported", "a node does not report its balances", "every node answers the calls of Inspect, also while it is disconnected"}
	broken     = &mistake{"broken-answer", "answers break the protocol", ""}
	twoSums    = &mistake{"reports-differ", "a node reports two balances for the same item", "Balance, PrintDB and reads return the same balances"}
	ignored    = &mistake{"failure-ignored", "a node that has failed or is cut off goes on working", "a node that was failed refuses all requests and takes no part in its cluster until it recovers"}
)

// What a submission's own console shows.
var (
	exits           = &mistake{"program-ends", "the program ends by itself", "a program runs until the last set was run"}
	overLimit       = &mistake{"over-limit", "the program exceeds a limit and is killed", limitRule}
	wrongPrinted    = &mistake{"wrong-balance", "balances are not what the test set gives", bothRule}
	dropped         = &mistake{"left-out-without-reason", "transfers are left out although nothing prevents them", "a transfer is left out only for a reason that the course allows: no money, no majority, or a lock held by another transfer"}
	contradicted    = &mistake{"answer-against-balances", "an answer contradicts the balances", "one execution explains all answers, reads and balances"}
	impossibleState = &mistake{"impossible-state", "a node shows balances that it cannot have had", "a node that lags or has failed keeps a state that its cluster had"}
	moneyCreated    = &mistake{"money-created", "the accounts add up to more than the bank has", bothRule}
	readRefused     = &mistake{"read-refused", "a read is refused although its cluster has a majority", "a cluster with a majority of live nodes answers reads"}

	failedEarly = &mistake{"not-executed-before-failure", "transfers before a failure were not executed",
		"F and LF take effect when every live node has executed the transfers before them"}
)

// Mistakes of consensus.
var (
	noLeader          = &mistake{"no-leader", "a cluster has no working leader", sentence.ElectionRule}
	lateLeader        = &mistake{"no-leader-in-time", "a cluster had no leader in time", "a cluster with a majority of live nodes elects a leader"}
	noNewLeader       = &mistake{"no-new-leader", "after it has lost its leader, a cluster has no new one that works", "a cluster with a majority of live nodes elects a leader"}
	notReplicated     = &mistake{"not-replicated", "transfers are answered before any majority can know of them", "a transfer is on the disks of a majority of its cluster before it is answered"}
	noMajority        = &mistake{"commit-without-majority", "a transfer is executed without a majority", quorumRule}
	readAlone         = &mistake{"read-without-majority", "reads are answered without a majority", "a read is answered only by a leader that is in contact with a majority"}
	notApplied        = &mistake{"not-applied-yet", "the nodes have entries that they have not applied yet", sentence.ReplicaRule}
	leftOut           = &mistake{"replica-left-out", "a replica lacks credits or debits of committed transfers", sentence.ReplicaRule}
	noCatchUp         = &mistake{"no-catch-up", "a recovered or reconnected node lacks the transfers that it missed", sentence.ReplicaRule}
	staysBehind       = &mistake{"replica-stays-behind", "a live replica does not catch up with its cluster", sentence.ReplicaRule}
	memoryLost        = &mistake{"state-lost", "a recovered node has lost the transfers that it had applied", "what a node has acknowledged is on its disk and survives a failure"}
	skipsCrossShard   = &mistake{"replica-skips-cross-shard", "some replicas lack the transfers between clusters", sentence.ReplicaRule}
	keepsAbortedDebit = &mistake{"replica-keeps-aborted-debit", "some replicas keep the debit of an aborted transfer", undoRule}
	executedAlone     = &mistake{"replica-executes-uncommitted", "a replica has executed a transfer that did not commit", sentence.ReplicaRule}
	replicasPart      = &mistake{"replicas-differ", "a replica has other balances than the rest of its cluster", sentence.ReplicaRule}
)

// Mistakes with money.
var (
	noAbort        = &mistake{"coordinator-does-not-abort", "the coordinator does not abort a transfer that gets no vote", sentence.RuleAbort}
	notPaidBack    = &mistake{"not-paid-back", "after an abort the sender does not get its money back", undoRule}
	undoesOthers   = &mistake{"abort-undoes-others", "an abort restores an outdated balance", undoRule}
	undoneTwice    = &mistake{"undone-too-much", "more is taken back than a failed transfer has changed", undoRule}
	creditedAnyway = &mistake{"credited-although-failed", "the receiver gets the money of a transfer that failed", undoRule}
	doneAnyway     = &mistake{"executed-although-failed", "a transfer is executed although its answer is that it failed", "an answer is the outcome that the cluster logged"}
	twice          = &mistake{"applied-twice", "a transfer is applied twice", onceRule}
	twiceResent    = &mistake{"applied-twice-after-resend", "a transfer that was sent again is applied twice", onceRule}
	twiceReplayed  = &mistake{"applied-twice-after-recovery", "after a failure, transfers are applied a second time", onceRule}
	lost           = &mistake{"acknowledged-and-lost", "a committed transfer is missing from the balances", bothRule}
	swapped        = &mistake{"swapped", "sender and receiver are swapped", bothRule}
	wrongSign      = &mistake{"wrong-sign", "a transfer changes one of its balances in the wrong direction", bothRule}
	notCredited    = &mistake{"not-credited", "the receiver of a committed transfer ends without the credit", bothRule}
	notDebited     = &mistake{"not-debited", "the sender of a committed transfer ends without the debit", bothRule}
	debitedTwice   = &mistake{"debited-twice", "the sender pays twice", bothRule}
	creditedTwice  = &mistake{"credited-twice", "the receiver gets the money twice", bothRule}
	wrongBalance   = &mistake{"wrong-balance", "balances do not match the committed transfers", bothRule}
	wrongItem      = &mistake{"wrong-item", "transfers change items that they do not name", bothRule}
	foreignItem    = &mistake{"foreign-item", "a cluster executes transfers on items of another cluster", "each item belongs to one cluster, and only that cluster changes its balance"}
	notReset       = &mistake{NotReset, "items that no transfer names are wrong, as after an incomplete reset", "Reset gives every item its initial balance, on every node"}
	wrongStart     = &mistake{"wrong-initial-balance", "items are off by the same amount, as with a wrong initial balance", "the topology of Configure contains the initial balances"}
)

// Mistakes with items that move.
var (
	noShards       = &mistake{"moves-not-offered", "the bank does not offer to move items", sentence.RuleShards}
	notMoved       = &mistake{"item-not-moved", "items do not move although nothing prevents it", sentence.RuleMoves}
	inTwoClusters  = &mistake{"item-in-two-clusters", "an item that has moved is also in its old cluster", sentence.RuleOneOwner}
	lostOnMove     = &mistake{"balance-lost-by-move", "an item that has moved has lost its earlier balance", "an item has the same balance before and after a move"}
	impossiblePlan = &mistake{"impossible-plan", "PrintReshard plans moves that are not possible", sentence.RulePlan}
	worsePlan      = &mistake{"worse-plan", "the plan of PrintReshard makes more transfers cross-shard", sentence.RuleWorth}
	unevenPlan     = &mistake{"uneven-plan", "the plan of PrintReshard gives a cluster too many items", sentence.RuleEven}
)

// Mistakes in answers.
var (
	overdraft     = &mistake{"overdraft", "a sender pays more than it has", fundsRule}
	refusesAll    = &mistake{"refuses-whole-balance", "a sender cannot spend its whole balance", fundsRule}
	refusesFunded = &mistake{"refused-although-funded", "transfers are refused although the sender has enough", fundsRule}
	invalidDone   = &mistake{"invalid-executed", "an invalid transfer is executed", "an invalid command is never executed"}
	validRefused  = &mistake{"valid-refused", "valid commands are answered as invalid", "invalid is returned only for invalid commands"}
	staleRead     = &mistake{"stale-read", "a read misses transfers that were acknowledged before", readRule}
	staleLeader   = &mistake{"stale-read-after-leader-change", "after a change of leader, reads return old balances", readRule}
	dirtyRead     = &mistake{"read-of-uncommitted", "a read shows a transfer that did not commit", readRule}
	missesOwn     = &mistake{"session-misses-own-transfer", "a session read misses a transfer of the same client", sessionRule}
	wentBackwards = &mistake{"read-went-backwards", "a session read returns an older balance than the client has read before", sessionRule}
	outdated      = &mistake{"outdated-replica", "an eventual read returns a balance from before the last fault command", "at a fault command all live replicas have applied everything; later reads return nothing older"}
	eventualAlone = &mistake{"eventual-read-refused", "eventual reads are refused without a majority", "any live node answers an eventual read with what it has applied"}
	readOrder     = &mistake{"reads-contradict", "no sequence of balances explains the reads of an item", ""}
	wrongRead     = &mistake{"wrong-read", "reads return wrong balances", readRule}
	locked        = &mistake{"lock-not-released", "a lock is never released", "commit and abort release the locks of a transfer on every replica"}
	unread        = &mistake{"reads-unanswered", "items cannot be read at the end of the set", "a cluster with a majority of live nodes answers reads"}
	leftBehind    = &mistake{"left-behind", "finished transfers leave records behind", "commit and abort delete undo records and prepared state"}
	firstNode     = &mistake{"first-node-asked", "transfers into a cluster fail once it has lost its first node", "a coordinator finds the leader of the other cluster, whichever node that is"}
	noReason      = &mistake{"aborted-without-reason", "transfers are aborted although nothing prevents them", sentence.WorkRule}
	unavailable   = &mistake{"unavailable-with-majority", "a cluster refuses to work although it has a majority", sentence.WorkRule}
	wrongWord     = &mistake{"wrong-outcome", "a transfer that fails is answered with another reason", "the outcome names the reason why a transfer did not happen"}
	expectedFile  = &mistake{"expected-file", "a result differs from its row in the expected file", ""}
	tooSlow       = &mistake{"too-slow", "the bank is slower than the expected file demands", ""}
	notSettled    = &mistake{"not-settled", "no verdict: what was seen neither confirms nor refutes the results", ""}
	fewCommitted  = &mistake{"too-few-committed", "too few transfers commit under contention", "a transfer that meets a lock waits or is tried again"}
	noOrder       = &mistake{"no-serial-order", "the answers contradict each other", "one serial order that respects real time explains all answers"}
)

// Mistakes that show only when something fails in the middle of a transfer.
var (
	earlyVote = &mistake{"vote-before-majority", "a participant votes before a majority has its prepare",
		"a participant votes yes only when its prepare is chosen"}
	missingVote = &mistake{"commit-without-vote", "a coordinator commits without the participant's yes",
		"a coordinator commits only after the participant has voted yes; no answer is a no"}
	notUndone   = &mistake{"abort-not-undone", "an abort does not undo the prepare", undoRule}
	earlyAnswer = &mistake{"answer-before-majority", "a transfer is answered before a majority has its commit",
		"the client is told committed only when the commit is chosen"}
	earlyCommit = &mistake{"commit-before-decision", "the participant commits what the coordinator's cluster has not decided",
		"a coordinator sends its decision only when it is chosen, and a participant never decides by itself"}
	lostByLeader = &mistake{"lost-by-new-leader", "a new leader loses a committed transfer",
		"a new leader keeps, at every index, the value with the highest ballot that any node of its majority has accepted"}
	halfDone = &mistake{"decisions-differ", "the coordinator has committed a transfer that the participant lacks",
		"a decision never changes, and a prepared participant keeps its prepare until it learns the decision"}
	deposedRead = &mistake{"read-by-deposed-leader", "a leader that is cut off answers reads with old balances",
		"a leader confirms with a majority that it still leads before it answers a read"}
	blocked = &mistake{"never-finished", "a transfer between clusters is never finished",
		sentence.RuleFinish}
)

// NotReset is the name of the cause that needs the sets before: alone such a set passes.
const NotReset = "not-reset"

// wrongRow is the title of expectedFile if no correct bank meets the row.
const wrongRow = "a row of the expected file is wrong"
