package operator

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"paxbank/client/internal/consoles/operator/supervisor"
	"paxbank/client/internal/support/noproxy"
	"paxbank/client/internal/support/sleep"
	"paxbank/client/launch"
	"paxbank/client/testset"
	"paxbank/client/transcript"
	"paxbank/internal/topology"
)

var (
	errAddressInUse = errors.New("a port of the program is taken")
	addressInUse    = regexp.MustCompile(`(?i)address (?:already )?in use|EADDRINUSE`)
)

// namedPorts returns the ports of the nodes and of the other processes.
func (s *Session) namedPorts() (ports []int) {
	for i := range s.Topology.Nodes() {
		ports = append(ports, s.Console.Port(i))
	}
	for _, p := range s.Console.Processes {
		ports = append(ports, p.Port)
	}
	return slices.DeleteFunc(ports, func(port int) bool { return port == 0 })
}

// startProcesses starts everything in order.
func (s *Session) startProcesses(ctx context.Context) error {
	c := s.Console
	if n, nodes := len(c.Ports), len(s.Topology.Nodes()); n > 1 && n < nodes {
		return inField("port", fmt.Errorf("`port` lists %d ports, and the bank has %d nodes", n, nodes))
	}
	for _, port := range s.namedPorts() {
		if taken, err := s.supervisor.Bound(port); err != nil || taken && c.HasProcesses() {
			return cmp.Or(err, inField("port", fmt.Errorf("port %d is taken by another program: end that, or use --sandbox auto for a separate network", port)))
		}
	}
	if err := s.setUp(ctx); err != nil {
		return inField("setup", err)
	}
	if s.launched != nil {
		s.unlaunch = s.launched()
	}
	if err := s.startOthers(ctx, false); err != nil {
		return err
	}
	clientFirst := c.Servers != nil && c.Servers.AfterClient
	if clientFirst {
		if err := s.startClient(ctx, 0); err != nil {
			return err
		}
		if err := s.awaitIdle(ctx); err != nil {
			return err
		}
	}
	if err := s.startServers(ctx); err != nil {
		return inField("servers", err)
	}
	if err := s.startOthers(ctx, true); err != nil || clientFirst {
		return err
	}
	pause, _ := s.pauses()
	return s.startClient(ctx, pause)
}

func (s *Session) startClient(ctx context.Context, pause time.Duration) (err error) {
	c := s.Console
	if err := s.before(ctx, transcript.BeforeClient, pause); err != nil {
		return err
	}
	if s.WhenReady != nil {
		if err := s.WhenReady(s); err != nil {
			return err
		}
	}
	if s.client, err = s.newTerminal(clientName, ""); err != nil {
		return err
	}
	return errors.Join(s.followFiles(), inField("start", s.spawn(s.client, &transcript.Process{Name: "start", Start: c.Start, Dir: c.Dir, Prompt: c.Prompt})))
}

func (s *Session) setUp(ctx context.Context) error {
	for i, command := range s.Console.Setup {
		t, err := s.newTerminal(fmt.Sprintf("setup.%d", i+1), "")
		if err == nil {
			err = s.spawn(t, &transcript.Process{Name: "setup", Start: command})
		}
		if err == nil {
			err = s.until(ctx, t, fmt.Sprintf("the end of %q", command), func() (bool, error) { return t.ended(), nil })
		}
		if err = cmp.Or(s.Crashed(), err); err != nil {
			return err
		}
	}
	return nil
}

func (s *Session) startOthers(ctx context.Context, afterServers bool) error {
	for _, p := range s.Console.Processes {
		if p.AfterServers != afterServers {
			continue
		}
		if err := s.before(ctx, p.Name, 0); err != nil {
			return err
		}
		t, err := s.newTerminal(p.Name, "")
		if err == nil {
			err = s.spawn(t, &p)
		}
		if err == nil {
			err = s.awaitReady(ctx, &p, t)
		}
		if err != nil {
			return inField("processes", err)
		}
	}
	return nil
}

// startServers starts all servers before it waits for one, since they may wait for each other.
func (s *Session) startServers(ctx context.Context) error {
	if s.Console.Servers == nil {
		return nil
	}
	if err := s.before(ctx, transcript.BeforeServers, 0); err != nil {
		return err
	}
	var all []*terminal
	others := s.supervisor.Listeners()
	for _, n := range s.Topology.Nodes() {
		t, err := s.newTerminal(n.ID, n.ID)
		if err == nil {
			err = cmp.Or(s.spawn(t, s.Console.Servers), sleep.For(ctx, min(s.Console.Servers.Gap, s.Console.Deadline)))
		}
		if all = append(all, t); err != nil {
			return err
		}
	}
	if p := s.Console.Servers; p.Ready == nil && p.Prompt == nil && s.Console.Ports == nil {
		// Nothing says when they are ready, and compiling or loading them can take longer than maxNoise.
		err := s.awaitIdleOr(ctx, s.Console.Deadline/2, func() bool { return s.supervisor.Listeners() >= others+len(all) })
		if err != nil {
			return err
		}
	}
	return s.awaitReady(ctx, s.Console.Servers, all...)
}

// maxListedItems keeps {items} within what a system allows for an argument.
const maxListedItems = 15_000

// placeholders returns those of a node's command, or of another one for "".
func (s *Session) placeholders(node string) transcript.Placeholders {
	p := s.Console.OfNode(s.Topology, node)
	p["testset"] = s.testset
	_, cluster, isNode := s.Topology.Lookup(node)
	var items []string
	for _, r := range s.Topology.Items.Ranges {
		if !isNode || r.Cluster != cluster {
			continue
		}
		p["first_item"], p["last_item"] = cmp.Or(p["first_item"], s.Topology.ItemName(r.First)), s.Topology.ItemName(r.Last)
		for item := r.First; item <= r.Last && len(items) <= maxListedItems; item++ {
			items = append(items, s.Topology.ItemName(item))
		}
	}
	if len(items) <= maxListedItems {
		p["items"] = strings.Join(items, " ")
	}
	return p
}

func (s *Session) spawn(t *terminal, p *transcript.Process) error {
	places := s.placeholders(t.node)
	if _, listed := places["items"]; !listed && strings.Contains(p.Start, "{items}") {
		return fmt.Errorf("%s: {items} lists at most %d items", p.Name, maxListedItems)
	}
	args, err := commandLine(p.Start, places)
	if err != nil {
		return fmt.Errorf("%s: %w", p.Name, err)
	}
	program := supervisor.Program{Dir: places.Fill(p.Dir), Foreground: t == s.client}
	for _, arg := range args {
		program.Args = append(program.Args, cmp.Or(s.Sandbox, s.policy).Inside(arg))
	}
	for _, v := range s.Console.Env {
		program.Env = append(program.Env, places.Fill(v))
	}
	program.Env = append(program.Env, noproxy.Variables(slices.Concat(s.policy.Env, program.Env))...)
	t.prompt = p.Prompt
	if err := s.launch(t, program); err != nil {
		return fmt.Errorf("%s: %w", p.Name, err)
	}
	return nil
}

func (s *Session) launch(t *terminal, program supervisor.Program) error {
	tty, err := s.supervisor.OpenTerminal(s.Silent)
	if err != nil {
		return err
	}
	t.attach(tty)
	program.LastInPath = filepath.Join(filepath.Dir(s.testset), standIns)
	t.pid, err = tty.Spawn(program)
	return err
}

// commandLine splits a command and fills in its placeholders.
func commandLine(command string, places transcript.Placeholders) ([]string, error) {
	words, err := launch.Argv(command)
	if err != nil || len(words) == 0 {
		return nil, cmp.Or(err, errors.New("the command is empty"))
	}
	return launch.Fill(words, places.In(command)), nil
}

// awaitReady waits for the signs that the description gives, and then until the processes are idle:
// a server often opens its port before it has filled its database.
func (s *Session) awaitReady(ctx context.Context, p *transcript.Process, all ...*terminal) error {
	for _, t := range all {
		port, pattern, what := p.Port, cmp.Or(p.Ready, p.Prompt), t.name+" to start"
		if t.node != "" && (p.Port != 0 || p.Ready == nil) {
			port, _ = strconv.Atoi(s.Console.OfNode(s.Topology, t.node)["port"])
		}
		if port != 0 {
			what += fmt.Sprintf(" and open port %d", port)
		}
		if pattern != nil {
			what += " and print " + strings.TrimPrefix(pattern.String(), "(?m)")
		}
		s.Progress("waiting for " + what)
		shown := pattern == nil
		err := s.until(ctx, t, what, func() (bool, error) {
			if _, err := s.answerQuestions(all); err != nil {
				return false, err
			}
			shown = shown || pattern.MatchString(t.part(false).Text)
			if !shown || port == 0 {
				return shown, nil
			}
			return s.supervisor.Bound(port)
		})
		if err != nil {
			return err
		}
	}
	return cmp.Or(s.awaitIdle(ctx), s.awaitAnswered(ctx, all), sleep.For(ctx, min(p.Delay, s.Console.Deadline)), s.Crashed())
}

// awaitIdle waits until no process has needed a processor for a moment. Some always do.
func (s *Session) awaitIdle(ctx context.Context) error {
	return s.awaitIdleOr(ctx, maxNoise, func() bool { return false })
}

func (s *Session) awaitIdleOr(ctx context.Context, limit time.Duration, done func() bool) error {
	const samples = 8
	for idle, began := 0, time.Now(); idle < samples && time.Since(began) < limit && !done(); {
		if idle++; s.supervisor.Busy() {
			idle = max(0, idle-3)
		}
		if err := sleep.For(ctx, tick); err != nil {
			return err
		}
	}
	return nil
}

// followFiles adds the log files that `read_from` names.
func (s *Session) followFiles() error {
	path := s.Console.ReadFrom
	if path == "" || path == transcript.FromServers || s.terminal(path) != nil {
		return nil
	}
	nodes := []string{""}
	if _, each := (transcript.Command{path}).Each(); each {
		nodes = topology.IDs(s.Topology.Nodes())
	}
	for _, node := range nodes {
		t, err := s.newTerminal(cmp.Or(node, clientName)+".file", node)
		if err != nil {
			return err
		}
		t.path = s.Console.OfNode(s.Topology, node).Fill(path)
	}
	return nil
}

// readFiles adds what the log files have gained.
func (s *Session) readFiles() error {
	for _, t := range s.terminals {
		for total := 0; t.path != "" && total < maxText; {
			more, offset, err := s.supervisor.Read(t.path, t.offset)
			if err != nil {
				return inField("read_from", err)
			}
			if t.offset, total = offset, total+len(more); len(more) == 0 {
				break
			}
			t.add(more, nil)
		}
	}
	return nil
}

// terminal returns the terminal of a process, or nil. S3 is n3.
func (s *Session) terminal(name string) *terminal {
	if name == "" || name == "client" {
		return s.client
	}
	number := testset.NodeNumber(name)
	for _, t := range s.terminals {
		if t.name == name || number > 0 && testset.NodeNumber(t.name) == number {
			return t
		}
	}
	return nil
}
