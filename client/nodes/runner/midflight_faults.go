package runner

import (
	"context"
	"errors"
	"slices"
	"strings"

	"paxbank/client/input/testset"
	"paxbank/client/support/lists"
)

// freezer is implemented by Processes that can be suspended and resumed.
type freezer interface {
	Freeze(id string, frozen bool) error
}

// faultInjector executes the mid-flight faults, which hit the bank while a transfer is under way. Unlike the ordinary
// commands F and R, they act at once, and wait for nothing before or after.
//
//	Hold, Release, Drop   hold back the messages on some links; deliver them; lose them
//	Kill, Restart         end the processes of nodes; start them again from their disks
//	Freeze, Thaw          suspend the processes of nodes; resume them
type faultInjector struct {
	// freezer is nil if paxbank has not started the nodes.
	freezer freezer

	nodes     *nodeStates
	proxy     *proxy
	control   *nodeControl
	exits     *exitMonitor
	timer     *failoverTimer
	restarter *restarter
	switcher  *nodeSwitcher
	phase     *midflightPhase
	holds     *heldLinks

	// restarted has the nodes that Restart has started, until takeRestartedNodes is called.
	restarted []string
}

// applyToLinks executes Hold, Release or Drop, and returns a few words about what has happened.
func (f *faultInjector) applyToLinks(kind testset.Kind, selection linkSelection) (whatHappened string, err error) {
	if err := f.proxy.checkCanHold(); err != nil {
		return "", err
	}

	links := selection.links()
	isSelected := func(l link) bool {
		meansAllLinks := selection.from == nil // as a plain Release does
		isNamed := meansAllLinks || slices.Contains(links, l)
		return isNamed && !l.isFrozenNode()
	}

	switch kind {
	case testset.Hold:
		for _, l := range links {
			f.proxy.links.Hold(l.from, l.to)
		}
		f.holds.noteHeld(links...)
		return "messages " + selection.String() + " are held", nil

	case testset.Drop:
		f.holds.drop(isSelected)
		return "held messages " + selection.String() + " are lost", nil
	}

	f.holds.release(isSelected)
	return "held messages " + selection.String() + " arrive", nil
}

// applyToNodes executes Kill, Restart, Freeze or Thaw, and returns a few words about what has happened.
func (f *faultInjector) applyToNodes(
	ctx context.Context, command testset.Command, ids []string,
) (whatHappened string, err error) {
	if f.freezer == nil {
		return "", errors.New("the nodes were not started by this program, which therefore cannot kill or freeze them")
	}

	f.phase.hasFaults = true
	f.exits.recordCrashes()
	names := strings.Join(ids, " ")

	switch command.Kind {
	case testset.Kill:
		timeFailover := func() { f.timer.startTimingAfterMidflightFault(command.Line, f.holds.reachesMajority) }
		return names + " killed", f.kill(ctx, ids, timeFailover)
	case testset.Restart:
		return names + " restarted from disk", f.restart(ctx, command.Line, ids)
	case testset.Freeze:
		return names + " frozen", f.freeze(ids)
	case testset.Thaw:
		f.holds.release(func(l link) bool { return l.isFrozenNode() && slices.Contains(ids, l.from) })
		return names + " thawed", nil
	}
	return "", errUnknownFault
}

// freeze suspends the processes of some nodes. It skips a node whose process has ended.
func (f *faultInjector) freeze(ids []string) error {
	for _, id := range ids {
		if f.nodes.exited[id] {
			continue
		}
		if err := f.freezer.Freeze(id, true); err != nil {
			return err
		}

		f.nodes.markFrozen(id)
		f.holds.noteHeld(frozenNode(id))
	}
	return nil
}

// kill ends the processes of some nodes. Messages from and to them that the proxy holds are lost. stopped is called at the
// moment of the fault.
func (f *faultInjector) kill(ctx context.Context, ids []string, stopped func()) error {
	err := f.restarter.kill(ctx, ids, func() {
		for _, id := range ids {
			f.nodes.markKilled(id)
			f.control.markLive(id, false)

			// If this was the leader, the others may lack its last entries.
			f.nodes.markBehind(f.nodes.liveIn(f.nodes.clusterOf[id])...)
		}
		stopped()
	})

	f.holds.drop(func(l link) bool { return slices.Contains(ids, l.from) || slices.Contains(ids, l.to) })
	return err
}

// restart starts some nodes again with what their disks have, and connects them. It first kills the ones that still
// run. line is the line of the command in the test set.
func (f *faultInjector) restart(ctx context.Context, line int, ids []string) error {
	stillRunning := lists.Filtered(ids, func(id string) bool { return !f.nodes.killed[id] })
	if err := f.kill(ctx, stillRunning, func() {}); err != nil {
		return err
	}

	// A failover begins with the kill, and not only with the restart.
	f.timer.startTimingAfterMidflightFault(line, f.holds.reachesMajority)

	if err := f.restarter.restartIfKilled(ctx, ids...); err != nil {
		return err
	}

	for _, id := range ids {
		if f.nodes.cutOff[id] {
			f.switcher.healLinksOf(id) // a restart also ends an F, of whichever kind
		}
		f.control.markLive(id, true)
		f.nodes.markBehind(id)
	}

	f.restarted = append(f.restarted, ids...)
	return f.control.connect(ctx, ids...)
}

// takeRestartedNodes returns the nodes that Restart has started since the last call.
func (f *faultInjector) takeRestartedNodes() []string {
	ids := f.restarted
	f.restarted = nil
	return ids
}
