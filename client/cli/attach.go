package cli

import (
	"context"
	"fmt"
	"time"

	"google.golang.org/grpc"

	"paxbank/client/input/plan"
	"paxbank/client/judge/result"
	"paxbank/client/nodes/rpc"
	"paxbank/client/nodes/session"
	"paxbank/internal/auth"
	pb "paxbank/proto/paxbank/v1"
)

// attachTimeout is how long running nodes may take to say what they hold.
const attachTimeout = 10 * time.Second

// refuseToErase returns an error if --keep-state was given for a running bank that has been used. The first
// set of every run resets the bank, which is the opposite of what the flag's name promises.
func refuseToErase(p *plan.Plan, access *auth.Access) error {
	if !p.KeepStateAsked {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), attachTimeout)
	defer cancel()
	bank := p.Sets[0].Topology
	if err := access.Check(ctx, bank.Nodes()); err != nil {
		return &exitError{result.ExitNodes, err}
	}
	nodes, err := session.Connect(bank, access)
	if err != nil {
		return &exitError{result.ExitNodes, err}
	}
	defer nodes.Close()
	for _, n := range bank.Nodes() {
		switch modified, err := modifiedItems(ctx, nodes, n.ID); {
		case modified > 0:
			return usage("--attach --keep-state: the first set would reset the running bank, and erase the balances on %s. Nothing was changed. "+
				"To start from the initial balances and keep them from set to set, replace --keep-state by `sets: kept` in the course", n.ID)
		case err != nil:
			return &exitError{result.ExitNodes, fmt.Errorf("node %s at %s does not say whether it has balances to keep: %w", n.ID, n.Address, err)}
		}
	}
	return nil
}

// modifiedItems returns how many items a node lists as modified.
func modifiedItems(ctx context.Context, nodes *session.Nodes, id string) (n int, err error) {
	status, err := nodes.Control(id).Status(ctx, &pb.StatusRequest{}, grpc.WaitForReady(true))
	if err != nil || !status.GetConfigured() {
		return 0, err
	}
	stream, err := nodes.Inspect(id).Database(ctx, &pb.DatabaseRequest{})
	err = rpc.Drain(stream, err, func(m *pb.DatabaseReply) { n += len(m.GetItems()) })
	return n, err
}
