package launch

import (
	"fmt"
	"io"
	"net"
	"os"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc"

	"paxbank/client/nodes/quota"
	"paxbank/client/nodes/rpc"
	"paxbank/internal/links"
	"paxbank/internal/testenv"
	pb "paxbank/proto/paxbank/v1"
)

func TestStray(t *testing.T) {
	const own = "127.0.0.1:7001"
	mine := map[int]bool{5000: true, 5001: true}
	listens := openSocket{protocol: "tcp", port: 7001, listens: true}
	second := openSocket{protocol: "tcp", port: 7101, listens: true}
	asked := openSocket{protocol: "tcp", port: 7001, peer: 5000}
	for name, c := range map[string]struct {
		sockets, others []openSocket
		want            string
	}{
		"only the driver":     {[]openSocket{listens, asked, {protocol: "tcp", port: 6000, peer: 5001}}, nil, ""},
		"itself":              {[]openSocket{listens, second, {protocol: "tcp", port: 6000, peer: 7101}, {protocol: "tcp", port: 7101, peer: 6000}}, nil, ""},
		"a port that is idle": {[]openSocket{listens, second}, nil, ""},
		"another node":        {[]openSocket{listens, {protocol: "tcp", port: 6000, peer: 7102}}, nil, "has a connection of its own, to port 7102"},
		"called by others":    {[]openSocket{listens, second}, []openSocket{{protocol: "tcp", port: 7101, peer: 6001}}, "is reached by others on port 7101"},
		"datagrams":           {[]openSocket{listens, {protocol: "udp", port: 9000}}, nil, "uses UDP port 9000"},
		"a socket file":       {[]openSocket{listens, {protocol: "unix", path: "/tmp/x/peer.sock", listens: true}}, nil, "also listens on the socket peer.sock"},
	} {
		if got := stray(c.sockets, append(c.others, c.sockets...), mine, own); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

// The sockets of this process are found, with their ports.
func TestSocketsOf(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	c, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	own, all, err := socketTables{}.of([]int{os.Getpid()})
	if err != nil {
		testenv.Unsupported(t, fmt.Sprintf("this system does not tell which sockets are open: %v", err))
	}
	port := l.Addr().(*net.TCPAddr).Port
	found := 0
	for _, s := range own {
		if s.port == port && s.listens || s.peer == port && s.port == c.LocalAddr().(*net.TCPAddr).Port {
			found++
		}
	}
	if found != 2 || len(all) < len(own) {
		t.Errorf("%d of 2 sockets found in %+v", found, own)
	}
	if children, err := childrenOf(); err != nil || !slices.Contains(family(children, os.Getppid()), os.Getpid()) {
		t.Errorf("this process is no child of its parent: %v", err)
	}
}

// The connections of a killed node linger on its port after their other ends are gone. They are
// a bypass only if neither a link nor a call of the client made them.
func TestElsewhereAfterKill(t *testing.T) {
	if runtime.GOOS != "linux" {
		testenv.Unsupported(t, unknownSockets)
	}
	f, _, err := start(t, "serve")
	if err != nil {
		t.Fatal(err)
	}
	if why, _ := f.Elsewhere(); why != "" {
		t.Fatalf("before any connection: %s", why)
	}
	l, err := links.New(f.Topology(), links.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	node, peer := f.Topology().Nodes()[0], f.Topology().Nodes()[1]
	killWhileConnected := func(address string) {
		t.Helper()
		c, err := net.Dial("tcp", address)
		if err != nil {
			t.Fatal(err)
		}
		if err := c.SetDeadline(time.Now().Add(time.Minute)); err != nil {
			t.Fatal(err)
		}
		if _, err := c.Read(make([]byte, 1)); err != nil { // the node has accepted it
			t.Fatal(err)
		}
		if err := f.Kill(node.ID); err != nil {
			t.Fatal(err)
		}
		_, _ = io.Copy(io.Discard, c) // with unread bytes, closing would reset it
		c.Close()
		if _, err := f.Restart(t.Context(), node.ID); err != nil {
			t.Fatal(err)
		}
	}

	conn, err := rpc.Dial(node.ID, node.Address, quota.New(0), f.Access())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	if _, err := pb.NewControlClient(conn).Status(t.Context(), &pb.StatusRequest{}, grpc.WaitForReady(true)); err != nil {
		t.Fatal(err)
	}
	killWhileConnected(l.Addresses(peer.ID)[node.ID])
	if why, _ := f.Elsewhere(); why != "" {
		t.Errorf("through a link: %s", why)
	}
	killWhileConnected(node.Address)
	if why, _ := f.Elsewhere(); !strings.Contains(why, "is reached by others") {
		t.Errorf("past the links: %q", why)
	}
	// To a later run that gets the same port, that connection is none of its nodes'.
	f.earlier = presentSockets()
	if why, _ := f.Elsewhere(); why != "" {
		t.Errorf("a connection from before the start: %s", why)
	}
}

func TestDirectConnection(t *testing.T) {
	calls, answers := openSocket{protocol: "tcp", port: 6000, peer: 7001}, openSocket{protocol: "tcp", port: 7001, peer: 6000}
	toDatabase := openSocket{protocol: "tcp", port: 6001, peer: 5432}
	if got := directConnection(map[string][]openSocket{"n1": {calls, answers}, "n2": {toDatabase}}); got != "" {
		t.Errorf("to itself and to a database: %s", got)
	}
	if got := directConnection(map[string][]openSocket{"n1": {calls}, "n2": {toDatabase, answers}}); !strings.Contains(got, "n1 and n2") {
		t.Errorf("to another node: %q", got)
	}
}

func TestANetworkIsReadOnce(t *testing.T) {
	testenv.NeedLinux(t)
	tables := socketTables{}
	if _, err := tables.read("here", os.Getpid()); err != nil {
		t.Fatal(err)
	}
	const noProcess = -1
	if _, err := tables.read("here", noProcess); err != nil {
		t.Errorf("the tables were read again: %v", err)
	}
	if _, err := tables.read("elsewhere", noProcess); err == nil {
		t.Error("another network has the same tables")
	}
}
