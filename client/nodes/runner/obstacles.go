package runner

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/nodes/progress"
	"paxbank/client/nodes/readiness"
	"paxbank/client/record"
)

const (
	// lastChanceTimeout is how long reads are tried before the runner concludes that no set can pass.
	lastChanceTimeout = time.Second
	// obstacleCheckInterval is the time between two checks, during a batch, whether the nodes reject every transfer.
	obstacleCheckInterval = 500 * time.Millisecond
)

// requiredCall is a call without which no set can pass.
type requiredCall struct{ service, method, protoFile string }

// requiredCalls are in the order in which a student should build them.
var requiredCalls = []requiredCall{
	{service: "Bank", method: "Submit", protoFile: "bank.proto"},
	{service: "Bank", method: "Read", protoFile: "bank.proto"},
	{service: "Inspect", method: "Database", protoFile: "inspect.proto"},
}

// obstacleFinder notices that a bank is too unfinished for any set to pass: it lacks a required call, or never elects a
// leader. A student who has only begun then gets one sentence about what to build next, and not minutes of timeouts.
type obstacleFinder struct {
	// disabled says that the user wants every set to run to its end all the same (Options.KeepGoing).
	disabled bool

	nodes      *nodeStates
	control    *nodeControl
	record     *recorder
	display    *progressDisplay
	exits      *exitMonitor
	responsive *responsiveNodes
	probe      *probeReader
	sender     *sender
	loss       *setLoss

	// obstacle says why no set can pass. It is "" if nothing has been found.
	obstacle string
	// transfersWork says that the nodes implement Submit.
	transfersWork bool
}

// report stores a formatted message that says what the nodes lack that every set needs, such as a call or a leader. It
// also shows the message to the user at once.
func (o *obstacleFinder) report(format string, args ...any) {
	o.obstacle = fmt.Sprintf(format, args...)
	o.display.events.Notice(o.obstacle)
}

// skipsRestOfSet reports whether the rest of the set is left out, because the nodes lack something that every set
// needs, such as a call or a leader. It is false if transfers work, because their outcomes are worth knowing.
func (o *obstacleFinder) skipsRestOfSet() bool { return o.obstacle != "" && !o.transfersWork }

// asError returns an *ObstacleError if the nodes were found to lack something that every set needs, such as a call or a
// leader. Otherwise it returns nil.
func (o *obstacleFinder) asError() error {
	if o.obstacle == "" {
		return nil
	}
	return &ObstacleError{text: o.obstacle, Cut: o.skipsRestOfSet()}
}

// checkRequiredCalls records and tells the user that no set can pass, if the nodes that should work have answered a
// required call only with "unimplemented" or with refusals. It does nothing if such checks are disabled, or one has
// already failed.
func (o *obstacleFinder) checkRequiredCalls(ctx context.Context) {
	if o.disabled || o.obstacle != "" {
		return
	}

	for _, call := range requiredCalls {
		o.checkRequiredCall(ctx, call)

		// The record names the obstacle only if it cuts the set short.
		if o.skipsRestOfSet() {
			o.record.set.Obstacle = o.obstacle
		}
		if o.obstacle != "" {
			return
		}
	}
}

// checkRequiredCall records and tells the user that no set can pass, if the nodes that should work have answered one
// call only with "unimplemented" or with refusals. Refusals are excused if a read succeeds now. It also notes if
// transfers work.
func (o *obstacleFinder) checkRequiredCall(ctx context.Context, call requiredCall) {
	shouldWork := o.nodesThatShouldWork()
	answers := o.control.connections.Support(call.method, shouldWork) // how they have answered this call so far
	name := call.service + "." + call.method
	advice := "so no set can pass. Build it next: proto/paxbank/v1/" + call.protoFile + "."

	switch {
	case answers.Answered:
		o.transfersWork = o.transfersWork || call.method == "Submit"

	case len(answers.Refused) > 0:
		wereOnlyNotReady := o.anyReadSucceeds(ctx)
		if !wereOnlyNotReady {
			refusers := o.listNodes("All", answers.Refused)
			o.report("%s refuse %s (%q) although they are live, %s", refusers, name, answers.Reason, advice)
		}

	case len(answers.Unimplemented) == 0:
		// The set has not made this call yet.

	case len(answers.Unimplemented) == len(shouldWork):
		o.report("No live node implements %s, %s", name, advice)

	default:
		o.report("%s is not implemented by %s, %s", name, strings.Join(answers.Unimplemented, ", "), advice)
	}
}

// cancelOnObstacle returns a context for a batch, which is cancelled if the nodes turn out to reject every transfer.
// The caller calls stop after the batch. It returns ctx itself if such checks are disabled, or a transfer has already
// been answered.
func (o *obstacleFinder) cancelOnObstacle(ctx context.Context) (batchCtx context.Context, stop func()) {
	hasAnsweredTransfer := o.control.connections.Support("Submit", o.nodes.ids).Answered
	if o.disabled || hasAnsweredTransfer {
		return ctx, func() {}
	}

	batchCtx, cancelBatch := context.WithCancel(ctx)
	stop = inBackground(ctx, func(whileBatchRuns context.Context) {
		defer cancelBatch()
		for !o.skipsRestOfSet() && readiness.Pause(whileBatchRuns, obstacleCheckInterval) {
			// The check gets the outer context. If the end of the batch cut its reads off, they would look like
			// refusals.
			o.checkRequiredCalls(ctx)
		}
	})
	return batchCtx, stop
}

// checkThatLeadersExist records and tells the user that no set can pass, if no cluster has ever had a leader and none
// answers a read either. The reads are needed because some banks elect only on a request, and some never name a leader.
// It does nothing if such checks are disabled, or no cluster has a majority.
func (o *obstacleFinder) checkThatLeadersExist(ctx context.Context) {
	hasHadLeader := o.control.bank.HadLeader.Load()
	if hasHadLeader || o.disabled || ctx.Err() != nil {
		return
	}

	o.exits.recordCrashes()
	clusters := o.nodes.clustersWithMajority()
	if len(clusters) == 0 || o.showsSignOfLife(ctx, clusters[0]) {
		return
	}

	o.exits.recordCrashes()
	shouldWork := o.nodesThatShouldWork()
	if id, reason := o.exits.firstCrashed(shouldWork); id != "" {
		o.report("the process of node %s ended by itself (%s) and no cluster has a leader, so the run ends. "+
			"Its output is in nodes/%s.log.", id, reason, id)
		return
	}

	o.report("No leader in %s: Control.Status of %s did not report ready in time, so the run ends. "+
		"See StatusReply in control.proto. For slow elections, raise --stuck-after.",
		strings.Join(o.nodes.clusterIDs(clusters...), ", "), o.listNodes("all", shouldWork))
}

// showsSignOfLife gives a bank without leaders a last chance, and reports whether it answers a read or names a leader.
// It reads in all clusters for a second, and then in the given cluster for usually 45 s. It also returns true after an
// interrupt.
func (o *obstacleFinder) showsSignOfLife(ctx context.Context, cluster int) bool {
	if !o.loss.endsSet() && o.anyReadSucceeds(ctx) {
		return true
	}

	item, _ := o.probe.itemToRead(cluster)
	var noEarlierAnswer outcome.Reply
	answer := o.sender.retryRead(ctx, item, noEarlierAnswer)
	if answer.Outcome == outcome.Value || ctx.Err() != nil {
		return true // after an interrupt, nothing is known against the bank
	}

	isLeader := func(id string) bool { return id != noNode }
	return slices.ContainsFunc(o.control.currentLeaders(ctx), isLeader)
}

// anyReadSucceeds tries reads in every cluster with a majority for a second, and reports whether one returns a balance.
func (o *obstacleFinder) anyReadSucceeds(ctx context.Context) bool {
	tryReads := func(ctx context.Context) (done bool, waitingFor string) {
		clusters := o.nodes.clustersWhere(o.responsive.formMajorityIn)
		return o.probe.readIn(ctx, clusters...), "a read"
	}
	return readiness.Until(ctx, fixedLimit(lastChanceTimeout), tryReads).Answer == progress.Done
}

// nodesThatShouldWork returns the live nodes of the clusters that have a majority. Other nodes may refuse everything.
func (o *obstacleFinder) nodesThatShouldWork() []string {
	return o.nodes.where(func(id string) bool { return o.nodes.live[id] && o.nodes.hasMajority(o.nodes.clusterOf[id]) })
}

// listNodes names nodes for a sentence: "n1, n2", or "all 9 nodes". wordForAll is "all" or "All".
func (o *obstacleFinder) listNodes(wordForAll string, ids []string) string {
	if len(ids) == len(o.nodes.ids) && len(ids) > 1 {
		return fmt.Sprintf("%s %d nodes", wordForAll, len(ids))
	}
	return strings.Join(ids, ", ")
}

// recordUnimplementedCalls records a problem if some nodes have answered Submit or Read with "unimplemented".
func (o *obstacleFinder) recordUnimplementedCalls() {
	for _, method := range []string{"Submit", "Read"} {
		ids := o.control.connections.Support(method, o.nodes.ids).Unimplemented
		if len(ids) > 0 {
			text := fmt.Sprintf("%s is not implemented by %s", method, strings.Join(ids, " "))
			o.record.addProblem(record.Problem{Kind: record.Unimplemented, Nodes: ids, Text: text})
		}
	}
}
