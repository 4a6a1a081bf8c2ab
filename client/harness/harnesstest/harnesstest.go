// Package harnesstest gives tests a plan on a fake bank, which runs a set in milliseconds.
package harnesstest

import (
	"fmt"
	"path/filepath"
	"testing"

	"paxbank/client/harness"
	"paxbank/client/input/plan"
	"paxbank/client/nodes/fakebank"
	"paxbank/internal/testenv"
	"paxbank/internal/topology"
	pb "paxbank/proto/paxbank/v1"
)

// OnFakeBank starts a fake bank of one cluster, and returns it with the plan of a test set that runs on it. flags
// read another test set for the same bank.
func OnFakeBank(t *testing.T, testSet string) (bank *fakebank.Bank, p *plan.Plan, flags plan.Options) {
	t.Helper()
	top, err := topology.Uniform(1, 3, 100, 10)
	if err != nil {
		t.Fatal(err)
	}
	bank, err = fakebank.Start(top)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(bank.Stop)
	bank.Keep = true
	file := "clusters:\n  - id: c1\n    first_item: 1\n    last_item: 100\n    nodes:\n"
	for _, n := range bank.Topology().Nodes() {
		file += fmt.Sprintf("      - {id: %s, address: %q}\n", n.ID, n.Address)
	}
	dir := t.TempDir()
	testenv.WriteFiles(t, dir, map[string]string{"t.csv": testSet, "bank.yaml": file})
	flags.Topology = []string{filepath.Join(dir, "bank.yaml")}
	p, err = flags.Read(filepath.Join(dir, "t.csv"))
	if err != nil {
		t.Fatal(err)
	}
	return bank, p, flags
}

// Attached returns the options of a run on a fake bank.
func Attached(t *testing.T) harness.Options {
	o := harness.Options{Dir: t.TempDir(), Direct: true, Progress: func(string) {}}
	o.Attach, o.Notice = true, func(string) {}
	return o
}

// Steal makes a bank lose one unit of each transfer to an item, in the epochs for which when is true.
func Steal(bank *fakebank.Bank, item int64, when func(epoch uint64) bool) {
	bank.Credit = func(q *pb.TransactionRequest, epoch uint64, _ int) int64 {
		if q.GetTransfer().GetTo() == item && when(epoch) {
			return q.GetTransfer().GetAmount() - 1
		}
		return q.GetTransfer().GetAmount()
	}
}

// Always is true of every epoch.
func Always(uint64) bool { return true }
