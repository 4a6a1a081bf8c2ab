//go:build unix

package main

import (
	"context"
	"errors"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"google.golang.org/protobuf/encoding/protojson"

	pb "paxbank/proto/paxbank/v1"
)

// fromPage returns the part of a command in operations.md that the pattern's group matches.
func fromPage(t *testing.T, pattern string) string {
	t.Helper()
	page, err := os.ReadFile("../docs/reference/operations.md")
	if err != nil {
		t.Fatal(err)
	}
	match := regexp.MustCompile(pattern).FindSubmatch(page)
	if match == nil {
		t.Fatalf("the page has nothing like %s", pattern)
	}
	return string(match[1])
}

// backUp makes the call of the page, and returns the answer as JSON with one field to a line, like grpcurl.
func backUp(ctx context.Context, t *testing.T, p *process) (text string) {
	t.Helper()
	var request pb.DatabaseRequest
	if err := protojson.Unmarshal([]byte(fromPage(t, `-emit-defaults -d '(.*)' \S+ paxbank.v1.Inspect/Database`)), &request); err != nil {
		t.Fatal(err)
	}
	stream, err := pb.NewInspectClient(connect(t, p.address)).Database(ctx, &request)
	for err == nil {
		var reply *pb.DatabaseReply
		if reply, err = stream.Recv(); err == nil {
			text += protojson.MarshalOptions{Multiline: true, EmitDefaultValues: true}.Format(reply) + "\n"
		}
	}
	if !errors.Is(err, io.EOF) {
		t.Fatal(err)
	}
	return text
}

// TestBackUpAndRestore follows operations.md.
func TestBackUpAndRestore(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), testTimeout)
	defer cancel()
	serve := func(topology string) *process {
		p := startProcess(t, "--id", "n1", "--listen", "127.0.0.1:0", "--data", t.TempDir(), "--topology", topology)
		control := pb.NewControlClient(connect(t, p.address))
		for {
			if st, err := control.Status(ctx, &pb.StatusRequest{}); err != nil {
				t.Fatal(err)
			} else if st.GetReady() {
				return p
			}
		}
	}
	file := write(t, "bank.yaml", alone)
	dir, p := filepath.Dir(file), serve(file)
	everything := &pb.TransactionRequest{Epoch: 1, ClientId: 1, Timestamp: 1, Transfer: &pb.Transfer{From: 1, To: 2, Amount: 10}, DeadlineMs: 5000}
	if r, err := pb.NewBankClient(connect(t, p.address)).Submit(ctx, everything); !r.GetSuccess() {
		t.Fatal(r, err)
	}
	backup := backUp(ctx, t, p)
	if err := os.WriteFile(filepath.Join(dir, fromPage(t, `mv \S+ (backup\S+)`)), []byte(backup), 0o644); err != nil {
		t.Fatal(err)
	}
	p.signal(syscall.SIGTERM)
	p.end()

	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	steps := strings.ReplaceAll(fromPage(t, `(?s)## Restore.*?\n\n(    .*?)\n\n`), "paxbank-server", `"$0"`)
	restore := exec.CommandContext(ctx, "sh", "-ec", steps+"\ngzip restored.yaml", self)
	restore.Dir, restore.Env = dir, append(os.Environ(), "PAXBANK_TEST_SERVER=1")
	if out, err := restore.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	p = serve(filepath.Join(dir, "restored.yaml.gz"))
	if got := backUp(ctx, t, p); got != backup {
		t.Errorf("the restored bank has\n%s\nwant\n%s", got, backup)
	}
	p.signal(syscall.SIGTERM)
	p.end()
}

// TestStopBesideASilentConnection: gRPC would wait two minutes for it, longer than the process may run here.
func TestStopBesideASilentConnection(t *testing.T) {
	p := startProcess(t, "--id", "n1", "--listen", "127.0.0.1:0", "--data", t.TempDir())
	conn, err := net.Dial("tcp", p.address)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	if _, err := conn.Read(make([]byte, 1)); err != nil { // the server has begun its handshake
		t.Fatal(err)
	}
	p.signal(syscall.SIGTERM)
	if out, code := p.end(); code != 0 {
		t.Errorf("exit code %d: %s", code, out)
	}
}
