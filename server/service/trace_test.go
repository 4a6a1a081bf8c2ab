package service

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"paxbank/internal/pbconv"
	"paxbank/internal/trace"
	pb "paxbank/proto/paxbank/v1"
)

// record starts or ends a recording and returns what was recorded.
func (b *bankOf) record(s *server, on bool) trace.Recording {
	b.t.Helper()
	stream, err := s.Trace(b.ctx, &pb.TraceRequest{Record: on})
	if err != nil {
		b.t.Fatal(err)
	}
	r := trace.Recording{Node: s.id, Until: 1 << 62}
	for messages := 0; ; messages++ {
		m, err := stream.Recv()
		if errors.Is(err, io.EOF) {
			if messages == 0 {
				b.t.Fatalf("%s: an answer without a message", s.id)
			}
			return r
		}
		if err != nil {
			b.t.Fatal(err)
		}
		if (m.NowUs != 0) != (messages == 0) {
			b.t.Errorf("%s: message %d has now_us %d", s.id, messages, m.NowUs)
		}
		for _, e := range m.Events {
			r.Events = append(r.Events, pbconv.EventsFromProto(e, func(s string) string { return s }))
		}
	}
}

// awaitTrace records until all messages between the nodes have arrived, and joins the
// recordings with the commands. Nodes are idle before that: a leader does not wait for the
// last answer of a follower that a quorum does not need.
func (b *bankOf) awaitTrace(commands []trace.Command) (tr *trace.Trace) {
	b.t.Helper()
	var recordings []trace.Recording
	until(b.t, "the arrival of all messages", func() (bool, string) {
		for _, s := range b.nodes {
			recordings = append(recordings, b.record(s, true))
		}
		tr = &trace.Trace{Commands: commands}
		for _, cl := range b.topo.Clusters {
			c := trace.Cluster{ID: cl.ID}
			for _, n := range cl.Nodes {
				c.Nodes = append(c.Nodes, n.ID)
				tr.Live = append(tr.Live, n.ID)
			}
			tr.Clusters = append(tr.Clusters, c)
		}
		trace.Join(tr, recordings)
		for _, e := range tr.Events {
			if e.Lost {
				return false, fmt.Sprintf("%+v", e)
			}
		}
		return true, ""
	})
	return tr
}

// The recordings of all nodes together tell the whole story of a transfer.
func TestTraceOfATransfer(t *testing.T) {
	b := newBankWith(t, patient, 2, 3)
	defer b.stop()
	c1, c2 := b.leader("c1"), b.leader("c2")
	b.awaitIdle(b.nodes...)
	from, to := int64(1), int64(101)
	b.submit(c1, 1, from, to, 2, pb.Result_RESULT_COMMITTED)
	b.awaitIdle(b.nodes...)
	for _, s := range b.nodes {
		if r := b.record(s, true); len(r.Events) > 0 {
			t.Errorf("%s has recorded %d events without being asked", s.id, len(r.Events))
		}
	}
	b.submit(c1, 2, from, to, 3, pb.Result_RESULT_COMMITTED)
	b.awaitIdle(b.nodes...) // an ACCEPT would confirm the read without a heartbeat
	if _, err := c1.Read(b.ctx, &pb.ReadRequest{Epoch: b.epoch, Topology: b.topo.Hash(), Item: from}); err != nil {
		t.Fatal(err)
	}
	b.awaitIdle(b.nodes...)
	tr := b.awaitTrace([]trace.Command{
		{Kind: "transfer", Client: fmt.Sprintf("%016x", 7), Timestamp: 2, From: from, To: to, Amount: 3, Outcome: "committed", Node: c1.id, End: 1 << 62},
		{Kind: "read", Item: from, Outcome: "value", Node: c1.id, End: 1 << 62},
	})
	for _, s := range b.nodes {
		b.record(s, false)
	}
	b.submit(b.leader("c1"), 3, from, to, 1, pb.Result_RESULT_COMMITTED)
	for _, s := range b.nodes {
		if r := b.record(s, false); len(r.Events) > 0 {
			t.Errorf("%s has recorded %d events after the end", s.id, len(r.Events))
		}
	}

	seen := map[string]int{}
	for _, e := range tr.Events {
		if e.Lost {
			t.Errorf("lost: %+v", e)
		}
		if !slices.Contains(e.Commands, 1) {
			continue
		}
		switch e.Kind {
		case trace.Apply:
			seen[fmt.Sprintf("%s %s %d: %d → %d %s", e.Node, e.Phase, e.Item, e.Before, e.After, e.Text)]++
		case trace.Logs:
			seen["log "+e.Phase]++
		case trace.Lock, trace.Unlock:
			seen[fmt.Sprintf("%s %s %d", e.Node, e.Kind, e.Item)]++
		case trace.Send:
			seen[string(e.Message)+" "+e.Text]++
			if e.Arrived == 0 {
				t.Errorf("no arrival: %+v", e)
			}
		}
	}
	want := map[string]int{
		c1.id + " lock 1": 1, c1.id + " unlock 1": 1, c2.id + " lock 101": 1, c2.id + " unlock 101": 1,
		"submit ": 1, "answer committed": 1, "log P": 6, "log C": 6,
	}
	for i, s := range b.nodes {
		if i < 3 {
			want[s.id+" P 1: 8 → 5 prepared"], want[s.id+" C 1: 5 → 5 applied"] = 1, 1
		} else {
			want[s.id+" P 101: 12 → 15 prepared"], want[s.id+" C 101: 15 → 15 applied"] = 1, 1
		}
	}
	for what, n := range want {
		if seen[what] != n {
			t.Errorf("%q: %d times, want %d", what, seen[what], n)
		}
	}
	// On a busy machine they are sent again.
	for _, message := range []string{"TwoPCPrepare ", "TwoPCPrepareReply prepared", "TwoPCCommit ", "TwoPCCommitReply committed"} {
		if seen[message] == 0 {
			t.Errorf("no %q", message)
		}
	}
	if seen["ACCEPT "] < 4 || seen["ACCEPTED "] < 4 {
		t.Errorf("too few messages of Paxos: %v", seen)
	}
	heartbeats := 0
	for _, e := range tr.Events {
		if e.Message == trace.Heartbeat {
			heartbeats++
			if !slices.Equal(e.Commands, []int{2}) {
				t.Errorf("a heartbeat that belongs to no read: %+v", e)
			}
		}
	}
	if heartbeats == 0 {
		t.Error("the read has no heartbeat")
	}
}

// A reset ends the recording, and a node without a configuration has none.
func TestTraceEndsWithTheIncarnation(t *testing.T) {
	b := newBank(t, 1, 1)
	defer b.stop()
	s := b.leader(b.topo.Clusters[0].ID)
	b.record(s, true)
	b.submit(s, 1, 1, 2, 1, pb.Result_RESULT_COMMITTED)
	b.epoch++
	if _, err := s.Reset(b.ctx, &pb.ResetRequest{Epoch: b.epoch}); err != nil {
		t.Fatal(err)
	}
	if r := b.record(s, false); len(r.Events) > 0 {
		t.Errorf("%d events of the last epoch", len(r.Events))
	}
	fresh := start(t, "other", "127.0.0.1:0", vfs.NewMem())
	defer fresh.stop()
	stream, err := fresh.Trace(b.ctx, &pb.TraceRequest{Record: true})
	if err == nil {
		_, err = stream.Recv()
	}
	if status.Code(err) != codes.FailedPrecondition {
		t.Errorf("a node that is not configured: %v", err)
	}
}
