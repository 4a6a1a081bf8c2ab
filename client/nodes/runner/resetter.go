package runner

import (
	"context"
	"errors"
	"fmt"

	"paxbank/client/nodes/readiness"
	"paxbank/client/support/load"
)

// resetter gives all nodes their initial balances again, and makes the runner forget what earlier sets have done.
type resetter struct {
	traits    *bankTraits
	nodes     *nodeStates
	items     *itemLocations
	proxy     *proxy
	control   *nodeControl
	record    *recorder
	display   *progressDisplay
	restarter *restarter

	unknown         *unknownCalls
	transferHistory *transferHistory
	lockHolds       *lockHolds
	locks           *lockAccount
	loans           *hiddenLoans
}

// resetAndSetUpProxy resets the bank. If the nodes have not yet shown that they work with the proxy, it also makes the
// proxy forward all their ports, or removes the proxy if they cannot work with it. Both need another reset.
func (r *resetter) resetAndSetUpProxy(ctx context.Context) error {
	err := r.reset(ctx)

	// Through the proxy, each node has its own addresses for its peers. If the nodes include addresses in their
	// fingerprint (a hash of the topology), they now disagree about it.
	fingerprintsDiffer := errors.Is(err, readiness.ErrFingerprints)
	if fingerprintsDiffer && r.proxy.required {
		return fmt.Errorf("links between nodes can be cut or delayed only if the fingerprint does not depend on "+
			"addresses, since each node gets others: %w", err)
	}
	if fingerprintsDiffer && r.proxy.isUsedButUnproven() {
		r.removeProxy("their fingerprint of the topology contains addresses")
		return r.reset(ctx)
	}
	if err != nil || !r.proxy.isUsedButUnproven() {
		return err
	}
	return r.forwardFurtherPorts(ctx)
}

// forwardFurtherPorts makes the proxy forward the ports that the nodes have opened when they were configured. If that
// changes the proxy's addresses, it resets the bank again. If the ports cannot be forwarded, it removes the proxy and
// resets the bank, unless the run requires the proxy.
func (r *resetter) forwardFurtherPorts(ctx context.Context) error {
	addressesChanged, err := r.proxy.links.MirrorPorts()
	if err != nil && !r.proxy.required {
		r.removeProxy(err.Error())
		return r.reset(ctx)
	}
	if err != nil || !addressesChanged {
		return err
	}

	r.control.sendTopologyWithNextReset()
	return r.resetAndSetUpProxy(ctx)
}

// removeProxy makes the nodes talk to each other directly from the next reset on, and tells the user why.
func (r *resetter) removeProxy(why string) {
	r.proxy.remove(why)
	r.control.sendTopologyWithNextReset()
}

// reset restarts the nodes whose processes have ended, and gives all nodes the initial balances. They are all
// disconnected afterwards.
func (r *resetter) reset(ctx context.Context) error {
	// A reset takes processor time, so it waits while another copy of the bank is being timed.
	endTurn := load.BeginHeavyWork(ctx)
	defer endTurn()

	r.display.show("resetting the nodes")
	r.forgetEarlierSets()

	line := r.record.set.Set.Line
	restarted, err := r.restarter.restartAllEnded(ctx)
	if err != nil {
		return err
	}
	for _, id := range restarted {
		r.record.note(line, "node %s restarted", id)
	}

	// Behind an adapter, a reset restarts the student's program. So the one that has ended the last set is not repeated.
	isFresh := r.control.epochIsUnused && len(restarted) == 0
	r.control.epochIsUnused = false
	if !isFresh {
		if err := r.control.resetBank(ctx); err != nil {
			return err
		}
	}
	r.record.note(line, "reset: epoch %d", r.control.epoch)
	return nil
}

// forgetEarlierSets clears what the runner remembers of earlier sets: locks and their holders, the unknown outcomes,
// the transfers that resharding is based on, its own loans, the moved items, and which nodes are live or lack entries.
// It even forgets that the bank counts its locks, since that decides about second tries.
func (r *resetter) forgetEarlierSets() {
	*r.lockHolds = lockHolds{}
	r.unknown.calls = nil
	r.transferHistory.transfers = nil
	r.locks.reset()
	r.loans.reset()
	r.items.reset()
	r.nodes.reset()
	r.control.bank.CountsLocks.Store(false)
	r.traits.watchedTransfers.Store(0)
}
