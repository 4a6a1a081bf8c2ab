package runner

import (
	"context"
	"errors"
	"time"

	"paxbank/client/nodes/readiness"
	"paxbank/client/record"
)

// Some banks listen on a second port for the messages between their nodes, and may open it at any time. The proxy
// refuses all calls to such a port until it has been told to forward it. A set in which that happens says nothing about
// the bank. So the set begins again, this time with the port.

const (
	// maxLatePorts is how often one set may begin again for another port.
	maxLatePorts = 3
	// The pause between two checks for new ports doubles from the first value to the second. Most ports open right at
	// the start of a set, and each check takes some milliseconds.
	firstPortCheck, longestPortCheck = 250 * time.Millisecond, 4 * time.Second
)

var errLatePort = errors.New(
	"the nodes opened a further port during the set, and paxbank's proxy refused their calls to it")

// setAttempt runs a set once, and returns what RunSet returns.
type setAttempt func(ctx context.Context) (record.Set, error)

// repeatAfterLatePort runs a set. If the nodes open a port during it that paxbank's proxy does not forward, it runs the
// set again with that port forwarded, up to three times. A set that continues with the balances of the previous set is
// not repeated.
func (r *Runner) repeatAfterLatePort(ctx context.Context, runOnce setAttempt) (record.Set, error) {
	hadRunSet := r.hasRunSet
	// A set that continues with the balances of the previous set changes them, so it can run only once.
	usesKeptBalances := r.options.KeepState && hadRunSet

	for repeats := 0; ; repeats++ {
		canRepeat := !usesKeptBalances && repeats < maxLatePorts
		result, err := r.proxy.runWhileWatchingPorts(ctx, runOnce, canRepeat)

		// Each run of the set has set missedPort anew.
		if !r.proxy.missedPort || ctx.Err() != nil {
			return result, err
		}
		if !canRepeat {
			return r.endSetAfterLatePort(ctx, result, err)
		}

		r.hasRunSet = hadRunSet      // the run that is thrown away does not count
		r.proxy.provedToWork = false // so that the next reset looks for new ports, and forwards them
	}
}

// endSetAfterLatePort handles a set that cannot be repeated, during which the nodes opened a port that the proxy did
// not forward. It forwards the port for the next set. If this set had problems, it replaces them by one that blames the
// port, so that they do not count against the bank.
func (r *Runner) endSetAfterLatePort(ctx context.Context, result record.Set, setErr error) (record.Set, error) {
	addressesChanged, err := r.proxy.links.MirrorPorts()
	if addressesChanged {
		err = errors.Join(err, r.control.announceAddresses(ctx, r.nodes.ids))
	}

	if err == nil && len(result.Problems) == 0 {
		return result, setErr
	}

	result.Problems = []record.Problem{{Kind: record.Stopped, Text: errLatePort.Error()}}
	result.Obstacle = "" // "no set can pass on these nodes" is not true either
	return result, &NodesError{errors.Join(errLatePort, err)}
}

// runWhileWatchingPorts runs a set once. If the set can be repeated, it is stopped as soon as the proxy lacks a port,
// so that it does not run into all its timeouts first.
func (p *proxy) runWhileWatchingPorts(ctx context.Context, runOnce setAttempt, canRepeat bool) (record.Set, error) {
	p.watchedLinks.Store(nil)
	if p.links == nil || !canRepeat {
		return runOnce(ctx)
	}

	ctx, stopSet := context.WithCancelCause(ctx)
	defer stopSet(nil)

	stopWatching := inBackground(ctx, func(ctx context.Context) {
		for pause := firstPortCheck; readiness.Pause(ctx, pause); pause = min(2*pause, longestPortCheck) {
			if p.lacksPort() {
				stopSet(errLatePort)
			}
		}
	})
	defer stopWatching()

	result, err := runOnce(ctx)
	p.missedPort = p.missedPort || context.Cause(ctx) == errLatePort
	return result, err
}

// startWatchingPorts makes any port count as late that the proxy does not forward from now on. It is called after the
// reset, which has forwarded all ports that were open by then.
func (p *proxy) startWatchingPorts() {
	if p.inUse {
		p.watchedLinks.Store(p.links)
	}
}

// lacksPort reports whether the nodes listen on a port that the proxy does not forward. It may be called concurrently.
func (p *proxy) lacksPort() bool {
	watched := p.watchedLinks.Load()
	return watched != nil && watched.MissesPorts(p.extraPorts)
}
