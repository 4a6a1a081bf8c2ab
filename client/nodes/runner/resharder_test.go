package runner

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/testing/protocmp"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/record"
	pb "paxbank/proto/paxbank/v1"
)

func move(line int, item int64, to string) testset.Command {
	return testset.Command{Line: line, Kind: testset.Move, Item: item, Cluster: to, Text: testset.MoveText(fmt.Sprint(item), to)}
}

func reshard(line int) testset.Command {
	return testset.Command{Line: line, Kind: testset.Reshard, Text: "PrintReshard"}
}

// Items move by M and by the plan of a node, which gets all transfers since the last plan, also those
// of earlier sets whose state is kept. The record has where every item is.
func TestMoves(t *testing.T) {
	b, r := bank(t, Options{KeepState: true})
	var asked []*pb.PlanRequest
	b.Plan = func(q *pb.PlanRequest) *pb.PlanReply {
		asked = append(asked, q)
		return &pb.PlanReply{Result: pb.Result_RESULT_COMMITTED, Moves: []*pb.PlannedMove{{Item: 1, From: "c1", To: "c2"}, {Item: 1, From: "c1", To: "c2"}, {Item: 2, From: "c1", To: "c9"}}}
	}
	run(t, r, testset.Set{Number: 1, Commands: []testset.Command{transfer(1, 1, 51, 3), transfer(2, 3, 3, 1), move(3, 4, "c2")}})
	set := run(t, r, testset.Set{Number: 2, Commands: []testset.Command{
		transfer(1, 4, 51, 1), transfer(2, 1, 51, 1), reshard(3), transfer(4, 1, 51, 1), move(5, 1, "c1"), transfer(6, 1, 51, 1), read(7, 1)}})
	if len(set.Problems) > 0 || len(set.Violations) > 0 {
		t.Errorf("problems %v, violations %v", set.Problems, set.Violations)
	}
	want := []string{"1 (4, 51, 1) intra committed", "1 (1, 51, 1) cross committed", "2 (1, 51, 1) intra committed", "2 M(1, c1) move committed", "2 (1, 51, 1) cross committed", "2 (1) read value 4"}
	if d := cmp.Diff(want, summary(set)); d != "" {
		t.Errorf("-want +got:\n%s", d)
	}
	if d := cmp.Diff(map[int64]string{4: "c2"}, set.StartOwners); d != "" {
		t.Errorf("at the start (-want +got):\n%s", d)
	}
	if len(asked) != 1 || len(set.Reshards) != 1 || len(set.Reshards[0].Moves) != 1 || len(set.Reshards[0].Planned) != 3 {
		t.Fatalf("%d plans, %+v", len(asked), set.Reshards)
	}
	history := []*pb.Transfer{{From: 1, To: 51, Amount: 3}, {From: 4, To: 51, Amount: 1}, {From: 1, To: 51, Amount: 1}}
	if d := cmp.Diff(history, asked[0].Transfers, protocmp.Transform()); d != "" {
		t.Errorf("history (-want +got):\n%s", d)
	}
	if d := cmp.Diff([]*pb.ItemOwner{{Item: 4, Cluster: "c2", ItemVersion: 2}}, asked[0].Owners, protocmp.Transform()); d != "" {
		t.Errorf("owners (-want +got):\n%s", d)
	}
	at := set.Owners()
	for _, c := range []struct {
		position, cluster int
	}{{2, 0}, {3, 1}, {5, 0}} {
		if got, _ := at.At(1, c.position); got != c.cluster {
			t.Errorf("command %d finds item 1 in cluster %d, want %d", c.position, got, c.cluster)
		}
	}
	if b, ok := set.Nodes[0].Balances[1]; !ok || b != 4 {
		t.Errorf("n1 has item 1 with %d (%t), want 4", b, ok)
	}
	if _, ok := set.Nodes[3].Balances[4]; !ok {
		t.Error("n4 was not asked for item 4")
	}
}

// A bank whose items cannot move says so in the answers to both commands. With --step they work as in
// a set.
func TestMovesAreNotOffered(t *testing.T) {
	b, r := bank(t, Options{})
	b.Reject = func(_, method string) error {
		if method == "Move" {
			return status.Error(codes.Unimplemented, "")
		}
		return nil
	}
	set := run(t, r, testset.Set{Number: 1, Commands: []testset.Command{transfer(1, 1, 51, 3)}})
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	now := r.Continue(ctx, &set, []testset.Command{move(0, 1, "c2"), reshard(0)})
	if c := now.Calls[1]; c.Outcome != "failed" || c.Reason != outcome.NotImplemented || c.Message != "not offered: n1: not implemented" {
		t.Errorf("%s: %s", c.Outcome, c.Message)
	}
	want := record.Reshard{Earlier: []record.Transferred{{1, 51, 3}}, Failed: true, Refused: true, Message: "not offered: Shards.Plan is not implemented by n1 n2 n3 n4 n5 n6"}
	if d := cmp.Diff([]record.Reshard{want}, now.Reshards); d != "" {
		t.Errorf("-want +got:\n%s", d)
	}
}
