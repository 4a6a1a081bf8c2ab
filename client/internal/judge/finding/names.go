package finding

// The rules that wrong balances break.
const (
	RulePrinted  = "a transfer is committed exactly if its sender has the money; then it changes both balances by its amount, once"
	ruleReplicas = "a live replica has applied everything that its cluster committed, and a failed node keeps its state"
)

// CheckRules is the name of the check that says that a set cannot be judged under the rules of its course.
const CheckRules = "rules"

// The checks that only sets with mid-flight commands have.
const (
	// CheckSituation passes in any case. It is a remark if the situation was not reached.
	CheckSituation = "situation"
	// CheckProgress is about the commands that no fault hindered.
	CheckProgress = "progress"
)

// The rules of moving items.
const (
	RuleOneOwner = "an item belongs to one cluster: the old one forgets it when it has moved"
	RulePlan     = "a plan names each item once, with its present cluster and another one"
	RuleWorth    = "a plan leaves no more transfers cross-shard than before"
	RuleEven     = "a plan gives no cluster more than 110 % of the average number of items, unless one has as many already"
	RuleMoves    = "an item moves if both clusters have a majority"
	RuleShards   = "PrintReshard and M need the service Shards of docs/protocol.md" // exported, so the old path stays and leads on
)

// RuleCatchUp is the rule of a replica that differs from another which has applied more entries.
const RuleCatchUp = "a live node must catch up"

const stateRule = "every node shows a state that it could have reached in one execution of the set"

// MaxNamed limits the items or transfers in a sentence.
const MaxNamed = 6

// CheckWitness is the name of the checks that show a witness, or a group of items that has none.
const CheckWitness = "witness"

// Unsettled is the field Actual of a CheckWitness whose search reached its limit.
const Unsettled = "not settled"

// OneExecution is what the checks of witnesses and states want.
const OneExecution = "one execution that explains all"

// Why a group of items has no witness: the field Actual of a failed CheckWitness.
const (
	ReplicasDiffer  = "replicas that differ"
	WrongTotal      = "money made or lost"
	WrongBalances   = "impossible balances"
	WrongLag        = "a state that a node never had"
	WrongAnswer     = "an answer against the balances"
	WithoutMajority = "a commit without a majority"
	WithoutReason   = "transfers left out without a reason"
)
