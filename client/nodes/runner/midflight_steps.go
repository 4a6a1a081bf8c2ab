package runner

import (
	"context"
	"errors"

	"paxbank/client/input/faults"
	"paxbank/client/input/testset"
	"paxbank/client/record"
)

// This file executes the steps of a mid-flight set, which is a set that injects faults while transfers are under way.
// The steps are the commands that act at once: Hold, Kill, Wait(held …), Resend and the like.
//
// A step can fail in two ways:
//
//   - paxbank cannot execute it, as with Kill on nodes that paxbank has not started. The record gets a problem.
//   - The bank never comes to the situation that the step needs, as when Wait(held c2 > c1) sees no message from c2.
//     That is no mistake of the bank.
//
// In both cases the further steps are left out. But a set that has a Wait with its own time limit ("within") skips just
// the step that has missed its situation.

// situationMissedError reports that the bank has not come to the situation that a mid-flight command needs. That is no
// mistake of the bank: a right bank with another protocol may never come there.
type situationMissedError string

// Error says what did not happen.
func (e situationMissedError) Error() string { return string(e) }

// isSituationMissed reports whether err says that the situation which a command needs did not arise, such as a held
// message or a node with some role.
func isSituationMissed(err error) bool {
	_, isMissed := errors.AsType[situationMissedError](err)
	return isMissed
}

// runStep executes a command such as Hold, Kill, Resend or Wait(held …), and records what it did. If the command fails,
// the set either skips it or gives up all further faults. Once they are given up, a command is only recorded as left
// out.
func (m *midflightRunner) runStep(ctx context.Context, command testset.Command) {
	if m.leavesOutFaults {
		m.record.noteOmitted(command, record.LeftOut, "left out")
		return
	}

	set := m.record.set
	holdsBefore := len(set.Midflight.Holds)

	nodes, whatHappened, err := m.executeStep(ctx, command)
	switch {
	case err == nil:
		m.record.noteExecuted(command, nodes, whatHappened)
	case m.skipsOnlyThisStep(err):
		m.noteSkipped(command, err)
		m.record.noteOmitted(command, record.Missed, "skipped: "+err.Error())
	default:
		m.leaveOutFurtherFaults(command, err)
		m.record.noteOmitted(command, record.Missed, err.Error())
	}

	// A new hold gets exactly the time of its command's event, so that the judge sees it in force at that event.
	executedAt := record.Duration(set.Events[len(set.Events)-1].At)
	for i := holdsBefore; i < len(set.Midflight.Holds); i++ {
		set.Midflight.Holds[i].Start = executedAt
	}

	m.timer.startTimingAfterMidflightFault(command.Line, m.holds.reachesMajority)
	changesLiveNodes := faults.Does(command.Kind, faults.Switches) // Kill and Restart do
	if err == nil && changesLiveNodes {
		m.liveList.sendAfterFault(ctx, command.Line)
	}
}

// executeStep does what a Wait, a Resend, or a fault such as Hold or Kill says. It returns the nodes on which it has
// acted, and a few words about what has happened, such as "n1 killed".
func (m *midflightRunner) executeStep(
	ctx context.Context, command testset.Command,
) (nodes []string, whatHappened string, err error) {
	step := command.Step
	nodes, err = m.roles.nodesFor(ctx, step.Nodes)
	if err != nil {
		return nil, "", err
	}
	// step.To has the other side of the links in Hold(c1 > c2), and the cluster in Resend(c1).
	otherNodes, err := m.roles.nodesFor(ctx, step.To)
	if err != nil {
		return nil, "", err
	}
	selection := linkSelection{from: nodes, to: otherNodes, bothWays: step.Both}

	switch {
	case command.Kind == testset.Wait:
		whatHappened, err = m.waiter.wait(ctx, step, selection)
		return nil, whatHappened, err
	case command.Kind == testset.Resend && otherNodes != nil: // as in Resend(c1), for all transfers of a cluster
		whatHappened, err = m.resender.resendAll(ctx, step, nodes, otherNodes)
	case command.Kind == testset.Resend: // a plain Resend, for the latest transfer
		whatHappened, err = m.resender.resendLatest(ctx, step, nodes)
	case command.Kind.NeedsLinks():
		whatHappened, err = m.injector.applyToLinks(command.Kind, selection)
	default:
		whatHappened, err = m.injector.applyToNodes(ctx, command, nodes)
	}
	return nodes, whatHappened, err
}

// skipsOnlyThisStep reports whether err makes the set skip only the command that met it, and not all further faults.
// That is so if the situation that the command needs did not arise, and the set has a Wait with its own time limit.
func (m *midflightRunner) skipsOnlyThisStep(err error) bool {
	return m.skipsMissedSteps && isSituationMissed(err)
}

// noteSkipped records the line of a skipped command and the reason err, if the command is a fault such as Kill, or a
// Wait(held …). Skipping these changes what the set tests. Only the first such command of a set is recorded.
func (m *midflightRunner) noteSkipped(command testset.Command, err error) {
	details := m.record.set.Midflight
	changesTest := faults.Does(command.Kind, faults.Disturbs) || command.Step.Until == testset.UntilHeld
	if changesTest && details.Skipped == "" {
		details.Skipped = m.explainMiss(command, err)
		details.SkippedLine = command.Line
	}
}

// leaveOutFurtherFaults makes the set skip all its remaining faults after a command has failed with err, and records
// why. It also releases all held messages and frozen nodes.
func (m *midflightRunner) leaveOutFurtherFaults(command testset.Command, err error) {
	if isSituationMissed(err) {
		m.record.set.Midflight.Missed = m.explainMiss(command, err)
		m.record.set.Midflight.MissedLine = command.Line
	} else {
		m.record.addNotExecuted(command, nil, err)
	}

	m.leavesOutFaults = true
	m.holds.releaseAll()
}

// explainMiss returns the text of a command and its error, for a command whose intended situation did not arise. It
// appends advice for the author of the set, if there is any.
func (m *midflightRunner) explainMiss(command testset.Command, err error) string {
	return clipText(command.Text+": "+err.Error()) + m.warmUp.advice
}
