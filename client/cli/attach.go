package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strconv"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"paxbank/client/input/plan"
	"paxbank/client/judge/result"
	"paxbank/client/nodes/session"
	"paxbank/internal/auth"
	"paxbank/internal/grpcopts"
	"paxbank/internal/topology"
	pb "paxbank/proto/paxbank/v1"
)

// attachTimeout is how long running nodes may take to say what they hold.
const attachTimeout = 10 * time.Second

// eraseFlag is the user's consent to lose the data of running nodes.
type eraseFlag struct {
	Erase bool `group:"Running nodes and TLS:" help:"Test running nodes even if their bank is in use. That erases its balances."`
}

// checkRunning returns an error unless the plans may reset the running nodes that they name.
func (f eraseFlag) checkRunning(plans []*plan.Plan, access *auth.Access) error {
	checked := map[string]bool{}
	for _, p := range plans {
		for _, set := range p.Sets {
			nodes := set.Topology.Nodes()
			for _, n := range nodes {
				if n.Address == "" {
					return usage("--attach: node %s has no address; use a --topology file with addresses", n.ID)
				}
			}
			key := fmt.Sprint(nodes)
			if checked[key] {
				continue
			}
			checked[key] = true
			err := f.checkBank(set.Topology, access)
			leftToTheRun := f.Erase && codeOf(err) == result.ExitNodes // it may start a node that is down
			if err != nil && !leftToTheRun {
				return err
			}
		}
	}
	return nil
}

// checkBank returns an error unless the nodes are a whole bank, which has no changed balance or may be erased.
func (f eraseFlag) checkBank(bank *topology.Topology, access *auth.Access) error {
	ctx, cancel := context.WithTimeout(context.Background(), attachTimeout)
	defer cancel()
	if err := access.Check(ctx, bank.Nodes()); err != nil {
		return &exitError{result.ExitNodes, err}
	}
	nodes, err := session.Connect(bank, access)
	if err != nil {
		return &exitError{result.ExitNodes, err}
	}
	defer nodes.Close()

	for _, n := range bank.Nodes() {
		var header metadata.MD
		state, err := nodes.Control(n.ID).Status(ctx, &pb.StatusRequest{}, grpc.WaitForReady(true), grpc.Header(&header))
		if err != nil {
			return &exitError{result.ExitNodes, fmt.Errorf("node %s at %s gives no status: %w", n.ID, n.Address, err)}
		}
		if err := f.checkWhole(n.ID, header, len(bank.Nodes())); err != nil {
			return err
		}
		if f.Erase {
			continue
		}
		if err := checkUnused(ctx, n.ID, state, header, nodes.Inspect(n.ID)); err != nil {
			return err
		}
	}
	return nil
}

// checkUnused returns an error unless a node with this status and its header shows that a reset would lose nothing.
func checkUnused(ctx context.Context, id string, state *pb.StatusReply, header metadata.MD, node pb.InspectClient) error {
	const advice = "Nothing was changed. If its balances may be lost, add --erase"
	const unseen = "--attach: a test erases the bank, and node %s does not say whether it is in use (%s). " + advice

	if !state.GetConfigured() {
		isNew, saysUnused := state.GetEpoch() == 0, len(header.Get(grpcopts.Unused)) > 0
		if isNew || saysUnused {
			return nil
		}
		return usage(unseen, id, "it has restarted, and may have balances on its disk")
	}

	switch changed, err := hasChangedBalances(ctx, node); {
	case changed:
		return usage("--attach: the bank is in use: node %s has changed balances, and a test would erase them. %s", id, advice)
	case err != nil:
		return usage(unseen, id, "Inspect.Database: "+status.Code(err).String())
	}
	return nil
}

// checkWhole returns an error if the header of a node's status shows a bank with more nodes than the test lists. A
// reset would leave the others in an older epoch, where they no longer hear the tested ones.
func (f eraseFlag) checkWhole(id string, header metadata.MD, listed int) error {
	size, _ := strconv.Atoi(cmp.Or(header.Get(grpcopts.BankSize)...)) // other banks do not say
	hasOwnTopology := len(header.Get(grpcopts.OwnTopology)) > 0
	if size <= listed || f.Erase && !hasOwnTopology {
		return nil
	}
	advice := "Name a --topology with all of them"
	if !hasOwnTopology {
		advice += ", or add --erase if that bank may be lost"
	}
	return usage("--attach: node %s belongs to a bank of %d nodes, and a test of only %d would split it. Nothing was changed. %s",
		id, size, listed, advice)
}

// hasChangedBalances reports whether a node lists any item as modified.
func hasChangedBalances(ctx context.Context, node pb.InspectClient) (bool, error) {
	stream, err := node.Database(ctx, &pb.DatabaseRequest{})
	for err == nil {
		var part *pb.DatabaseReply
		if part, err = stream.Recv(); len(part.GetItems()) > 0 {
			return true, nil
		}
	}
	if errors.Is(err, io.EOF) {
		return false, nil
	}
	return false, err
}
