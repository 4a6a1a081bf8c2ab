package cli

import (
	"strings"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"paxbank/client/input/plan"
	"paxbank/client/judge/result"
	"paxbank/client/nodes/fakebank"
	"paxbank/internal/grpcopts"
	"paxbank/internal/topology"
	pb "paxbank/proto/paxbank/v1"
)

func TestABankInUseNeedsConsent(t *testing.T) {
	bank, err := fakebank.Start(topology.Default())
	if err != nil {
		t.Fatal(err)
	}
	defer bank.Stop()
	bank.Begin(1)
	plans := []*plan.Plan{{Sets: []plan.Set{{Topology: bank.Topology()}}}}
	if err := (eraseFlag{}).checkRunning(plans, nil); err != nil {
		t.Fatalf("an unused bank: %v", err)
	}

	conn, err := grpc.NewClient(grpcopts.Target(bank.Topology().Nodes()[0].Address), grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	request := &pb.TransactionRequest{Epoch: 1, ClientId: 1, Timestamp: 1, Transfer: &pb.Transfer{From: 1, To: 2, Amount: 3}}
	if reply, err := pb.NewBankClient(conn).Submit(t.Context(), request); !reply.GetSuccess() {
		t.Fatal(reply, err)
	}
	if err := (eraseFlag{}).checkRunning(plans, nil); codeOf(err) != result.ExitUsage || !strings.Contains(err.Error(), "--erase") {
		t.Errorf("a bank in use: %v", err)
	}
	if err := (eraseFlag{Erase: true}).checkRunning(plans, nil); err != nil {
		t.Errorf("with --erase: %v", err)
	}
}
