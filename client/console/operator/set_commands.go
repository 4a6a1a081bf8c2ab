package operator

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"

	"paxbank/client/console/transcript"
	"paxbank/client/input/faults"
	"paxbank/client/input/plan"
	"paxbank/client/input/testset"
	"paxbank/internal/topology"
)

// This file is for a program that reads no test set. With `type: {transfer: "send {from} {to} {amount}"}`, the row
// (1, 2, 3) is typed as "send 1 2 3".

// typeSet types the commands of a set one by one. turns may be nil.
func (r *setRunner) typeSet(ctx context.Context, set *testset.Set, turns *turns) error {
	description := r.options.Console
	commands, err := commandsToType(description, set, r.options.Topology, r.down)
	if err != nil {
		return err
	}

	for i, cmd := range commands {
		r.options.Progress(fmt.Sprintf("typing command %d of %d", i+1, len(commands)))
		if err := turns.await(ctx, &cmd); err != nil {
			return err
		}

		// A fault must come after the transfers before it, and before those after it.
		if betweenFaultAndTransfer := i > 0 && cmd.Marker() != commands[i-1].Marker(); betweenFaultAndTransfer {
			if err := r.waiter.awaitSilence(ctx, cmp.Or(description.Silence, r.options.settle())); err != nil {
				return err
			}
		}
		if err := r.typeOne(ctx, set, &cmd); err != nil {
			return err
		}
	}
	return nil
}

func (r *setRunner) typeOne(ctx context.Context, set *testset.Set, cmd *testset.Command) error {
	description, bank := r.options.Console, r.options.Topology
	places := description.OfNode(bank, cmp.Or(cmd.Node, r.contact(set, cmd)))
	places["from"] = bank.ItemName(cmd.From)
	places["to"] = bank.ItemName(cmd.To)
	places["item"] = bank.ItemName(cmd.Item)
	places["amount"] = strconv.FormatInt(cmd.Amount, 10)
	if cmd.Node != "" {
		r.down.set(cmd.Node, faults.Does(cmd.Kind, faults.Stops))
	}

	t, err := r.typist.typeCommand(ctx, description.Type[cmd.Kind], places)
	if r.options.Timed {
		r.typedAt[cmd.Line] = time.Now()
	}
	if err != nil || t == nil {
		return err
	}

	isTimed := func() bool { return r.options.Timed }
	return r.awaitEnd(ctx, t, promptGoal{what: "the prompt after " + cmd.Text, hurry: isTimed, typesNext: true})
}

// contact returns the node that a client would send a command to: a live one of the sender's cluster, and if possible
// one that the set names as a contact.
func (r *setRunner) contact(set *testset.Set, cmd *testset.Command) string {
	bank := r.options.Topology
	owner, _ := bank.Items.Cluster(cmp.Or(cmd.From, cmd.Item))
	owner = max(0, owner, bank.ClusterIndex(cmd.Cluster)) // a command has an item or a cluster, or neither

	for _, id := range slices.Concat(set.Contacts, topology.IDs(bank.Nodes())) {
		if _, cluster, _ := bank.Lookup(id); cluster == owner && !r.down.has(id) {
			return id
		}
	}
	return bank.Clusters[owner].Nodes[0].ID
}

// commandsToType returns the commands of a set, after those that fail and recover nodes until the right ones are live.
func commandsToType(c *transcript.Console, set *testset.Set, bank *topology.Topology, down *downNodes) ([]testset.Command, error) {
	var commands []testset.Command
	for _, id := range topology.IDs(bank.Nodes()) {
		mustLive, lives := set.StartsLive(id), !down.has(id)
		if lives != mustLive {
			commands = append(commands, faults.Switch(id, mustLive))
		}
	}
	for _, cmd := range set.Commands {
		if cmd.Kind != testset.Read || c.Type[cmd.Kind] != nil { // a read changes nothing, so it can be left out
			commands = append(commands, cmd)
		}
	}

	for _, cmd := range commands {
		if c.Type[cmd.Kind] == nil {
			return nil, &UntypedError{Command: cmd.Text, Field: transcript.TypeField(cmd.Kind)}
		}
	}
	return commands, nil
}

// CannotType names the first set of a plan for which a description with `type` lacks a command, or returns nil.
func CannotType(c *transcript.Console, p *plan.Plan) error {
	down := &downNodes{}
	keepsRunning := p.KeepState || !c.RestartEachSet
	for _, set := range p.Sets {
		commands, err := commandsToType(c, &set.Set, set.Topology, down)
		if err != nil {
			return fmt.Errorf("set %d: %w", set.Number, err)
		}
		for _, cmd := range commands {
			down.set(cmd.Node, faults.Does(cmd.Kind, faults.Stops) && keepsRunning)
		}
	}
	return nil
}
