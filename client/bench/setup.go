package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync/atomic"

	"paxbank/client/nodes/launch"
	"paxbank/client/nodes/running"
	"paxbank/client/record/events"
	pb "paxbank/proto/paxbank/v1"
)

// setup is a running bank with its plan and environment.
type setup struct {
	plan  *plan
	env   Env
	bank  *bank
	nodes *running.Bank
	temp  string // temporary directory, if Env.Dir is empty
	dir   string
	// delta has the change of each balance since the last reset, so that one load can follow another.
	delta []atomic.Int64
	// profiled is the error of the profiler.
	profiled error
}

// logs returns the directory of the nodes' logs.
func (s *setup) logs() string { return filepath.Join(s.dir, "nodes") }

// open starts the nodes, or attaches to running ones.
func open(ctx context.Context, p *plan, env Env) (s *setup, err error) {
	s = &setup{plan: p, env: env, dir: env.Dir}
	defer func() {
		if err != nil {
			s.close()
		}
	}()
	if s.dir == "" {
		if s.temp, err = os.MkdirTemp("", "paxbank-bench-"); err != nil {
			return s, err
		}
		s.dir = s.temp
	}
	command := env.Command
	if p.settings.Profiled && !env.Attach {
		if command, err = profileCommand(command); err != nil {
			return s, err
		}
	}

	config := launch.Config{
		Topology: p.topology, Command: command, WorkDir: env.WorkDir, Access: env.Access,
		LogDir: s.logs(), DataDir: filepath.Join(s.dir, "data"), Watch: env.watch,
	}
	spec := running.Spec{Config: config, Attach: env.Attach, FaultCommand: env.FaultCommand, OnProcesses: env.Processes}
	notice := func(text string) { fmt.Fprintln(env.Stderr, text) }
	if s.nodes, err = running.Start(ctx, spec, env.Machine, events.Screen(env.Progress, notice, env.Facts)); err != nil {
		return s, err
	}

	s.bank, err = connect(s.nodes.Topology(), s.nodes.Access())
	if err == nil && p.proxied {
		err = s.startProxy()
	}
	return s, err
}

// close stops what open started.
func (s *setup) close() {
	if s.bank != nil {
		s.release()
		s.bank.close()
	}
	if s.nodes != nil {
		s.nodes.Close()
		s.env.Progress("")
	}
	if s.temp != "" {
		os.RemoveAll(s.temp)
	}
}

// release leaves attached nodes as a working bank.
func (s *setup) release() {
	if !s.env.Attach {
		return
	}
	if err := s.bank.control.Release(s.nodes.Killer, false); err != nil {
		s.env.Progress("")
		fmt.Fprintln(cmp.Or(s.env.Stderr, io.Discard), err)
	}
}

// chooseStreams selects unary calls where the nodes implement no stream.
func (s *setup) chooseStreams(ctx context.Context, l *load) error {
	const none = "unary (no stream is offered)"
	if l.unary {
		return nil
	}
	submits, err := s.bank.supports(ctx, pb.Bank_SubmitStream_FullMethodName)
	if err != nil {
		return err
	}
	if !submits {
		l.unary, s.plan.settings.Submission = true, none
	}
	if !l.mix.HasReads() {
		return nil
	}
	reads, err := s.bank.supports(ctx, pb.Bank_ReadStream_FullMethodName)
	if err != nil {
		return err
	}
	if !reads || l.unary {
		l.unaryReads, s.plan.settings.Reads = true, none
	}
	return nil
}

// restartKilled restarts nodes that an earlier run has killed.
func (s *setup) restartKilled(ctx context.Context) error {
	for id := range s.nodes.Ended() {
		if err := s.restart(ctx, id); err != nil {
			return err
		}
	}
	s.bank.topology = s.nodes.Topology()
	return nil
}

// restart starts a killed node again, and connects to it, perhaps at another address.
func (s *setup) restart(ctx context.Context, id string) error {
	address, err := s.nodes.Restart(ctx, id)
	if err != nil {
		return err
	}
	return s.bank.peer(id).dial(address)
}

// freshBank resets the nodes, and returns the load of the plan as these nodes can take it.
func (s *setup) freshBank(ctx context.Context, rehearseElection bool) (l load, err error) {
	if err := s.restartKilled(ctx); err != nil {
		return l, err
	}

	s.env.Progress("resetting the nodes")
	s.delta = nil
	if err := s.bank.reset(ctx); err != nil {
		return l, s.plan.blameDelay(err)
	}
	if rehearseElection {
		if err := s.bank.rehearseElection(ctx); err != nil {
			return l, err
		}
	}

	l = s.plan.load
	if err := s.chooseStreams(ctx, &l); err != nil {
		return l, err
	}
	if l.reshard > 0 && l.unary {
		return l, errors.New("--reshard needs nodes that implement SubmitStream")
	}
	return l, nil
}
