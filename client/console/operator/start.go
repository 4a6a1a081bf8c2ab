package operator

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"sync"
	"time"

	"paxbank/client/console/handout"
	"paxbank/client/console/transcript"
	"paxbank/client/support/sandbox"
	"paxbank/internal/clock"
	"paxbank/internal/topology"
)

// Start starts the processes, and waits for the first prompt if that comes before the first set.
// The session is not nil if anything was started: it has what was printed, also after an error.
func Start(ctx context.Context, o Options) (*Session, error) {
	forSets := o.Console
	if o.StartDeadline != 0 {
		o.Console = WithDeadline(forSets, o.StartDeadline)
	}

	s, err := startProcesses(ctx, o)
	if err == nil {
		err = s.starter.leadToFirstSet(ctx)
	}
	if s != nil {
		s.Console = forSets
	}
	return s, err
}

const (
	// lingerTimeout is how long a system keeps a closed port from programs that do not ask to reuse it. Linux takes 60 s.
	lingerTimeout = 70 * time.Second
	// lingerRetry is the pause between two starts in that time.
	lingerRetry = 10 * time.Second
)

// startProcesses returns a session whose processes were started. It starts them again while the connections of their
// last run still block a port.
func startProcesses(ctx context.Context, o Options) (*Session, error) {
	o.Topology = cmp.Or(o.Topology, topology.Default())
	o.TestSet = handout.Compact(o.givenTestSet())
	if o.Progress == nil {
		o.Progress = func(string) {}
	}

	for began := time.Now(); ; {
		s := newSession(o)
		if err := s.openSandbox(); err != nil {
			return nil, errors.Join(err, s.Close())
		}
		err := s.starter.startAll(ctx)
		s.sets.noteStart()

		sharesNetwork := !s.workspace.policy.HasOwnFiles()
		mayClearUp := errors.Is(err, errAddressInUse) && sharesNetwork && time.Since(began) <= lingerTimeout
		if !mayClearUp || !slices.ContainsFunc(o.namedPorts(), s.processes.host.Lingers) {
			return s, err
		}

		o.Progress("waiting until the system releases the ports of the last run")
		if err := errors.Join(s.Close(), clock.Sleep(ctx, lingerRetry)); err != nil {
			return nil, err
		}
	}
}

// openSandbox makes the files of the session, and a host without programs.
func (s *Session) openSandbox() error {
	if err := s.workspace.create(); err != nil {
		return err
	}

	step := s.workspace.sandboxStep()
	if err := step.CheckFiles(); err != nil { // from the host, it would be a fault of the machine
		return inField("testset", fmt.Errorf("the description's `testset` must be another path: %w", err))
	}
	return s.processes.openHost(step)
}

// CanSeparate says why this system does not allow Options.Separate, or returns nil.
func CanSeparate() error { return canSeparate() }

// canSeparate tries it once, with an empty project.
var canSeparate = sync.OnceValue(func() error {
	dir, err := os.MkdirTemp("", "paxbank-try-")
	if err != nil {
		return err
	}

	policy := &sandbox.Policy{Mode: sandbox.None, Work: dir}
	s := newSession(Options{Console: &transcript.Console{OpenPorts: []int{}}, Name: "none", Dir: dir, Sandbox: policy, Separate: true})
	if err = s.openSandbox(); err == nil {
		_, err = s.processes.host.Exits() // any call shows whether the host has started
	}
	return errors.Join(err, s.Close())
})
