package runner

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"paxbank/client/input/testset"
	"paxbank/client/nodes/rpc"
	"paxbank/client/record"
	"paxbank/internal/topology"
	pb "paxbank/proto/paxbank/v1"
)

// maxConcurrentMoves is the number of items that PrintReshard moves at the same time.
const maxConcurrentMoves = 64

// transferHistory has the valid transfers of the finished sets since the last reset or PrintReshard. The bank plans the
// next PrintReshard from them.
type transferHistory struct{ transfers []record.Transferred }

// add appends the transfers among the commands of a set that has ended. A PrintReshard among them clears what came
// before.
func (h *transferHistory) add(t *topology.Topology, commands []testset.Command) {
	h.transfers = record.History(t, commands, len(commands), h.transfers)
}

// resharder executes PrintReshard. It gives a node the transfers so far, and that node plans which items should move to
// another cluster, so that fewer transfers cross clusters. The resharder then moves these items.
type resharder struct {
	nodes      *nodeStates
	items      *itemLocations
	control    *nodeControl
	record     *recorder
	display    *progressDisplay
	responsive *responsiveNodes
	sender     *sender

	unknown         *unknownCalls
	transferHistory *transferHistory
}

func isReshard(command testset.Command) bool { return command.Kind == testset.Reshard }

// reshard executes the PrintReshard at a position of the set, and adds the plan and its moves to the record.
func (r *resharder) reshard(ctx context.Context, position int) {
	set := r.record.set
	command := set.Set.Commands[position]

	var result record.Reshard
	isFirstOfSet := !slices.ContainsFunc(set.Set.Commands[:position], isReshard)
	if isFirstOfSet {
		result.Earlier = r.transferHistory.transfers
	}

	r.display.show("waiting for a plan")
	transfers := record.History(r.nodes.topology, set.Set.Commands, position, result.Earlier)
	if err := r.askForPlan(ctx, transfers, &result); err != nil {
		result.Failed = true
		result.Message = clipText(err.Error())
		set.Reshards = append(set.Reshards, result)
		r.record.noteExecuted(command, nil, result.Message)
		return
	}

	result.Moves = r.movesFor(result.Planned, command)
	r.display.show("moving %d items", len(result.Moves))
	r.runMoves(ctx, result.Moves)

	set.Reshards = append(set.Reshards, result)
	summary := fmt.Sprintf("%d of %d planned items moved", result.Moved(), len(result.Planned))
	r.record.noteExecuted(command, nil, summary)
}

// askForPlan asks the live nodes, one after the other, which items should move, until one of them answers with a plan.
// It writes that plan into result.
func (r *resharder) askForPlan(ctx context.Context, transfers []record.Transferred, result *record.Reshard) error {
	request := &pb.PlanRequest{Epoch: r.control.epoch, Topology: r.control.fingerprint, Owners: r.items.movedItems()}
	for _, transfer := range transfers {
		from, to, amount := transfer[0], transfer[1], transfer[2]
		request.Transfers = append(request.Transfers, &pb.Transfer{From: from, To: to, Amount: amount})
	}

	ctx, cancel := context.WithTimeout(ctx, planTimeout)
	defer cancel()

	var withoutPlanCall []string
	var lastErr error
	for _, id := range r.nodes.where(r.responsive.includes) {
		reply, err := r.control.connections.Shards(id).Plan(ctx, request)

		switch {
		case rpc.IsMissing(err):
			withoutPlanCall = append(withoutPlanCall, id)
		case err != nil:
			lastErr = fmt.Errorf("node %s: Plan: %w", id, rpc.Readable(err))
		case reply.GetResult() != pb.Result_RESULT_COMMITTED:
			result.Refused = true
			lastErr = fmt.Errorf("node %s: Plan: %s (%s)", id, reply.GetResult(), clipText(reply.GetMessage()))
		default:
			storePlan(result, id, reply)
			return nil
		}
	}

	if lastErr != nil {
		return lastErr
	}
	if len(withoutPlanCall) > 0 {
		result.Refused = true
		return fmt.Errorf("not offered: Shards.Plan is not implemented by %s", strings.Join(withoutPlanCall, " "))
	}
	return errors.New("no live node can plan")
}

// storePlan writes the plan with which a node has answered into the record of a PrintReshard.
func storePlan(result *record.Reshard, node string, plan *pb.PlanReply) {
	result.Refused = false
	result.Node = node
	result.Message = clipText(plan.GetMessage())

	for _, move := range plan.GetMoves() {
		planned := record.PlannedMove{Item: move.GetItem(), From: clipWord(move.GetFrom()), To: clipWord(move.GetTo())}
		result.Planned = append(result.Planned, planned)
	}
}

// movesFor returns a call for each move of a plan that can be made. It skips unknown items and clusters, items that are
// already in place, and a second move of the same item. The judge reports such mistakes of a plan.
func (r *resharder) movesFor(plan []record.PlannedMove, reshard testset.Command) (calls []record.Call) {
	alreadyMoved := map[int64]bool{}

	for _, planned := range plan {
		move := testset.Command{
			Line:    reshard.Line,
			Column:  reshard.Column,
			Kind:    testset.Move,
			Item:    planned.Item,
			Cluster: planned.To,
			Text:    testset.MoveText(r.nodes.topology.ItemName(planned.Item), planned.To),
		}

		route := r.items.routeOf(&move)
		changesCluster := route.exists && route.first() != route.last()
		if changesCluster && !alreadyMoved[move.Item] {
			alreadyMoved[move.Item] = true
			calls = append(calls, record.Call{Kind: record.MoveCall, Command: move})
		}
	}
	return calls
}

// runMoves sends the moves of a plan concurrently. It records a problem for each move whose outcome stays unknown.
func (r *resharder) runMoves(ctx context.Context, moves []record.Call) {
	unknownMoves := make([]*unknownCall, len(moves))
	inParallel(len(moves), maxConcurrentMoves, func(i int) {
		unknownMoves[i] = r.sender.run(ctx, &moves[i])
	})

	for i, unknown := range unknownMoves {
		if unknown == nil {
			continue
		}
		r.unknown.add(unknown, notInRecord, &moves[i])

		move := &moves[i].Command
		r.record.addProblem(record.Problem{
			Kind:     record.NotExecuted,
			Clusters: r.nodes.clusterIDs(unknown.cluster),
			Text: fmt.Sprintf("line %d: PrintReshard: it is not known whether item %s has moved to %s",
				move.Line, r.nodes.topology.ItemName(move.Item), move.Cluster),
		})
	}
}
