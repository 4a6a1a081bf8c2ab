package session

import (
	"sync"
	"testing"

	"paxbank/client/input/outcome"
	pb "paxbank/proto/paxbank/v1"
)

func TestStreamedReadsGetTheirOwnAnswers(t *testing.T) {
	for _, offered := range []bool{true, false} {
		bank, s := open(t)
		bank.NoStream = !offered
		s.StreamReads(true)
		for item := range int64(9) {
			want(t, s.Transfer(t.Context(), item+1, item+51, item+1, long), outcome.Committed)
		}
		bank.SetLive(false, "n1") // the reads have to find the next leader
		var wg sync.WaitGroup
		for i := range int64(900) {
			wg.Go(func() {
				item, level := i%9+1, []pb.ReadLevel{pb.ReadLevel_READ_LEVEL_UNSPECIFIED, pb.ReadLevel_READ_LEVEL_QUORUM}[i%2]
				if r := s.ReadAt(t.Context(), item, level, long); r.Outcome != outcome.Value || r.Value != 10-item {
					t.Errorf("stream offered: %v: item %d: %s %d (%s), want %d", offered, item, r.Outcome, r.Value, r.Message, 10-item)
				}
			})
		}
		wg.Wait()
		leader := s.nodes.byID["n2"]
		leader.mu.Lock()
		streamed := leader.streams[readStream] != nil
		leader.mu.Unlock()
		if streamed != offered {
			t.Errorf("stream offered: %v, used: %v", offered, streamed)
		}
		if support := s.nodes.Support("Read", []string{"n2"}); !support.Answered || len(support.Unimplemented) > 0 {
			t.Errorf("stream offered: %v: Read counts as %+v", offered, support)
		}
		if v := s.nodes.Violations(); v != nil {
			t.Errorf("stream offered: %v: violations %v", offered, v)
		}
	}
}

func TestStreamedReadWithAForbiddenResult(t *testing.T) {
	bank, s := open(t)
	first := true
	bank.OnRead = func(string, *pb.ReadRequest) *pb.ReadReply {
		if !first {
			return nil
		}
		first = false
		return &pb.ReadReply{Result: pb.Result_RESULT_INSUFFICIENT_FUNDS}
	}
	s.StreamReads(true)
	want(t, s.Read(t.Context(), 1, long), outcome.Value)
	if v := s.nodes.Violations(); len(v) != 1 || v[0].Call != callReads || v[0].Field != "result" {
		t.Errorf("violations: %+v, want one of the result of ReadStream", v)
	}
}
