package bench

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"paxbank/client/nodes/readiness"
	"paxbank/client/nodes/rpc"
	"paxbank/client/nodes/running"
	"paxbank/client/nodes/stall"
	"paxbank/client/record"
	"paxbank/client/record/events"
	"paxbank/client/report"
	pb "paxbank/proto/paxbank/v1"
)

// hangProbe is the time in which a bank that only works off a backlog applies another entry.
const hangProbe = time.Second

const hangProblem = "the bank hangs"

// awaited returns what the bank still owes after a run without figures. It is "" if the bank owes nothing, or if a
// fault or the network explains that.
func (m *measurement) awaited(run *Run) string {
	isExplained := run.cutOff || m.checks.hasAbsentNodes || len(m.bank.working()) < len(m.bank.clusters)
	neverAnswered := run.Counts.Unknown > 0 && run.Counts.Committed == 0 && run.SettledCommitted == 0
	switch {
	case run.Verdict == Pass || run.Verdict == Fail || isExplained:
		return ""
	case run.Unsettled > 0:
		return fmt.Sprintf("the outcome of %d transfers", run.Unsettled)
	case m.checks.neverIdle:
		return "the nodes to finish their work"
	case neverAnswered && !m.plan.proxied:
		return "a commit"
	}
	return ""
}

// noteHang adds the facts of a bank that hangs to its run. The nodes are of no use afterwards.
func (m *measurement) noteHang(ctx context.Context, run *Run) {
	awaited := m.awaited(run)
	if awaited == "" {
		return
	}

	m.env.Progress("looking whether the bank still works")
	before := m.bank.stalledNodes(ctx)
	if run.Busy {
		readiness.Pause(ctx, stall.Shown) // a right bank may need that long for an election there
	}
	readiness.Pause(ctx, hangProbe)
	facts := m.stallFacts(ctx, awaited)
	standsStill := slices.EqualFunc(before, facts.Nodes, func(a, b record.StalledNode) bool { return a.Applied == b.Applied })
	if !standsStill || ctx.Err() != nil {
		return
	}

	m.nodes.AddStacks(ctx, facts)
	run.Hang = report.HangText(m.bank.topology, facts)
	run.Verdict, run.Advice = Unknown, ""
	run.Problems = slices.Insert(run.Problems, 0, hangProblem)
}

// stalledNodes returns what each node says of itself.
func (b *bank) stalledNodes(ctx context.Context) []record.StalledNode {
	nodes := make([]record.StalledNode, len(b.nodes))
	_ = rpc.Each(b.nodes, func(i int, p *peer) error { // none fails
		nodes[i] = b.stalledNode(ctx, p)
		return nil
	})
	return nodes
}

func (b *bank) stalledNode(ctx context.Context, p *peer) record.StalledNode {
	if !slices.Contains(b.liveIn(p.cluster), p) {
		return record.StalledNode{ID: p.id, Role: record.Down}
	}

	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	status, err := pb.NewControlClient(p.connection()).Status(ctx, &pb.StatusRequest{})
	if err != nil && rpc.CutShort(ctx) {
		return running.StateOf(p.id, nil, nil)
	}
	return running.StateOf(p.id, status, err)
}

// stallFacts returns what the nodes say of themselves, and what they have printed.
func (m *measurement) stallFacts(ctx context.Context, awaited string) *record.Stall {
	facts := &record.Stall{Awaited: awaited, Nodes: m.bank.stalledNodes(ctx), For: record.Duration(time.Since(m.lastCommit))}
	for i := range facts.Nodes {
		if node := &facts.Nodes[i]; m.printed != nil && node.Role != record.Down {
			printed := m.printed(node.ID)
			node.Exception, node.Printed = printed.Exception, printed.LastLines
		}
	}
	return facts
}

// showStall shows the facts of a bank that has committed nothing for some seconds, while the load goes on.
func (m *measurement) showStall(ctx context.Context) {
	limited, cancel := context.WithTimeout(context.WithoutCancel(ctx), hangProbe)
	defer cancel()

	m.stalled = m.stallFacts(limited, "a commit")
	m.stalled.OffersStacks = m.nodes.Processes != nil && m.nodes.Processes.HasStacks()
	m.env.Progress("")
	m.env.Facts.Send(events.Stalled{Topology: m.bank.topology, Facts: m.stalled})
}

// explainInterrupt shows the stacks of a bank whose stall the user has ended with Ctrl-C.
func (m *measurement) explainInterrupt(ctx context.Context) {
	if m.stalled == nil || !errors.Is(context.Cause(ctx), context.Canceled) {
		return
	}
	m.stalled.For = record.Duration(time.Since(m.lastCommit))
	m.nodes.AddStacks(ctx, m.stalled)
	m.env.Progress("")
	fmt.Fprintln(m.env.Stderr, report.HangText(m.bank.topology, m.stalled))
}
