package bench

import (
	"fmt"
	"strings"
	"sync"
	"testing"

	pb "paxbank/proto/paxbank/v1"
)

func TestWhyANodeIsAbsent(t *testing.T) {
	for _, c := range []struct {
		status      *pb.StatusReply
		reportsLive bool
		want        string
	}{
		{&pb.StatusReply{Configured: true, Epoch: 7, Live: true}, true, ""},
		{&pb.StatusReply{Configured: true, Epoch: 7}, false, ""},
		{nil, true, ""},
		{&pb.StatusReply{}, false, "it waits to be configured"},
		{&pb.StatusReply{Configured: true, Epoch: 1, Live: true}, true, "it has the state of another run"},
		{&pb.StatusReply{Configured: true, Epoch: 7}, true, "it is disconnected"},
	} {
		if got := whyAbsent(c.status, 7, c.reportsLive); got != c.want {
			t.Errorf("%v: %q, want %q", c.status, got, c.want)
		}
	}
}

func TestANodeThatStopsTakingPartIsNamed(t *testing.T) {
	b := fake(t)
	var once sync.Once
	b.OnTransfer = func(*pb.TransactionRequest) func() {
		return func() { once.Do(func() { b.SetLive(false, "n6") }) }
	}

	code, result := benchmark(t, small(), b)
	problems := fmt.Sprint(result["problems"])
	if code != exitUnknown || !strings.HasPrefix(problems, "[node n6 has stopped taking part") || strings.Count(problems, "node n") != 1 {
		t.Errorf("exit code %d, with the problems %s", code, problems)
	}
}
