package describe

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"paxbank/client/console/operator"
	"paxbank/client/console/supervisor"
	"paxbank/client/console/transcript"
	"paxbank/client/support/sandbox"
	"paxbank/client/support/textfmt"
	"paxbank/internal/topology"
)

type kind int

const (
	setup kind = iota
	further
	server
	client
)

// step is the start of one process.
type step struct {
	kind kind
	// name is that of its log, and title that in a sentence.
	name, title string
	command     int // see Failure.Command
}

func (s step) log() string { return s.name + ".log" }

// stepsOf returns the processes of a description in the order in which they start.
func stepsOf(c *transcript.Console, bank *topology.Topology) (all []step) {
	for i := range c.Setup {
		all = append(all, step{setup, fmt.Sprintf("setup.%d", i+1), "The setup command", 0})
	}

	var servers, later []step
	for i, p := range c.Processes {
		s := step{further, p.Name, "The process `" + p.Name + "`", i}
		if p.AfterServers {
			later = append(later, s)
		} else {
			all = append(all, s)
		}
	}
	command := len(c.Processes)
	if c.Servers != nil {
		for _, n := range bank.Nodes() {
			servers = append(servers, step{server, n.ID, "Server " + n.ID, command})
		}
		command++
	}

	console := []step{{client, "console", "The client", command}}
	if c.Servers != nil && c.Servers.AfterClient {
		return slices.Concat(all, console, servers, later)
	}
	return slices.Concat(all, servers, later, console)
}

func clientIn(steps []step) int {
	return slices.IndexFunc(steps, func(s step) bool { return s.kind == client })
}

// state is what can be seen of a session at one moment.
type state struct {
	// processes are those of the steps that were taken.
	processes []process
	// startErr has ended the start, and sandboxErr the whole sandbox.
	startErr, sandboxErr error
	bank                 Bank

	// end is the last character of the client's output, or "".
	end string
	// elapsed is the time since the client's start, asking that for which it has read its terminal, and idle that
	// for which no process has worked and the client has been silent.
	elapsed, asking, idle time.Duration
	// works: the programs print progress, or compute.
	works bool
}

type process struct {
	// exit is "" while it runs.
	exit sandbox.Result
	// crashed: it has printed an uncaught error. Another thread may keep it alive.
	crashed bool
}

const (
	// steady is how long a client must read its terminal. One thread often does, while another is about to fail.
	steady = 2 * time.Second
	// standstill is longer than the pauses that programs make for their servers and for a first election.
	standstill = 20 * time.Second
)

// judge decides a tryout, if it can. A process that has ended is named before the client, which ends because of that.
func judge(steps []step, s state) (_ *Failure, decided bool) {
	if stopped, is := errors.AsType[*supervisor.EndedError](s.sandboxErr); is {
		reason := fmt.Sprintf("The sandbox has stopped all processes (%s). The suite's `limits` can allow more", stopped.How)
		return &Failure{Reason: reason, OverLimit: true}, true
	}
	for i, p := range s.processes {
		// A launch script ends, and leaves its servers behind.
		endedWell := p.exit == sandbox.Success && steps[i].kind != server
		switch {
		case steps[i].kind == client:
		case p.exit != "" && !endedWell:
			return failed(steps[i], "%s", ended(p.exit)), true
		case p.crashed:
			return failed(steps[i], "crashed"), true
		}
	}
	if late, isLate := errors.AsType[*operator.TimeoutError](s.startErr); isLate {
		return failed(steps[len(s.processes)-1], "was not ready: paxbank %s", late.Reason()), true
	}
	if len(s.processes) < len(steps) {
		return failed(steps[len(s.processes)], "did not start (%v)", s.startErr), true
	}

	at := clientIn(steps)
	// Some programs look for input from time to time, and not every system tells who reads a terminal.
	showsPrompt := s.end != "" && s.end != "\n" && s.end != "." && s.idle >= 2*steady
	waitsForInput := s.asking >= steady || showsPrompt
	isOutOfTime := s.elapsed >= Limit && !s.works || s.elapsed >= operator.MaxStart
	switch console := steps[at]; {
	case s.sandboxErr != nil:
		return failed(console, "was stopped: %v", s.sandboxErr), true
	case s.processes[at].exit != "":
		return failed(console, "%s before it asked for input", ended(s.processes[at].exit)), true
	case s.processes[at].crashed:
		return failed(console, "crashed"), true
	case waitsForInput && s.bank.isUp():
		return nil, true
	case waitsForInput:
		// Servers may listen late. A client that is alone and idle is not about to start any.
		isAloneAndIdle := len(steps) == 1 && s.idle >= 2*steady
		if max(s.asking, s.idle) >= standstill || isAloneAndIdle || isOutOfTime {
			reason := fmt.Sprintf("The client waits for input, but %s, and the bank has %s", s.bank.Sight, textfmt.Count(s.bank.nodes, "node"))
			return &Failure{NoServers: true, Reason: reason}, true
		}
	case s.idle >= standstill || isOutOfTime:
		return failed(console, "did not ask for input within %.0f s", s.elapsed.Seconds()), true
	}
	return nil, false
}

func ended(exit sandbox.Result) string {
	if exit == sandbox.Success {
		return "ended"
	}
	return fmt.Sprintf("failed (%s)", exit)
}
