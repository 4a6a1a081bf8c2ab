package launch

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"paxbank/client/nodes/quota"
	"paxbank/client/nodes/rpc"
	"paxbank/client/support/escape"
	"paxbank/client/support/shell"
	"paxbank/internal/auth"
	"paxbank/internal/grpcopts"
	"paxbank/internal/ports"
	pb "paxbank/proto/paxbank/v1"
)

// startNode starts a node at its endpoint. If the process ends before it is ready, its
// port may be taken, so the next attempt uses another one. onEnd hears of each such end.
func (f *Processes) startNode(ctx context.Context, id string, onEnd func(*EndedError)) error {
	var last error
	for try := range startTries {
		f.mu.Lock()
		p := f.endpoints[id]
		f.mu.Unlock()
		if p == nil {
			var err error
			if p, err = f.newEndpoint(id); err != nil {
				return fmt.Errorf("node %s: %w", id, err)
			}
			f.mu.Lock()
			f.endpoints[id] = p
			f.mu.Unlock()
		}
		retry, err := f.startOnce(ctx, id, p)
		if err == nil {
			return nil
		}
		last = err
		if ended, ok := errors.AsType[*EndedError](err); ok {
			onEnd(ended)
		}
		if !retry || ctx.Err() != nil {
			break
		}
		if try+1 < startTries {
			f.mu.Lock()
			f.endpoints[id] = nil
			f.mu.Unlock()
			p.release()
		}
	}
	return last
}

// startOnce makes one attempt to start a node. retry reports that the process ended by
// itself, so that another port may help.
func (f *Processes) startOnce(ctx context.Context, id string, p endpoint) (retry bool, err error) {
	address := p.address()
	data := filepath.Join(f.cfg.DataDir, id)
	if err := os.MkdirAll(data, 0o755); err != nil {
		return false, err
	}
	log := f.logs[id]
	before := log.position() // to skip the output of earlier attempts
	p.clear()
	proc, err := f.startProcess(id, address, data, log)
	if err != nil {
		return false, fmt.Errorf("node %s cannot be started: %w", id, err)
	}
	f.mu.Lock()
	if f.stopped {
		f.mu.Unlock()
		proc.kill()
		return false, fmt.Errorf("node %s: the nodes are being stopped", id)
	}
	started := &node{id: id, address: address, process: proc}
	started.exit = sync.OnceValue(func() Exit { return exitOf(id, proc, log.path, log.offset(before)) })
	f.nodes[id] = started
	f.mu.Unlock()

	began := time.Now()
	printed := func() string { return tail(log.path, log.offset(before)) }
	stopWatching := f.watchStart(ctx, started, printed)
	defer stopWatching()

	var timeout *timeoutError
	err = awaitReady(ctx, address, f.Access().DialOptions(id), proc.ended(), f.cfg.ReadyTimeout)
	for n := 1; errors.As(err, &timeout) && n < maxReadyTimeouts && f.cfg.contention() >= BusyMachine; n++ {
		err = awaitReady(ctx, address, f.Access().DialOptions(id), proc.ended(), f.cfg.ReadyTimeout)
	}
	switch {
	case err == nil:
		go f.reportEnd(started)
		return false, nil
	case errors.Is(err, errEnded):
		reason := printed()
		exit := started.exit()
		if exceptionTellsAll := exit.place() != "" && exit.PrintedLater == ""; exceptionTellsAll {
			reason = indentedBelow(exit.Exception)
		}
		text := fmt.Sprintf("node %s ended right after its start (%s)%s", id, proc.exitReason(), reason)
		return true, &EndedError{text, started}
	default:
		reason := printed()
		f.showIfInterrupted(ctx, started, began, printed)
		if isFirstStart := f.Topology() == nil; isFirstStart && errors.As(err, &timeout) {
			reason += whereItStands(f.Stacks(ctx, []string{id})[id].Stacks)
		}
		proc.kill()
		return false, fmt.Errorf("node %s on %s is not ready: %w%s", id, address, err, reason)
	}
}

// startProcess starts the program of a node, in a sandbox if one is configured.
func (f *Processes) startProcess(id, address, data string, log *nodeLog) (process, error) {
	if f.cfg.Sandbox != nil {
		return f.startSandboxed(id, address, data, log.path) // which has limits of its own
	}
	return f.spawner.start(f.arguments(id, address, data), log)
}

// arguments returns the node command with its placeholders replaced.
func (f *Processes) arguments(id, address, data string) []string {
	return shell.Fill(f.cfg.Command, map[string]string{"{id}": id, "{listen}": address, "{data}": data})
}

// EndedError reports that a node ended by itself before it was ready.
type EndedError struct {
	text string
	node *node
}

func (e *EndedError) Error() string { return e.text }

// Exit returns how the process has ended.
func (e *EndedError) Exit() string { return e.node.process.exitReason() }

// Log returns the path of the node's log. The message lacks it, since that may be stored, or read on another machine.
func (e *EndedError) Log() string { return e.node.exit().Log }

var errEnded = errors.New("the process ended")

// timeoutError reports that a node was not ready in time.
type timeoutError struct {
	timeout time.Duration
	last    error
}

func (e *timeoutError) Error() string {
	return fmt.Sprintf("no answer to Control.Status within %s: %s", e.timeout, explain(e.last))
}

// awaitReady polls Control.Status until it answers. ended is closed if the process ends; it is nil
// for one on another machine.
func awaitReady(ctx context.Context, address string, options []grpc.DialOption, ended <-chan struct{}, timeout time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	conn, err := grpc.NewClient(grpcopts.Target(address), slices.Concat(quota.New(0).DialOptions(), options, []grpc.DialOption{grpc.WithNoProxy(), grpc.WithContextDialer(ports.Dial), quickConnect()})...)
	if err != nil {
		return err
	}
	defer conn.Close()
	// Cancel the call when the process ends: another program that listens on the port
	// and does not answer would block it until the timeout.
	callCtx, cancelCall := context.WithCancel(ctx)
	defer cancelCall()
	var watch sync.WaitGroup
	defer watch.Wait()
	defer cancel()
	watch.Go(func() {
		select {
		case <-ended:
			cancelCall()
		case <-ctx.Done():
		}
	})
	control := pb.NewControlClient(conn)
	interval := pollInterval
	var last error
	for {
		_, err := control.Status(callCtx, &pb.StatusRequest{})
		if last == nil || status.Code(err) != codes.DeadlineExceeded {
			last = err // an earlier error explains more than the timeout does
		}
		if err == nil {
			select {
			case <-ended: // another program answers on the port
				return errEnded
			default:
				return nil
			}
		}
		if rpc.IsMissing(last) { // waiting does not help
			return errors.New(explain(last))
		}
		if refusal := auth.Refusal(last); refusal != "" {
			return errors.New(escape.Text(refusal))
		}
		select {
		case <-ended:
			return errEnded
		case <-ctx.Done():
			if errors.Is(ctx.Err(), context.DeadlineExceeded) {
				return &timeoutError{timeout, last}
			}
			return ctx.Err()
		case <-time.After(interval):
			interval = min(interval*5/4, maxPollInterval)
		}
	}
}
