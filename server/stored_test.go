package main

import (
	"archive/zip"
	"bytes"
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"paxbank/internal/testenv"
	pb "paxbank/proto/paxbank/v1"
)

// testdata/RELEASE.zip is the data directory of a coordinator that the server of a release
// wrote and was killed in: storedTransfers local transfers with checkpoints between them, and
// a cross-shard transfer that is prepared. To add one:
//
//	STORED_SERVER=/path/to/paxbank-server STORED_RELEASE=name go test ./server -run TestStoredDirectories
const storedTransfers = 25

// storedNode is a process of a bank with two clusters of one node.
type storedNode struct {
	*process
	pb.BankClient
	pb.ControlClient
	pb.InspectClient
}

// startStored starts a node in dir. Addresses are relative, so that stored ones are valid in any
// directory.
func startStored(t *testing.T, program, dir, id string) *storedNode {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), program, "--id", id, "--listen", "unix:"+id+".sock", "--data", id)
	cmd.Dir, cmd.Env = dir, append(os.Environ(), "PAXBANK_TEST_SERVER=1")
	p := startNamed(t, cmd, id)
	conn := connect(t, "unix://"+filepath.Join(dir, id+".sock"))
	n := &storedNode{p, pb.NewBankClient(conn), pb.NewControlClient(conn), pb.NewInspectClient(conn)}
	_, err := n.Configure(t.Context(), &pb.ConfigureRequest{NodeId: id, Epoch: 1,
		Limits: &pb.Limits{CheckpointEvery: 10, PrepareTimeoutMs: 60_000},
		Topology: &pb.Topology{InitialBalance: 100,
			Clusters: []*pb.Cluster{
				{Id: "c1", Nodes: []*pb.Node{{Id: "n1", Address: "unix:n1.sock"}}},
				{Id: "c2", Nodes: []*pb.Node{{Id: "n2", Address: "unix:n2.sock"}}}},
			ItemMap: &pb.ItemMap{Version: 1, Ranges: []*pb.ItemRange{
				{FirstItem: 1, LastItem: 10, Cluster: "c1"}, {FirstItem: 11, LastItem: 20, Cluster: "c2"}}}}})
	if err == nil {
		_, err = n.SetLive(t.Context(), &pb.SetLiveRequest{Live: true})
	}
	if err != nil {
		t.Fatal(err)
	}
	n.await("leading", (*pb.StatusReply).GetReady)
	return n
}

func (n *storedNode) await(what string, holds func(*pb.StatusReply) bool) {
	n.t.Helper()
	ctx, cancel := context.WithTimeout(n.t.Context(), testTimeout)
	defer cancel()
	for range time.Tick(5 * time.Millisecond) {
		st, err := n.Status(ctx, &pb.StatusRequest{})
		if err != nil {
			n.t.Fatalf("the node is not %s: %v", what, err)
		}
		if holds(st) {
			return
		}
	}
}

func (n *storedNode) commits(timestamp uint64, from, to, amount int64) bool {
	r, err := n.Submit(n.t.Context(), &pb.TransactionRequest{Epoch: 1, ClientId: 7, Timestamp: timestamp, DeadlineMs: 60_000,
		Transfer: &pb.Transfer{From: from, To: to, Amount: amount}})
	return err == nil && r.GetSuccess()
}

func (n *storedNode) localTransfers() {
	for i := range uint64(storedTransfers) {
		if !n.commits(i+1, 1, 2, 1) {
			n.t.Fatalf("transfer %d is not committed", i+1)
		}
	}
}

func (n *storedNode) kill() {
	n.signal(os.Kill)
	n.end()
}

func prepared(st *pb.StatusReply) bool { return st.GetPrepared() == 1 && st.GetLocks() == 1 }

// socketDir is t.TempDir with a name that is short enough for sockets.
func socketDir(t *testing.T) string {
	dir, err := os.MkdirTemp("", "stored")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	return dir
}

func writeStored(t *testing.T, program, release string) {
	dir := socketDir(t)
	n := startStored(t, program, dir, "n1")
	n.localTransfers()
	go n.commits(storedTransfers+1, 3, 11, 40)
	n.await("prepared", prepared)
	n.kill()
	var b bytes.Buffer
	w := zip.NewWriter(&b)
	if err := errors.Join(w.AddFS(os.DirFS(filepath.Join(dir, "n1"))), w.Close()); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join("testdata", release+".zip"), b.Bytes(), 0o644); err != nil {
		t.Fatal(err)
	}
}

func TestStoredDirectories(t *testing.T) {
	if program := os.Getenv("STORED_SERVER"); program != "" {
		writeStored(t, program, os.Getenv("STORED_RELEASE"))
		return
	}
	for _, release := range testenv.Releases(t) {
		t.Run(release, func(t *testing.T) {
			stored, err := zip.OpenReader(filepath.Join("testdata", release+".zip"))
			if err != nil {
				t.Fatal(err)
			}
			dir := socketDir(t)
			self, err := os.Executable()
			if err := errors.Join(err, os.CopyFS(filepath.Join(dir, "n1"), stored), stored.Close()); err != nil {
				t.Fatal(err)
			}
			n1 := startStored(t, self, dir, "n1")
			defer n1.kill()
			n1.await("prepared", prepared)
			log, err := n1.Log(t.Context(), &pb.LogRequest{})
			if err != nil {
				t.Fatal(err)
			}
			if first, err := log.Recv(); first.GetCheckpointIndex() < 20 {
				t.Errorf("the checkpoint is at index %d (%v)", first.GetCheckpointIndex(), err)
			}
			n1.localTransfers() // resends, which the stored session answers
			n2 := startStored(t, self, dir, "n2")
			defer n2.kill()
			n1.await("done with the prepared transfer", func(st *pb.StatusReply) bool { return st.GetLocks() == 0 })
			for item, want := range map[int64]int64{1: 100 - storedTransfers, 2: 100 + storedTransfers, 3: 60, 4: 100, 11: 140} {
				r, err := []*storedNode{n1, n2}[item/11].Read(t.Context(), &pb.ReadRequest{Epoch: 1, Item: item})
				if r.GetBalance() != want {
					t.Errorf("item %d: %v, %v; want %d", item, r, err, want)
				}
			}
		})
	}
}
