package harness

import (
	"context"
	"sync"
	"time"
)

// This file decides when a nodeSource replaces its nodes. Sets normally follow each other on the same processes, with a
// reset in between, because that is quick and tests the reset. New processes are for a set with another topology, and
// for nodes that an earlier set has left in a bad state.

// prepareBank starts nodes for the set at a position, unless the running nodes can take it.
func (s *nodeSource) prepareBank(ctx context.Context, position int) error {
	if s.hasBankFor(position) && !s.mustReplaceProcesses(position) {
		return nil
	}

	s.stopBank()
	return s.startBank(ctx, position)
}

// hasBankFor reports whether nodes are running that have the topology of the set at a position.
func (s *nodeSource) hasBankFor(position int) bool {
	return s.bank != nil && s.bank.runner != nil && s.bank.plannedTopology == s.plan.Sets[position].Topology
}

// mustReplaceProcesses reports whether the last set has left the running nodes unusable or with leftovers, and
// paxbank can replace them. It can only if it has started them, and balances do not carry over between sets.
func (s *nodeSource) mustReplaceProcesses(position int) bool {
	replaceable := s.bank.startedByPaxbank() && !s.plan.KeepState
	lastSetBrokeDown := s.failures > 0
	impaired := lastSetBrokeDown || s.bank.hasLeftoversFor(&s.plan.Sets[position])
	return replaceable && impaired
}

// startBank starts or attaches to nodes with the topology of the set at a position. No nodes may be running.
func (s *nodeSource) startBank(ctx context.Context, position int) (err error) {
	s.bank, err = s.launcher.start(ctx, s.plan.Sets[position].Topology, s.owesReset)
	if err != nil {
		return err
	}

	started := s.bank
	started.roomForCopies = sync.OnceValue(func() int { return s.options.Host.Copies(started.Processes) })
	s.hasStarted = true
	s.measured.Store(started.Bank)
	return nil
}

// isUnfit reports whether a set that is not the last one again needs new nodes.
func (s *nodeSource) isUnfit() bool {
	hasFirstTopology := s.hasBankFor(0) // like every set that runs ahead
	return !hasFirstTopology || s.bank.hasLeftovers || s.bank.endedWithLocks()
}

// processorTime returns what the nodes have used. Any goroutine may call it.
func (s *nodeSource) processorTime() time.Duration {
	if measured := s.measured.Load(); measured != nil {
		return measured.Processes.ProcessorTime()
	}
	return 0
}

// stopBank stops or detaches from the running nodes, if there are any.
func (s *nodeSource) stopBank() {
	if stopped := s.bank; stopped != nil {
		s.bank = nil
		s.owesReset = stopped.runner != nil && stopped.runner.OwesReset()
		s.launcher.stop(stopped)
	}
}

// prepareForRepetition reports whether the running nodes can take a set again after its last attempt.
//
// Kept balances are usually cleared by new processes, since such a bank never needed its Reset. But after a refusal the
// same processes are reset, if that works: new ones may be slow at their first calls, and refuse again.
func (s *nodeSource) prepareForRepetition(ctx context.Context, last *attempt) bool {
	if s.bank == nil || s.bank.damaged {
		return false
	}
	if !s.plan.KeepState {
		return true
	}
	return last.verdict.OnlyRefused && s.bank.runner.StartOver(ctx, &s.bank.lastSet)
}

// handleBreakdown returns an error if the run must end after a set has left the nodes unusable: paxbank has not started
// the nodes, or they have broken down in several sets in a row. Otherwise it leaves them to prepareBank, which replaces
// them before the next set unless balances carry over.
func (s *nodeSource) handleBreakdown(failure error, _ int, _ bool) error {
	cannotReplaceNodes := s.options.Attach
	if cannotReplaceNodes || s.failures >= maxFailureStreak {
		return &NodesError{failure}
	}
	return nil
}
