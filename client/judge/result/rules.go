package result

// The rules that checks and causes share.
const (
	RuleFinish   = "a new leader finishes what is prepared, a decision is sent until it is acknowledged, and a participant without one asks for it"
	RuleAbort    = "a coordinator that gets no vote aborts after a timeout, and the sender gets its money back; only a participant may wait"
	ReplicaRule  = "every live replica applies all entries that its cluster committed, in the same order"
	WorkRule     = "a cluster with a majority of live nodes executes valid transfers"
	ElectionRule = "a cluster with a majority of live nodes elects a leader"
)

// The rules of moving items.
const (
	RuleOneOwner = "an item belongs to one cluster: the old one forgets it when it has moved"
	RulePlan     = "a plan names each item once, with its present cluster and another one"
	RuleWorth    = "a plan leaves no more transfers cross-shard than before"
	RuleEven     = "a plan gives no cluster more than 110 % of the average number of items, unless one has as many already"
	RuleMoves    = "an item moves if both clusters have a majority"
	RuleShards   = "PrintReshard and M need the service Shards of docs/reference/protocol.md"
)

// RuleCatchUp is the rule of a replica that differs from another which has applied more entries.
const RuleCatchUp = "a live node must catch up"
