package cli

import (
	"strings"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"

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

func TestARestartedNodeCountsAsInUse(t *testing.T) {
	for _, c := range []struct {
		epoch   uint64
		header  metadata.MD
		refused bool
	}{
		{0, nil, false}, {2, nil, true}, {2, metadata.Pairs(grpcopts.Unused, "1"), false},
	} {
		if err := checkUnused(t.Context(), "n1", &pb.StatusReply{Epoch: c.epoch}, c.header, nil); (err != nil) != c.refused {
			t.Errorf("%+v: %v", c, err)
		}
	}
}

func TestAPartOfABankIsRefused(t *testing.T) {
	configured := metadata.Pairs(grpcopts.BankSize, "6")
	standalone := metadata.Pairs(grpcopts.BankSize, "6", grpcopts.OwnTopology, "1")
	for _, c := range []struct {
		header         metadata.MD
		listed         int
		erase, refused bool
	}{
		{standalone, 3, false, true}, {standalone, 3, true, true}, {standalone, 6, false, false}, {standalone, 9, false, false},
		{configured, 3, false, true}, {configured, 3, true, false}, {nil, 3, false, false},
	} {
		if err := (eraseFlag{Erase: c.erase}).checkWhole("n1", c.header, c.listed); (err != nil) != c.refused {
			t.Errorf("%+v: %v", c, err)
		}
	}
}
