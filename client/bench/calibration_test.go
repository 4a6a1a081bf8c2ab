package bench

import (
	"context"
	"fmt"
	"math"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"paxbank/client/bench/workload"
	pb "paxbank/proto/paxbank/v1"
)

// knownBank commits every transfer, and has figures that can be calculated.
type knownBank struct {
	pb.UnimplementedBankServer
	// serviceTimes are taken in turn. Each transfer holds one of the servers for its time.
	serviceTimes []time.Duration
	servers      chan struct{}
	// No transfer ends between these two times.
	stallFrom, stallUntil time.Time

	served atomic.Int64
}

func (b *knownBank) Submit(_ context.Context, q *pb.TransactionRequest) (*pb.TransactionReply, error) {
	b.servers <- struct{}{}
	defer func() { <-b.servers }()

	time.Sleep(b.serviceTimes[int(b.served.Add(1))%len(b.serviceTimes)])
	if !time.Now().Before(b.stallFrom) {
		time.Sleep(time.Until(b.stallUntil))
	}
	return &pb.TransactionReply{ClientId: q.GetClientId(), Timestamp: q.GetTimestamp(), Result: pb.Result_RESULT_COMMITTED}, nil
}

func (b *knownBank) SubmitStream(s pb.Bank_SubmitStreamServer) error {
	var working sync.WaitGroup
	defer working.Wait()
	sending := make(chan struct{}, 1) // virtual time does not pass while a goroutine waits for a mutex
	for {
		batch, err := s.Recv()
		if err != nil {
			return err
		}
		for _, q := range batch.GetRequests() {
			working.Go(func() {
				reply, _ := b.Submit(s.Context(), q)
				sending <- struct{}{}
				_ = s.Send(&pb.TransactionReplyBatch{Replies: []*pb.TransactionReply{reply}})
				<-sending
			})
		}
	}
}

// truth is in commits a second, and in milliseconds.
type truth struct{ throughput, mean, p50, p95, max float64 }

type calibration struct {
	load         load
	serviceTimes []time.Duration
	servers      int
	stall        time.Duration // in the middle of the measured time
	want         truth
}

func calibrations() map[string]calibration {
	const ms = time.Millisecond
	steady := []time.Duration{10 * ms}
	withTail := []time.Duration{10 * ms, 10 * ms, 10 * ms, 10 * ms, 10 * ms, 10 * ms, 10 * ms, 10 * ms, 10 * ms, 50 * ms}
	closed, open := load{clients: 2, inflight: 2}, load{clients: 2, inflight: 64, rate: 100, constant: true}
	return map[string]calibration{
		"closed, with a tail": {closed, withTail, 100, 0, truth{4 / 0.014, 14, 10, 50, 50}},
		"open, with a tail":   {open, withTail, 100, 0, truth{100, 14, 10, 50, 50}},
		// Four callers share one server, so each waits for three others.
		"closed, at the capacity": {closed, steady, 1, 0, truth{100, 40, 40, 40, 40}},
		// The stall holds up four of 1,120 transfers.
		"closed, with a stall": {closed, steady, 100, 200 * ms, truth{1120.0 / 3, 10 + 4*200.0/1120, 10, 10, 210}},
		// It holds up all that are due in it: 20 of 300, by 200, 190, … 10 ms.
		"open, with a stall": {open, steady, 100, 200 * ms, truth{100, 10 + 2100.0/300, 10, 60, 210}},
	}
}

func TestTheFiguresOfAKnownBank(t *testing.T) {
	for name, c := range calibrations() {
		for _, c.load.unary = range []bool{false, true} {
			for _, c.load.warmup = range []time.Duration{0, time.Second} {
				t.Run(fmt.Sprintf("%s/unary=%t/warm-up=%s", name, c.load.unary, c.load.warmup), func(t *testing.T) {
					synctest.Test(t, c.check)
				})
			}
		}
	}
}

func (c calibration) check(t *testing.T) {
	l := c.load
	l.mix, l.duration, l.deadline = workload.Mix{}, 3*time.Second, 5*time.Second
	middle := time.Now().Add(l.warmup + l.duration/2)
	known := &knownBank{serviceTimes: c.serviceTimes, servers: make(chan struct{}, c.servers), stallFrom: middle, stallUntil: middle.Add(c.stall)}
	e := newEngine(l, bankInMemory(t, known))
	if err := e.run(t.Context(), hooks{begin: func() {}, end: func() {}}); err != nil {
		t.Fatal(err)
	}

	all, inSeries := e.result(), int64(0)
	for _, sample := range e.series.samples {
		if sample.From >= 0 {
			inSeries += sample.Committed
		}
	}
	latency := percentiles(all.joint())
	for name, pair := range map[string][2]float64{
		"throughput": {float64(all.committedInWindow) / l.duration.Seconds(), c.want.throughput},
		"the series": {float64(inSeries) / l.duration.Seconds(), c.want.throughput},
		"mean":       {*latency.Mean / 1000, c.want.mean},
		"p50":        {*latency.P50 / 1000, c.want.p50},
		"p95":        {*latency.P95 / 1000, c.want.p95},
		"max":        {latency.Max / 1000, c.want.max},
	} {
		// A few transfers are under way at the edges of the measured time.
		if got, want := pair[0], pair[1]; math.Abs(got-want) > 0.01*want {
			t.Errorf("%s: %.2f, want %.2f", name, got, want)
		}
	}
	if pause := e.pauses.problem(true); pause != "" {
		t.Error(pause)
	}
}
