package runner

import (
	"context"
	"errors"
	"sync"
	"time"

	"paxbank/client/internal/nodes/waiting"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// Nodes may open a second port at any time, and until the links forward it they refuse every call to it.
// That says nothing about the bank. So a set counts only if the links forwarded all that its nodes had open.

const (
	// maxLatePorts is how often a set begins again for a further port.
	maxLatePorts = 3
	// The pauses between looks for ports double between these two. Most ports open with SetLive, and a look
	// takes some milliseconds.
	firstPortLook, lastPortLook = 250 * time.Millisecond, 4 * time.Second
)

var errLatePort = errors.New("the nodes opened a further port during the set, and paxbank's proxy refused their calls to it")

// runForwarded runs a set, and again if the proxy has stood in the way of its nodes.
func (r *Runner) runForwarded(ctx context.Context, set testset.Set) (record.Set, error) {
	ran := r.ran
	continues := r.opt.KeepState && ran
	for try := 0; ; try++ {
		repeatable := !continues && try < maxLatePorts
		res, err := r.runWatchingPorts(ctx, set, repeatable)
		if !r.refused || ctx.Err() != nil {
			return res, err
		}
		if !repeatable {
			return r.excuseRefused(ctx, res, err)
		}
		r.ran, r.linksWork = ran, false // the next start forwards the port
	}
}

// excuseRefused ends a set that met a late port and cannot begin again. The next set will have the port,
// and the waits that timed out in this one are not held against the bank.
func (r *Runner) excuseRefused(ctx context.Context, res record.Set, failed error) (record.Set, error) {
	moved, err := r.opt.Links.MirrorPorts()
	if moved {
		err = errors.Join(err, r.reconfigure(ctx, r.nodes))
	}
	if err == nil && len(res.Problems) == 0 {
		return res, failed
	}
	res.Problems = []record.Problem{{Kind: record.Stopped, Text: errLatePort.Error()}}
	res.Obstacle = ""
	return res, &NodesError{errors.Join(errLatePort, err)}
}

// runWatchingPorts runs a set once. A set that can begin again ends as soon as a port is missing, which saves its timeouts.
func (r *Runner) runWatchingPorts(ctx context.Context, set testset.Set, repeatable bool) (record.Set, error) {
	r.forwarding.Store(nil)
	if r.opt.Links == nil || !repeatable {
		return r.runSet(ctx, set)
	}
	ctx, abandon := context.WithCancelCause(ctx)
	var watch sync.WaitGroup
	defer watch.Wait()
	defer abandon(nil)
	watch.Go(func() {
		for pause := firstPortLook; ; pause = min(2*pause, lastPortLook) {
			if !waiting.Pause(ctx, pause) {
				return
			}
			if r.missesPorts() {
				abandon(errLatePort)
			}
		}
	})
	res, err := r.runSet(ctx, set)
	r.refused = r.refused || context.Cause(ctx) == errLatePort
	return res, err
}

// watchPorts is called when the nodes begin to need each other. Ports that were open before are forwarded by then.
func (r *Runner) watchPorts() {
	if r.linked {
		r.forwarding.Store(r.opt.Links)
	}
}

// missesPorts reports whether the nodes have opened a port that their links do not forward. It is safe for concurrent use.
func (r *Runner) missesPorts() bool {
	proxy := r.forwarding.Load()
	return proxy != nil && proxy.MissesPorts(r.furtherPorts)
}

// mayNeedLinks reports whether the links can be why nodes do not reach each other: the nodes use them, or listen on
// further ports, to which their calls may have been refused.
func (r *Runner) mayNeedLinks() bool {
	return r.usesLinks() || len(r.furtherPorts()) > 0
}

// furtherPorts returns the further ports of the nodes, as far as their processes are known.
func (r *Runner) furtherPorts() []int {
	if processes, known := r.opt.Processes.(interface{ FurtherPorts() []int }); known {
		return processes.FurtherPorts()
	}
	return nil
}
