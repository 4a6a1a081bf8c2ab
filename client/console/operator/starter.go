package operator

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"paxbank/client/console/transcript"
	"paxbank/internal/clock"
)

// starter takes the steps of a start in their order: `setup`, `processes`, `servers`, the client, and `load`. A
// description can put the client before the servers, and further processes after them.
type starter struct {
	options   *Options
	processes *processes
	waiter    *waiter
	readiness *readiness
	ports     *portWait
	typist    *typist
	whenReady func() error // calls Options.WhenReady
}

// startAll starts the processes. It does not wait for the client.
func (s *starter) startAll(ctx context.Context) error {
	if err := s.checkPorts(); err != nil {
		return err
	}
	if err := s.setUp(ctx); err != nil {
		return inField("setup", err)
	}
	if s.options.Launched != nil {
		s.options.Launched()
	}
	if err := s.startFurther(ctx, beforeServers); err != nil {
		return err
	}

	servers := s.options.Console.Servers
	clientFirst := servers != nil && servers.AfterClient
	if clientFirst {
		if err := s.startClient(ctx, 0); err != nil {
			return err
		}
		if err := s.readiness.awaitIdle(ctx); err != nil {
			return err
		}
	}

	if err := s.startServers(ctx); err != nil {
		return inField("servers", err)
	}
	if err := s.startFurther(ctx, afterServers); err != nil || clientFirst {
		return err
	}
	pause, _ := s.options.pauses()
	return s.startClient(ctx, pause)
}

// checkPorts makes sure that the description has a port for each node, and that no other program has one of them.
func (s *starter) checkPorts() error {
	description := s.options.Console
	if ports, nodes := len(description.Ports), len(s.options.Topology.Nodes()); ports > 1 && ports < nodes {
		return inField("port", fmt.Errorf("`port` lists %d ports, and the bank has %d nodes", ports, nodes))
	}

	for _, port := range s.options.namedPorts() {
		taken, err := s.processes.host.Bound(port)
		if err != nil {
			return err
		}
		if taken && description.HasProcesses() { // otherwise the user has started the servers
			return inField("port", fmt.Errorf("port %d is taken by another program: end that, or use --sandbox auto for a separate network", port))
		}
	}
	return nil
}

// setUp runs each command of `setup` to its end.
func (s *starter) setUp(ctx context.Context) error {
	for i, command := range s.options.Console.Setup {
		t, err := s.processes.start(fmt.Sprintf("setup.%d", i+1), "", &transcript.Process{Name: "setup", Start: command})
		if err == nil {
			err = s.waiter.untilEnded(ctx, t, strconv.Quote(command))
		}
		if err = cmp.Or(s.processes.crashed(), err); err != nil {
			return err
		}
	}
	return nil
}

// The two times at which further processes start.
const (
	beforeServers = false
	afterServers  = true
)

// startFurther starts those of `processes` whose time has come, each when the one before is ready.
func (s *starter) startFurther(ctx context.Context, serversRun bool) error {
	for _, described := range s.options.Console.Processes {
		if described.AfterServers != serversRun {
			continue
		}
		if err := s.ports.before(ctx, described.Name, 0); err != nil {
			return err
		}

		t, err := s.processes.start(described.Name, "", &described)
		if err == nil {
			err = s.readiness.await(ctx, &described, t)
		}
		if err != nil {
			return inField("processes", err)
		}
	}
	return nil
}

// startServers starts all servers before it waits for one, since they may wait for each other.
func (s *starter) startServers(ctx context.Context) error {
	description, host := s.options.Console, s.processes.host
	servers := description.Servers
	if servers == nil {
		return nil
	}
	if err := s.ports.before(ctx, transcript.BeforeServers, 0); err != nil {
		return err
	}

	var all []*terminal
	otherListeners := host.Listeners()
	for _, n := range s.options.Topology.Nodes() {
		t, err := s.processes.start(n.ID, n.ID, servers)
		if err = cmp.Or(err, clock.Sleep(ctx, min(servers.Gap, description.Deadline))); err != nil {
			return err
		}
		all = append(all, t)
	}

	// If nothing says when they are ready, they get more than maxNoise: they may have to be compiled or loaded.
	if servers.Ready == nil && servers.Prompt == nil && description.Ports == nil {
		allListen := func() bool { return host.Listeners() >= otherListeners+len(all) }
		if err := s.readiness.awaitIdleOr(ctx, description.Deadline/2, allListen); err != nil {
			return err
		}
	}
	return s.readiness.await(ctx, servers, all...)
}

func (s *starter) startClient(ctx context.Context, pause time.Duration) error {
	if err := s.ports.before(ctx, transcript.BeforeClient, pause); err != nil {
		return err
	}
	if err := s.whenReady(); err != nil {
		return err
	}

	client, err := s.processes.addClient()
	if err != nil {
		return err
	}
	description := s.options.Console
	described := &transcript.Process{Name: "start", Start: description.Start, Dir: description.Dir, Prompt: description.Prompt}
	return errors.Join(s.processes.followFiles(), inField("start", s.processes.spawn(client, described)))
}

// leadToFirstSet brings a started client to the point at which it takes its first set. One with `first_set: runs`
// begins that set by itself, so its prompt is left to the wait for the set.
func (s *starter) leadToFirstSet(ctx context.Context) error {
	description := s.options.Console
	if description.RunsFirst && description.Load == nil {
		if description.Listening[transcript.BeforeLoad] != nil { // an answer begins the first set
			return s.ports.before(ctx, transcript.BeforeLoad, 0)
		}
		return nil
	}

	if err := s.waiter.awaitPrompt(ctx, s.processes.client, promptGoal{what: "the first prompt", isStart: true}); err != nil {
		return inField("prompt", err)
	}
	if err := s.load(ctx); err != nil || description.RunsFirst {
		return inField("load", err)
	}
	_, pause := s.options.pauses() // the client may have started or connected the servers
	return s.ports.before(ctx, transcript.BeforeFirstSet, pause)
}

func (s *starter) load(ctx context.Context) error {
	description := s.options.Console
	if description.Load == nil {
		return nil
	}
	if err := s.ports.before(ctx, transcript.BeforeLoad, 0); err != nil {
		return err
	}

	last, err := s.typist.typeCommand(ctx, description.Load, nil)
	if err != nil || last == nil || description.RunsFirst {
		return err
	}
	return s.waiter.awaitPrompt(ctx, last, promptGoal{what: "the prompt after `load`"})
}
