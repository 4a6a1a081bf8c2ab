package runner

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"google.golang.org/grpc/codes"

	"paxbank/client/input/outcome"
	"paxbank/client/nodes/progress"
	"paxbank/client/nodes/readiness"
	"paxbank/client/nodes/rpc"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// A set ends with the reset for the next one, on the processes that ran it. Otherwise the next set would fail for what
// this one has left behind, or would hide the mistake by running on other processes.

// closeWithReset resets the bank after a set, and adds to the set's record what went wrong in that.
func (r *Runner) closeWithReset(ctx context.Context, set *record.Set) {
	hangs := set.Stall != nil && set.Stall.Hung && r.traits.startedByPaxbank // a reset would destroy the nodes' stacks
	isBroken := len(set.Crashed) > 0 || set.HasProblem(record.NoState) || hangs
	if isBroken || r.Backlogged() || ctx.Err() != nil {
		return // such nodes are replaced
	}

	r.control.owesReset = false
	killedNodes := len(r.nodes.where(func(id string) bool { return r.nodes.killed[id] })) > 0
	reset := r.newUnrecordedRun(set)
	stopWatching := reset.stalls.start(ctx)
	defer stopWatching()
	defer func() { reset.stalls.recordHungCall(set, ctx.Err() != nil) }()

	left, err := r.resetAndLook(ctx, reset, set)
	set.Violations = append(set.Violations, left...)

	// A killed node that cannot start from its disk is no mistake of this set, which has not asked for its recovery.
	if err == nil || killedNodes || ctx.Err() != nil {
		return
	}

	if r.explainByCrash(ctx, set, reset) {
		return
	}

	// A right bank on a busy machine may give no answer, but it gives no error.
	if rpc.FailedWith(err, codes.DeadlineExceeded) || rpc.FailedWith(err, codes.Unavailable) {
		text := "the nodes could not be reset after the set: " + err.Error()
		set.Problems = append(set.Problems, record.Problem{Kind: record.NotReset, Text: text})
		return
	}
	refusal := outcome.Violation{Node: "the bank", Call: "Reset", Field: "status", Rule: outcome.RuleReset, Count: 1, Got: err.Error()}
	if rpc.LacksCall(err) {
		refusal.Field = "method"
	}
	set.Violations = append(set.Violations, refusal)
}

// exitDelay is how much later than the break of its connections the end of a process may be known.
const exitDelay = time.Second

// explainByCrash adds to the record of a set what the nodes have printed in a reset that failed, and whose processes
// have ended in it. It reports whether any has.
func (r *Runner) explainByCrash(ctx context.Context, set *record.Set, reset *setRun) bool {
	run := r.newSetRun(set)
	readiness.Until(ctx, progress.Limits{WithoutProgress: exitDelay, Total: exitDelay}, func(context.Context) (bool, string) {
		run.exits.recordCrashes()
		return len(set.Crashed) > 0, "the end of a process"
	})
	set.Exception = cmp.Or(set.Exception, reset.stuckChecker.quoteFirstError(r.nodes.ids))
	return len(set.Crashed) > 0
}

// StartOver gives up the kept balances, so that the same processes can run the sets again from the first. last is the
// record of the set that they ran last. It reports whether the reset has worked.
func (r *Runner) StartOver(ctx context.Context, last *record.Set) bool {
	r.hasRunSet = false
	r.keptBalances = newKeptBalances(r.options)
	r.omitLogsUpTo = nil

	left, err := r.resetAndLook(ctx, r.newUnrecordedRun(last), last)
	return err == nil && len(left) == 0
}

// newUnrecordedRun returns parts that work on the bank after a set, and leave the events of its record as they are.
func (r *Runner) newUnrecordedRun(set *record.Set) *setRun {
	return r.newSetRun(&record.Set{Set: set.Set, Topology: set.Topology})
}

// resetAndLook resets the bank, and returns a violation for each node that still has a balance from a set. The next set
// needs no reset of its own then.
func (r *Runner) resetAndLook(ctx context.Context, unrecorded *setRun, set *record.Set) ([]outcome.Violation, error) {
	unrecorded.starter.healAllLinks()
	r.proxy.unblockMessagesOf(r.nodes.ids...)
	if err := unrecorded.starter.resetter.reset(ctx); err != nil {
		return nil, err
	}
	r.control.epochIsUnused = true

	byNode := make([][]outcome.Violation, len(set.Nodes))
	inParallel(len(set.Nodes), len(set.Nodes), func(i int) { byNode[i] = r.balancesLeftOn(ctx, set.Nodes[i].ID, set) })
	return slices.Concat(byNode...), nil
}

// balancesLeftOn asks a node that was just reset for the items of its cluster that a set has changed. It returns one
// violation if some lack their initial balance. A node that does not answer shows nothing.
func (r *Runner) balancesLeftOn(ctx context.Context, id string, set *record.Set) []outcome.Violation {
	items := sampleItems(changedItems(set, r.nodes.clusterOf[id]), maxAuditItems)
	if len(items) == 0 {
		return nil
	}

	shown := r.control.storedBalances(ctx, id, items)
	left := lists.Filtered(items, func(item int64) bool {
		balance, isShown := shown[item]
		return isShown && balance != set.Topology.Balance(item)
	})
	if len(left) == 0 {
		return nil
	}

	item := left[0]
	return []outcome.Violation{{
		Node: id, Call: "Reset", Field: "balance", Rule: outcome.RuleReset, Count: len(left),
		Got: fmt.Sprintf("item %s is %d after the reset that follows the set, want %d",
			set.Topology.ItemName(item), shown[item], set.Topology.Balance(item)),
	}}
}

// changedItems returns the items that a reset gives to a cluster, and of which some node has shown another balance than
// the initial one at the end of a set. They are ascending.
func changedItems(set *record.Set, cluster int) []int64 {
	changed := map[int64]bool{}
	for _, node := range set.Nodes {
		for item, balance := range node.Balances {
			home, exists := set.Topology.Items.Cluster(item)
			if exists && home == cluster && balance != set.Topology.Balance(item) {
				changed[item] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(changed))
}
