package bench

import (
	"context"
	"net"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func TestBankIsNotBlamedForTheNetwork(t *testing.T) {
	peers := []*peer{{id: "n1"}, {id: "n2"}, {id: "n3"}}
	b := &bank{clusters: [][]*peer{peers}}
	judge := func(money bool) *Run {
		run := &Run{Counts: Counts{Committed: 60, Unknown: 40}}
		run.setVerdict(&audit{money: &money, replicas: new(true), balances: new(true), commits: new(true), cutOff: b.cutOff()}, true)
		return run
	}
	expired, cancel := context.WithDeadline(t.Context(), time.Unix(0, 0))
	defer cancel()
	nobody := "unix:" + filepath.Join(t.TempDir(), "s")
	_, _ = peers[0].connect(expired, nobody)
	_, _ = peers[1].connect(t.Context(), nobody) // it is down
	if got := resultOf(judge(true)).closing(); !strings.Contains(got, "got no answer in time") {
		t.Errorf("with one node out of reach: %s", got)
	}
	_, _ = peers[2].connect(expired, nobody)
	if got := resultOf(judge(true)).closing(); !strings.Contains(got, "could not reach n1, n3") {
		t.Errorf("with two nodes out of reach: %s", got)
	}
	if got := judge(false).Verdict; got != Fail {
		t.Errorf("a bank that has lost money gets %s", got)
	}
}

// What happens to an open connection says nothing about the network, so bench must not watch it.
func TestMachineThatAcceptsAConnectionIsReached(t *testing.T) {
	stalled, err := net.Listen("tcp", "127.0.0.1:0") // the system accepts, and no process reads
	if err != nil {
		t.Fatal(err)
	}
	defer stalled.Close()

	node := &peer{id: "n1"}
	conn, err := node.connect(t.Context(), stalled.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()

	if _, unwatched := conn.(*net.TCPConn); !unwatched || node.unreachable.Load() {
		t.Errorf("the connection is a %T, and unreachable is %t", conn, node.unreachable.Load())
	}
}
