package operator

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"paxbank/client/console/supervisor"
	"paxbank/client/console/transcript"
	"paxbank/client/support/shell"
	"paxbank/internal/ports"
)

// This file turns a command of the description, such as "java -jar node.jar {number} {port}", into a process.

// maxListedItems keeps {items} within what a system allows for an argument, which is 128 KiB on Linux.
const maxListedItems = 15_000

// start starts a process in a new terminal.
func (p *processes) start(name, node string, described *transcript.Process) (*terminal, error) {
	t, err := p.addTerminal(name, node)
	if err != nil {
		return t, err
	}
	return t, p.spawn(t, described)
}

// spawn starts a process in a terminal, which may have had one before.
func (p *processes) spawn(t *terminal, described *transcript.Process) error {
	program, err := p.programFor(t, described)
	if err == nil {
		t.setPrompt(described.Prompt)
		err = p.launch(t, program)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", described.Name, err)
	}
	return nil
}

func (p *processes) programFor(t *terminal, described *transcript.Process) (supervisor.Program, error) {
	places := p.placeholders(t.node)
	if _, listed := places["items"]; !listed && strings.Contains(described.Start, "{items}") {
		return supervisor.Program{}, fmt.Errorf("{items} lists at most %d items", maxListedItems)
	}
	args, err := commandLine(described.Start, places)
	if err != nil {
		return supervisor.Program{}, err
	}

	policy := p.workspace.policy
	program := supervisor.Program{Dir: places.Fill(described.Dir), Foreground: t == p.client}
	for _, arg := range args {
		// A path in a command names the project itself, and not its copy.
		program.Args = append(program.Args, cmp.Or(p.options.Sandbox, policy).Inside(arg))
	}
	for _, variable := range p.options.Console.Env {
		program.Env = append(program.Env, places.Fill(variable))
	}
	program.Env = append(program.Env, ports.NoProxyVariables(slices.Concat(policy.Env, program.Env))...)
	return program, nil
}

func (p *processes) launch(t *terminal, program supervisor.Program) error {
	device, err := p.host.OpenTerminal(p.options.Silent)
	if err != nil {
		return err
	}
	program.LastInPath = filepath.Join(filepath.Dir(p.workspace.testSetPath), standIns)
	return t.run(device, program)
}

// placeholders returns the values for the command of a node, or for that of another process if node is "".
func (p *processes) placeholders(node string) transcript.Placeholders {
	bank := p.options.Topology
	places := p.options.Console.OfNode(bank, node)
	places["testset"] = p.workspace.testSetPath

	_, cluster, isNode := bank.Lookup(node)
	var items []string
	for _, r := range bank.Items.Ranges {
		if !isNode || r.Cluster != cluster {
			continue
		}
		places["first_item"] = cmp.Or(places["first_item"], bank.ItemName(r.First))
		places["last_item"] = bank.ItemName(r.Last)
		for item := r.First; item <= r.Last && len(items) <= maxListedItems; item++ {
			items = append(items, bank.ItemName(item))
		}
	}
	if len(items) <= maxListedItems {
		places["items"] = strings.Join(items, " ")
	}
	return places
}

// commandLine splits a command and fills in its placeholders.
func commandLine(command string, places transcript.Placeholders) ([]string, error) {
	words, err := shell.Argv(command)
	if err != nil || len(words) == 0 {
		return nil, cmp.Or(err, errors.New("the command is empty"))
	}
	return shell.Fill(words, places.In(command)), nil
}
