package running

import (
	"context"

	"paxbank/client/nodes/launch"
	"paxbank/client/nodes/quota"
	"paxbank/client/nodes/rpc"
	"paxbank/client/record"
	"paxbank/client/support/crashlog"
	pb "paxbank/proto/paxbank/v1"
)

// This file has what paxbank can tell of nodes that hang or crash.

// CrashOf returns the end of a node as it is shown.
func CrashOf(exit launch.Exit) record.Crash {
	return record.Crash{
		Node: exit.Node, Reason: exit.Reason, Status: exit.Status, Exception: exit.Exception,
		PrintedLater: exit.PrintedLater, Log: exit.Log,
	}
}

// StateOf returns the facts of a running node from its answer to Status. Without a status and an error, it is silent.
func StateOf(id string, status *pb.StatusReply, err error) record.StalledNode {
	switch {
	case err != nil:
		return record.StalledNode{ID: id, Role: record.StatusFails, Error: rpc.Readable(err).Error()}
	case status == nil:
		return record.StalledNode{ID: id, Role: record.Silent}
	}
	return record.StalledNode{
		ID: id, Role: roleOf(id, status),
		Leader: quota.Clip(status.GetLeader(), quota.WordBytes), Ballot: quota.Clip(status.GetBallot(), quota.WordBytes),
		Last: status.GetLastIndex(), Committed: status.GetCommitIndex(), Applied: status.GetAppliedIndex(),
		Locks: status.GetLocks(), Undecided: status.GetPrepared(),
	}
}

func roleOf(id string, status *pb.StatusReply) record.Role {
	switch {
	case status.GetReady():
		return record.Leader
	case status.GetLeader() == "":
		return record.Leaderless
	case status.GetLeader() == id:
		return record.NotReady
	}
	return record.Follower
}

// AddStacks asks the nodes of a stall where their threads stand, also after an interrupt. That ends these nodes.
func (b *Bank) AddStacks(ctx context.Context, facts *record.Stall) {
	if b.Processes == nil {
		return
	}

	var ids []string
	for _, node := range facts.Nodes {
		if node.Role != record.Down && node.Role != record.Crashed {
			ids = append(ids, node.ID)
		}
	}
	b.events.Progress("asking the nodes for their stacks")
	ctx = context.WithoutCancel(ctx)
	endCalls := b.givenUp.reopen(ctx)
	dumps := b.Processes.Stacks(ctx, ids)
	endCalls()

	for i := range facts.Nodes {
		node := &facts.Nodes[i]
		dump, wasAsked := dumps[node.ID]
		node.StacksLack = dump.Lack
		node.HasNoOwnStack = wasAsked && len(dump.Stacks) == 0 && dump.Lack != crashlog.LacksAll
		for _, stack := range dump.Stacks {
			node.Stacks = append(node.Stacks, record.Stack(stack))
		}
	}
}
