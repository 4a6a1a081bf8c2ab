package cost

import (
	"math/rand/v2"
	"testing"
	"time"

	"paxbank/internal/trace"
)

const ms = time.Millisecond

// measure takes samples as package bench does, until the result is certain or the time is up.
func measure(latency func(delay time.Duration) time.Duration) Range {
	l := Latencies{}
	for round := range 12 {
		for _, d := range Round(round+1, 40*ms) {
			l[d] = append(l[d], latency(d))
		}
		if r := l.Delays(); r != nil && r.Certain() {
			break
		}
	}
	return *l.Delays()
}

// Whatever machine and bank add, the result contains the true number. With little noise it is that number.
func TestDelaysAreNeverWrong(t *testing.T) {
	for name, c := range map[string]struct {
		work, noise, poll time.Duration // the most of each
		certain           bool
	}{
		"idle machine":       {10 * ms, ms, 1, true},
		"slow bank":          {500 * ms, ms, 1, true},
		"busy machine":       {10 * ms, 15 * ms, 1, true},
		"overloaded machine": {30 * ms, 200 * ms, 1, false},
		"a bank that polls":  {5 * ms, ms, 200 * ms, false},
	} {
		for seed := range uint64(1000) {
			rng := rand.New(rand.NewPCG(seed, 0))
			upTo := func(d time.Duration) time.Duration { return 1 + time.Duration(rng.Int64N(int64(d))) }
			want, work, poll := 1+rng.IntN(14), upTo(c.work), upTo(c.poll)
			got := measure(func(d time.Duration) time.Duration {
				return (time.Duration(want)*d + work + poll).Truncate(poll) + upTo(c.noise)
			})
			if got.Low > float64(want) || got.High < float64(want) || c.certain && !got.Certain() {
				t.Errorf("%s, seed %d: %v, want %d (work %s, polls every %s)", name, seed, got, want, work, poll)
			}
		}
	}
}

func TestTimeoutOfTheBankGivesARange(t *testing.T) {
	got := measure(func(d time.Duration) time.Duration { return 6*d + min(4*d, 100*ms) + ms })
	if got.Certain() || got.High != 10 {
		t.Errorf("a bank that waits 100 ms for its last four delays: %v", got)
	}
}

// calls adds n calls whose request has one field, and whose answers are all alike.
func (w Window) calls(n int, method string, field byte) Window {
	for range n {
		call := uint64(len(w.Sent) + 1)
		w.Sent = append(w.Sent,
			trace.Sent{From: "n1", To: "n2", Method: method, Call: call, Size: 2, Body: []byte{field << 3, 1}},
			trace.Sent{From: "n2", To: "n1", Method: method, Call: call, Size: 2, Body: []byte{1 << 3, 1}, Answer: true})
	}
	return w
}

func TestHeartbeatsAreKeptApart(t *testing.T) {
	const heartbeat, proposal = 1, 2
	idle := Window{Length: time.Second}.calls(20, "Append", heartbeat)
	for heartbeats, want := range map[int]float64{
		0:  2, // none while there is work
		42: 2, // as ever, by an inexact timer
		50: 4, // each transfer is followed by one
	} {
		busy := Window{Length: 2 * time.Second}.calls(heartbeats, "Append", heartbeat).calls(10, "Append", proposal)
		if got := Traffic(busy, 10, idle); got.Messages.Low != want || got.Bytes.Low != 2*want {
			t.Errorf("with %d heartbeats: %v messages of %v bytes, want %g", heartbeats, got.Messages, got.Bytes, want)
		}
	}
	if got := idle.PerSecond().Messages.Low; got != 40 {
		t.Errorf("%g heartbeats a second", got)
	}
}

func TestOtherProtocolsHaveOnlyBytes(t *testing.T) {
	got := Traffic(Window{Length: time.Second}.calls(10, "", 1).calls(10, "Prepare", 1), 10)
	if got.Messages != nil || got.Bytes.Low != 8 {
		t.Errorf("%v messages of %v bytes", got.Messages, got.Bytes)
	}
}

func TestTransfersThatDifferGiveARange(t *testing.T) {
	for calls, want := range map[[3]int]Range{
		{5, 5, 5}: {10, 10},
		{5, 6, 5}: {8, 13}, // one was sent again
		{6, 7, 8}: {10, 18},
	} {
		w := Window{Length: 3 * time.Second}
		for i, n := range calls {
			start, first := time.Duration(i)*time.Second, len(w.Sent)
			w = w.calls(n, "Append", 1)
			w.Starts = append(w.Starts, start)
			for k := first; k < len(w.Sent); k++ {
				w.Sent[k].Time = start.Microseconds()
			}
		}
		if got := Traffic(w, 3); *got.Messages != want || got.Bytes.Certain() != want.Certain() {
			t.Errorf("%v calls: %v messages of %v bytes, want %v", calls, got.Messages, got.Bytes, want)
		}
	}
}
